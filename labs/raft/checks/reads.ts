/** ReadIndex reads (part E). Each answer is checked when it arrives. */

import type { NodeId } from 'faultlab';
import type { LogIndex } from '../contract.ts';
import type { RaftCluster } from './types.ts';
import { raft } from './workload.ts';

interface PendingRead {
  answer: LogIndex | null | undefined;
}

/** Issues a read. Its answer must cover the index `committed`. */
export function read(cluster: RaftCluster, node: NodeId, committed: LogIndex): PendingRead {
  const result: PendingRead = { answer: undefined };
  cluster.request(node, 'readIndex', [], (outcome) => {
    if (!outcome.ok) return;
    result.answer = outcome.value;
    expectFresh(cluster, result.answer, committed, node);
  });
  return result;
}

/** A read that was answered with an index must see everything committed before it began. */
function expectFresh(
  cluster: RaftCluster,
  answer: LogIndex | null,
  committed: LogIndex,
  node: NodeId,
): void {
  cluster.expect(answer === null || answer >= committed, {
    kind: 'safety',
    ruleId: 'stale-read',
    rule: 'A read sees every command committed before it began (thesis §6.4)',
    evidence: `${node} answered readIndex with ${answer}; index ${committed} was committed before`,
    lookAt:
      'how does this node know, at this moment, that nobody else leads, and what is committed?',
  });
}

/**
 * The leader among `nodes` must answer a read with an index that it then applies. Without this
 * check, a submission that never answers would pass as safe.
 */
export function expectReadServed(
  cluster: RaftCluster,
  nodes: readonly NodeId[] = cluster.nodes,
): void {
  const workload = raft(cluster);
  const { leader, index } = workload.commit({ nodes });
  const result = read(cluster, leader, index);
  cluster.runUntil(() => result.answer !== undefined, 1000);
  const { answer } = result;
  if (typeof answer !== 'number') {
    cluster.fail({
      kind: 'liveness',
      ruleId: 'no-read',
      rule: 'A leader in touch with a majority answers readIndex (thesis §6.4)',
      evidence: `${leader} answered ${String(answer)} within 1 s`,
    });
  }
  cluster.expect(
    cluster.runUntil(() => workload.appliedUpTo(leader) >= answer, 1000),
    {
      ruleId: 'read-never-served',
      rule: 'A state machine gets to the index that a read was answered with (contract, readIndex)',
      evidence: `${leader} answered readIndex with ${answer}; 1 s later it has applied ${workload.appliedUpTo(leader)}: ${workload.describe(nodes)}`,
      lookAt: 'which indexes will certainly be applied?',
    },
  );
}
