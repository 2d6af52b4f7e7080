/**
 * Dispatches events to the lab's invariants and the scenario's listeners. They run while the
 * submission's code is on the stack and could catch their exceptions, so an exception is stored and
 * rethrown after the event.
 */

import type { NodeId } from '../node.ts';
import type { Finding } from '../results/report.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Invariant, InvariantContext } from './interface.ts';

/** Thrown to end a run with a finding. */
export class RunEnded extends Error {
  override readonly name = 'RunEnded';
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.rule);
    this.finding = finding;
  }
}

type Hook<Name extends keyof Invariant> = NonNullable<Invariant[Name]>;

export class Watchers {
  readonly emits: ((node: NodeId, name: string, value: unknown) => void)[] = [];
  readonly boots: ((node: NodeId) => void)[] = [];
  /** Whether any invariant observes messages. */
  readonly seeMessages: boolean;
  /** Whether any invariant observes states. If so, calling `inspect` is part of the run. */
  readonly seeStates: boolean;
  readonly #invariants: readonly Invariant[];
  /** The hooks for the most frequent events, each of which has a loop of its own below. */
  readonly #onSend: readonly Hook<'onSend'>[];
  readonly #onDeliver: readonly Hook<'onDeliver'>[];
  readonly #onState: readonly Hook<'onState'>[];
  readonly #onEmit: readonly Hook<'onEmit'>[];
  readonly #watch: InvariantContext;
  /** The first exception, stored until the event is over. */
  #ended: unknown;

  constructor(invariants: readonly Invariant[], watch: InvariantContext) {
    this.#invariants = invariants;
    this.#watch = watch;
    this.#onSend = invariants.flatMap((one) => one.onSend?.bind(one) ?? []);
    this.#onDeliver = invariants.flatMap((one) => one.onDeliver?.bind(one) ?? []);
    this.#onState = invariants.flatMap((one) => one.onState?.bind(one) ?? []);
    this.#onEmit = invariants.flatMap((one) => one.onEmit?.bind(one) ?? []);
    this.seeMessages = this.#onSend.length + this.#onDeliver.length > 0;
    this.seeStates = this.#onState.length > 0;
  }

  message(kind: 'send' | 'deliver', wire: WireMessage): void {
    if (this.#ended !== undefined) return;
    try {
      for (const hook of kind === 'send' ? this.#onSend : this.#onDeliver) hook(wire, this.#watch);
    } catch (error) {
      this.#ended ??= error;
    }
  }

  state(node: NodeId, state: unknown): void {
    try {
      for (const hook of this.#onState) hook(node, state, this.#watch);
    } catch (error) {
      this.#ended ??= error;
    }
  }

  emitted(node: NodeId, name: string, value: unknown): void {
    try {
      if (this.#ended === undefined)
        for (const hook of this.#onEmit) hook(node, name, value, this.#watch);
    } catch (error) {
      this.#ended ??= error;
    }
    try {
      for (const listener of this.emits) listener(node, name, value);
    } catch (error) {
      this.#ended ??= error;
    }
  }

  notify(tell: (invariant: Invariant, watch: InvariantContext) => void): void {
    if (this.#ended !== undefined) return;
    try {
      for (const invariant of this.#invariants) tell(invariant, this.#watch);
    } catch (error) {
      this.#ended ??= error;
    }
  }

  /** Runs code of the lab, and defers its exception until the submission's code has returned. */
  observe(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#ended ??= error;
    }
  }

  /** Rethrows the deferred exception, if there is one. @throws {RunEnded} for a finding */
  check(): void {
    if (this.#ended !== undefined) throw this.#ended;
  }

  /** The finding that has been deferred, if there is one. */
  get pending(): Finding | undefined {
    return this.#ended instanceof RunEnded ? this.#ended.finding : undefined;
  }
}
