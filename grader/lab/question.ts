/**
 * The API for writing questions about a student's own run. An author never hard-codes an answer: it
 * is read from the run, or found by rerunning the same seed with one change.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { SeedResult } from '../results/report.ts';
import type { NodeCounts } from '../sim/names.ts';
import type { Rng } from '../sim/prng.ts';
import type { AnyContract, RecordedStateOf } from '../trace/contract.ts';
import type { EventKind, TraceEvent } from '../trace/event.ts';
import type { Scenario } from './scenario.ts';

/** Generates one question from a run. Create it with `question(id, make)`. */
export interface QuestionGenerator {
  /** A kebab-case id, unique among the questions about one run: `who-led`. */
  readonly id: string;
  /** Returns the question, or undefined if this run offers no good one of this kind. */
  readonly make: (run: RunRecord) => QuestionDraft | undefined | Promise<QuestionDraft | undefined>;
}

/** A run and the questions about it. They are asked only once the run passes. */
export interface QuestionSet {
  /** The id of a scenario of this lab. Choose one with interesting events and little noise. */
  readonly scenario: string;
  /** @default 1 */
  readonly seed?: number;
  readonly questions: readonly QuestionGenerator[];
}

/** A question as its generator returns it, before the options are shuffled and labelled. */
export interface QuestionDraft {
  readonly text: string;
  /** Shown after a correct answer: what happened in the run, and why. */
  readonly fact: string;
  /** The relevant events. They determine the time range of the suggested `--events` command. */
  readonly about: readonly RunEvent[];
  readonly answer: DraftAnswer;
  /** What a quiz lets the student type instead, if the options would give the answer away. */
  readonly typedAnswer?: DraftAnswer | undefined;
}

/** The correct answer. Its shape determines the kind of question. */
export type DraftAnswer =
  /**
   * Multiple choice. The first three distinct entries of `wrong` become the other options, so put
   * the most plausible first. With fewer than two, the question is skipped. The options are
   * shuffled, or sorted if `inOrder` is set. A quiz draws from all of `wrong` and of `spare`.
   */
  | {
      readonly choice: string;
      readonly wrong: readonly string[];
      readonly spare?: readonly string[];
      readonly inOrder?: boolean;
    }
  /** A number, which may be off by up to `tolerance`. */
  | { readonly number: number; readonly tolerance: number; readonly unit: string }
  /** An event, which the student names by its number. `orAlso` lists equally correct ones. */
  | { readonly event: RunEvent; readonly orAlso?: readonly RunEvent[] }
  /** A source line of the submission: `raft.ts:214`. */
  | { readonly line: string };

/** A what-if change, with which a seed is run again. */
export interface WhatIfChange {
  /** The numbers of the messages to drop. */
  readonly drop?: readonly number[];
  /** Multiplies the latency of every message. */
  readonly latencyFactor?: number;
  /** Multiplies the latency of every disk operation. */
  readonly diskFactor?: number;
  /** A different number of nodes, for scenarios that work with any. */
  readonly nodes?: NodeCounts;
  /** Called before the scenario starts. It may use `cluster.after` to inject a fault later. */
  readonly before?: (cluster: Cluster) => void;
}

/** How two events are ordered by happened-before. */
export type CausalOrder = 'before' | 'after' | 'concurrent';

/** One event of a run. Students refer to it by its number: `#214`. */
export interface RunEvent<C = AnyContract> {
  /** The position of the event in the run, starting at 1. */
  readonly number: number;
  readonly atMs: number;
  readonly node: NodeId | undefined;
  readonly kind: EventKind;
  /** The event as data: `details.wire?.method`. Read this instead of parsing `text`. */
  readonly details: TraceEvent<C>;
  /** A human-readable description. */
  readonly text: string;
}

/** A recorded run, with the queries that question generators need. */
export interface RunRecord<C = AnyContract> {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly result: SeedResult;
  readonly events: readonly RunEvent<C>[];
  readonly nodes: readonly NodeId[];
  readonly clients: readonly NodeId[];
  /** Runs the same seed again with one change. */
  rerun(change: WhatIfChange): Promise<RunRecord<C>>;
  /** A seeded random number generator that is independent of those with other names. */
  rng(name: string): Rng;
  /**
   * Narrows down what a question could be about. `lab explain` gets all items in their order, and a
   * quiz gets `count` random ones, so that its questions differ.
   * @param count one by default
   */
  sample<T>(items: readonly T[], count?: number): T[];
  /** All events of one kind, optionally only those of one node. */
  all(kind: string, node?: NodeId): RunEvent<C>[];
  /** The `send` event of the message with this number. */
  sendOf(message: number): RunEvent<C> | undefined;
  /** The first `deliver` event of a sent message, or undefined if it was lost. */
  arrival(send: RunEvent): RunEvent<C> | undefined;
  /** The event that the node was handling when it caused `event`. */
  causeOf(event: RunEvent): RunEvent<C> | undefined;
  /** How `a` relates to `b` by happened-before, or undefined if either belongs to no node. */
  order(a: RunEvent, b: RunEvent): CausalOrder | undefined;
  /**
   * The call stack of an event as source locations, innermost first: `raft.ts:41:7`. It includes
   * only lines that the student wrote, and is empty for an event without a `stack`.
   */
  locationsOf(event: RunEvent): readonly string[];
  /** The source line at a location, without its indentation. */
  sourceOf(location: string): string;
  /** All fields of a node's `inspect()` right after the event with this number. */
  stateAfter(node: NodeId, event: number): RecordedStateOf<C> | undefined;
  /** All fields of a node's `inspect()` at a virtual time. */
  stateAt(node: NodeId, atMs: number): RecordedStateOf<C> | undefined;
  /**
   * The fields of `inspect()` that an event changed on its node. Empty if the node has no
   * `inspect`.
   */
  changesBy(event: RunEvent): { field: string; before: unknown; after: unknown }[];
}
