/**
 * Parts A, C and E: all short histories on one element, or on a text of a few characters. Each
 * history is one step of a plan, so shrinking finds the one that fails.
 */
import { definePlan, type NodeId, type NodeIds, type Rng } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import {
  allHistories,
  type HistoryScope,
  type OperationGenerator,
  type ShortHistory,
  shardForSeed,
} from '../../kit/short-histories.ts';
import type { TypeName } from '../contract.ts';
import { replicaCountOf, withDistinctDeliveries } from './deliveries.ts';
import { type MethodCall, methodCall, actions as stateActions, stateChecker } from './states.ts';
import { reboot } from './steps.ts';
import { textChecker } from './text.ts';
import type { CrdtCluster } from './types.ts';

/** A history is over within this time. */
const HISTORY_MS = 20;

const scope = (replicas: number, operations: number, merges: number, restarts = 0) => ({
  replicas,
  operations,
  merges,
  restarts,
});

/** Where a replica has many operations to choose from, only the smaller scopes are affordable. */
const SMALL_SCOPES = [scope(3, 3, 1), scope(3, 3, 2), scope(2, 2, 2, 1)];
const MEDIUM_SCOPES = [...SMALL_SCOPES, scope(2, 3, 2, 1), scope(2, 4, 3)];
const LARGE_SCOPES = [...MEDIUM_SCOPES, scope(3, 3, 3), scope(3, 4, 2)];

const enumerate = <Operation>(
  scopes: readonly HistoryScope[],
  operationsAfter: OperationGenerator<Operation>,
) => scopes.flatMap((each) => allHistories(each, operationsAfter));

// ── Values and names ─────────────────────────────────────────────────────────────────────────────

interface StateHistory {
  readonly type: TypeName;
  readonly steps: ShortHistory<MethodCall>;
}

function stateHistories(
  type: TypeName,
  scopes: readonly HistoryScope[],
  operationsAfter: OperationGenerator<MethodCall>,
): StateHistory[] {
  return enumerate(scopes, operationsAfter).map((steps) => ({ type, steps }));
}

/** Only the first call is enabled while the causal past is empty. */
const enabledCalls = (causalPast: readonly MethodCall[], ...calls: MethodCall[]) =>
  causalPast.length === 0 ? calls.slice(0, 1) : calls;

const valueHistories = () => [
  ...stateHistories('counter', SMALL_SCOPES, () => [methodCall('add', 3), methodCall('add', -3)]),
  ...stateHistories('set', LARGE_SCOPES, (causalPast) =>
    enabledCalls(causalPast, methodCall('add', 'element'), methodCall('remove', 'element')),
  ),
  ...stateHistories('set', SMALL_SCOPES, (causalPast) =>
    enabledCalls(causalPast, methodCall('add', 'element'), methodCall('clear')),
  ),
  ...stateHistories('register', LARGE_SCOPES, (_, i) => [methodCall('write', `value${i}`)]),
  ...stateHistories('register', SMALL_SCOPES, (causalPast) =>
    enabledCalls(causalPast, methodCall('write', 'same'), methodCall('write', 'other')),
  ),
  ...stateHistories('map', MEDIUM_SCOPES, (causalPast, i) =>
    enabledCalls(causalPast, methodCall('set', 'key', `value${i}`), methodCall('delete', 'key')),
  ),
  ...stateHistories('map', SMALL_SCOPES, (causalPast) =>
    enabledCalls(causalPast, methodCall('set', 'key', 'same'), methodCall('delete', 'key')),
  ),
];

const nameHistories = () =>
  stateHistories('names', [scope(4, 3, 2), scope(4, 3, 3), scope(3, 4, 2)], (_, i) => [
    methodCall('claim', 'name', `account${'abcdefg'.charAt(i)}`),
  ]);

/** Lets the types take turns, so that one life of a replica serves a history of each. */
function alternateTypes(histories: readonly StateHistory[]): StateHistory[] {
  const turns = [...Map.groupBy(histories, ({ type }) => type).values()].flatMap((ofType) => [
    ...ofType.entries(),
  ]);
  return turns.sort(([a], [b]) => a - b).map(([, history]) => history);
}

function runStateHistory(
  cluster: CrdtCluster,
  { nodes, type, steps }: ReplicaNodes & StateHistory,
): void {
  const replicas = replicasOf(nodes, steps);
  const checker = stateChecker(cluster);
  // A restart costs more than a short history, and an unused value is empty without one.
  checker.reset(replicas.filter((node) => checker.hasUsed(node, type)));
  runHistory(cluster, replicas, steps, {
    operate: (node, operation) => stateActions.operate(cluster, { node, type, ...operation }),
    snapshot: (node) => cluster.invoke(node, 'save', type),
    mergesOldStatesAgain: true,
  });
}

// ── Texts ────────────────────────────────────────────────────────────────────────────────────────

/** Inserts `change` characters at a position, or deletes that many if it is negative. */
interface Edit {
  readonly at: number;
  readonly change: number;
}

interface TextHistory {
  /** The length of the text that all replicas have at first. */
  readonly initialLength: number;
  readonly steps: ShortHistory<Edit>;
}

/**
 * Enumerates every edit at every position. Concurrent deletions of one character are counted twice,
 * so the length is then underestimated and the last positions are skipped.
 */
function textHistories(
  { initialLength, changes }: { initialLength: number; changes: readonly number[] },
  scopes: readonly HistoryScope[],
): TextHistory[] {
  const editsAfter = (causalPast: readonly Edit[]) => {
    const length = causalPast.reduce((sum, { change }) => Math.max(0, sum + change), initialLength);
    return changes.flatMap((change) =>
      Array.from({ length: length + Math.min(0, change) + 1 }, (_, at) => ({
        at,
        change,
      })),
    );
  };
  const histories = withDistinctDeliveries(enumerate(scopes, editsAfter));
  return histories.map((steps) => ({ initialLength, steps }));
}

const editHistories = () => [
  ...textHistories({ initialLength: 2, changes: [1, 3, -1, -2] }, [scope(2, 2, 1)]),
  ...textHistories({ initialLength: 1, changes: [1, -1] }, SMALL_SCOPES),
  ...textHistories({ initialLength: 0, changes: [1, 2] }, [scope(3, 3, 1), scope(3, 3, 2)]),
  ...textHistories({ initialLength: 0, changes: [1] }, [scope(3, 4, 2), scope(2, 3, 2, 1)]),
  // One replica types next to a tombstone in the word of another.
  ...textHistories({ initialLength: 1, changes: [3, -1] }, [scope(2, 3, 1)]),
];

function runTextHistory(cluster: CrdtCluster, history: ReplicaNodes & TextHistory): void {
  const { initialLength, steps } = history;
  const nodes = replicasOf(history.nodes, steps);
  const checker = textChecker(cluster);
  checker.reset(nodes);
  const snapshot = (node: NodeId) => cluster.invoke(node, 'save');
  if (initialLength > 0) {
    const author = cluster.rng.pick(nodes);
    checker.insert(author, 0, checker.freshWord(initialLength));
    const edits = snapshot(author) ?? [];
    for (const node of without(nodes, author)) cluster.invoke(node, 'load', edits);
  }
  runHistory(cluster, nodes, steps, {
    operate(node, { at, change }) {
      const { length } = checker.textOf(node);
      if (change > 0) checker.insert(node, Math.min(at, length), checker.freshWord(change));
      else if (at - change <= length) checker.delete(node, at, -change);
    },
    snapshot,
    mergesOldStatesAgain: false,
  });
}

// ── Running a history ────────────────────────────────────────────────────────────────────────────

/** The node that plays each replica of a history. */
interface ReplicaNodes {
  readonly nodes: readonly NodeId[];
}

/** Those of the nodes that have a part in the history. */
const replicasOf = (nodes: readonly NodeId[], steps: ShortHistory<unknown>) =>
  nodes.slice(0, replicaCountOf(steps));

interface SavedState {
  readonly owner: NodeId;
  readonly atMs: number;
  readonly data: unknown;
}

interface Driver<Operation> {
  operate(node: NodeId, operation: Operation): void;
  snapshot(node: NodeId): unknown;
  /** Edits arrive only once, but states may arrive again. */
  readonly mergesOldStatesAgain: boolean;
}

/**
 * Runs the steps. Then the other replicas merge the last state, so that all know the same
 * operations, having learnt them in different orders. The checkers judge each step.
 */
function runHistory<Operation>(
  cluster: CrdtCluster,
  nodes: readonly NodeId[],
  steps: ShortHistory<Operation>,
  { operate, snapshot, mergesOldStatesAgain }: Driver<Operation>,
): void {
  const stepsToSnapshot = new Set(
    steps.map((step) => (step.do === 'operate' ? undefined : step.stateOf)),
  );
  const states = new Map<number | undefined, SavedState>();
  const lastStepMs = new Map<NodeId, number>();
  const merge = (node: NodeId, stateOf: number | undefined) => {
    const state = states.get(stateOf);
    if (state?.data === undefined) return;
    if (state.atMs < (lastStepMs.get(state.owner) ?? 0))
      cluster.note(
        `${node} gets the state that ${state.owner} had at ${formatSeconds(state.atMs)}`,
      );
    cluster.invoke(node, 'load', state.data, state.owner);
  };
  const lastIndex = steps.length - 1;
  for (const [index, step] of steps.entries()) {
    const node = nodes[step.replica] ?? '';
    cluster.run(1);
    if (step.do === 'restart') reboot(cluster, node);
    if (step.do === 'operate') operate(node, step.operation);
    else merge(node, step.stateOf);
    lastStepMs.set(node, cluster.nowMs);
    if (stepsToSnapshot.has(index) || index === lastIndex)
      states.set(index, { owner: node, atMs: cluster.nowMs, data: snapshot(node) });
  }
  cluster.run(1);
  const lastNode = states.get(lastIndex)?.owner ?? '';
  for (const node of nodes) if (node !== lastNode) merge(node, lastIndex);
  if (!mergesOldStatesAgain) return;
  for (const [index, { owner }] of states) if (owner !== lastNode) merge(lastNode, index);
}

/**
 * A plan that shards the histories across `seeds` consecutive seeds. They are enumerated on first
 * use, so that loading the lab stays fast.
 */
function planBySeed<History>(
  listHistories: () => readonly History[],
  seeds: number,
  arrange = (shard: readonly History[]) => shard,
) {
  let histories: readonly History[] | undefined;
  return (rng: Rng, ids: NodeIds, seed: number) => {
    histories ??= listHistories();
    return arrange(shardForSeed(histories, seed, seeds)).map((history, i) => ({
      atMs: i * HISTORY_MS,
      do: 'history' as const,
      nodes: rng.shuffle(Object.values<NodeId>(ids)),
      ...history,
    }));
  };
}

/** Grading uses twice as many seeds, because its seeds may not be consecutive. */
const commonFields = (seeds: number) => ({
  seeds: { test: seeds, grade: 2 * seeds },
  prepare: (cluster: CrdtCluster) => void outputCounter(cluster),
  run: (cluster: CrdtCluster) =>
    cluster.sometimes('something was done', outputCounter(cluster).count > 0),
});

const outputCounter = (cluster: CrdtCluster) =>
  cluster.state('outputs', () => {
    const outputs = { count: 0 };
    cluster.onEmit(() => outputs.count++);
    return outputs;
  });

const SEEDS = { values: 16, names: 2, texts: 30 };

export const allValueHistories = {
  ...commonFields(SEEDS.values),
  ...definePlan(
    { history: runStateHistory },
    planBySeed(valueHistories, SEEDS.values, alternateTypes),
  ),
};

export const allNameHistories = {
  ...commonFields(SEEDS.names),
  ...definePlan({ history: runStateHistory }, planBySeed(nameHistories, SEEDS.names)),
};

export const allTextHistories = {
  ...commonFields(SEEDS.texts),
  ...definePlan({ history: runTextHistory }, planBySeed(editHistories, SEEDS.texts)),
};
