/** Part C at the limits of the contract: every pair of nodes, the longest faults, a node gone. */

import type { Scenario } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { expectHandedOff, expectOnlyOnOwners } from '../checks/copies.ts';
import { HEALTHY_LATENCY_MS_MAX, MESSAGE_DELAY_MS_MAX, setLinkLatency } from '../checks/network.ts';
import { runOutage } from '../checks/outages.ts';
import { writeAsPair } from '../checks/pairs.ts';
import { newKey, newKeysOf, preferenceListOf } from '../checks/placement.ts';
import { LONG_RUN, SWARM } from '../checks/seeds.ts';
import { swarmFor } from '../checks/swarm.ts';
import { pollUntil, stores } from '../checks/tables.ts';
import type { LeaderlessContract } from '../checks/types.ts';
import { scriptedScenario } from '../checks/workload.ts';

const common = { nodes: 5, points: 2 };

/** More hints than a store is likely to cap, or to send in one round. */
const MANY_HINTS = 110;
/** So many timeouts, one after another, take longer than handoff may. */
const BLOCKING_HINTS = 50;

export const handoffLimits: readonly Scenario<LeaderlessContract>[] = [
  {
    ...common,
    id: 'C7',
    title: 'any two nodes can serve any key, and a slow owner is not replaced by a stand-in',
    lookAt: 'which places in the list do the two nodes have, and what does each do in that role?',
    ...scriptedScenario((cluster, workload) => {
      writeAsPair(cluster);
      const { key, owners, others } = newKey(cluster);
      const [a] = owners;
      const callEverywhere = () =>
        cluster.nodes.flatMap((node) => [
          workload.beginGet(node, key, 'sloppy'),
          workload.beginPut(node, key, 'sloppy'),
        ]);
      cluster.note(`only ${a} can be heard, and it is late`);
      for (const lateMs of [400, MESSAGE_DELAY_MS_MAX]) {
        cluster.filter(({ from, to }) => (from === a ? lateMs : to === a ? 'duplicate' : 'drop'));
        workload.awaitAll(callEverywhere());
      }
      cluster.filter(undefined);
      cluster.note('the owners are back, but slower than the stand-ins');
      for (const owner of owners)
        for (const node of without(cluster.nodes, owner))
          setLinkLatency(cluster, owner, node, HEALTHY_LATENCY_MS_MAX);
      workload.areOwnersReachable = true;
      for (const node of [others[0], a]) workload.update(node, key, 'sloppy');
    }),
    seeds: LONG_RUN,
  },
  {
    ...common,
    id: 'C8',
    title: 'many hints outlast the longest fault, of the owners or of the stand-ins',
    lookAt: 'what ends the attempts to hand off, and how many hints does one round take?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners, others } = newKey(cluster);
      const [d, e] = others;
      const putAll = (keys: readonly string[]) =>
        workload.expectSuccess(keys.map((each) => workload.beginPut(d, each, 'sloppy')));
      const expectAllHandedOff = () => {
        expectHandedOff(cluster);
        expectOnlyOnOwners(cluster);
        cluster.run(cluster.draw.int(0, 3000));
      };
      const manyKeys = cluster.seed % 2 === 1 ? newKeysOf(cluster, owners, MANY_HINTS) : [];
      runOutage(cluster, { how: 'cut', nodes: owners }, () => putAll([key, ...manyKeys]));
      expectAllHandedOff();
      runOutage(cluster, { how: 'crash', nodes: owners }, () => putAll([key]));
      expectAllHandedOff();
      for (const how of ['crash', 'pause'] as const) {
        const sinceMs = cluster.nowMs;
        cluster.partition(owners, others);
        putAll([key]);
        runOutage(cluster, { how, nodes: [d, e], sinceMs }, () => cluster.heal());
        expectAllHandedOff();
      }
    }),
  },
  {
    ...common,
    id: 'C9',
    title: 'a sloppy put reaches an owner, whichever node is gone for good',
    lookAt: 'which nodes had this put when one went, and does a dead node hold up the handoff?',
    ...scriptedScenario((cluster, workload) => {
      const { key, owners, others } = newKey(cluster);
      const [d] = others;
      const gone = preferenceListOf(cluster, key)[cluster.seed % cluster.nodes.length] ?? d;
      const putAll = (keys: readonly string[]) => {
        cluster.partition(owners, others);
        workload.expectSuccess(keys.map((each) => workload.beginPut(d, each, 'sloppy')));
      };
      putAll([key, ...newKeysOf(cluster, owners, 5)]);
      if (owners.includes(gone)) {
        cluster.note(`the stand-ins can hand off to ${gone} alone`);
        cluster.partition([gone, ...others], without(owners, gone));
        cluster.run(5000);
        putAll(newKeysOf(cluster, owners, BLOCKING_HINTS));
      } else {
        // A stand-in that passes its hint to the other one leaves the put on a single node.
        const isOnlyOnGone = () =>
          without(others, gone).every((node) => !stores(cluster, node, key));
        pollUntil(cluster, isOnlyOnGone, { everyMs: 250, withinMs: 5000 });
      }
      cluster.crash(gone);
      cluster.heal();
      expectHandedOff(cluster, { owners: 1 });
    }),
    seeds: { test: 5, grade: 10 },
  },
  {
    id: 'C10',
    title: 'under any mix of faults, sloppy quorums keep all their promises',
    points: 2,
    lookAt: 'which nodes took this put, and which fault in the story hit them or their messages?',
    seeds: SWARM,
    ...swarmFor({ hasHandoff: true }),
  },
];
