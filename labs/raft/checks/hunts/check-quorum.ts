/** Part E in hunts: an isolated leader must step down, and must answer its pending reads. */

import type { Actions, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { without } from '../../../kit/nodes.ts';
import { read } from '../reads.ts';
import type { RaftCluster } from '../types.ts';
import { raft } from '../workload.ts';

const STEP_DOWN_WITHIN_MS = 3000;
const REFUSE_READS_WITHIN_MS = 1500;

/** Whether the submission implements part E. Without pre-votes, leaders need not be stable. */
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
    const committed = Math.max(0, ...workload.indexByCommand.values());
    for (const node of cluster.nodes) {
      if (cluster.isPaused(node) || workload.state(node)?.role !== 'leader') continue;
      const result = read(cluster, node, committed);
      issued.set(node, [...(issued.get(node) ?? []), { atMs: cluster.nowMs, result }]);
    }
  },
} satisfies Actions;

/**
 * Checks that leaders outside `majority` step down and answer their pending reads. Call it after
 * only `majority` has been connected for a while.
 */
export function expectOthersSteppedDown(cluster: RaftCluster, majority: readonly NodeId[]): void {
  if (!usesPreVote(cluster)) return;
  const workload = raft(cluster);
  const rest = without(cluster.nodes, ...majority);
  const hasSteppedDown = cluster.runUntil(() => !workload.leader(rest), STEP_DOWN_WITHIN_MS);
  cluster.expect(hasSteppedDown, {
    ruleId: 'deaf-leader',
    rule: 'A leader without answers from a majority steps down (check-quorum, thesis §6.2)',
    evidence: `${workload.leader(rest)} heard nobody for ${formatSeconds(STEP_DOWN_WITHIN_MS)}: ${workload.describe()}`,
    lookAt: 'how does a leader notice that nobody answers it?',
  });
  for (const [node, issued] of issuedReadsOf(cluster)) {
    if (!cluster.isUp(node) || workload.state(node)?.role === 'leader') continue;
    const unanswered = () => issued.find(({ result }) => result.answer === undefined);
    if (cluster.runUntil(() => unanswered() === undefined, REFUSE_READS_WITHIN_MS)) continue;
    cluster.fail({
      kind: 'liveness',
      ruleId: 'read-not-answered',
      rule: 'A leader that is deposed answers its reads with null (contract, readIndex)',
      evidence: `${node} was asked for a read at ${formatSeconds(unanswered()?.atMs ?? 0)}, and has not answered by ${formatSeconds(cluster.nowMs)}: ${workload.describe()}`,
      lookAt: 'what becomes of the reads that wait when a leader steps down?',
    });
  }
}
