/** Part A: the shard controller, and which group gets which shard. */

import { type Cluster, definePlan, driverOf, type NodeId, type Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { expectBalanced } from '../checks/balance.ts';
import { clauses } from '../checks/clauses.ts';
import {
  expectChangeApplied,
  expectConsistentConfigs,
  formatWithGroups,
  isSameConfig,
} from '../checks/configs.ts';
import { writeToDeposedLeader } from '../checks/deposed-leader.ts';
import { redeliverAfterNextRequest } from '../checks/late-requests.ts';
import { dropRepliesForAMinute, invokeDuringTotalOutage } from '../checks/long-outages.ts';
import { answersTo, messagesOf } from '../checks/messages.ts';
import { actions, healAllFaults } from '../checks/nemesis.ts';
import { CONTROLLERS, observedState } from '../checks/observed-state.ts';
import { RANDOM_SEEDS, STAGED_SEEDS } from '../checks/seeds.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { shardWorkload } from '../checks/workload.ts';
import { type Change, type Config, type GroupId, NO_CONFIG, SHARDS } from '../contract.ts';

/** How long the operators keep making changes in A7. */
const CHURN_MS = 4000;
/** The limit for a change while messages are lost, as each loss costs the client a timeout. */
const LOSSY_ANSWER_WITHIN_MS = 60_000;

/** The replicas of a fictitious group. They need not exist, as controllers never contact them. */
const replicasOf = (group: GroupId) => [`${group}1`, `${group}2`, `${group}3`];
const groupsOf = (...ids: readonly GroupId[]): Config['groups'] =>
  Object.fromEntries(ids.map((id) => [id, replicasOf(id)]));
const join = (...ids: readonly GroupId[]): Change => ({ kind: 'join', groups: groupsOf(...ids) });
const leave = (...groups: readonly GroupId[]): Change => ({ kind: 'leave', groups });

/** Ends every scenario of this part: all configurations must survive a power failure. */
function runFinalChecks(cluster: Cluster<ShardedKvContract>): void {
  expectConsistentConfigs(cluster);
  const { num: latest } = observedState(cluster).latestConfig;
  shardWorkload(cluster).expectQuorumAndFailOver(cluster.ids.c1);
  for (const num of [1, latest, -1])
    shardWorkload(cluster).callController(shardWorkload(cluster).reader, { kind: 'query', num });
  expectConsistentConfigs(cluster);
}

/**
 * Checks that each change created exactly one configuration. Assumes that none was rejected.
 */
function expectOneConfigPerChange(cluster: Cluster<ShardedKvContract>): void {
  const { controlResults, observed } = shardWorkload(cluster);
  const changes = controlResults.filter(({ input }) => input.kind !== 'query');
  const { num } = observed.latestConfig;
  const nums = new Set(changes.map(({ config }) => config.num));
  cluster.check(
    num === changes.length && nums.size === changes.length,
    clauses.notOnce,
    `${changes.length} changes were answered, with ${nums.size} different numbers, and there are ${num} configurations`,
  );
}

/** Each client alternately joins and removes a group of its own, until `untilMs`. */
function toggleMembership(
  cluster: Cluster<ShardedKvContract>,
  clients: readonly NodeId[],
  untilMs: number,
): void {
  const workload = shardWorkload(cluster);
  const members = new Set<GroupId>();
  const loop = { forMs: untilMs - cluster.nowMs, thinkMs: [5, 150], startWithinMs: 50 } as const;
  driverOf(cluster).repeat(clients, loop, (client) => {
    if (cluster.rng.chance(0.3)) return workload.perform(client, { kind: 'query', num: -1 });
    const group = 'defghij'.charAt(clients.indexOf(client.node));
    if (members.delete(group)) return workload.perform(client, leave(group));
    members.add(group);
    return workload.perform(client, join(group));
  });
}

/** A member group that does not own this shard. */
const nonOwnerOf = (cluster: Cluster<ShardedKvContract>, shard: number): GroupId => {
  const { groups, shards } = observedState(cluster).latestConfig;
  return Object.keys(groups).find((id) => id !== shards[shard]) as GroupId;
};

/** Checks that the latest configuration is still number `num`. */
function expectNoNewConfig(
  cluster: Cluster<ShardedKvContract>,
  num: number,
  situation: string,
): void {
  const latest = observedState(cluster).latestConfig;
  cluster.check(
    latest.num === num,
    clauses.notOnce,
    `${situation}; then the latest was ${formatWithGroups(latest)}, not config ${num}`,
  );
}

/** Queries an old configuration while a new leader has not yet applied its log. */
function queryDuringRecovery(cluster: Cluster<ShardedKvContract>): void {
  const workload = shardWorkload(cluster);
  crashAll(cluster);
  restartAll(cluster);
  workload.awaitLeaders();
  cluster.delay(messagesOf(cluster, CONTROLLERS), 60, { forMs: 100 });
  workload.invoke(cluster.ids.c1, { kind: 'query', num: 1 });
  cluster.run(100);

  workload.settle();
}

/** The ways in which A8 redelivers a request. */
const REDELIVERIES = ['behind the next', 'once it is possible', 'after a minute'] as const;

/** The faults that are injected on the controllers. */
const FAULTS = ['crashLeader', 'isolateLeader', 'pauseLeader', 'powerCycle'] as const;

export const controller: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'A1',
    title: 'a single operator sees the results of its own changes',
    points: 1,
    nodes: { k: 3, c: 2 },
    hint: 'which changes make a configuration, and what is in it?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const configs: Config[] = [NO_CONFIG];
      const applyChange = (change: Change) => {
        const after = workload.changeAndWait(c1, change);
        expectChangeApplied(cluster, configs.at(-1) ?? NO_CONFIG, change, after);
        configs.push(after);
      };
      const expectChangeRejected = (change: Change) =>
        workload.changeAndWait(c1, change, { newConfigs: 0 });
      applyChange(join('p'));
      applyChange(join('q', 'r'));
      expectChangeRejected(join('p', 's'));
      for (const change of [leave('s'), leave('q', 's'), leave(), join()])
        expectChangeRejected(change);
      for (const shard of [-1, SHARDS]) expectChangeRejected({ kind: 'move', shard, group: 'p' });
      expectChangeRejected({ kind: 'move', shard: 3, group: 's' });
      const owner = configs.at(-1)?.shards[3] as GroupId;
      expectChangeRejected({ kind: 'move', shard: 3, group: owner });
      applyChange({ kind: 'move', shard: 3, group: owner === 'p' ? 'q' : 'p' });
      expectChangeRejected(leave('p', 'q', 'r'));
      applyChange(leave('q'));
      applyChange(join('s'));
      applyChange({ kind: 'join', groups: { q: ['q4', 'q5', 'q6', 'q7', 'q8'] } });
      const outOfRangeQueries = [-1, -2, configs.length, 1000].map(
        (num) => [num, configs.at(-1)] as const,
      );
      for (const [num, config] of [...configs.entries(), ...outOfRangeQueries]) {
        const actual = workload.callController(c1, { kind: 'query', num });
        cluster.check(
          actual.num === config?.num && isSameConfig(actual, config),
          clauses.configDiffers,
          `query ${num} gave ${formatWithGroups(actual)}, but it was ${config && formatWithGroups(config)}`,
        );
      }
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A2',
    title: 'shards are distributed evenly, and none moves that could have stayed',
    points: 2,
    nodes: { k: 3, c: 2 },
    seeds: RANDOM_SEEDS,
    hint: 'which shards may stay where they are?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const { rng } = cluster;
      const groupIds = rng.shuffle([...'abdefghijlmnopqrstuvwxyz']).slice(0, 13);
      let config = NO_CONFIG;
      for (let i = 0; i < 30; i++) {
        const members = Object.keys(config.groups);
        const nonMembers = groupIds.filter((id) => !members.includes(id));
        const pickSome = (candidates: readonly GroupId[], countMax: number) =>
          rng.shuffle(candidates).slice(0, rng.int(1, countMax));
        if (members.length > 1 && rng.chance(0.3)) {
          // A manual move, which the next join or leave must rebalance.
          const move = {
            kind: 'move',
            shard: rng.int(0, SHARDS - 1),
            group: rng.pick(members),
          } as const;
          config = workload.callController(c1, move);
        }
        const change =
          nonMembers.length > 0 && (members.length < 2 || rng.chance(0.55))
            ? join(...pickSome(nonMembers, 3))
            : leave(...pickSome(members, Math.min(3, members.length - 1)));
        const after = workload.changeAndWait(c1, change);
        expectBalanced(cluster, config, change, after);
        expectChangeApplied(cluster, config, change, after);
        config = after;
      }
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A3',
    title: 'the same changes give the same configurations on every controller, even after a crash',
    points: 1,
    nodes: { k: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'what decides which shard goes where, when two choices are equally good?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.changeAndWait(c1, join('p', 'q', 'r'));
      for (const ids of ['ab', 'de', 'fg', 'hi']) {
        const [first = '', second = ''] = cluster.rng.shuffle([...ids]);
        workload.changeAndWait(c1, join(first, second));
        const leader = workload.leader(CONTROLLERS);
        if (cluster.rng.chance(0.5)) workload.changeAndWait(c1, leave('p'));
        else workload.changeAndWait(c1, { kind: 'move', shard: 3, group: nonOwnerOf(cluster, 3) });
        cluster.crash(leader);
        workload.changeAndWait(c1, leave(first));
        if (!Object.hasOwn(observedState(cluster).latestConfig.groups, 'p'))
          workload.changeAndWait(c1, join('p'));
        cluster.restart(leader);
        cluster.run(200);
      }
      crashAll(cluster);
      restartAll(cluster);
      cluster.partition(...cluster.nodes.map((node) => [node]));
      cluster.healLink(c1, cluster.nodes);
      cluster.healLink(cluster.nodes, c1);
      workload.invoke(c1, { kind: 'query', num: -1 });
      cluster.run(1000);
      cluster.heal();
      workload.settle();
      cluster.run(300);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A4',
    title: 'a change makes one configuration, though its reply is lost or a copy is late',
    points: 2,
    nodes: { k: 3, c: 2 },
    hint: 'how does a controller know that it has made this change before?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.awaitLeaders();
      workload.changeAndWait(c1, join('p', 'q'));
      // A retried move that is executed again would create an extra configuration.
      for (const group of ['p', 'q', 'p', 'q']) {
        const shard = observedState(cluster).latestConfig.shards.indexOf(group === 'p' ? 'q' : 'p');
        const { num } = observedState(cluster).latestConfig;
        cluster.drop(answersTo(c1), { times: 2 });
        workload.invoke(c1, { kind: 'move', shard, group });
        cluster.runUntil(() => observedState(cluster).latestConfig.num > num, 1000);
        // Meanwhile another operator undoes it, so that moving again is possible.
        workload.callController(c2, { kind: 'move', shard, group: group === 'p' ? 'q' : 'p' });
        workload.settle();
      }
      cluster.delay({ from: c1 }, 1200, { times: 1 });
      workload.changeAndWait(c1, join('r'));
      workload.changeAndWait(c1, leave('r'));
      cluster.run(1200);
      expectOneConfigPerChange(cluster);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A5',
    title: 'a controller that is cut off changes nothing, and none gives an outdated configuration',
    points: 1,
    nodes: { k: 3, c: 2 },
    hint: 'how does a controller know that it still leads, and that it has applied everything?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const oldLeader = workload.leader(CONTROLLERS);
      workload.changeAndWait(c1, join('p'));
      const others = without(cluster.nodes, oldLeader);
      // The others will make config 3, of which the old leader knows nothing.
      const query = { kind: 'query', num: pickBySeed(cluster, [-1, 3]) } as const;
      cluster.partition([oldLeader, c1], [...others, c2]);
      workload.invoke(c1, query);
      cluster.runUntil(() => !workload.isBusy(c1), 30);
      cluster.runUntil(
        () => observedState(cluster).leaderOf(CONTROLLERS, others) !== undefined,
        3000,
      );
      for (const id of ['q', 'r', 's']) workload.callController(c2, join(id));
      if (!workload.isBusy(c1)) workload.invoke(c1, query);
      cluster.run(600);
      cluster.heal();
      workload.settle();
      workload.callController(c1, leave('p'));
      writeToDeposedLeader(cluster, { group: CONTROLLERS, client: c1, write: join('p') });
      cluster.runCase('a query reaches a leader that is catching up', () =>
        queryDuringRecovery(cluster),
      );
      expectOneConfigPerChange(cluster);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A6',
    title: 'a power failure of all controllers forgets no configuration and repeats no change',
    points: 2,
    nodes: { k: 3, c: 2 },
    seeds: STAGED_SEEDS,
    hint: 'does the snapshot hold all that a controller needs to decide as the others do?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      workload.awaitLeaders();
      workload.changeAndWait(c1, join('p', 'q'));
      const loss = cluster.drop(answersTo(c2));
      workload.invoke(c2, join('d'));
      for (let i = 0; i < 60; i++)
        workload.callController(c1, i % 2 === 0 ? join('r') : leave('r'));
      crashAll(cluster);
      cluster.run(20);
      restartAll(cluster);
      loss.end();
      workload.settle();
      for (const num of [1, 20, 62, -1]) workload.callController(c1, { kind: 'query', num });
      expectOneConfigPerChange(cluster);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A7',
    title: 'through crashes, partitions and loss every change is made once, in one order',
    points: 2,
    nodes: { k: 3, c: 4 },
    seeds: RANDOM_SEEDS,
    hint: 'which controller answered, and what had the majority done by then?',
    ...definePlan(
      {
        ...actions,
        churnMembership: (cluster, { untilMs }: { untilMs: number }) => {
          // One group stays, so that each of the others may always leave.
          shardWorkload(cluster).changeAndWait(cluster.ids.c1, join('p'), {
            withinMs: LOSSY_ANSWER_WITHIN_MS,
          });
          toggleMembership(cluster, cluster.clients, untilMs);
        },
      },
      (rng) => {
        const profile = { dropChance: rng.pick([0, 0.1, 0.2]), duplicateChance: 0.1, tailMs: 400 };
        return [
          { atMs: 0, do: 'network', profile },
          { atMs: 0, do: 'churnMembership', untilMs: CHURN_MS },
          ...Array.from({ length: 5 }, (_, i) => ({
            atMs: 500 + 700 * i + rng.int(0, 400),
            do: rng.pick(FAULTS),
            group: CONTROLLERS,
            forMs: rng.int(100, 900),
          })),
        ];
      },
    ),
    run(cluster) {
      const { c1 } = cluster.ids;
      healAllFaults(cluster);
      const workload = shardWorkload(cluster);
      cluster.run(Math.max(0, CHURN_MS - cluster.nowMs));
      workload.settle();
      workload.callController(c1, { kind: 'query', num: -1 });
      expectOneConfigPerChange(cluster);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'A8',
    title: 'an old request makes no configuration, and an answer comes soon after any outage',
    points: 1,
    nodes: { k: 3, c: 20 },
    seeds: seedsFor(REDELIVERIES),
    hint: 'what does apply remember of each operator, for how long, and what does it compare?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const latestNum = () => workload.observed.latestConfig.num;
      workload.changeAndWait(c1, join('p'));
      const redelivery = pickBySeed(cluster, REDELIVERIES);
      if (redelivery === 'behind the next') {
        for (const id of ['q', 'r', 's']) {
          const num = latestNum() + 2;
          const changes = { first: join(id), second: leave(id) };
          redeliverAfterNextRequest(cluster, { group: CONTROLLERS, client: c1, ...changes });
          expectNoNewConfig(
            cluster,
            num,
            `${c1} let ${id} join and leave, and its join came again`,
          );
        }
        const second = { kind: 'query', num: -1 } as const;
        redeliverAfterNextRequest(cluster, {
          group: CONTROLLERS,
          client: c1,
          first: join('q'),
          second,
        });
      } else if (redelivery === 'once it is possible') {
        cluster.delay({ from: c1 }, 3000, { times: 1 });
        workload.changeAndWait(c1, leave('q'), { newConfigs: 0 });
        const { num } = workload.changeAndWait(c2, join('q'));
        cluster.run(3000);
        expectNoNewConfig(
          cluster,
          num,
          `${c1} was told that q cannot leave, and its request came again`,
        );
      } else {
        const request = { group: CONTROLLERS, client: c1, operation: join('q') };
        dropRepliesForAMinute(cluster, request, () => {
          for (const client of without(cluster.clients, c1))
            for (const change of [join('r'), join('s'), leave('r', 's')])
              workload.changeAndWait(client, change);
        });
        expectOneConfigPerChange(cluster);
        invokeDuringTotalOutage(cluster, {
          groups: [CONTROLLERS],
          client: c1,
          operation: join('r'),
        });
      }
      runFinalChecks(cluster);
    },
  },
];
