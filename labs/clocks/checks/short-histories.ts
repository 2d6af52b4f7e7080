/**
 * Parts A to C: all short histories of the three clocks. Each history runs on nodes of its own,
 * whose clocks are new, and is one step of a plan, so that shrinking finds the one that fails.
 */

import { definePlan, type NodeId, type NodeIds } from 'faultlab';
import { allHistories, type ShortHistory, shardForSeed } from '../../kit/short-histories.ts';
import { LOGICAL_MAX } from '../contract.ts';
import { HOUR_MS, MAX_OFFSET_MS } from './limits.ts';
import type { ClocksCluster } from './types.ts';
import { compareAll, eventsOf, send, sortOnNodes, tick, tickAll } from './workload.ts';

const NODE_COUNT = 60;
/** A history is over within this time. */
const HISTORY_MS = 20;

/** Assigns each of a seed's histories a start time, and as many fresh nodes as it needs. */
function scheduleHistories<History>(
  batch: readonly History[],
  ids: NodeIds,
  nodesPerHistory: number,
) {
  const nodes = Object.values<NodeId>(ids);
  if (batch.length * nodesPerHistory > nodes.length)
    throw new Error(`${batch.length} histories need more than ${nodes.length} nodes: add seeds`);
  return batch.map((history, i) => ({
    atMs: i * HISTORY_MS,
    do: 'history' as const,
    nodes: nodes.slice(i * nodesPerHistory, (i + 1) * nodesPerHistory),
    history,
  }));
}

interface HistoryArgs<History> {
  readonly nodes: readonly NodeId[];
  readonly history: History;
}

/** Sends a message that arrives exactly `ms` later. */
function sendWithLatency(cluster: ClocksCluster, from: NodeId, to: NodeId, ms: number): void {
  const latency = cluster.delay({}, ms, { isTold: false });
  cluster.invoke(from, 'send', to);
  latency.end();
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

/**
 * Runs one step a millisecond. Each merge becomes a message from the step whose state it merges.
 */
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

/** Counts that gain a decimal digit, or overflow 8 or 16 bits. */
const BOUNDARY_COUNTS = [10, 100, 256, 1000, 10_000, 65_536, 100_000];

/** One node reaches a high count. Then a message chain crosses all nodes, and an hour passes. */
function runLongHistory(cluster: ClocksCluster): void {
  const [busyNode = '', receiver = '', ...others] = cluster.nodes;
  tickAll(cluster);
  let count = 1;
  for (const boundaryCount of BOUNDARY_COUNTS) {
    cluster.invoke(busyNode, 'skip', boundaryCount - 3 - count);
    tick(cluster, busyNode, 2);
    send(cluster, busyNode, receiver);
    send(cluster, busyNode, receiver);
    count = boundaryCount + 1;
  }
  const events = eventsOf(cluster);
  const earlyEvents = [...events];
  let last = receiver;
  for (const node of others) {
    send(cluster, last, node);
    last = node;
  }
  cluster.run(HOUR_MS);
  send(cluster, last, busyNode);
  tick(cluster, busyNode);
  // The events in between have long vectors, and would show nothing more.
  events.splice(earlyEvents.length, Math.max(0, events.length - earlyEvents.length - 4));
}

let histories: readonly ShortHistory<null>[] | undefined;

/** One seed in `HISTORY_SEEDS + 1` runs the long history, and the others split the short ones. */
export const allClockHistories = (kind: 'l' | 'v') => ({
  nodes: { [kind]: NODE_COUNT },
  seeds: { test: HISTORY_SEEDS + 1, grade: 2 * (HISTORY_SEEDS + 1) },
  ...definePlan({ history: runHistory, longHistory: runLongHistory }, (_draw, ids, seed) => {
    const batchIndex = seed % (HISTORY_SEEDS + 1);
    if (batchIndex === 0) return [{ atMs: 0, do: 'longHistory' }];
    histories ??= SCOPES.flatMap((scope) => allHistories(scope, () => [null]));
    return scheduleHistories(shardForSeed(histories, batchIndex, HISTORY_SEEDS), ids, 3);
  }),
  run(cluster: ClocksCluster) {
    expectArrivals(cluster);
    compareAll(cluster, eventsOf(cluster));
    if (kind === 'l') sortOnNodes(cluster, eventsOf(cluster));
  },
});

// ── Hybrid logical clocks ────────────────────────────────────────────────────────────────────────

/** A stamp, relative to the wall clock of the receiver at the arrival. */
interface RelativeStamp {
  readonly aheadMs: number;
  /** The number of earlier events at the same wall-clock reading. */
  readonly count: number;
}

/** A message arrives at a clock whose latest stamp, if it has one, is `last`. */
interface Arrival {
  readonly last?: RelativeStamp;
  readonly sent: RelativeStamp;
}

const stampCombinations = (
  offsetsMs: readonly number[],
  counts: readonly number[],
): RelativeStamp[] => offsetsMs.flatMap((aheadMs) => counts.map((count) => ({ aheadMs, count })));

const arrivalCombinations = (
  lastStamps: readonly RelativeStamp[],
  sentStamps: readonly RelativeStamp[],
): Arrival[] => lastStamps.flatMap((last) => sentStamps.map((sent) => ({ last, sent })));

const BEYOND_MAX_OFFSET_MS = MAX_OFFSET_MS + 100;
const SENT_STAMPS = stampCombinations(
  [
    -HOUR_MS,
    -BEYOND_MAX_OFFSET_MS,
    -1,
    0,
    1,
    MAX_OFFSET_MS,
    MAX_OFFSET_MS + 1,
    BEYOND_MAX_OFFSET_MS,
    HOUR_MS,
  ],
  [0, 2, 3],
);
const atLogicalMax = (...offsetsMs: number[]) => stampCombinations(offsetsMs, [LOGICAL_MAX]);

const ARRIVALS: readonly Arrival[] = [
  ...SENT_STAMPS.map((sent) => ({ sent })),
  ...arrivalCombinations(stampCombinations([-1, 0, 1, BEYOND_MAX_OFFSET_MS], [0, 2]), SENT_STAMPS),
  // A full logical part takes 65,536 events, so these cases are few.
  ...arrivalCombinations(atLogicalMax(-1, 1), stampCombinations([0], [0])),
  ...arrivalCombinations(atLogicalMax(0), [...stampCombinations([0, 1], [0]), ...atLogicalMax(0)]),
  ...arrivalCombinations(stampCombinations([0], [0]), atLogicalMax(-1, 0, MAX_OFFSET_MS)),
  ...arrivalCombinations(stampCombinations([1], [2]), atLogicalMax(0)),
  ...arrivalCombinations(
    stampCombinations([0], [LOGICAL_MAX - 1, 2 * LOGICAL_MAX + 1]),
    stampCombinations([1], [0]),
  ),
  // The arrival itself gets the highest logical part.
  { sent: { aheadMs: 0, count: LOGICAL_MAX - 1 } },
];
const ARRIVAL_SEEDS = 9;

function runArrival(cluster: ClocksCluster, { nodes, history }: HistoryArgs<Arrival>): void {
  const [sender = '', receiver = ''] = nodes;
  const { last, sent } = history;
  const jumpClock = (node: NodeId, ms: number) => ms !== 0 && cluster.jumpClock(node, ms);
  const generateEvents = (node: NodeId, count: number) =>
    count > 10 ? cluster.invoke(node, 'burst', count) : tick(cluster, node, count);
  // The message takes 1 ms.
  if (last !== undefined) {
    jumpClock(receiver, last.aheadMs + 1);
    generateEvents(receiver, last.count + 1);
    jumpClock(receiver, -last.aheadMs - 1);
  }
  jumpClock(sender, sent.aheadMs + 1);
  generateEvents(sender, sent.count);
  sendWithLatency(cluster, sender, receiver, 1);
  cluster.run(1.5);
  // Probe the clock's state: tick with the wall clock set back, and then as it advances.
  for (const ms of [-10, 10, 1, 1]) {
    jumpClock(receiver, ms);
    tick(cluster, receiver);
  }
}

export const allHlcArrivals = {
  nodes: { h: NODE_COUNT },
  seeds: { test: ARRIVAL_SEEDS, grade: 2 * ARRIVAL_SEEDS },
  ...definePlan({ history: runArrival }, (_draw, ids, seed) =>
    scheduleHistories(shardForSeed(ARRIVALS, seed, ARRIVAL_SEEDS), ids, 2),
  ),
  run(cluster: ClocksCluster) {
    expectArrivals(cluster);
    compareAll(cluster, cluster.rng.shuffle(eventsOf(cluster)).slice(0, 60));
  },
};
