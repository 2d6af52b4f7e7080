/** Reads on replicas. Each answer is checked when it arrives. */

import type { NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { commit } from './commands.ts';
import { describeReplicas, leadershipOf, runningReplicas } from './leaders.ts';
import { ledgerOf } from './ledger.ts';
import type { PaxosCluster } from './types.ts';
import { callAsync, PROGRESS_TIMEOUT_MS } from './workload.ts';

interface PendingRead {
  readonly node: NodeId;
  readonly calledMs: number;
  answer?: unknown;
}

/** The reads that are not answered yet. Those of a crashed replica are dropped when it boots. */
function openReadsOf(cluster: PaxosCluster): Set<PendingRead> {
  return cluster.state('open reads', () => {
    const open = new Set<PendingRead>();
    cluster.onBoot((node) => {
      for (const pending of open) if (pending.node === node) open.delete(pending);
    });
    return open;
  });
}

export function read(cluster: PaxosCluster, node: NodeId): PendingRead {
  const ledger = ledgerOf(cluster);
  const [furthestReplica, appliedBefore] = [...ledger.maxApplied].reduce(
    (a, b) => (b[1] > a[1] ? b : a),
    [node, 0],
  );
  const calledMs = cluster.nowMs;
  const pending: PendingRead = { node, calledMs };
  openReadsOf(cluster).add(pending);
  callAsync(cluster, node, ['read'], (answer) => {
    pending.answer = answer;
    openReadsOf(cluster).delete(pending);
    if (answer === null) return;
    const summary = `${node} was asked at ${formatSeconds(calledMs)} and answered ${JSON.stringify(answer)} at ${formatSeconds(cluster.nowMs)}`;
    const applied = ledger.logOf(node).length;
    if (typeof answer !== 'number' || !Number.isInteger(answer) || answer > applied)
      return cluster.fail({
        kind: 'safety',
        ruleId: 'read-ahead',
        rule: 'A read gives a number of slots that its replica has applied (contract, ReplicaLike.read)',
        evidence: `${summary}; it has applied ${applied}`,
        lookAt: 'can a slot that is only proposed still get another value?',
      });
    if (answer >= appliedBefore) return;
    cluster.fail({
      kind: 'safety',
      ruleId: 'stale-read',
      rule: 'A read covers all that any replica had applied before it (contract, ReplicaLike.read)',
      evidence: `${summary}; before the call, ${furthestReplica} had applied ${appliedBefore} slots`,
      picture: lastCalls(cluster, {
        title: `of ${node} in phase 1 or 2 since the read`,
        pick: ({ from, method, atMs }) =>
          from === node && ['prepare', 'accept'].includes(method) && atMs >= calledMs,
        rowsMax: 3,
      }),
    });
  });
  return pending;
}

export function expectAnswer(
  cluster: PaxosCluster,
  pending: PendingRead,
  expected: 'a number' | 'anything',
): void {
  const { node, calledMs } = pending;
  const isAnswered = cluster.runUntil(() => 'answer' in pending, PROGRESS_TIMEOUT_MS);
  if (isAnswered && (expected === 'anything' || pending.answer !== null)) return;
  cluster.fail({
    kind: 'liveness',
    ruleId: 'read-unanswered',
    rule: 'A read is answered within 5 s, by a leader with a number (handout, The contract)',
    evidence: `${node} was asked at ${formatSeconds(calledMs)}, and ${isAnswered ? 'answered null' : 'had not answered'} by ${formatSeconds(cluster.nowMs)}; ${describeReplicas(cluster)}`,
    lookAt: 'what does a read wait for, and who ends the wait when the leader is deposed?',
  });
}

/** Reads from a replica that follows a stable leader. */
export function expectNullFromFollower(cluster: PaxosCluster, follower: NodeId): void {
  const pending = read(cluster, follower);
  expectAnswer(cluster, pending, 'anything');
  cluster.expect(pending.answer === null, {
    kind: 'contract',
    ruleId: 'follower-read',
    rule: 'A replica that does not lead answers a read with null (contract, ReplicaLike.read)',
    evidence: `${follower} answered ${pending.answer}; ${describeReplicas(cluster)}`,
    lookAt: 'what can a follower know of the slots that others have applied?',
  });
}

/** The open reads of these replicas must end without a further command, and a new one succeed. */
export function expectReadsAnswered(cluster: PaxosCluster, among = runningReplicas(cluster)): void {
  for (const pending of openReadsOf(cluster))
    if (among.includes(pending.node)) expectAnswer(cluster, pending, 'anything');
  expectLeaderAnswers(cluster, commit(cluster, among));
}

/** Reads from a leader, which must answer with a number unless it is deposed meanwhile. */
export function expectLeaderAnswers(cluster: PaxosCluster, leader: NodeId): void {
  const ballot = leadershipOf(cluster, leader);
  const pending = read(cluster, leader);
  expectAnswer(cluster, pending, 'anything');
  if (ballot !== undefined && leadershipOf(cluster, leader) === ballot)
    expectAnswer(cluster, pending, 'a number');
}
