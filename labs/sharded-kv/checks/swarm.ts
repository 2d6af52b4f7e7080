/** The lab's swarm, for scenarios and hunts. */
import { type Cluster, type Envelope, type NodeId, swarm } from 'faultlab';
import { clauses } from './clauses.ts';
import { type ShardInput, shortFaultEnvelope } from './envelope.ts';
import { CONTROLLERS, observedState } from './observed-state.ts';
import { trafficOf } from './traffic.ts';
import type { ShardedKvContract } from './types.ts';

const PROGRESS_CLAUSE_IDS = ['progress', 'not-settled'];
const CLEANUP_CLAUSE_IDS = ['garbage', 'not-quiet'];
/**
 * These checks end with a power failure, which would revive a group that is stuck. So they are
 * last.
 */
const HISTORY_CLAUSE_IDS = ['changes', 'linearizability', 'snapshots', 'serializability'];

interface SwarmOptions {
  readonly kinds: Envelope<ShardInput>['inputs']['kinds'];
  /** Whether garbage and traffic at rest are checked, which needs part D. */
  readonly checksCleanup?: boolean;
  /** @default the envelope with short faults */
  readonly envelope?: Envelope<ShardInput>;
}

function leaders(cluster: Cluster<ShardedKvContract>): NodeId[] {
  const observed = observedState(cluster);
  return [CONTROLLERS, ...observed.groupIds].flatMap((group) => observed.leaderOf(group) ?? []);
}

/**
 * Whole groups, and each leader paired with a client, which still reaches it after it is deposed.
 */
function groups(cluster: Cluster<ShardedKvContract>): NodeId[][] {
  const observed = observedState(cluster);
  return [
    ...[CONTROLLERS, ...observed.groupIds].map((group) => observed.nodesOf(group)),
    ...leaders(cluster).map((leader) => [leader, cluster.ids.c1]),
  ];
}

export function shardSwarm({
  kinds,
  checksCleanup = false,
  envelope = shortFaultEnvelope,
}: SwarmOptions) {
  const clauseIds = [
    ...PROGRESS_CLAUSE_IDS,
    ...(checksCleanup ? CLEANUP_CLAUSE_IDS : []),
    ...HISTORY_CLAUSE_IDS,
  ];
  return swarm<ShardedKvContract, ShardInput>({
    envelope: { ...envelope, inputs: { ...envelope.inputs, kinds } },
    clauses: clauseIds.flatMap((id) => clauses.filter((clause) => clause.id === id)),
    prepare: (cluster) => cluster.after(1, () => trafficOf(cluster).start()),
    operate: (cluster, input, rng) => trafficOf(cluster).beginSeries(input, rng),
    targets: leaders,
    groups,
    scale: { startMs: [600], busyMs: [600, 1500], operations: [8, 20], faults: [4, 8, 16] },
  });
}
