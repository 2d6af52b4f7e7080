/** Part A: the configuration is in the log, and learners come and go (§4.2.1). */
import type { Scenario } from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { operatorOf } from '../checks/operator.ts';
import { expectStableLeader } from '../checks/stability.ts';
import {
  addSparesAsLearners,
  drawFollower,
  isolateGroup,
  PARTITION_MS,
  prolongOutage,
  votersOnly,
} from '../checks/steps.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';

const LONG_OUTAGE_MS = 20_000;

/** No quorum needs a learner, so only its return reveals that the leader has stopped retrying. */
function restartLearnerAfterLongOutage(cluster: RaftCluster): void {
  const operator = operatorOf(cluster);
  const learner = cluster.rng.pick(operator.spares);
  cluster.crash(learner);
  operator.commit();
  prolongOutage(cluster, learner, LONG_OUTAGE_MS);
  cluster.restart(learner);
  operator.commit();
}

export const learners: readonly Scenario<RaftContract>[] = [
  {
    id: 'A1',
    title: 'the founders elect a leader and commit, and the spare servers have no part in it',
    points: 4,
    nodes: 7,
    run(cluster) {
      const operator = operatorOf(cluster);
      const leader = expectStableLeader(cluster);
      cluster.crash(leader);
      isolateGroup(cluster, operator.spares);
      operator.commit(operator.initialVoters);
    },
  },
  {
    id: 'A2',
    title: 'a learner gets the whole log, from this leader and from every later one',
    points: 5,
    nodes: 5,
    run(cluster) {
      const operator = operatorOf(cluster);
      operator.commitMany(120);
      const leader = operator.change({
        voters: operator.initialVoters,
        learners: operator.spares.slice(0, 1),
      });
      cluster.crash(leader);
      operator.commit();
      cluster.restart(leader);
      addSparesAsLearners(cluster);
      powerFailure(cluster);
      operator.commit();
      cluster.runCase('a learner returns after a long outage', () =>
        restartLearnerAfterLongOutage(cluster),
      );
    },
  },
  {
    id: 'A3',
    title: 'learners make no quorum, break none, and never campaign',
    points: 6,
    nodes: 5,
    run(cluster) {
      const operator = operatorOf(cluster);
      const leader = addSparesAsLearners(cluster);
      const others = isolateGroup(cluster, [leader, ...operator.spares]);
      operator.propose(leader);
      cluster.run(PARTITION_MS);
      operator.commit(others);
      cluster.heal();
      const rest = isolateGroup(cluster, [
        drawFollower(cluster, operator.commit()),
        ...operator.spares,
      ]);
      cluster.run(PARTITION_MS);
      operator.commit(rest);
      cluster.heal();
      operator.commit();
    },
  },
  {
    id: 'A4',
    title:
      'only a leader changes the members, one change at a time, and a removed learner gets nothing',
    points: 5,
    nodes: 5,
    run(cluster) {
      const operator = operatorOf(cluster);
      const { initialVoters, spares } = operator;
      const withLearners = (count: number) => ({
        voters: initialVoters,
        learners: spares.slice(0, count),
      });
      for (const node of without(cluster.nodes, operator.commit()))
        operator.requestChange(node, withLearners(1));
      const leader = operator.beginChange(() => withLearners(1));
      cluster.isolate(leader);
      for (let i = 0; i < 3; i++) {
        operator.requestChange(leader, withLearners(2));
        cluster.run(20);
      }
      cluster.heal();
      operator.change(withLearners(2));
      for (const spare of spares) operator.change({ voters: initialVoters, learners: [spare] });
      operator.change(votersOnly(initialVoters));
      expectStableLeader(cluster);
      // The same servers come back, with logs that have fallen behind.
      operator.change(withLearners(2));
    },
  },
];
