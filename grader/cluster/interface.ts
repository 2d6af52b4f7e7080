/**
 * What scenarios and invariants work with during a run: the nodes, their faults, and the claims.
 * Scenarios are synchronous: virtual time moves only inside `cluster.run…`, so a scenario reads from
 * top to bottom in the order in which things happen.
 */

import type { History } from '../checkers/history.ts';
import type { Model } from '../checkers/models.ts';
import type { NodeId } from '../node.ts';
import type { Failure, FindingKind, Step } from '../results/report.ts';
import type { DiskProfile } from '../sim/disk.ts';
import type { NodeIds } from '../sim/names.ts';
import type { NetworkProfile } from '../sim/network.ts';
import type { Draw } from '../sim/prng.ts';
import type {
  AnyContract,
  ArgumentsOfMethod,
  Contract,
  Emitted,
  MessageOf,
  MethodOf,
  ResultOfMethod,
  StateOf,
} from './contract.ts';
import type { DeprecatedClusterMembers, DeprecatedInvariantFields } from './deprecated.ts';

/** Watches one run. Each hook is called right at its event; call `context.fail` to end the run. */
export interface Invariant<C extends Contract = AnyContract> extends DeprecatedInvariantFields {
  readonly name: string;
  /** It judges nothing, and collects what a finding shows. So it is left out until a failure is run again with a trace. */
  readonly isDiagnostic?: boolean;
  /** A message leaves its sender. */
  onSend?(message: MessageOf<C>, context: InvariantContext): void;
  /** A message is about to be delivered. */
  onDeliver?(message: MessageOf<C>, context: InvariantContext): void;
  /** A node called `emit`. */
  onEmit?(...args: [...Emitted<C>, context: InvariantContext]): void;
  /** `inspect()` of a node, after each event on it (a shallow copy; undefined if it has none). */
  onState?(node: NodeId, state: StateOf<C> | undefined, context: InvariantContext): void;
  onFsync?(node: NodeId, phase: 'begin' | 'done', context: InvariantContext): void;
  /** Fsyncs end in the order in which they begin, this one with an error. */
  onFsyncFailed?(node: NodeId, context: InvariantContext): void;
  onCrash?(node: NodeId, context: InvariantContext): void;
  onBoot?(node: NodeId, context: InvariantContext): void;
}

/** What an invariant can ask and do. */
export interface InvariantContext {
  /** Virtual time in milliseconds. */
  readonly nowMs: number;
  /** The same room as {@link Cluster.state}: for what invariants see and scenarios judge. */
  state<T>(name: string, make: () => T): T;
  fail(failure: Failure): never;
  /** Puts a line into the trace, marked as the grader's. */
  note(text: string): void;
}

/**
 * What a scenario works with. All times are virtual; nothing happens between calls. The nodes boot
 * at time 0, but only when time first passes or a node is first touched: anything set before that –
 * filters, cuts, disks, clocks, subscriptions – is in force from the very start.
 */
export interface Cluster<C extends Contract = AnyContract> extends DeprecatedClusterMembers {
  readonly seed: number;
  /** All but the clients. */
  readonly nodes: readonly NodeId[];
  /** `c1` …, in labs whose clients are the student's. */
  readonly clients: readonly NodeId[];
  /**
   * The same by their places in the scenario: `cast.n1` is the first node, whatever the seed calls it;
   * see `randomize` of a lab.
   */
  readonly ids: NodeIds;
  /** Virtual milliseconds since the start of the run. */
  readonly nowMs: number;
  /** What wall clocks showed at virtual time 0, give or take what the lab allows them to be apart. */
  readonly epochMs: number;
  /** Seeded choices for scripts. */
  readonly draw: Draw;
  /** Room for the lab's own bookkeeping during one run, by name; made on first use. */
  state<T>(name: string, make: () => T): T;

  /** Lets `ms` virtual milliseconds pass. */
  run(ms: number): void;
  /**
   * Runs until `condition` holds, checked after each event; false if `withinMs` passed first.
   */
  runUntil(condition: () => boolean, withinMs: number): boolean;
  /** Calls `action` once, `ms` from now, during some `run`. */
  after(ms: number, action: () => void): void;

  /**
   * Calls a method of the node object at once and returns a copy of what it returned. A promise
   * gives `undefined`; use {@link request} for methods that return one.
   * Also returns `undefined` when the node is down or paused.
   */
  invoke<M extends MethodOf<C>>(
    node: NodeId,
    method: M,
    ...args: ArgumentsOfMethod<C, M>
  ): ResultOfMethod<C, M> | undefined;
  /** Calls an async method; `done` gets a copy of the value when (and if) it settles. */
  request<M extends MethodOf<C>>(
    node: NodeId,
    method: M,
    args: Readonly<ArgumentsOfMethod<C, M>>,
    done: (reply: RequestOutcome<Awaited<ResultOfMethod<C, M>>>) => void,
  ): void;
  /** A copy of `inspect()`, or undefined when the node is down. */
  inspect(node: NodeId): StateOf<C> | undefined;
  isUp(node: NodeId): boolean;
  isPaused(node: NodeId): boolean;
  /**
   * For messages about what did not happen: `; n1,n3 silent since 20.974 s` for those of the nodes that
   * are running but have sent nothing for a second or longer; '' if there are none.
   */
  describeSilence(...nodes: readonly NodeId[]): string;
  /** Sent so far, all kinds of messages or only requests of one method. */
  count(what: 'messages' | 'requests' | 'bytes', method?: string): number;
  /** Size in bytes of all files of a node. */
  diskBytes(node: NodeId): number;
  /**
   * How often a node has passed a boundary at which it could have crashed: `fsync` also counts
   * directories, `write` every other operation that changes the disk, `send` messages.
   */
  boundaryCount(node: NodeId, boundary: 'fsync' | 'write' | 'send'): number;
  /** How often a fault actually struck: messages dropped, cut, duplicated or late, crashes … */
  faultCount(fault: string): number;
  /**
   * Subscribes to what nodes emit. The listener runs in the middle of the node's code, so it must
   * not call the node: use `after(0, …)` for that.
   */
  onEmit(listener: (...args: Emitted<C>) => void): void;
  onBoot(listener: (node: NodeId) => void): void;

  /** Power off: memory is gone, unsynced writes may be. No effect on a node that is down. */
  crash(node: NodeId): void;
  /** Power on: a fresh instance on the same disk. No effect on a node that is up. */
  restart(node: NodeId): void;
  /**
   * Crashes the node right at the boundary, its `after`-th from now: `fsync` – the data is durable, but
   * the node is not told; `write` – written, not synced; `send` – the message has left.
   * For `send`, `method` counts only requests (`appendEntries`) or replies (`appendEntries.reply`).
   */
  crashAt(node: NodeId, boundary: 'fsync' | 'write' | 'send', after: number, method?: string): void;
  /** Cancels a crash point that has not struck yet, and failing fsyncs. */
  disarm(node: NodeId): void;
  /** Power off, and the disk is replaced by an empty one: what was on it is gone. */
  wipe(node: NodeId): void;
  /** Not there at the start of the run, and said so first; {@link restart} lets the node join. */
  absent(node: NodeId): void;
  /** Stops the node (a long GC pause); whatever arrives waits, and is delivered at once on resume. */
  pause(node: NodeId): void;
  resume(node: NodeId): void;

  /** Only nodes of the same group hear each other; nodes in no group hear nobody. */
  partition(...groups: readonly (readonly NodeId[])[]): void;
  /** Cuts one node off. */
  isolate(node: NodeId): void;
  /** Cuts one direction of one link, or of all links between two groups. */
  cut(from: NodeId | readonly NodeId[], to: NodeId | readonly NodeId[]): void;
  /** Undoes {@link cut}. */
  mend(from: NodeId | readonly NodeId[], to: NodeId | readonly NodeId[]): void;
  /** Mends all links; latency and loss stay as they are. */
  heal(): void;
  /** Changes how all messages, or those of one link, travel from now on. */
  network(profile: Partial<NetworkProfile>, link?: { from: NodeId; to: NodeId }): void;
  /**
   * Decides the fate of individual messages instead of chance: 'drop', a fixed delay in ms,
   * 'duplicate', or undefined to leave it to chance. Replaces an earlier filter; undefined removes it.
   */
  filter(
    fate: ((message: MessageOf<C>) => 'drop' | 'duplicate' | number | undefined) | undefined,
  ): void;

  /**
   * The next messages arrive one at a time: `picks` says which of those that wait comes next (0: the oldest),
   * and the oldest does where it ends. {@link Scenario.orders} goes through other picks.
   */
  reorder(messages: number, picks?: readonly number[]): void;

  disk(node: NodeId, profile: Partial<DiskProfile>): void;
  /** The next fsync fails with EIO, and the data that it should have made durable is lost in a crash. */
  failNextFsync(node: NodeId): void;
  /** All fsyncs fail for so long, in the same way. */
  failFsyncs(node: NodeId, forMs: number): void;
  /** From now on at most this many bytes fit (ENOSPC beyond); Infinity to lift. */
  limitDisk(node: NodeId, sizeBytes: number): void;
  /**
   * Bit rot: flips one bit (0 … 7) of a node's durable data; `atByte` counts through its files in name
   * order. No effect beyond the end.
   */
  flipBit(node: NodeId, atByte: number, bit: number): void;
  /**
   * How the next crashes of this node treat unsynced writes: 'seeded' (the default: the seed decides),
   * 'lose' all of them, 'keep' all of them, 'torn': keep the first half of the first one.
   */
  onCrash(node: NodeId, unsynced: 'seeded' | 'lose' | 'keep' | 'torn'): void;
  /**
   * What `context.work` has done so far on the CPUs of a node; `capacity` first changes their number or their
   * speed: at 0.05, work that begins from now on takes twenty times as long. @default one CPU, speed 1
   */
  cpu(node: NodeId, capacity?: { workers?: number; speed?: number }): Readonly<CpuUse>;
  /** Moves the wall clock of a node; timers do not see it. */
  jumpClock(node: NodeId, ms: number): void;
  /** Makes the clocks of a node, timers too, run faster (> 1) or slower (< 1). */
  clockRate(node: NodeId, rate: number): void;

  /**
   * Performs a step of a plan: each fault above is one, with its arguments by their names:
   * `{ do: 'crashAt', node, boundary, after }`. `cluster/faults.ts` has them all, and what they may be.
   */
  perform(step: Step): void;

  /** A claim of the scenario; ends the run as failed when it does not hold. */
  expect(holds: boolean, failure: Omit<Failure, 'kind'> & { readonly kind?: FindingKind }): void;
  /**
   * The claim that a history is linearizable, decided exactly. A failure is reported with the
   * operations that matter; a search that has to give up leaves the run undecided.
   */
  expectLinearizable<State, Input, Output>(
    model: Model<State, Input, Output>,
    history: History<Input, Output>,
  ): void;
  fail(failure: Failure): never;
  /** Puts a line into the trace and the story. */
  note(text: string): void;
  /** A line to show below the result of the scenario, even when it passed: a measurement. */
  reportMetric(line: string): void;
  /**
   * Takes measurements from now on, to be drawn with the result. Once per run.
   */
  chart(everyMs: number, measures: readonly ChartSeries[]): void;
  /** Puts a line into the trace and the story, and a mark into the chart. */
  markChart(text: string): void;
  /** A run in which this was not reached is no evidence: it ends as undecided unless it failed. */
  sometimes(name: string, reached: boolean): void;
}

/** Work on the CPUs of a node: a live view. */
export interface CpuUse {
  readonly workers: number;
  /** Pieces of work under way, and those waiting for a CPU. */
  readonly busy: number;
  readonly waiting: number;
  /** Pieces that are done, and the CPU milliseconds that they took. */
  readonly served: number;
  readonly workedMs: number;
}

/** Something to be drawn over time. */
export interface ChartSeries {
  readonly name: string;
  /** `%`, `/s` or another short unit; '' for numbers of things. */
  readonly unit: string;
  /** A `level` is drawn as it is read; a `count`, which only grows, as its increase per second. */
  readonly of: 'level' | 'count';
  /** The measure whose scale this one is drawn on, for comparison. @default its own */
  readonly scaledAs?: string;
  readonly read: () => number;
}

/** `where` in the submission the error was made, to stand behind it: ` at client.ts:41:7`, or ''. */
export type RequestOutcome<Value = unknown> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: string; readonly where: string };
