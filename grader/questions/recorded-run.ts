/**
 * Implements {@link RunRecord} over a trace: numbered events, the state of each node over time, the
 * source locations of sends, and what-if reruns.
 */

import type { SimulatedLab } from '../lab/lab.ts';
import type { CausalOrder, RunEvent, RunRecord, WhatIfChange } from '../lab/question.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { NodeId } from '../node.ts';
import type { SeedResult } from '../results/report.ts';
import { isClient } from '../sim/names.ts';
import { type Rng, SeededRandom } from '../sim/prng.ts';
import type { EventKind, TraceEvent } from '../trace/event.ts';
import { isNumbered } from '../trace/event.ts';
import type { TraceRecord } from '../trace/trace.ts';
import { VectorClocks } from './causality.ts';

/** What questions need from a loaded submission. `SimulationSession` implements it. */
export interface RunSource {
  readonly lab: SimulatedLab;
  /** Runs one seed without its variations, and keeps the trace and the stacks of early sends. */
  runTraced(
    scenario: Scenario,
    seed: number,
    change: WhatIfChange,
    hasRandomIds?: boolean,
  ): Promise<TracedRun>;
  /** The source locations of a stack trace, innermost first: `raft.ts:41:7`. */
  readonly framesOf: (stack: string) => readonly string[];
  /** The source line at a location, or '' if there is none. */
  readonly sourceLine: (location: string) => string;
}

interface TracedRun {
  readonly result: SeedResult;
  /** The ids of all nodes and clients. */
  readonly names: readonly NodeId[];
  readonly trace: readonly TraceRecord[];
}

export class RecordedRun implements RunRecord {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly result: SeedResult;
  readonly events: readonly RunEvent[];
  readonly nodes: readonly NodeId[];
  readonly clients: readonly NodeId[];
  readonly #session: RunSource;
  readonly #trace: readonly TraceRecord[];
  /** The event number for each trace index. An unnumbered record has that of the previous event. */
  readonly #eventNumbers: readonly number[];
  readonly #rerun: (change: WhatIfChange) => Promise<RecordedRun>;
  #vectorClocks: VectorClocks | undefined;
  #sendsByMessage: Map<number | undefined, RunEvent[]> | undefined;
  /** Draws the samples of a quiz. */
  sampler: Rng | undefined;
  /** How many samples and reruns have been asked of this run. */
  readonly counts = { samples: 0, reruns: 0 };

  private constructor(
    session: RunSource,
    scenario: Scenario,
    run: TracedRun,
    change: WhatIfChange,
  ) {
    this.#session = session;
    this.scenario = scenario;
    this.seed = run.result.seed;
    this.result = run.result;
    const { names } = run;
    this.nodes = names.filter((name) => !isClient(name));
    this.clients = names.filter(isClient);
    this.#trace = run.trace;
    const events: RunEvent[] = [];
    const eventNumbers: number[] = [];
    for (const record of run.trace) {
      if (isNumbered(record.kind)) events.push(new NumberedEvent(events.length + 1, record));
      eventNumbers.push(events.length);
    }
    this.events = events;
    this.#eventNumbers = eventNumbers;
    this.#rerun = (extraChange) =>
      RecordedRun.record(session, scenario, this.seed, { ...change, ...extraChange });
  }

  /** Runs a seed and records it. Crash-point sweeps are skipped. */
  static async record(
    session: RunSource,
    scenario: Scenario,
    seed: number,
    change: WhatIfChange = {},
  ): Promise<RecordedRun> {
    const run = await session.runTraced(scenario, seed, change);
    return new RecordedRun(session, scenario, run, change);
  }

  rerun(change: WhatIfChange): Promise<RecordedRun> {
    this.counts.reruns++;
    return this.#rerun(change);
  }

  sample<T>(items: readonly T[], count = 1): T[] {
    this.counts.samples++;
    if (this.sampler === undefined) return [...items];
    const indexes = new Set<number>();
    while (indexes.size < Math.min(count, items.length))
      indexes.add(this.sampler.int(0, items.length - 1));
    return [...indexes].map((index) => items[index] as T);
  }

  rng(name: string): Rng {
    let seed = this.seed;
    for (const character of name) seed = Math.imul(seed ^ character.charCodeAt(0), 0x01000193);
    return new SeededRandom(seed);
  }

  all(kind: string, node?: NodeId): RunEvent[] {
    return this.events.filter((e) => e.kind === kind && (node === undefined || e.node === node));
  }

  sendOf(message: number): RunEvent | undefined {
    this.#sendsByMessage ??= Map.groupBy(this.all('send'), ({ details }) => details.message);
    return this.#sendsByMessage.get(message)?.[0];
  }

  arrival(send: RunEvent): RunEvent | undefined {
    const { message } = send.details;
    return this.events.find((e) => e.kind === 'deliver' && e.details.message === message);
  }

  causeOf({ details: { cause } }: RunEvent): RunEvent | undefined {
    const number = cause === undefined ? undefined : this.#eventNumbers[cause];
    return number === undefined ? undefined : this.events[number - 1];
  }

  order(a: RunEvent, b: RunEvent): CausalOrder | undefined {
    this.#vectorClocks ??= new VectorClocks(
      this.events.map(({ node, kind, details: { message } }) => ({ node, kind, message })),
    );
    return this.#vectorClocks.order(a.number - 1, b.number - 1);
  }

  locationsOf({ details: { stack } }: RunEvent): readonly string[] {
    const { given } = this.#session.lab;
    const locations = this.#session.framesOf(stack?.stack ?? '');
    return locations.filter((location) => !given.some((file) => location.startsWith(`${file}:`)));
  }

  sourceOf(location: string): string {
    return this.#session.sourceLine(location).trim();
  }

  stateAfter(node: NodeId, event: number): Readonly<Record<string, unknown>> | undefined {
    let state: Record<string, unknown> | undefined;
    for (const [i, record] of this.#trace.entries()) {
      if ((this.#eventNumbers[i] as number) > event) break;
      if (record.node !== node) continue;
      if (record.kind === 'crash') state = undefined;
      else if (record.details.changes) state = { ...state, ...record.details.changes };
    }
    return state;
  }

  stateAt(node: NodeId, atMs: number): Readonly<Record<string, unknown>> | undefined {
    const last = this.events.findLast((event) => event.atMs <= atMs);
    return this.stateAfter(node, last?.number ?? 0);
  }

  changesBy(event: RunEvent): { field: string; before: unknown; after: unknown }[] {
    const { node, number } = event;
    if (node === undefined) return [];
    const before = this.stateAfter(node, number - 1) ?? {};
    const traceIndex = this.#eventNumbers.indexOf(number);
    const changes: Record<string, unknown> = {};
    for (let i = traceIndex + 1; i < this.#trace.length; i++) {
      const record = this.#trace[i] as TraceRecord;
      if (record.kind === 'discard') continue;
      // The state change is recorded after the sends, outputs and annotations of the event.
      if (record.node === node && record.details.changes) {
        Object.assign(changes, record.details.changes);
        break;
      }
      if (record.atMs !== event.atMs || STEP_START_KINDS.has(record.kind)) break;
    }
    return Object.entries(changes).map(([field, after]) => ({
      field,
      before: before[field],
      after,
    }));
  }
}

/** Each of these events starts a new step of a node. */
const STEP_START_KINDS = new Set([
  'deliver',
  'timer',
  'disk',
  'boot',
  'restart',
  'crash',
  'call',
  'timeout',
]);

class NumberedEvent implements RunEvent {
  readonly number: number;
  readonly #record: TraceRecord;

  constructor(number: number, record: TraceRecord) {
    this.number = number;
    this.#record = record;
  }

  get atMs(): number {
    return this.#record.atMs;
  }

  get node(): NodeId | undefined {
    return this.#record.node;
  }

  get kind(): EventKind {
    return this.#record.kind;
  }

  get text(): string {
    return this.#record.text;
  }

  get details(): TraceEvent {
    return this.#record.details;
  }
}
