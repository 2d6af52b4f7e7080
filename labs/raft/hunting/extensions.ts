/** What part E demands at the end of any run: a leader that is cut off resigns, and leaves no read waiting. */
import type { Actions, Cluster, NodeId } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { s } from '../../kit/words.ts';
import { read } from '../reads.ts';
import { raft } from '../workload.ts';

const RESIGNS_WITHIN_MS = 3000;
const REFUSES_WITHIN_MS = 1500;

/** Without pre-votes a program is the Raft of Figure 2, which is right, and promises no stable leaders. */
export const isStable = (cluster: Cluster) => cluster.count('requests', 'preVote') > 0;

interface Asked {
  readonly atMs: number;
  readonly result: ReturnType<typeof read>;
}

/** The reads that each node was asked for in this life. */
const askedOf = (cluster: Cluster) =>
  cluster.state('raft reads', () => {
    const asked = new Map<NodeId, Asked[]>();
    cluster.onBoot((node) => asked.delete(node));
    return asked;
  });

export const readActions = {
  /** Everybody who runs and says that they lead. */
  read(cluster) {
    const [workload, asked] = [raft(cluster), askedOf(cluster)];
    const committed = Math.max(0, ...workload.indexOf.values());
    for (const node of cluster.nodes) {
      if (cluster.isPaused(node) || workload.state(node)?.role !== 'leader') continue;
      const result = read(cluster, node, committed);
      asked.set(node, [...(asked.get(node) ?? []), { atMs: cluster.nowMs, result }]);
    }
  },
} satisfies Actions;

/** Only `majority` has been connected for a while. */
export function expectOthersResigned(cluster: Cluster, majority: readonly NodeId[]): void {
  if (!isStable(cluster)) return;
  const workload = raft(cluster);
  const rest = without(cluster.nodes, ...majority);
  const hasResigned = cluster.runUntil(() => !workload.leader(rest), RESIGNS_WITHIN_MS);
  cluster.expect(hasResigned, {
    ruleId: 'deaf-leader',
    rule: 'A leader without answers from a majority steps down (check-quorum, thesis §6.2)',
    evidence: `${workload.leader(rest)} heard nobody for ${s(RESIGNS_WITHIN_MS)}: ${workload.describe()}`,
    lookAt: 'how does a leader notice that nobody answers it?',
  });
  for (const [node, asked] of askedOf(cluster)) {
    if (!cluster.isUp(node) || workload.state(node)?.role === 'leader') continue;
    const open = () => asked.find(({ result }) => result.answer === undefined);
    if (cluster.runUntil(() => open() === undefined, REFUSES_WITHIN_MS)) continue;
    cluster.fail({
      kind: 'liveness',
      ruleId: 'read-not-answered',
      rule: 'A leader that is deposed answers its reads with null (contract, readIndex)',
      evidence: `${node} was asked for a read at ${s(open()?.atMs ?? 0)}, and has not answered by ${s(cluster.nowMs)}: ${workload.describe()}`,
      lookAt: 'what becomes of the reads that wait when a leader steps down?',
    });
  }
}
