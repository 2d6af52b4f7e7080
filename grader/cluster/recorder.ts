/**
 * The record of a run: every event goes into the hash and, when one is kept, into the trace;
 * messages and faults are counted. What is recorded only for the sake of a trace is not hashed: a run
 * must not depend on being looked at.
 */

import type { WireMessage } from '../sim/network.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import { HASHED, type HashedEvent, hashOf } from '../trace/hash.ts';
import { Trace } from '../trace/trace.ts';
import type { OutputWords } from '../trace/words.ts';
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
  readonly #counts = new Map<string, { messages: number; requests: number; bytes: number }>();
  readonly #hits = new Map<string, number>();
  readonly #lastRole: string[] = [];
  /** What `inspect` of each node last returned; kept for a trace only. */
  readonly #lastState: (Record<string, unknown> | undefined)[] = [];

  constructor(simulation: Simulation, keepTrace: boolean, outputWords: OutputWords) {
    this.#simulation = simulation;
    this.trace = new Trace(keepTrace, outputWords);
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

  // Messages are the most frequent events by far: for the hash alone, no object is made.

  sent(from: Process, { hash, number, wire }: Recorded): void {
    this.trace.mark(HASHED.send, this.#simulation.nowUs, from.index, hash);
    if (!this.trace.keeping || wire === undefined) return;
    const { cause, site: stack } = from;
    this.tell({ kind: 'send', message: number, method: wire.method, wire, cause, stack }, from);
  }

  delivered(to: Process, { hash, number, wire }: Recorded, isCopy: boolean): void {
    this.trace.mark(HASHED.deliver, this.#simulation.nowUs, to.index, hash);
    if (!this.trace.keeping || wire === undefined) return;
    to.cause = this.trace.length;
    this.tell({ kind: 'deliver', message: number, method: wire.method, wire, isCopy }, to);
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
    const now = (state ?? {}) as Record<string, unknown>;
    const before = this.#lastState[process.index] ?? {};
    let changes: Record<string, unknown> | undefined;
    for (const field in now) {
      if (isSame(now[field], before[field])) continue;
      changes ??= {};
      changes[field] = now[field];
    }
    if (changes === undefined) return;
    this.#lastState[process.index] = now;
    this.tell({ kind: 'change', changes, before }, process);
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

/** Of plain data. Most fields of a state are numbers and strings, which need no text. */
function isSame(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  return typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other);
}
