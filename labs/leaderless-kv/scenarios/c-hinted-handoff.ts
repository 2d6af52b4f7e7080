/**
 * Part C: sloppy quorums and hinted handoff. Anti-entropy would mask their bugs, so in most
 * scenarios no owner has the data.
 */

import type { Scenario, WireMessage } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { expectHandedOff, expectNotStored, expectUpToDate } from '../checks/copies.ts';
import type { Put } from '../checks/history.ts';
import { randomScenario } from '../checks/nemesis.ts';
import { newKey } from '../checks/placement.ts';
import type { LeaderlessContract } from '../checks/types.ts';
import { scriptedScenario } from '../checks/workload.ts';
import { SETTLE_MS } from '../contract.ts';

const common = { nodes: 5, points: 3 };

const carriesValueOf = ({ body }: WireMessage, { value }: Put) =>
  JSON.stringify([body]).includes(`${value}`);

export const handoff: readonly Scenario<LeaderlessContract>[] = [
  {
    ...common,
    id: 'C1',
    title: 'a sloppy call prefers the owners, succeeds with any two nodes, and fails with one',
    lookAt: 'what does a stand-in answer when it is asked for a key that it keeps for others?',
    ...scriptedScenario((cluster, workload) => {
      const first = newKey(cluster);
      workload.areOwnersReachable = true;
      for (const node of cluster.nodes) workload.update(node, first.key, 'sloppy');
      workload.areOwnersReachable = false;
      for (const round of [0, 1, 2, 3]) {
        const { key, owners, others } = newKey(cluster);
        const [a, alone] = owners;
        const [d, e] = others;
        const [writer = a, reader = d] =
          [
            [a, d],
            [e, a],
            [d, e],
            [a, e],
          ][round] ?? [];
        cluster.partition([writer, reader]);
        workload.put(writer, key, 'sloppy');
        expectUpToDate(cluster, [workload.get(reader, key, 'sloppy')], {
          ruleId: 'stand-in-silent',
          rule: 'Two nodes that reach only each other see their own sloppy puts (handout, The contract)',
        });
        cluster.partition();
        workload.awaitAll([
          workload.beginPut(round % 2 === 0 ? alone : d, key, 'sloppy'),
          workload.beginGet(e, key, 'sloppy'),
        ]);
      }
    }),
  },
  {
    ...common,
    id: 'C2',
    title: 'stand-ins hand what they took to the owners, and then remove it',
    lookAt: 'how does a stand-in learn that an owner is back, and when is its work done?',
    ...scriptedScenario((cluster, workload) => {
      for (const hasOwner of [false, true]) {
        const { key, owners, others } = newKey(cluster);
        const [a, b, c] = owners;
        cluster.partition(others, owners);
        const puts = [...others, b].map((node) => workload.beginPut(node, key, 'sloppy'));
        workload.expectSuccess(puts);
        if (hasOwner) {
          // The fallback nodes receive a copy that lacks the values in their hints.
          cluster.partition([a, ...others], [b, c]);
          puts.push(workload.put(a, key, 'sloppy'));
        }
        cluster.heal();
        expectHandedOff(cluster);
        expectNotStored(
          cluster,
          others,
          puts.flatMap(({ value }) => value ?? []),
          {
            ruleId: 'hint-kept',
            rule: '10 s after the faults, only the owners of a key store its values (handout, The contract)',
          },
        );
      }
    }),
  },
  {
    ...common,
    id: 'C3',
    title: 'what only stand-ins have survives their crash, and handoffs that are lost',
    lookAt: 'what does a stand-in know after a restart, and what after a handoff without a reply?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners, others } = newKey(cluster);
      cluster.partition(owners, others);
      cluster.disk(others[1], { fsyncMs: 20 });
      workload.put(others[0], key, 'sloppy');
      crashAll(cluster, others);
      restartAll(cluster, others);
      // The link is one-way: the fallback nodes hear the owners, but cannot reach them.
      cluster.mend(owners, others);
      cluster.run(7500);
      cluster.heal();
      expectHandedOff(cluster);
    }),
  },
  {
    ...common,
    id: 'C4',
    title: 'a node that stands in again does not overwrite what it handed off before',
    lookAt:
      'how does a stand-in name a put when it has removed the earlier ones, and what does that name cover?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners, others } = newKey(cluster);
      for (let round = 0; round < 2; round++) {
        cluster.partition(owners, others);
        workload.update(others[0], key, 'sloppy');
        workload.update(others[0], key, 'sloppy');
        cluster.heal();
        expectHandedOff(cluster);
      }
    }),
  },
  {
    ...common,
    id: 'C5',
    title: 'a put that arrives during a handoff is handed off, too',
    lookAt: 'the owner confirms what was sent: is that still what the stand-in has?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners, others } = newKey(cluster);
      const [d, e] = others;
      cluster.partition(owners, others);
      const first = workload.put(d, key, 'sloppy');
      cluster.run(2000);
      let isInFlight = false;
      let second: Put | undefined;
      cluster.filter((message) => {
        if (!others.includes(message.from) || !owners.includes(message.to)) return undefined;
        isInFlight ||= message.from === d && carriesValueOf(message, first);
        return second && carriesValueOf(message, second) ? 'drop' : 70;
      });
      cluster.heal();
      cluster.runUntil(() => isInFlight, SETTLE_MS);
      second = workload.beginPut(d, key, 'sloppy');
      cluster.note(
        `${first.value} is being handed off; ${second.value} reaches no owner until ${e} is gone`,
      );
      workload.expectSuccess([second]);
      cluster.crash(e);
      cluster.filter(undefined);
      expectHandedOff(cluster, { owners: 1 });
    }),
  },
  {
    id: 'C6',
    title: 'through crashes, cuts and loss every sloppy put that succeeded reaches its owners',
    points: 5,
    lookAt: 'which two nodes had this put when it succeeded, and what did each do with it?',
    ...randomScenario({ levels: ['quorum', 'sloppy', 'sloppy', 'sloppy'] }, expectHandedOff),
  },
];
