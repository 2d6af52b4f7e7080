/**
 * Requests that the handout's rules currently forbid. A correct server refuses them, except that it
 * may accept a change before the first commit of its term if it uses joint consensus.
 */
import type { NodeId } from 'faultlab';
import { without } from '../../../kit/nodes.ts';
import { LAG_MAX, type Members, type RaftState } from '../../contract.ts';
import { hasMembers, isJoint, isVoter } from '../configurations.ts';
import { observationsOf } from '../observations.ts';
import { operatorOf } from '../operator.ts';
import type { RaftCluster } from '../types.ts';

/** The features that a submission implements beyond part B. */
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
  const { entries, leaderships, provenCommitIndex } = observationsOf(cluster);
  const { voters, learners } = configuration;
  const nonVoters = without(cluster.nodes, ...voters);
  const membersAfterPromoting = (...nodes: NodeId[]) => ({
    voters: [...voters, ...nodes],
    learners: without(learners, ...nodes),
  });
  const learnerChanges =
    nonVoters.length > 0 ? [{ voters, learners: without(nonVoters, ...learners) }] : [];
  const leadership = leaderships.get(term);
  if (role !== 'leader' || leadership === undefined) return learnerChanges;
  const voterChanges: Members[] = nonVoters.map((node) => membersAfterPromoting(node));
  if (voters.length > 1)
    voterChanges.push(...voters.map((node) => ({ voters: without(voters, node), learners })));
  const singleServerChanges = [...voterChanges];
  const committed = entries.committedConfiguration.configuration;
  if (!hasMembers(configuration, committed))
    voterChanges.push({ voters: committed.voters, learners: committed.learners });
  if (hasJointConsensus && nonVoters.length > 0)
    voterChanges.push({ voters: nonVoters, learners: [] });
  if (leadership.configurationIndex > provenCommitIndex)
    return [...learnerChanges, ...voterChanges];
  if (isJoint(configuration)) return voterChanges;
  if (provenCommitIndex < leadership.firstIndex) return singleServerChanges;
  const caughtUpLearners = learners.filter(
    (node) => (leadership.matchIndex.get(node) ?? -Infinity) >= commitIndex - LAG_MAX,
  );
  return without(nonVoters, ...caughtUpLearners).flatMap((node) => {
    if (!hasJointConsensus) return membersAfterPromoting(node);
    const swap = { ...membersAfterPromoting(node), voters: [node, ...voters.slice(1)] };
    return [
      membersAfterPromoting(node),
      membersAfterPromoting(...cluster.rng.shuffle([node, ...caughtUpLearners])),
      swap,
    ];
  });
}

/** Asks each leader and one other server. The operator and the invariants judge the answers. */
export function sendForbiddenRequests(cluster: RaftCluster, features: Features): void {
  const operator = operatorOf(cluster);
  const randomNode = cluster.rng.pick(cluster.nodes);
  const observations = observationsOf(cluster);
  for (const [node, reportedState] of observations.states) {
    const state = observations.withAppliedAsCommitted(node, reportedState);
    const isLeader = state.role === 'leader';
    if (!isLeader && node !== randomNode) continue;
    for (const members of forbiddenChanges(cluster, state, features))
      if (operator.requestChange(node, members)) return;
    if (!isLeader) operator.propose(node);
    if (!features.hasTransfers) continue;
    for (const to of cluster.nodes)
      if (!isLeader || to === node || !isVoter(state.configuration, to))
        operator.requestTransfer(node, to);
  }
}
