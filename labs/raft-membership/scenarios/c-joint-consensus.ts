/** Part C: any change of the voters, through joint consensus (§4.3). */
import type { NodeId, Scenario } from 'faultlab';
import { caseOf, seedsFor } from '../../kit/cases.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { isJoint, isSameSet } from '../checks/configurations.ts';
import { JOINT_CHANGES } from '../checks/envelope.ts';
import { casesOf, JOINT_KINDS, SERVER_COUNT } from '../checks/interruptions/cases.ts';
import { runFaultFreeChange, runInterruptedChange } from '../checks/interruptions/run.ts';
import { operatorOf } from '../checks/operator.ts';

import { expectStableLeader } from '../checks/stability.ts';
import {
  addSparesAsLearners,
  anyFollower,
  awaitConfiguration,
  cutOff,
  dropConfigurations,
  PARTITION_MS,
  SWARM,
  votersOnly,
} from '../checks/steps.ts';
import { membershipSwarm } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';

const REPLACEMENTS = [
  ...Array<'in a row'>(3).fill('in a row'),
  ...JOINT_KINDS.filter((_, i) => i % 5 === 0),
];
const SPLITS = ['leader with the old', 'leader with the new', 'no leader'] as const;
const INTERRUPTED = casesOf(JOINT_KINDS, 2);

/** Begins to replace the founders by the spare servers, and lets all but the leader stay joint. */
function stallInJoint(cluster: RaftCluster): NodeId {
  const operator = operatorOf(cluster);
  dropConfigurations(
    cluster,
    (configuration) => !isJoint(configuration) && isSameSet(configuration.voters, operator.spares),
  );
  const leader = operator.beginChange(() => votersOnly(operator.spares));
  awaitConfiguration(cluster, without(cluster.nodes, leader), isJoint);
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
      else runFaultFreeChange(cluster, replacement);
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
    nodes: SERVER_COUNT,
    seeds: seedsFor(INTERRUPTED),
    lookAt: 'a new leader finds a joint configuration in its log: what does it wait for, and do?',
    run: (cluster) =>
      runInterruptedChange(cluster, caseOf(cluster, INTERRUPTED), { hasJointConsensus: true }),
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
