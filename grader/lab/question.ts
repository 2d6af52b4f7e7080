/**
 * How lab authors make questions about a student's own run: what they write, and what they can read of the
 * run. An answer is never written down by an author: it is read off the run, or comes from running it again
 * with one thing changed.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { SeedResult } from '../results/report.ts';
import type { NodeCounts } from '../sim/names.ts';
import type { Draw } from '../sim/prng.ts';
import type { EventKind, TraceEvent } from '../trace/event.ts';
import type { Scenario } from './scenario.ts';

/** What lab authors write: a name, and how to find the question in a run. */
export interface QuestionMaker {
  /** kebab-case, unique among the questions about one run: `who-led`. */
  readonly id: string;
  /** Undefined when this run holds no good question of this kind. */
  readonly make: (run: RunRecord) => QuestionDraft | undefined | Promise<QuestionDraft | undefined>;
}

/** The run that questions are about. It must pass before they are asked. */
export interface Explain {
  /** A scenario of this lab in which much happens and little is noise. */
  readonly scenario: string;
  /** @default 1 */
  readonly seed?: number;
  readonly questions: readonly QuestionMaker[];
}

export interface QuestionDraft {
  readonly text: string;
  /** Told with a right answer: what the run shows, and why. */
  readonly fact: string;
  /** The events to look at; they bound what the replay command shows. */
  readonly about: readonly RunEvent[];
  readonly answer: DraftAnswer;
}

export type DraftAnswer =
  /**
   * Shown in any order, with the first three of `wrong` that differ from it and from each other: put
   * the most plausible first.
   */
  | { readonly choice: string; readonly wrong: readonly string[]; readonly inOrder?: boolean }
  | { readonly number: number; readonly tolerance: number; readonly unit: string }
  /** The number of an event; `orAlso` for others that are just as right. */
  | { readonly event: RunEvent; readonly orAlso?: readonly RunEvent[] }
  /** A place in the submission: `raft.ts:214`. */
  | { readonly line: string };

/** One thing that is different from the run as it was: what would have happened then? */
export interface Change {
  /** The messages with these numbers are lost. */
  readonly drop?: readonly number[];
  /** Every message takes this many times as long. */
  readonly latencyFactor?: number;
  /** So does every operation of a disk. */
  readonly diskFactor?: number;
  /** Another number of nodes, for scenarios that do not mind. */
  readonly nodes?: NodeCounts;
  /** Called before everything else; may use `cluster.after` to strike later. */
  readonly before?: (cluster: Cluster) => void;
}

/** How two events are ordered by happened-before. */
export type Order = 'before' | 'after' | 'concurrent';

/** One event of a run. Its number is its name: `#214`. */
export interface RunEvent {
  /** From 1 on, in the order in which things happened. */
  readonly number: number;
  readonly atMs: number;
  readonly node: NodeId | undefined;
  readonly kind: EventKind;
  /** All that is known of it: `facts.wire?.method`. Questions read this, never its words. */
  readonly facts: TraceEvent;
  /** For people. */
  readonly text: string;
}

/** A run as makers of questions read it. */
export interface RunRecord {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly result: SeedResult;
  readonly events: readonly RunEvent[];
  readonly nodes: readonly NodeId[];
  readonly clients: readonly NodeId[];
  /** The same run, with one thing changed. */
  again(change: Change): Promise<RunRecord>;
  /** Seeded choices for a maker, independent of those of others. */
  draw(name: string): Draw;
  all(kind: string, node?: NodeId): RunEvent[];
  /** The sending of a message, by the message's number. */
  sending(message: number): RunEvent | undefined;
  /** Its first arrival; undefined when it was lost. */
  arrival(send: RunEvent): RunEvent | undefined;
  /** What the node was busy with when it did this. */
  causeOf(event: RunEvent): RunEvent | undefined;
  /** Undefined when one of the two belongs to no node. */
  order(a: RunEvent, b: RunEvent): Order | undefined;
  /**
   * Where in the submission this was done, innermost first: `raft.ts:41:7`. For messages only, and only
   * lines that the student wrote.
   */
  placesOf(event: RunEvent): readonly string[];
  /** The source line of a place, without its indentation. */
  sourceOf(place: string): string;
  /** What a node's `inspect` returned right after an event: all fields, as they were by then. */
  stateAfter(node: NodeId, event: number): Readonly<Record<string, unknown>> | undefined;
  /** The same, by time. */
  stateAt(node: NodeId, atMs: number): Readonly<Record<string, unknown>> | undefined;
  /** Which fields of `inspect` an event changed on its node; none also where there is no `inspect`. */
  changesBy(event: RunEvent): { field: string; before: unknown; after: unknown }[];
}
