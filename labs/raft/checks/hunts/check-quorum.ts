/** Part E in hunts: an isolated leader must step down, and must answer its pending reads. */

import type { Actions, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { without } from '../../../kit/nodes.ts';
import { read } from '../reads.ts';
import type { RaftCluster } from '../types.ts';
import { raft } from '../workload.ts';

const RESIGNS_WITHIN_MS = 3000;
const REFUSES_WITHIN_MS = 1500;

/** A submission without pre-votes is the Raft of Figure 2: correct, but without stable leaders. */
export const usesPreVote = (cluster: RaftCluster) => cluster.count('requests', 'preVote') > 0;

interface IssuedRead {
  readonly atMs: number;
  readonly result: ReturnType<typeof read>;
}

/** The reads that were issued to each node since it booted. */
const issuedReadsOf = (cluster: RaftCluster) =>
  cluster.state('raft reads', () => {
    const issued = new Map<NodeId, IssuedRead[]>();
    cluster.onBoot((node) => issued.delete(node));
    return issued;
  });

export const readActions = {
  /** Issues a read to every running node that claims to be leader. */
  read(cluster) {
    const [workload, issued] = [raft(cluster), issuedReadsOf(cluster)];
    const committed = Math.max(0, ...workload.indexOf.values());
    for (const node of cluster.nodes) {
      if (cluster.isPaused(node) || workload.state(node)?.role !== 'leader') continue;
      const result = read(cluster, node, committed);
      issued.set(node, [...(issued.get(node) ?? []), { atMs: cluster.nowMs, result }]);
    }
  },
} satisfies Actions;

/** Call this after only `majority` has been connected for a while. */
export function expectOthersResigned(cluster: RaftCluster, majority: readonly NodeId[]): void {
  if (!usesPreVote(cluster)) return;
  const workload = raft(cluster);
  const rest = without(cluster.nodes, ...majority);
  const hasResigned = cluster.runUntil(() => !workload.leader(rest), RESIGNS_WITHIN_MS);
  cluster.expect(hasResigned, {
    ruleId: 'deaf-leader',
    rule: 'A leader without answers from a majority steps down (check-quorum, thesis §6.2)',
    evidence: `${workload.leader(rest)} heard nobody for ${formatSeconds(RESIGNS_WITHIN_MS)}: ${workload.describe()}`,
    lookAt: 'how does a leader notice that nobody answers it?',
  });
  for (const [node, issued] of issuedReadsOf(cluster)) {
    if (!cluster.isUp(node) || workload.state(node)?.role === 'leader') continue;
    const unanswered = () => issued.find(({ result }) => result.answer === undefined);
    if (cluster.runUntil(() => unanswered() === undefined, REFUSES_WITHIN_MS)) continue;
    cluster.fail({
      kind: 'liveness',
      ruleId: 'read-not-answered',
      rule: 'A leader that is deposed answers its reads with null (contract, readIndex)',
      evidence: `${node} was asked for a read at ${formatSeconds(unanswered()?.atMs ?? 0)}, and has not answered by ${formatSeconds(cluster.nowMs)}: ${workload.describe()}`,
      lookAt: 'what becomes of the reads that wait when a leader steps down?',
    });
  }
}
