/**
 * A table of cases: a server in each role misses each outcome of a change, and gets a snapshot. Then the
 * cluster depends on its acting in that role, before a restart and after one. It takes six servers.
 */
import type { NodeId } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import type { Members } from '../contract.ts';
import { isJoint, isSameSet } from './configurations.ts';
import { operatorOf } from './operator.ts';
import { addSparesAsLearners, cutOff, dropConfigurations, votersOnly } from './steps.ts';
import type { RaftCluster } from './types.ts';

const ROLES = [
  'outgoing voter',
  'demoted voter',
  'staying voter',
  'incoming voter',
  'learner',
] as const;
const OUTCOMES = ['joint', 'finished', 'replaced'] as const;
export const ROLE_CASES = OUTCOMES.flatMap((outcome) => ROLES.map((role) => ({ role, outcome })));
type RoleCase = (typeof ROLE_CASES)[number];

/** Longer than an election timeout. */
const TIMEOUT_MS = 1200;

interface Change {
  readonly members: Members;
  /** The server that has the role. */
  readonly subject: NodeId;
  /** Without these, each quorum of the joint configuration needs all other voters. */
  readonly dispensable: readonly NodeId[];
}

function changeFor(cluster: RaftCluster, leader: NodeId, { role, outcome }: RoleCase): Change {
  const { founders, spares } = operatorOf(cluster);
  const [follower = '', other = ''] = without(founders, leader);
  const [incoming = '', second = '', learner = ''] = spares;
  // The third founder alone could not replace an entry that the leader and a follower have.
  const founder = outcome === 'replaced' ? leader : follower;
  const voter = role === 'incoming voter' ? incoming : founder;
  return {
    members: {
      voters: [role === 'staying voter' ? founder : other, incoming, second],
      learners: role === 'demoted voter' ? [learner, founder] : [learner],
    },
    subject: role === 'learner' ? learner : voter,
    dispensable: [leader, second],
  };
}

/** Leaves `voter` with the only log that can win, among two of the three voters. */
function expectSoleCandidateWins(cluster: RaftCluster, voter: NodeId): void {
  const operator = operatorOf(cluster);
  const others = without(operator.committed.voters, voter);
  const behind = without(others, operator.awaitLeader()).slice(0, 1);
  crashAll(cluster, behind);
  operator.commit();
  crashAll(cluster, without(others, ...behind));
  restartAll(cluster, behind);
  cluster.note(`of the running voters, only ${voter} has the whole log`);
  operator.commit();
  restartAll(cluster);
}

/** Lets the election timer of a server that is no voter fire while nobody else can win. */
function timeOutFirst(cluster: RaftCluster, node: NodeId): void {
  cluster.crash(operatorOf(cluster).awaitLeader());
  cluster.filter(({ kind, from }) => (kind === 'request' && from !== node ? 'drop' : undefined));
  cluster.note(`there is no leader, and only the requests of ${node} arrive`);
  cluster.run(TIMEOUT_MS);
  cluster.filter(undefined);
  restartAll(cluster);
}

export function catchUpInRole(cluster: RaftCluster, roleCase: RoleCase): void {
  const operator = operatorOf(cluster);
  const { role, outcome } = roleCase;
  addSparesAsLearners(cluster);
  const leader = operator.beginChange((self) => changeFor(cluster, self, roleCase).members);
  const { members, subject, dispensable } = changeFor(cluster, leader, roleCase);
  const others = cutOff(
    cluster,
    outcome === 'replaced' ? [...new Set([leader, subject])] : [subject],
  );
  cluster.note(`the ${role} ${subject} is away until the configuration is ${outcome}`);
  if (outcome === 'joint') {
    dropConfigurations(cluster, (next) => !isJoint(next) && isSameSet(next.voters, members.voters));
    cluster.run(150);
    crashAll(cluster, dispensable);
    cluster.filter(undefined);
  } else {
    operator.awaitStable(others);
    operator.commit(others);
  }
  for (const node of others) operator.snapshot(node);
  cluster.heal();
  operator.commit();
  operator.awaitStable();
  restartAll(cluster);
  for (const restarts of [false, true]) {
    if (restarts) cluster.crash(subject);
    cluster.restart(subject);
    if (operator.committed.voters.includes(subject)) expectSoleCandidateWins(cluster, subject);
    else timeOutFirst(cluster, subject);
    operator.commit();
  }
  if (operator.committed.voters.includes(subject)) return;
  // No earlier role may keep a server from leading once it is a voter.
  operator.change(votersOnly([subject, ...operator.committed.voters.slice(1)]));
  expectSoleCandidateWins(cluster, subject);
}
