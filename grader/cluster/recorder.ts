/**
 * Records a run. Every event goes into the trace hash, and into the trace if one is kept. Messages
 * and faults are counted. Events that exist only for the trace are not hashed, because tracing must
 * not change a run.
 */

import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import { HASHED, type HashedEvent, hashOf } from '../trace/hash.ts';
import {
  changing,
  delivering,
  emitting,
  emittingInWords,
  type Fields,
  hasChanged,
  sending,
  usingDisk,
} from '../trace/makers.ts';
import { type Maker, Trace } from '../trace/trace.ts';
import type { OutputFormatters } from '../trace/words.ts';
import type { Process } from './process.ts';

/** Stands for "no node" in the hash. */
const NOBODY = 15;

/** The parts of a message that are recorded. */
export interface Recorded {
  readonly number: number;
  /** The hash of the payload. */
  readonly hash: number;
  /** A copy that no node can change. It is made only for an invariant, a filter or a trace. */
  readonly wire: WireMessage | undefined;
}

export class Recorder {
  readonly trace: Trace;
  readonly #simulation: Simulation;
  readonly #outputFormatters: OutputFormatters;
  readonly #counts = new Map<string, { messages: number; requests: number; bytes: number }>();
  readonly #hits = new Map<string, number>();
  readonly #lastRole: string[] = [];
  /** The last result of `inspect` for each node, if a trace is kept. */
  readonly #lastState: (Fields | undefined)[] = [];

  constructor(simulation: Simulation, keepTrace: boolean, outputFormatters: OutputFormatters) {
    this.#simulation = simulation;
    this.#outputFormatters = outputFormatters;
    this.trace = new Trace(keepTrace, outputFormatters);
  }

  /** Adds an event to the hash and to the trace, if any. `detail` is derived from its content. */
  mark(event: HashedEvent, process: Process | undefined, detail: number): void {
    this.trace.mark(HASHED[event.kind], this.#simulation.nowUs, process?.index ?? NOBODY, detail);
    this.tell(event, process);
  }

  /** Adds an event to the trace without hashing it, such as a call of the workload. */
  tell(event: TraceEvent, process?: Process): void {
    if (this.trace.keeping) this.trace.keep(this.#simulation.nowUs, process?.id, event);
  }

  /** Counts an RPC that could not be sent. Only the first of each node is traced. */
  refused(process: Process, words: string): void {
    this.hit('refused');
    this.hit(`refused ${process.id}`);
    if (this.hits(`refused ${process.id}`) === 1) this.tell({ kind: 'note', words }, process);
  }

  /**
   * Notes in the trace what shrinking has disabled. It is not hashed, so that an unaffected run
   * keeps its hash.
   */
  calm(words: string): void {
    this.tell({ kind: 'calm', words });
  }

  /** Records a cluster-wide event, which is hashed by its description. */
  announce(event: HashedEvent & { readonly kind: 'fault' | 'note' }): void {
    this.mark(event, undefined, hashOf(event.words));
  }

  // The following events are by far the most frequent, so no object is allocated for them.

  #keep<A, B, C>({ id }: Process, make: Maker<A, B, C>, a: A, b: B, c: C): void {
    this.trace.keepParts(this.#simulation.nowUs, id, make, a, b, c);
  }

  usedDisk(process: Process, request: DiskRequest, error: string, cause: number | undefined): void {
    const detail = request.data.length + (error === '' ? 0 : 1);
    this.trace.mark(HASHED.disk, this.#simulation.nowUs, process.index, detail);
    if (this.trace.keeping) this.#keep(process, usingDisk, request, error, cause);
  }

  emitted(from: Process, name: string, value: unknown, hash: number): void {
    this.trace.mark(HASHED.emit, this.#simulation.nowUs, from.index, hash);
    if (!this.trace.keeping) return;
    const make = Object.hasOwn(this.#outputFormatters, name) ? emittingInWords : emitting;
    this.#keep(from, make, name, value, from.cause);
  }

  sent(from: Process, { hash, number, wire }: Recorded): void {
    this.trace.mark(HASHED.send, this.#simulation.nowUs, from.index, hash);
    if (!this.trace.keeping || wire === undefined) return;
    const { cause, site: stack } = from;
    if (stack === undefined) this.#keep(from, sending, number, wire, cause);
    else
      this.tell({ kind: 'send', message: number, method: wire.method, wire, cause, stack }, from);
  }

  delivered(to: Process, { hash, number, wire }: Recorded, isCopy: boolean): void {
    this.trace.mark(HASHED.deliver, this.#simulation.nowUs, to.index, hash);
    if (!this.trace.keeping || wire === undefined) return;
    to.cause = this.trace.length;
    this.#keep(to, delivering, number, wire, isCopy);
  }

  lost(to: Process, { hash, number, wire }: Recorded, why: string): void {
    this.hit(why);
    this.trace.mark(HASHED.drop, this.#simulation.nowUs, to.index, hash);
    if (!this.trace.keeping || wire === undefined) return;
    this.tell({ kind: 'drop', message: number, method: wire.method, wire, why }, to);
  }

  /** Records the state of a node after an event, if a trace is kept. */
  state(process: Process, state: unknown): void {
    if (!this.trace.keeping || (state && state === this.#lastState[process.index])) return;
    this.#noteRole(process, state);
    this.changes(process, state);
  }

  booted(process: Process): void {
    this.#lastState[process.index] = undefined;
  }

  /**
   * Records a change of role, which stories of replicated systems are built on. It is not hashed.
   */
  #noteRole(process: Process, state: unknown): void {
    const { role, term, epoch } = (state ?? {}) as Record<string, unknown>;
    if (typeof role !== 'string' || this.#lastRole[process.index] === role) return;
    this.#lastRole[process.index] = role;
    this.tell({ kind: 'state', role, term, epoch }, process);
  }

  /**
   * Records the fields that have changed. They are not hashed, as tracing must not change a run.
   */
  changes(process: Process, state: unknown): void {
    const now = (state ?? {}) as Fields;
    const before = this.#lastState[process.index] ?? {};
    if (!hasChanged(before, now)) return;
    this.#lastState[process.index] = now;
    this.#keep(process, changing, before, now, undefined);
  }

  tally(kind: 'request' | 'reply', method: string, size: number): void {
    let counts = this.#counts.get(method);
    if (counts === undefined) {
      counts = { messages: 0, requests: 0, bytes: 0 };
      this.#counts.set(method, counts);
    }
    counts.messages++;
    counts.bytes += size;
    if (kind === 'request') counts.requests++;
  }

  count(what: 'messages' | 'requests' | 'bytes', method?: string): number {
    if (method !== undefined) return this.#counts.get(method)?.[what] ?? 0;
    let sum = 0;
    for (const counts of this.#counts.values()) sum += counts[what];
    return sum;
  }

  /** Describes the most frequent RPCs, for the report of an event storm. */
  busiest(): string {
    const top = [...this.#counts]
      .sort((a, b) => b[1].requests - a[1].requests)
      .slice(0, 2)
      .map(([method, { requests }]) => `${requests} × ${method}`);
    return top.length === 0 ? 'no message was sent' : `sent so far: ${top.join(', ')}`;
  }

  hit(fault: string): void {
    this.#hits.set(fault, (this.#hits.get(fault) ?? 0) + 1);
  }

  hits(fault: string): number {
    return this.#hits.get(fault) ?? 0;
  }
}
