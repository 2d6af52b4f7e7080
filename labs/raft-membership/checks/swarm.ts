/**
 * The swarm: without waiting for earlier changes, an operator sends requests to every server that
 * claims to lead, deposed ones too.
 */
import { type Draw, type NodeId, swarm } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import type { Configuration, Members } from '../contract.ts';
import { clauses } from './clauses.ts';
import { hasMembers, membersOf } from './configurations.ts';
import { envelope, type MembershipInput, type Request } from './envelope.ts';
import { observedOf } from './observed.ts';
import { operatorOf } from './operator.ts';
import { leadersOf } from './steps.ts';
import type { RaftCluster, RaftContract } from './types.ts';

/** The members after a request, which may be empty or unchanged. */
function drawMembers(
  request: Request,
  current: Configuration,
  nodes: readonly NodeId[],
  draw: Draw,
): Members {
  const { voters, learners } = current;
  const members = membersOf(current);
  const anyOf = (list: readonly NodeId[]) => draw.shuffle(list).slice(0, 1);
  if (request === 'add learner')
    return { voters, learners: [...learners, ...anyOf(without(nodes, ...members))] };
  if (request === 'promote') {
    const promoted = anyOf(draw.chance(0.9) ? learners : without(nodes, ...voters));
    return { voters: [...voters, ...promoted], learners: without(learners, ...promoted) };
  }
  const nextVoters =
    request === 'replace voters'
      ? members.filter(() => draw.chance(0.6))
      : without(voters, ...anyOf(members));
  const nextLearners = without(members, ...nextVoters).filter(() => draw.chance(0.6));
  return { voters: nextVoters, learners: nextLearners };
}

function perform(cluster: RaftCluster, request: Request, draw: Draw): NodeId {
  const operator = operatorOf(cluster);
  const leaders = leadersOf(cluster);
  const isMisdirected = leaders.length === 0 || request === 'snapshot' || draw.chance(0.05);
  const node = draw.pick(isMisdirected ? cluster.nodes : leaders);
  const state = cluster.inspect(node);
  if (state === undefined) return node;
  if (request === 'propose') operator.propose(node);
  else if (request === 'transfer') operator.requestTransfer(node, draw.pick(cluster.nodes));
  else if (request === 'snapshot') {
    const applied = observedOf(cluster).appliedIndex.get(node) ?? 0;
    for (const each of draw.chance(0.5) ? cluster.nodes : [node])
      operator.snapshot(each, applied - draw.int(0, 2));
  } else {
    const members = drawMembers(request, state.configuration, cluster.nodes, draw);
    if (members.voters.length > 0 && !hasMembers(state.configuration, members))
      operator.requestChange(node, members);
  }
  return node;
}

function operate(cluster: RaftCluster, { requests, count }: MembershipInput, draw: Draw) {
  const gapMs = draw.pick([2, 15, 40]);
  const next = () =>
    operatorOf(cluster).isLoadStopped ? undefined : perform(cluster, draw.pick(requests), draw);
  for (let i = 1; i < count; i++) cluster.after(i * gapMs, next);
  return next();
}

export const membershipSwarm = (requests: readonly Request[][] = envelope.inputs.requests) =>
  swarm<RaftContract, MembershipInput>({
    envelope: { ...envelope, inputs: { ...envelope.inputs, requests } },
    clauses,
    operate,
    targets: leadersOf,
    scale: { startMs: [500, 1000], busyMs: [500, 1500, 3000], operations: [5, 15, 40] },
  });
