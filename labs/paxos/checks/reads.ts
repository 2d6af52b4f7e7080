/** Reads on replicas. Each answer is checked when it arrives. */

import type { NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { ledgerOf } from './ledger.ts';
import type { PaxosCluster } from './types.ts';
import { callAsync, describeReplicas, PROGRESS_TIMEOUT_MS } from './workload.ts';

interface PendingRead {
  readonly node: NodeId;
  answer?: unknown;
}

export function read(cluster: PaxosCluster, node: NodeId): PendingRead {
  const ledger = ledgerOf(cluster);
  const [furthestReplica, appliedBefore] = [...ledger.maxApplied].reduce(
    (a, b) => (b[1] > a[1] ? b : a),
    [node, 0],
  );
  const calledMs = cluster.nowMs;
  const pending: PendingRead = { node };
  callAsync(cluster, node, ['read'], (answer) => {
    pending.answer = answer;
    if (answer === null) return;
    const summary = `${node} was asked at ${formatSeconds(calledMs)} and answered ${JSON.stringify(answer)} at ${formatSeconds(cluster.nowMs)}`;
    const applied = ledger.logOf(node).length;
    cluster.expect(Number.isInteger(answer) && (answer as number) <= applied, {
      kind: 'safety',
      ruleId: 'read-ahead',
      rule: 'A read gives a number of slots that its replica has applied (contract, ReplicaLike.read)',
      evidence: `${summary}; it has applied ${applied}`,
      lookAt: 'can a slot that is only proposed still get another value?',
    });
    if ((answer as number) >= appliedBefore) return;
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
  cluster.runUntil(() => 'answer' in pending, PROGRESS_TIMEOUT_MS);
  cluster.expect('answer' in pending && (expected === 'anything' || pending.answer !== null), {
    ruleId: 'read-unanswered',
    rule: 'A read is answered within 5 s, by a leader with a number (handout, The contract)',
    evidence: `${pending.node} ${'answer' in pending ? 'answered null' : 'did not answer'}; ${describeReplicas(cluster)}`,
    lookAt: 'what does a read wait for, and who ends the wait when the leader is deposed?',
  });
}
