/** How a swarm checks the clauses that demand progress: while faults last, and when they are over. */

import type { NodeId, SimulatedClause } from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import { clauses } from './clauses.ts';
import {
  connectedMajorities,
  isolatedMajority,
  nodesWithoutQuorum,
  unreachableNodes,
} from './connectivity.ts';
import { expectFewBytes } from './costs.ts';
import {
  expectAgreedLeader,
  expectCampaigns,
  expectFewRequests,
  expectQuickCommits,
  expectSteadyState,
  expectSteppedDown,
  usesPreVote,
} from './leadership.ts';
import { COMMIT_WITHIN_MS, STEP_DOWN_WITHIN_MS } from './limits.ts';
import { expectReadServed, expectReadsAnswered } from './reads.ts';
import { receivedStateOf } from './received-state.ts';
import { expectLogCut, expectSecondSnapshotDurable, fillLog } from './snapshots.ts';
import { bounce } from './steps.ts';
import type { RaftCluster, RaftContract } from './types.ts';
import { workloadOf } from './workload.ts';

export type RaftClause = SimulatedClause<RaftContract>;

/** Checks the isolated majority during faults, if there is one, and all nodes after them. */
const onConnectedMajority = (
  clause: RaftClause,
  check: (cluster: RaftCluster, nodes: readonly NodeId[]) => unknown,
): RaftClause => ({
  ...clause,
  whileFaulty(cluster, connectivity) {
    const majority = isolatedMajority(cluster, connectivity);
    if (majority !== undefined) check(cluster, majority);
  },
  afterRecovery: (cluster) => void check(cluster, cluster.nodes),
});

/** A node must stay silent after a failed fsync, so restart it before checking for progress. */
function rebootHaltedNodes(cluster: RaftCluster, nodes: readonly NodeId[]): void {
  const isHalted = (node: NodeId) => receivedStateOf(cluster).failedFsyncAtMs(node) !== undefined;
  for (const node of nodes.filter(isHalted)) bounce(cluster, node);
}

export const failStopAfterFsyncError: RaftClause = {
  ...clauses.notSilent,
  whileFaulty: (cluster, { running }) => rebootHaltedNodes(cluster, running),
  afterRecovery: (cluster) => rebootHaltedNodes(cluster, cluster.nodes),
};

export const durability: RaftClause = {
  ...clauses.durability,
  afterRecovery(cluster) {
    powerFailure(cluster);
    workloadOf(cluster).commit();
  },
};

export const snapshotDurability: RaftClause = {
  ...clauses.snapshotForgotten,
  afterRecovery(cluster) {
    for (let i = 0; i < 2; i++) workloadOf(cluster).commit();
    expectSecondSnapshotDurable(cluster, cluster.rng.pick(cluster.nodes));
  },
};

/** Faults must leave nothing behind that keeps a log on the disk. The load doubles a run's cost. */
export const compaction: RaftClause = {
  ...clauses.logTooLarge,
  afterRecovery(cluster) {
    if (cluster.seed % 8 !== 0) return;
    const { leader } = workloadOf(cluster).commit();
    const bytesBefore = Math.max(...cluster.nodes.map((node) => cluster.diskBytes(node)));
    const proposedBytes = fillLog(cluster, leader);
    workloadOf(cluster).commit();
    expectLogCut(cluster, proposedBytes, bytesBefore);
  },
};

export const campaignLiveness: RaftClause = {
  ...clauses.noCampaign,
  whileFaulty: (cluster, connectivity) => expectCampaigns(cluster, unreachableNodes(connectivity)),
};

export const electionLiveness = onConnectedMajority(clauses.noLeader, expectAgreedLeader);

export const commitLiveness = onConnectedMajority(clauses.noCommit, (cluster, nodes) => {
  workloadOf(cluster).expectCaughtUp({ nodes });
  workloadOf(cluster).commit({ nodes });
});

export const readLiveness = onConnectedMajority(clauses.noRead, (cluster, nodes) => {
  expectReadsAnswered(cluster, nodes);
  expectReadServed(cluster, nodes);
});

export const stability: RaftClause = {
  ...clauses.disturbed,
  whileFaulty(cluster, connectivity) {
    if (!usesPreVote(cluster) || connectedMajorities(cluster, connectivity).length === 0) return;
    const withinMs = STEP_DOWN_WITHIN_MS + COMMIT_WITHIN_MS;
    workloadOf(cluster).commit({ nodes: connectivity.running, applyingNodes: [], withinMs });
  },
};

export const checkQuorum: RaftClause = {
  ...clauses.deafLeader,
  whileFaulty(cluster, connectivity) {
    if (!usesPreVote(cluster)) return;
    const minorityNodes = nodesWithoutQuorum(cluster, connectivity);
    expectSteppedDown(cluster, minorityNodes);
    expectReadsAnswered(cluster, minorityNodes);
  },
};

export const steadyState: RaftClause = {
  ...clauses.needlessElection,
  afterRecovery: (cluster) => expectSteadyState(cluster, 700, { followsFaults: true }),
};

/** Faults must leave nothing behind that makes calm nodes wasteful or slow. */
export const thrift: RaftClause = {
  ...clauses.tooManyMessages,
  afterRecovery(cluster) {
    if (cluster.nodes.length === 3 && cluster.rng.chance(0.25)) {
      expectFewRequests(cluster);
      expectQuickCommits(cluster);
    }
    // A refusal that is still on its way is a reason to send entries again.
    if (cluster.calmSinceMs <= cluster.nowMs) expectFewBytes(cluster);
  },
};
