/**
 * Records a run. Every event goes into the trace hash, and into the trace if one is kept. Messages
 * and faults are counted. Events that exist only for the trace are not hashed, because tracing must
 * not change a run.
 */

import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import {
  changeEvent,
  deliverEvent,
  diskEvent,
  emitEvent,
  formattedEmitEvent,
  hasChanged,
  type StateFields,
  sendEvent,
} from '../trace/event-factories.ts';
import type { OutputFormatters } from '../trace/format.ts';
import { EVENT_CODES, type HashedEvent, hashOf } from '../trace/hash.ts';
import { type EventFactory, type LineFinder, TraceBuffer } from '../trace/trace.ts';
import type { SimProcess } from './process.ts';
import type { StruckLimit } from './struck-limit.ts';

/** Stands for "no node" in the hash. */
const NO_NODE = 15;

/** The parts of a message that are recorded. */
export interface RecordedMessage {
  readonly number: number;
  /** The hash of the payload. */
  readonly hash: number;
  /** A copy that no node can change. It is made only for an invariant, a fault or a trace. */
  readonly wire: WireMessage | undefined;
  /** The trace has told its end, and says no more about it. */
  isDiscarded: boolean;
}

export class RunRecorder {
  readonly trace: TraceBuffer;
  /** When the last fault ended, or when the last late message will arrive. */
  disturbedUntilMs = Number.NEGATIVE_INFINITY;
  /** The first limit that has struck in this run. */
  struckLimit: StruckLimit | undefined;
  disturbanceCount = 0;
  readonly #simulation: Simulation;
  readonly #outputFormatters: OutputFormatters;
  readonly #counts = new Map<string, { messages: number; requests: number; bytes: number }>();
  readonly #faultCounts = new Map<string, number>();
  readonly #lastRole: string[] = [];
  /** The last result of `inspect` for each node, if a trace is kept. */
  readonly #lastState: (StateFields | undefined)[] = [];

  constructor(
    simulation: Simulation,
    keepTrace: boolean,
    outputFormatters: OutputFormatters,
    lineOf?: LineFinder,
  ) {
    this.#simulation = simulation;
    this.#outputFormatters = outputFormatters;
    this.trace = new TraceBuffer(keepTrace, outputFormatters, lineOf);
  }

  /** Adds an event to the hash and to the trace, if any. `detail` is derived from its content. */
  record(event: HashedEvent, process: SimProcess | undefined, detail: number): void {
    this.trace.addToHash(
      EVENT_CODES[event.kind],
      this.#simulation.nowUs,
      process?.index ?? NO_NODE,
      detail,
    );
    this.recordUnhashed(event, process);
  }

  /** Adds an event to the trace without hashing it, such as a call of the workload. */
  recordUnhashed(event: TraceEvent, process?: SimProcess): void {
    if (this.trace.isRecording) this.trace.store(this.#simulation.nowUs, process?.id, event);
  }

  /** Notes that a fault has an effect now, and for `forMs`. */
  noteDisturbance(forMs = 0): void {
    this.disturbanceCount++;
    this.disturbedUntilMs = Math.max(this.disturbedUntilMs, this.#simulation.nowMs + forMs);
  }

  /** Keeps the first limit that strikes, because the program may swallow its error. */
  recordLimit(limit: StruckLimit['limit'], { id: node }: SimProcess, describe: () => string): void {
    this.countFault('refused');
    this.struckLimit ??= { limit, node, atMs: this.#simulation.nowMs, text: describe() };
  }

  /**
   * Notes in the trace what shrinking has disabled. It is not hashed, so that an unaffected run
   * keeps its hash.
   */
  recordDisabled(text: string): void {
    this.recordUnhashed({ kind: 'calm', words: text });
  }

  /** Records a cluster-wide event, which is hashed by its description. */
  recordClusterEvent(event: HashedEvent & { readonly kind: 'fault' | 'note' }): void {
    this.record(event, undefined, hashOf(event.words));
  }

  // The following events are by far the most frequent, so no object is allocated for them.

  #storeParts<A, B, C>(process: SimProcess, build: EventFactory<A, B, C>, a: A, b: B, c: C): void {
    const stack = process.stacks?.take();
    if (stack === undefined)
      this.trace.storeParts(this.#simulation.nowUs, process.id, build, a, b, c);
    else this.recordUnhashed({ ...build(a, b, c), stack } as TraceEvent, process);
  }

  recordDiskOperation(
    process: SimProcess,
    request: DiskRequest,
    error: string,
    cause: number | undefined,
  ): void {
    if (error === 'EIO') this.noteDisturbance();
    const detail = request.data.length + (error === '' ? 0 : 1);
    this.trace.addToHash(EVENT_CODES.disk, this.#simulation.nowUs, process.index, detail);
    if (this.trace.isRecording) this.#storeParts(process, diskEvent, request, error, cause);
  }

  recordEmit(from: SimProcess, name: string, value: unknown, hash: number): void {
    this.trace.addToHash(EVENT_CODES.emit, this.#simulation.nowUs, from.index, hash);
    if (!this.trace.isRecording) return;
    const build = Object.hasOwn(this.#outputFormatters, name) ? formattedEmitEvent : emitEvent;
    this.#storeParts(from, build, name, value, from.cause);
  }

  recordSend(from: SimProcess, { hash, number, wire }: RecordedMessage): void {
    this.trace.addToHash(EVENT_CODES.send, this.#simulation.nowUs, from.index, hash);
    if (!this.trace.isRecording || wire === undefined) return;
    this.#storeParts(from, sendEvent, number, wire, from.cause);
  }

  recordDelivery(to: SimProcess, message: RecordedMessage, isCopy: boolean): void {
    const { hash, number, wire, isDiscarded } = message;
    this.trace.addToHash(EVENT_CODES.deliver, this.#simulation.nowUs, to.index, hash);
    if (!this.trace.isRecording || wire === undefined || isDiscarded) return;
    to.cause = this.trace.length;
    this.#storeParts(to, deliverEvent, number, wire, isCopy);
  }

  recordLoss(to: SimProcess, message: RecordedMessage, reason: string): void {
    const { hash, number, wire, isDiscarded } = message;
    this.countFault(reason);
    this.noteDisturbance();
    this.trace.addToHash(EVENT_CODES.drop, this.#simulation.nowUs, to.index, hash);
    if (!this.trace.isRecording || wire === undefined || isDiscarded) return;
    this.recordUnhashed(
      { kind: 'drop', message: number, method: wire.method, wire, why: reason },
      to,
    );
  }

  /** Records that a message dies at its receiver. It is no fault, and is not hashed. */
  recordDiscard(to: SimProcess, message: RecordedMessage): void {
    const { number, wire, isDiscarded } = message;
    if (!this.trace.isRecording || wire === undefined || isDiscarded) return;
    message.isDiscarded = true;
    const why = `${to.id} ${to.isUp ? 'has restarted' : 'is down'}`;
    const header = { from: wire.from, to: wire.to, method: wire.method, kind: wire.kind };
    this.recordUnhashed({ kind: 'discard', message: number, header, why }, to);
  }

  recordCopy(to: SimProcess, { number }: RecordedMessage): void {
    this.countFault('duplicated');
    if (this.trace.isRecording) this.trace.addAside({ kind: 'copy', node: to.id, message: number });
  }

  /** Records the state of a node after an event, if a trace is kept. */
  recordState(process: SimProcess, state: unknown): void {
    if (!this.trace.isRecording || (state && state === this.#lastState[process.index])) return;
    this.#recordRoleChange(process, state);
    this.recordChanges(process, state);
  }

  resetState(process: SimProcess): void {
    this.#lastState[process.index] = undefined;
  }

  /** Records a role change, for the failure stories of replicated systems. It is not hashed. */
  #recordRoleChange(process: SimProcess, state: unknown): void {
    const { role, term, epoch } = (state ?? {}) as Record<string, unknown>;
    if (typeof role !== 'string' || this.#lastRole[process.index] === role) return;
    this.#lastRole[process.index] = role;
    this.recordUnhashed({ kind: 'state', role, term, epoch }, process);
  }

  /**
   * Records the fields that have changed. They are not hashed, as tracing must not change a run.
   */
  recordChanges(process: SimProcess, state: unknown): void {
    // An `inspect` that has thrown says nothing about the fields.
    if (state === undefined || state === null) return;
    const after = state as StateFields;
    const before = this.#lastState[process.index] ?? {};
    if (!hasChanged(before, after)) return;
    this.#lastState[process.index] = after;
    this.#storeParts(process, changeEvent, before, after, undefined);
  }

  countMessage(kind: 'request' | 'reply', method: string, size: number): void {
    let counts = this.#counts.get(method);
    if (counts === undefined) {
      counts = { messages: 0, requests: 0, bytes: 0 };
      this.#counts.set(method, counts);
    }
    counts.messages++;
    counts.bytes += size;
    if (kind === 'request') counts.requests++;
  }

  count(metric: 'messages' | 'requests' | 'bytes', method?: string): number {
    if (method !== undefined) return this.#counts.get(method)?.[metric] ?? 0;
    let sum = 0;
    for (const counts of this.#counts.values()) sum += counts[metric];
    return sum;
  }

  /** Describes the most frequent RPCs, for the report of an event storm. */
  describeTraffic(): string {
    const topMethods = [...this.#counts]
      .sort((a, b) => b[1].requests - a[1].requests)
      .slice(0, 2)
      .map(([method, { requests }]) => `${requests} × ${method}`);
    return topMethods.length === 0
      ? 'no message was sent'
      : `sent so far: ${topMethods.join(', ')}`;
  }

  countFault(fault: string): void {
    this.#faultCounts.set(fault, (this.#faultCounts.get(fault) ?? 0) + 1);
  }

  faultCount(fault: string): number {
    return this.#faultCounts.get(fault) ?? 0;
  }
}
