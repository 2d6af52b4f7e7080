/**
 * Parts A to C: all short histories of the three clocks. Each history runs on nodes of its own, whose
 * clocks are new, and is one step of a plan, so that shrinking finds the one that fails.
 */

import { type NodeId, type NodeIds, planned } from 'faultlab';
import { allHistories, type ShortHistory, shareOfSeed } from '../../kit/short-histories.ts';
import { LOGICAL_MAX } from '../contract.ts';
import { HOUR_MS, MAX_OFFSET_MS } from './limits.ts';
import type { ClocksCluster } from './types.ts';
import { compareAll, eventsOf, send, sortEverywhere, tick, tickAll } from './workload.ts';

const NODE_COUNT = 60;
/** A history is over within this time. */
const HISTORY_MS = 20;

/** Assigns each of a seed's histories a start time, and as many fresh nodes as it needs. */
function scheduleHistories<History>(share: readonly History[], ids: NodeIds, nodesEach: number) {
  const nodes = Object.values<NodeId>(ids);
  if (share.length * nodesEach > nodes.length)
    throw new Error(`${share.length} histories need more than ${nodes.length} nodes: add seeds`);
  return share.map((history, i) => ({
    atMs: i * HISTORY_MS,
    do: 'history' as const,
    nodes: nodes.slice(i * nodesEach, (i + 1) * nodesEach),
    history,
  }));
}

interface HistoryArgs<History> {
  readonly nodes: readonly NodeId[];
  readonly history: History;
}

/** Sends a message that arrives exactly `ms` later. */
function sendWithLatency(cluster: ClocksCluster, from: NodeId, to: NodeId, ms: number): void {
  cluster.filter(() => ms);
  cluster.invoke(from, 'send', to);
  cluster.filter(undefined);
}

function expectArrivals(cluster: ClocksCluster): void {
  const hasArrived = eventsOf(cluster).some(({ kind }) => kind === 'receive');
  cluster.sometimes('a message has arrived', hasArrived);
}

// ── Lamport clocks and vector clocks ─────────────────────────────────────────────────────────────

/** Up to six steps on three nodes, of which up to three are arrivals. */
const SCOPES = [1, 2, 3].flatMap((merges) =>
  [1, 2, 3, 4]
    .filter((operations) => operations + merges <= 6)
    .map((operations) => ({ replicas: 3, operations, merges })),
);
const HISTORY_SEEDS = 16;

/** Runs one step a millisecond. A step whose state is merged later sends a message there. */
function runHistory(cluster: ClocksCluster, { nodes, history }: HistoryArgs<ShortHistory<null>>) {
  for (const [index, step] of history.entries()) {
    const node = nodes[step.replica] ?? '';
    const arrivals = [...history.entries()].filter(
      ([, later]) => later.do === 'merge' && later.stateOf === index,
    );
    if (step.do === 'operate' && arrivals.length === 0) tick(cluster, node);
    for (const [arrivalIndex, { replica }] of arrivals)
      sendWithLatency(cluster, node, nodes[replica] ?? '', arrivalIndex - index - 0.5);
    cluster.run(1);
  }
}

/** Where a count gets another digit, or leaves 8 or 16 bits. */
const BOUNDARY_COUNTS = [10, 100, 256, 1000, 10_000, 65_536, 100_000];

/** One node reaches a high count. Then a message chain crosses all nodes, and an hour passes. */
function runLongHistory(cluster: ClocksCluster): void {
  const [counter = '', listener = '', ...others] = cluster.nodes;
  tickAll(cluster);
  let count = 1;
  for (const boundaryCount of BOUNDARY_COUNTS) {
    cluster.invoke(counter, 'skip', boundaryCount - 3 - count);
    tick(cluster, counter, 2);
    send(cluster, counter, listener);
    send(cluster, counter, listener);
    count = boundaryCount + 1;
  }
  const events = eventsOf(cluster);
  const earlyEvents = [...events];
  let last = listener;
  for (const node of others) {
    send(cluster, last, node);
    last = node;
  }
  cluster.run(HOUR_MS);
  send(cluster, last, counter);
  tick(cluster, counter);
  // The events in between have long vectors, and would show nothing more.
  events.splice(earlyEvents.length, Math.max(0, events.length - earlyEvents.length - 4));
}

let histories: readonly ShortHistory<null>[] | undefined;

/** One seed in `HISTORY_SEEDS + 1` runs the long history, and the others share the histories. */
export const allClockHistories = (kind: 'l' | 'v') => ({
  nodes: { [kind]: NODE_COUNT },
  seeds: { test: HISTORY_SEEDS + 1, grade: 2 * (HISTORY_SEEDS + 1) },
  ...planned({ history: runHistory, longLife: runLongHistory }, (_draw, ids, seed) => {
    const share = seed % (HISTORY_SEEDS + 1);
    if (share === 0) return [{ atMs: 0, do: 'longLife' }];
    histories ??= SCOPES.flatMap((scope) => allHistories(scope, () => [null]));
    return scheduleHistories(shareOfSeed(histories, share, HISTORY_SEEDS), ids, 3);
  }),
  run(cluster: ClocksCluster) {
    expectArrivals(cluster);
    compareAll(cluster, eventsOf(cluster));
    if (kind === 'l') sortEverywhere(cluster, eventsOf(cluster));
  },
});

// ── Hybrid logical clocks ────────────────────────────────────────────────────────────────────────

/** A stamp, relative to the wall clock of the receiver at the arrival. */
interface RelativeStamp {
  readonly aheadMs: number;
  /** How many events have happened before it at this reading of the wall clock. */
  readonly count: number;
}

/** A message arrives at a clock whose latest stamp, if it has one, is `last`. */
interface Arrival {
  readonly last?: RelativeStamp;
  readonly sent: RelativeStamp;
}

const stamps = (aheadsMs: readonly number[], counts: readonly number[]): RelativeStamp[] =>
  aheadsMs.flatMap((aheadMs) => counts.map((count) => ({ aheadMs, count })));

const pairs = (lasts: readonly RelativeStamp[], sents: readonly RelativeStamp[]): Arrival[] =>
  lasts.flatMap((last) => sents.map((sent) => ({ last, sent })));

const FAR_MS = MAX_OFFSET_MS + 100;
const SENT_STAMPS = stamps(
  [-HOUR_MS, -FAR_MS, -1, 0, 1, MAX_OFFSET_MS, MAX_OFFSET_MS + 1, FAR_MS, HOUR_MS],
  [0, 2, 3],
);
const atLogicalMax = (...aheadsMs: number[]) => stamps(aheadsMs, [LOGICAL_MAX]);

const ARRIVALS: readonly Arrival[] = [
  ...SENT_STAMPS.map((sent) => ({ sent })),
  ...pairs(stamps([-1, 0, 1, FAR_MS], [0, 2]), SENT_STAMPS),
  // A full logical part takes 65,536 events, so these cases are few.
  ...pairs(atLogicalMax(-1, 1), stamps([0], [0])),
  ...pairs(atLogicalMax(0), [...stamps([0, 1], [0]), ...atLogicalMax(0)]),
  ...pairs(stamps([0], [0]), atLogicalMax(-1, 0, MAX_OFFSET_MS)),
  ...pairs(stamps([1], [2]), atLogicalMax(0)),
  ...pairs(stamps([0], [LOGICAL_MAX - 1, 2 * LOGICAL_MAX + 1]), stamps([1], [0])),
];
const ARRIVAL_SEEDS = 9;

function runArrival(cluster: ClocksCluster, { nodes, history }: HistoryArgs<Arrival>): void {
  const [sender = '', receiver = ''] = nodes;
  const { last, sent } = history;
  const jump = (node: NodeId, ms: number) => ms !== 0 && cluster.jumpClock(node, ms);
  const generateEvents = (node: NodeId, count: number) =>
    count > 10 ? cluster.invoke(node, 'burst', count) : tick(cluster, node, count);
  // The message takes 1 ms.
  if (last !== undefined) {
    jump(receiver, last.aheadMs + 1);
    generateEvents(receiver, last.count + 1);
    jump(receiver, -last.aheadMs - 1);
  }
  jump(sender, sent.aheadMs + 1);
  generateEvents(sender, sent.count);
  sendWithLatency(cluster, sender, receiver, 1);
  cluster.run(1.5);
  // The next events show what the clock has kept: with a wall clock that is behind, and that moves on.
  for (const ms of [-10, 10, 1, 1]) {
    jump(receiver, ms);
    tick(cluster, receiver);
  }
}

export const allArrivals = {
  nodes: { h: NODE_COUNT },
  seeds: { test: ARRIVAL_SEEDS, grade: 2 * ARRIVAL_SEEDS },
  ...planned({ history: runArrival }, (_draw, ids, seed) =>
    scheduleHistories(shareOfSeed(ARRIVALS, seed, ARRIVAL_SEEDS), ids, 2),
  ),
  run(cluster: ClocksCluster) {
    expectArrivals(cluster);
    compareAll(cluster, cluster.draw.shuffle(eventsOf(cluster)).slice(0, 60));
  },
};
