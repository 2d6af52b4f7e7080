/**
 * The record of a run: every event goes into the hash and, when one is kept, into the trace;
 * messages and faults are counted. What is recorded only for the sake of a trace is not hashed: a run
 * must not depend on being looked at.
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

/** What is recorded of a message. */
export interface Recorded {
  readonly number: number;
  /** Of its content. */
  readonly hash: number;
  /** A copy that no node can change; made only when somebody looks. */
  readonly wire: WireMessage | undefined;
}

export class Recorder {
  readonly trace: Trace;
  readonly #simulation: Simulation;
  readonly #outputFormatters: OutputFormatters;
  readonly #counts = new Map<string, { messages: number; requests: number; bytes: number }>();
  readonly #hits = new Map<string, number>();
  readonly #lastRole: string[] = [];
  /** What `inspect` of each node last returned; kept for a trace only. */
  readonly #lastState: (Fields | undefined)[] = [];

  constructor(simulation: Simulation, keepTrace: boolean, outputFormatters: OutputFormatters) {
    this.#simulation = simulation;
    this.#outputFormatters = outputFormatters;
    this.trace = new Trace(keepTrace, outputFormatters);
  }

  /** Adds an event to the hash, with a number that depends on its content, and to the trace if there is one. */
  mark(event: HashedEvent, process: Process | undefined, detail: number): void {
    this.trace.mark(HASHED[event.kind], this.#simulation.nowUs, process?.index ?? NOBODY, detail);
    this.tell(event, process);
  }

  /** For what is told but not hashed: a call of the workload, say. */
  tell(event: TraceEvent, process?: Process): void {
    if (this.trace.keeping) this.trace.keep(this.#simulation.nowUs, process?.id, event);
  }

  /** A call that never left; of those of one node, the first is told. */
  refused(process: Process, words: string): void {
    this.hit('refused');
    this.hit(`refused ${process.id}`);
    if (this.hits(`refused ${process.id}`) === 1) this.tell({ kind: 'note', words }, process);
  }

  /** What will not happen is told, but is no event: a run that it does not affect keeps its hash. */
  calm(words: string): void {
    this.tell({ kind: 'calm', words });
  }

  /** What concerns the whole cluster, and is hashed by its words. */
  announce(event: HashedEvent & { readonly kind: 'fault' | 'note' }): void {
    this.mark(event, undefined, hashOf(event.words));
  }

  // The most frequent events by far: no object is made for them.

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

  /** The state of a node after an event, for a trace. */
  state(process: Process, state: unknown): void {
    if (!this.trace.keeping || (state && state === this.#lastState[process.index])) return;
    this.#noteRole(process, state);
    this.changes(process, state);
  }

  booted(process: Process): void {
    this.#lastState[process.index] = undefined;
  }

  /** A change of role is what stories of replicated systems are made of. For a trace only, not hashed. */
  #noteRole(process: Process, state: unknown): void {
    const { role, term, epoch } = (state ?? {}) as Record<string, unknown>;
    if (typeof role !== 'string' || this.#lastRole[process.index] === role) return;
    this.#lastRole[process.index] = role;
    this.tell({ kind: 'state', role, term, epoch }, process);
  }

  /** For readers of a trace: not hashed, as a run must not depend on being looked at. */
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

  /** The kinds of messages sent most, for the report of a storm. */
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
