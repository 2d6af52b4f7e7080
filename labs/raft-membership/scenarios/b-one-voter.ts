/** Part B: one voter comes or goes (§4.1, §4.2). */
import type { NodeId, Scenario } from 'faultlab';
import { caseOf, seedsFor } from '../../kit/cases.ts';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { SINGLE_CHANGES } from '../checks/envelope.ts';
import {
  casesOf,
  criticalCases,
  SERVER_COUNT,
  SINGLE_KINDS,
} from '../checks/interruptions/cases.ts';
import { requestForbidden } from '../checks/interruptions/forbidden.ts';
import { runFaultFreeChange, runInterruptedChange } from '../checks/interruptions/run.ts';
import { PROGRESS_MS } from '../checks/limits.ts';
import { operatorOf } from '../checks/operator.ts';
import { expectStableLeader } from '../checks/stability.ts';
import {
  addSparesAsLearners,
  anyFollower,
  cutOff,
  leadersOf,
  PARTITION_MS,
  SCRIPTED,
  SWARM,
  usesPreVote,
} from '../checks/steps.ts';
import { membershipSwarm } from '../checks/swarm.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';
import { LAG_MAX, type Members } from '../contract.ts';

const INTERRUPTED = [...criticalCases(8), ...casesOf(SINGLE_KINDS, 5)];
const REMOVALS = ['away', 'connected', 'away', 'connected', ...SINGLE_KINDS] as const;

function promoting(cluster: RaftCluster, node: NodeId): Members {
  const { voters, learners } = operatorOf(cluster).committed;
  return { voters: [...voters, node], learners: without(learners, node) };
}

function removing(cluster: RaftCluster, node: NodeId): Members {
  const { voters, learners } = operatorOf(cluster).committed;
  return { voters: without(voters, node), learners };
}

/** Removes followers until `count` voters are left. Returns the leader. */
function shrinkTo(cluster: RaftCluster, count: number): NodeId {
  const operator = operatorOf(cluster);
  let leader = operator.commit();
  while (operator.committed.voters.length > count)
    leader = operator.change(removing(cluster, anyFollower(cluster, leader)));
  return leader;
}

export const oneVoter: readonly Scenario<RaftContract>[] = [
  {
    id: 'B1',
    title: 'a cluster grows to five voters, shrinks to one and grows again, and its quorum follows',
    points: 4,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'is the size of a majority worked out once, or from the configuration each time?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const [fourth = '', fifth = ''] = operator.spares;
      const leader = operator.change(promoting(cluster, fourth));
      cutOff(cluster, [leader, anyFollower(cluster, leader)]);
      operator.propose(leader);
      cluster.run(PARTITION_MS);
      cluster.heal();
      operator.change(promoting(cluster, fifth));
      crashAll(cluster, operator.founders.slice(0, 2));
      operator.commit();
      restartAll(cluster);
      shrinkTo(cluster, 1);
      const others = without(cluster.nodes, ...operator.committed.voters);
      powerFailure(cluster, ...others);
      operator.commit();
      restartAll(cluster);
      for (const node of others.slice(0, 2)) operator.change(promoting(cluster, node));
    },
  },
  {
    id: 'B2',
    title: 'only a learner that has caught up becomes a voter',
    points: 4,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'what does a leader know of the log of a learner, and what does a new leader?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const [learner = '', nonMember = ''] = operator.spares;
      const first = operator.change({ voters: operator.founders, learners: [learner] });
      operator.requestChange(first, promoting(cluster, nonMember));
      const others = cutOff(cluster, [learner]);
      // One more command commits these, so the learner lacks just too many.
      const leader = operator.commitMany(LAG_MAX, others);
      operator.requestChange(leader, promoting(cluster, learner));
      cluster.crash(leader);
      operator.requestChange(operator.commit(others), promoting(cluster, learner));
      cluster.restart(leader);
      cluster.heal();
      // A learner is never quite up to date while commands come.
      const load = () => {
        for (const node of operator.founders) operator.propose(node);
        if (!operator.committed.voters.includes(learner)) cluster.after(10, load);
      };
      cluster.filter(({ to }) => (to === learner ? 15 : undefined));
      load();
      operator.change(promoting(cluster, learner));
    },
  },
  {
    id: 'B3',
    title:
      'a server that has missed a change still votes, and follows a leader that it does not know',
    points: 4,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'should a server look at its configuration before it answers a request?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const [fourth = '', fifth = ''] = operator.spares;
      if (caseOf(cluster, ['promoted', 'founder']) === 'promoted') {
        addSparesAsLearners(cluster);
        operator.beginChange(() => promoting(cluster, fourth));
        const others = cutOff(cluster, [fourth]);
        cluster.note(`${fourth} does not hear that it becomes a voter`);
        cluster.crash(operator.awaitStable(others));
      } else {
        const knowsLearners = caseOf(cluster, [false, false, true, true]);
        if (knowsLearners) addSparesAsLearners(cluster);
        const absent = anyFollower(cluster, operator.commit());
        const others = cutOff(cluster, [absent]);
        cluster.note(`${absent} does not hear that ${fourth} and ${fifth} become voters`);
        for (const node of [fourth, fifth]) operator.change(promoting(cluster, node), others);
        crashAll(cluster, without(operator.founders, absent));
      }
      cluster.heal();
      // A founder that never asks the new voters can stay a term ahead of them for many elections.
      if (!usesPreVote(cluster))
        cluster.runUntil(() => leadersOf(cluster).length > 0, 3 * PROGRESS_MS);
      operator.commit();
    },
  },
  {
    id: 'B4',
    title: 'a configuration goes when its entry is replaced',
    points: 4,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'a new leader replaces the entry with the latest configuration: which one holds then?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const [learner = ''] = operator.spares;
      addSparesAsLearners(cluster);
      const isPromotion = caseOf(cluster, [true, false]);
      const leader = operator.beginChange((self) =>
        isPromotion ? promoting(cluster, learner) : removing(cluster, anyFollower(cluster, self)),
      );
      const others = cutOff(cluster, [leader, learner]);
      const successor = operator.commit(others);
      if (caseOf(cluster, [false, false, true, true])) powerFailure(cluster, successor);
      restartAll(cluster);
      cluster.heal();
      // The old leader and one other founder must be a quorum again.
      crashAll(cluster, [operator.commit(), learner]);
      operator.commit();
      restartAll(cluster);
      operator.change(promoting(cluster, learner));
    },
  },
  {
    id: 'B5',
    title: 'a new leader changes no voter before an entry of its own term is committed',
    points: 4,
    nodes: 5,
    seeds: SCRIPTED,
    lookAt: 'all that a new leader knows of is committed: what may it not know of?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const [fourth = '', fifth = ''] = operator.spares;
      addSparesAsLearners(cluster);
      operator.change(promoting(cluster, fourth));
      const first = operator.beginChange(() => promoting(cluster, fifth));
      const others = cutOff(cluster, [first, fifth]);
      const second = operator.awaitLeader(others);
      cluster.partition([second, fifth]);
      cluster.note(`${second} has been elected, and knows nothing of the change of ${first}`);
      for (const waitMs of [20, 100, 200, 0]) {
        operator.requestChange(second, removing(cluster, first));
        requestForbidden(cluster, {});
        cluster.run(waitMs);
      }
      cluster.heal();
      // The next leader gets no command, so it needs a no-op before it can accept.
      cluster.crash(operator.commit());
      operator.beginChange((leader) => ({
        voters: operator.committed.voters.filter((node) => node === leader || cluster.isUp(node)),
        learners: [],
      }));
      operator.awaitStable();
    },
  },
  {
    id: 'B6',
    title:
      'a leader that removes itself does not count itself, and steps down when that is committed',
    points: 4,
    nodes: 4,
    seeds: SCRIPTED,
    lookAt: 'a leader is not in its own configuration: what does it still do, and until when?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const isDemoted = caseOf(cluster, [false, true]);
      const membersWithout = (node: NodeId) => ({
        voters: without(operator.founders, node),
        learners: isDemoted ? [node] : [],
      });
      operator.commit();
      const leader = operator.beginChange(membersWithout);
      cluster.isolate(anyFollower(cluster, leader));
      cluster.run(120);
      cluster.heal();
      operator.change(membersWithout(leader));
      expectStableLeader(cluster);
    },
  },
  {
    id: 'B7',
    title:
      'wherever a change is interrupted, a quorum goes on, even if only a leaving voter can win',
    points: 4,
    nodes: SERVER_COUNT,
    seeds: seedsFor(INTERRUPTED),
    lookAt:
      'which of the connected servers has the longest log, and is it in its own configuration?',
    run: (cluster) => runInterruptedChange(cluster, caseOf(cluster, INTERRUPTED)),
  },
  {
    id: 'B8',
    title: 'a removed server, which hears no more heartbeats, does not depose the leader',
    points: 4,
    nodes: SERVER_COUNT,
    seeds: seedsFor(REMOVALS),
    lookAt: 'a server does not know that it is removed, and times out: who listens to it?',
    run(cluster) {
      const operator = operatorOf(cluster);
      const removal = caseOf(cluster, REMOVALS);
      if (typeof removal === 'object') return runFaultFreeChange(cluster, removal);
      const removed = anyFollower(cluster, operator.commit());
      operator.change(
        removing(cluster, removed),
        removal === 'away' ? cutOff(cluster, [removed]) : cluster.nodes,
      );
      cluster.run(1000);
      cluster.heal();
      const leader = expectStableLeader(cluster);
      // Nor may it keep the members from electing the next leader.
      cluster.crash(leader);
      cluster.restart(leader);
      expectStableLeader(cluster);
    },
  },
  {
    id: 'B9',
    title: 'under any mix of faults, voters come and go one by one, and all servers apply one log',
    points: 3,
    seeds: SWARM,
    lookAt: 'which configuration had each server at that moment, and which should it have had?',
    ...membershipSwarm(SINGLE_CHANGES),
  },
];
