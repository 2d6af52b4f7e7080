/** Part C: any change of the voters, through joint consensus (§4.3). */
import type { NodeId, Scenario } from 'faultlab';
import { caseOf, seedsFor } from '../../kit/cases.ts';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { isJoint, isSameSet } from '../checks/configurations.ts';
import { JOINT_CHANGES } from '../checks/envelope.ts';
import { operatorOf } from '../checks/operator.ts';
import { catchUpInRole, ROLE_CASES } from '../checks/roles.ts';
import { expectStableLeader } from '../checks/stability.ts';
import {
  addSparesAsLearners,
  anyFollower,
  awaitConfiguration,
  cutOff,
  loseConfigurations,
  PARTITION_MS,
  SWARM,
  votersOnly,
} from '../checks/steps.ts';
import { membershipSwarm } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';

const REPLACEMENTS = [...Array<'in a row'>(3).fill('in a row'), ...ROLE_CASES];
const SPLITS = ['leader with the old', 'leader with the new', 'no leader'] as const;
const CRASHES = [
  'all are joint',
  'power failure',
  'one has left',
  'only the new are joint',
] as const;
const OLD_VOTER_ROLES = ['demoted', 'outgoing', 'staying'] as const;

/** Begins to replace the founders by the spare servers, and lets all but the leader stay joint. */
function stallInJoint(cluster: RaftCluster, except?: NodeId): NodeId {
  const operator = operatorOf(cluster);
  loseConfigurations(
    cluster,
    (configuration, to) =>
      to !== except && !isJoint(configuration) && isSameSet(configuration.voters, operator.spares),
  );
  const leader = operator.beginChange(() => votersOnly(operator.spares));
  awaitConfiguration(cluster, without(cluster.nodes, leader, except ?? leader), isJoint);
  cluster.run(60);
  return leader;
}

function replaceVotersInARow(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const leader = addSparesAsLearners(cluster);
  // One voter for another is two changes of a single server.
  const [replaced, [first = '', ...rest]] = [anyFollower(cluster, leader), operator.spares];
  operator.change({
    voters: [...without(operator.founders, replaced), first],
    learners: [...rest, replaced],
  });
  operator.change(votersOnly(operator.spares));
  expectStableLeader(cluster);
  crashAll(cluster, [...operator.founders, cluster.draw.pick(operator.spares)]);
  operator.commit();
  restartAll(cluster);
  const last = operator.change(votersOnly(cluster.nodes));
  // Each half of a joint configuration may be a single voter.
  operator.change({ voters: [last], learners: without(cluster.nodes, last) });
  operator.change(votersOnly(cluster.nodes));
}

/** One of two old voters alone has the joint configuration. It must win, and needs its own vote. */
function dependOnOldVoter(cluster: RaftCluster, role: (typeof OLD_VOTER_ROLES)[number]): void {
  const operator = operatorOf(cluster);
  const voters = operator.committed.voters.slice(0, 2);
  const incoming = without(cluster.nodes, ...voters).slice(0, 1);
  operator.change({ voters, learners: incoming });
  loseConfigurations(cluster, ({ oldVoters }) => isSameSet(oldVoters, voters));
  const leader = operator.beginChange((self) => ({
    voters: [...(role === 'staying' ? [self] : without(voters, self)), ...incoming],
    learners: role === 'demoted' ? [self] : [],
  }));
  cluster.run(60);
  cluster.note(`only the ${role} voter ${leader} has the joint configuration`);
  cluster.crash(leader);
  cluster.filter(undefined);
  cluster.restart(leader);
  operator.awaitStable();
}

export const jointConsensus: readonly Scenario<RaftContract>[] = [
  {
    id: 'C1',
    title: 'several voters are replaced in one change, and the old ones can be switched off',
    points: 5,
    nodes: 6,
    seeds: seedsFor(REPLACEMENTS),
    lookAt: 'which two entries make this change, and when is the second one appended?',
    run(cluster) {
      const replacement = caseOf(cluster, REPLACEMENTS);
      if (replacement === 'in a row') replaceVotersInARow(cluster);
      else catchUpInRole(cluster, replacement, { by: 'entries' });
    },
  },
  {
    id: 'C2',
    title: 'in joint consensus, neither the old voters nor the new ones commit or elect alone',
    points: 6,
    nodes: 6,
    seeds: seedsFor(SPLITS, 2),
    lookAt: 'is a majority of all six the same as a majority of each three?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const { founders, spares } = operator;
      const split = caseOf(cluster, SPLITS);
      addSparesAsLearners(cluster);
      if (split === 'no leader') {
        const leader = stallInJoint(cluster);
        cluster.crash(leader);
        cutOff(
          cluster,
          cluster.draw.chance(0.5) ? spares : [...spares, ...without(founders, leader).slice(0, 1)],
        );
      } else {
        const leader = operator.beginChange(() => votersOnly(spares));
        cutOff(
          cluster,
          split === 'leader with the old'
            ? [...founders, ...spares.slice(0, 1)]
            : [leader, ...spares],
        );
        operator.propose(leader);
        cluster.run(100);
        operator.requestChange(leader, votersOnly(founders));
      }
      cluster.filter(undefined);
      cluster.run(PARTITION_MS);
      cluster.heal();
      restartAll(cluster);
      operator.change(votersOnly(spares));
    },
  },
  {
    id: 'C3',
    title: 'the next leader finishes a change that its predecessor has begun',
    points: 5,
    nodes: 6,
    seeds: seedsFor(CRASHES, 2),
    lookAt: 'a new leader finds a joint configuration in its log: what does it wait for, and do?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const { founders, spares } = operator;
      const crash = caseOf(cluster, CRASHES);
      addSparesAsLearners(cluster);
      if (crash === 'only the new are joint') {
        loseConfigurations(
          cluster,
          (configuration, to) => isJoint(configuration) && founders.includes(to),
        );
        const leader = operator.beginChange(() => votersOnly(spares));
        awaitConfiguration(cluster, spares, isJoint);
        cluster.crash(leader);
      } else {
        const leader = stallInJoint(cluster, crash === 'one has left' ? spares[0] : undefined);
        if (crash === 'power failure') powerFailure(cluster, leader);
        else cluster.crash(leader);
      }
      cluster.filter(undefined);
      const successor = operator.awaitLeader();
      operator.requestChange(successor, { voters: founders, learners: spares.slice(0, 1) });
      operator.awaitStable();
      restartAll(cluster);
      expectStableLeader(cluster);
      dependOnOldVoter(cluster, caseOf(cluster, OLD_VOTER_ROLES));
    },
  },
  {
    id: 'C4',
    title: 'under any mix of faults, any voters are replaced, and all servers apply one log',
    points: 4,
    seeds: SWARM,
    lookAt: 'which step of the change had each server reached at that moment?',
    ...membershipSwarm(JOINT_CHANGES),
  },
];
