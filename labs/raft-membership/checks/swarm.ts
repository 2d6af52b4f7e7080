/**
 * The swarm: without waiting for earlier changes, an operator sends requests to every server that
 * claims to lead, deposed ones too.
 */

import { type NodeId, type Rng, swarm } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import type { Configuration, Members } from '../contract.ts';
import { hasMembers, membersOf } from './configurations.ts';
import { envelope, type MembershipInput, type OperatorRequest } from './envelope.ts';
import { observationsOf } from './observations.ts';
import { operatorOf } from './operator.ts';
import { progressChecks } from './progress.ts';
import { leadersOf } from './steps.ts';
import type { RaftCluster, RaftContract } from './types.ts';

/** The members after a request, which may be empty or unchanged. */
function drawMembers(
  request: OperatorRequest,
  current: Configuration,
  nodes: readonly NodeId[],
  rng: Rng,
): Members {
  const { voters, learners } = current;
  const members = membersOf(current);
  const drawAtMostOne = (list: readonly NodeId[]) => rng.shuffle(list).slice(0, 1);
  if (request === 'add learner')
    return { voters, learners: [...learners, ...drawAtMostOne(without(nodes, ...members))] };
  if (request === 'promote') {
    const promotedNodes = drawAtMostOne(rng.chance(0.9) ? learners : without(nodes, ...voters));
    return { voters: [...voters, ...promotedNodes], learners: without(learners, ...promotedNodes) };
  }
  const nextVoters =
    request === 'replace voters'
      ? members.filter(() => rng.chance(0.6))
      : without(voters, ...drawAtMostOne(members));
  const nextLearners = without(members, ...nextVoters).filter(() => rng.chance(0.6));
  return { voters: nextVoters, learners: nextLearners };
}

function sendRequest(cluster: RaftCluster, request: OperatorRequest, rng: Rng): NodeId {
  const operator = operatorOf(cluster);
  const leaders = leadersOf(cluster);
  const targetsAnyNode = leaders.length === 0 || request === 'snapshot' || rng.chance(0.05);
  const node = rng.pick(targetsAnyNode ? cluster.nodes : leaders);
  const state = cluster.inspect(node);
  if (state === undefined) return node;
  if (request === 'propose') operator.propose(node);
  else if (request === 'transfer') operator.requestTransfer(node, rng.pick(cluster.nodes));
  else if (request === 'snapshot') {
    const appliedIndex = observationsOf(cluster).appliedIndex.get(node) ?? 0;
    for (const target of rng.chance(0.5) ? cluster.nodes : [node])
      operator.snapshot(target, appliedIndex - rng.int(0, 2));
  } else {
    const members = drawMembers(request, state.configuration, cluster.nodes, rng);
    if (members.voters.length > 0 && !hasMembers(state.configuration, members))
      operator.requestChange(node, members);
  }
  return node;
}

function operate(cluster: RaftCluster, { requests, count }: MembershipInput, rng: Rng) {
  const gapMs = rng.pick([2, 15, 40]);
  const sendNextRequest = () =>
    operatorOf(cluster).isLoadStopped ? undefined : sendRequest(cluster, rng.pick(requests), rng);
  for (let i = 1; i < count; i++) cluster.after(i * gapMs, sendNextRequest);
  return sendNextRequest();
}

export const SWARM_SEEDS = { test: 19, grade: 200 };

export const membershipSwarm = (
  requests: readonly OperatorRequest[][] = envelope.inputs.requests,
) =>
  swarm<RaftContract, MembershipInput>({
    envelope: { ...envelope, inputs: { ...envelope.inputs, requests } },
    clauses: progressChecks(requests.flat()),
    operate,
    targets: leadersOf,
    scale: { startMs: [500, 1000], windowMs: [500, 1500, 3000], operations: [5, 15, 40] },
  });
