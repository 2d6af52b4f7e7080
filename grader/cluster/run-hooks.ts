/**
 * Dispatches events to the lab's invariants and the scenario's listeners. They run while the
 * submission's code is on the stack and could catch their exceptions, so an exception is stored and
 * rethrown after the event.
 */

import type { NodeId } from '../node.ts';
import type { Finding } from '../results/report.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Invariant, InvariantContext } from './interface.ts';

/** Thrown to end a run early. Without a finding, the submission does not fail. */
export class RunEnded extends Error {
  override readonly name = 'RunEnded';
  readonly finding: Finding | undefined;

  constructor(finding?: Finding) {
    super(finding?.rule);
    this.finding = finding;
  }
}

type Hook<Name extends keyof Invariant> = NonNullable<Invariant[Name]>;

export class RunHooks {
  readonly emitListeners: ((node: NodeId, name: string, value: unknown) => void)[] = [];
  readonly bootListeners: ((node: NodeId) => void)[] = [];
  readonly diskCallListeners: ((node: NodeId, call: string, file: string) => void)[] = [];
  readonly crashListeners: ((node: NodeId) => void)[] = [];
  readonly diskListeners: ((node: NodeId, request: DiskRequest) => void)[] = [];
  readonly eventListeners: (() => void)[] = [];
  /** Whether any invariant or listener observes messages. */
  observesMessages: boolean;
  /** Whether any invariant observes states. If so, calling `inspect` is part of the run. */
  readonly observesStates: boolean;
  readonly #invariants: readonly Invariant[];
  /** The hooks for the most frequent events are collected in advance, for speed. */
  readonly #onSend: Hook<'onSend'>[];
  readonly #onDeliver: readonly Hook<'onDeliver'>[];
  readonly #onState: readonly Hook<'onState'>[];
  readonly #onEmit: readonly Hook<'onEmit'>[];
  readonly #onFsync: readonly Hook<'onFsync'>[];
  readonly #context: InvariantContext;
  /** The first exception, stored until the event is over. */
  #deferredError: unknown;
  /** If that exception judged a message or an output: the index of its event in the trace. */
  judgedEvent: number | undefined;
  readonly #trace: { readonly length: number };

  constructor(
    invariants: readonly Invariant[],
    context: InvariantContext,
    trace: { readonly length: number },
  ) {
    this.#trace = trace;
    this.#invariants = invariants;
    this.#context = context;
    this.#onSend = invariants.flatMap((invariant) => invariant.onSend?.bind(invariant) ?? []);
    this.#onFsync = invariants.flatMap((invariant) => invariant.onFsync?.bind(invariant) ?? []);
    this.#onDeliver = invariants.flatMap((invariant) => invariant.onDeliver?.bind(invariant) ?? []);
    this.#onState = invariants.flatMap((invariant) => invariant.onState?.bind(invariant) ?? []);
    this.#onEmit = invariants.flatMap((invariant) => invariant.onEmit?.bind(invariant) ?? []);
    this.observesMessages = this.#onSend.length + this.#onDeliver.length > 0;
    this.observesStates = this.#onState.length > 0;
  }

  addSendListener(listener: (message: WireMessage) => void): void {
    this.#onSend.push(listener);
    this.observesMessages = true;
  }

  notifyMessage(kind: 'send' | 'deliver', wire: WireMessage): void {
    if (this.#deferredError !== undefined) return;
    const event = this.#trace.length - 1;
    try {
      for (const hook of kind === 'send' ? this.#onSend : this.#onDeliver)
        hook(wire, this.#context);
    } catch (error) {
      this.defer(error, event);
    }
  }

  notifyState(node: NodeId, state: unknown): void {
    try {
      for (const hook of this.#onState) hook(node, state, this.#context);
    } catch (error) {
      this.defer(error);
    }
  }

  notifyEmit(node: NodeId, name: string, value: unknown): void {
    const event = this.#trace.length - 1;
    try {
      if (this.#deferredError === undefined)
        for (const hook of this.#onEmit) hook(node, name, value, this.#context);
    } catch (error) {
      this.defer(error, event);
    }
    try {
      for (const listener of this.emitListeners) listener(node, name, value);
    } catch (error) {
      this.defer(error, event);
    }
  }

  notifyFsync(node: NodeId, phase: 'begin' | 'done'): void {
    if (this.#deferredError !== undefined) return;
    try {
      for (const hook of this.#onFsync) hook(node, phase, this.#context);
    } catch (error) {
      this.defer(error);
    }
  }

  notify(callHook: (invariant: Invariant, context: InvariantContext) => void): void {
    if (this.#deferredError !== undefined) return;
    try {
      for (const invariant of this.#invariants) callHook(invariant, this.#context);
    } catch (error) {
      this.defer(error);
    }
  }

  /** Runs code of the lab, and defers its exception until the submission's code has returned. */
  runDeferringErrors(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.defer(error);
    }
  }

  /** Keeps an exception of the lab's code until the submission's code has returned. */
  defer(error: unknown, judgedEvent?: number): void {
    if (this.#deferredError !== undefined) return;
    this.#deferredError = error;
    this.judgedEvent = judgedEvent;
  }

  /** Rethrows the deferred exception, if there is one. @throws {RunEnded} for a finding */
  throwIfFailed(): void {
    if (this.#deferredError !== undefined) throw this.#deferredError;
  }

  /** The finding that has been deferred, if there is one. */
  get pendingFinding(): Finding | undefined {
    return this.#deferredError instanceof RunEnded ? this.#deferredError.finding : undefined;
  }
}
