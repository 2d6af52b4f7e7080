/**
 * Requests that the handout's rules forbid at this moment. A correct server refuses them. Only a change
 * before the first commit of a term may be accepted too, through joint consensus.
 */
import type { NodeId } from 'faultlab';
import { without } from '../../../kit/nodes.ts';
import { LAG_MAX, type Members, type RaftState } from '../../contract.ts';
import { hasMembers, isJoint, isVoter } from '../configurations.ts';
import { observedOf } from '../observed.ts';
import { operatorOf } from '../operator.ts';
import type { RaftCluster } from '../types.ts';

/** What a program has beyond part B. */
export interface Features {
  readonly hasJointConsensus?: boolean;
  readonly hasSnapshots?: boolean;
  readonly hasTransfers?: boolean;
}

function forbiddenChanges(
  cluster: RaftCluster,
  { role, term, commitIndex, configuration }: RaftState,
  { hasJointConsensus }: Features,
): Members[] {
  const { entries, leaderships, provenCommitIndex } = observedOf(cluster);
  const { voters, learners } = configuration;
  const others = without(cluster.nodes, ...voters);
  const promoting = (...nodes: NodeId[]) => ({
    voters: [...voters, ...nodes],
    learners: without(learners, ...nodes),
  });
  const ofLearners = others.length > 0 ? [{ voters, learners: without(others, ...learners) }] : [];
  const leadership = leaderships.get(term);
  if (role !== 'leader' || leadership === undefined) return ofLearners;
  const ofVoters: Members[] = others.map((node) => promoting(node));
  if (voters.length > 1)
    ofVoters.push(...voters.map((node) => ({ voters: without(voters, node), learners })));
  const singleSteps = [...ofVoters];
  const committed = entries.committed.configuration;
  if (!hasMembers(configuration, committed))
    ofVoters.push({ voters: committed.voters, learners: committed.learners });
  if (hasJointConsensus && others.length > 0) ofVoters.push({ voters: others, learners: [] });
  if (leadership.configurationIndex > provenCommitIndex) return [...ofLearners, ...ofVoters];
  if (isJoint(configuration)) return ofVoters;
  if (provenCommitIndex < leadership.firstIndex) return singleSteps;
  const ready = learners.filter(
    (node) => (leadership.matchIndex.get(node) ?? -Infinity) >= commitIndex - LAG_MAX,
  );
  return without(others, ...ready).flatMap((node) => {
    if (!hasJointConsensus) return promoting(node);
    const swap = { ...promoting(node), voters: [node, ...voters.slice(1)] };
    return [promoting(node), promoting(...cluster.draw.shuffle([node, ...ready])), swap];
  });
}

/** Asks each leader and one other server. The operator and the invariants judge the answers. */
export function requestForbidden(cluster: RaftCluster, features: Features): void {
  const operator = operatorOf(cluster);
  const other = cluster.draw.pick(cluster.nodes);
  for (const [node, state] of observedOf(cluster).states) {
    const isLeader = state.role === 'leader';
    if (!isLeader && node !== other) continue;
    for (const members of forbiddenChanges(cluster, state, features))
      if (operator.requestChange(node, members)) return;
    if (!isLeader) operator.propose(node);
    if (!features.hasTransfers) continue;
    for (const to of cluster.nodes)
      if (!isLeader || to === node || !isVoter(state.configuration, to))
        operator.requestTransfer(node, to);
  }
}
