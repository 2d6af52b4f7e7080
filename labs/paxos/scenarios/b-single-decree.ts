/** Part B. Proposers decide slot 0, and `checks/proposers.ts` checks each of their proposals. */

import type { NodeId, Scenario } from 'faultlab';
import { crashAll, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { ledgerOf } from '../checks/ledger.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { SCRIPTED } from '../checks/seeds.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import {
  accept,
  ballot,
  decide,
  expectDecided,
  newValue,
  PROGRESS_TIMEOUT_MS,
  prepare,
  sendAndWait,
} from '../checks/workload.ts';

const awaitAccept = (cluster: PaxosCluster) =>
  cluster.runUntil(() => cluster.count('requests', 'accept') > 0, PROGRESS_TIMEOUT_MS);

export const singleDecree: readonly Scenario<PaxosContract>[] = [
  {
    id: 'B1',
    title: 'a proposer gets a value chosen, and a later one learns the same',
    points: 4,
    nodes: { a: 3, p: 2 },
    seeds: SCRIPTED,
    lookAt: 'what are the two phases, and when is each over?',
    run(cluster) {
      const { p1, p2 } = cluster.ids;
      expectDecided(cluster, p1);
      expectDecided(cluster, p2);
    },
  },
  {
    id: 'B2',
    title: 'half of the acceptors decide nothing; one more is enough',
    points: 3,
    nodes: { a: 4, p: 1 },
    seeds: SCRIPTED,
    lookAt: 'for how many replies does a phase wait, and who is asked again?',
    run(cluster) {
      const [restarted, crashed] = cluster.draw.shuffle(ledgerOf(cluster).acceptors) as [
        NodeId,
        NodeId,
      ];
      crashAll(cluster, [restarted, crashed]);
      decide(cluster, cluster.ids.p1);
      cluster.run(2500);
      cluster.restart(restarted);
      expectDecided(cluster, cluster.ids.p1);
    },
  },
  {
    id: 'B3',
    title: 'a proposer takes the value of the highest ballot, not the most frequent',
    points: 4,
    nodes: { a: 5, p: 1, t: 1 },
    seeds: SCRIPTED,
    lookAt: 'which of the reported values may be chosen already?',
    run(cluster) {
      const [first, second, third, ...crashed] = cluster.draw.shuffle(
        ledgerOf(cluster).acceptors,
      ) as [NodeId, NodeId, NodeId];
      const [older, newer] = [newValue(cluster), newValue(cluster)];
      // The rounds are equal, so the node names order the two ballots.
      for (const node of [first, second])
        sendAndWait(cluster, node, accept(ballot(2, 't0'), 0, older));
      for (const node of [third, ...crashed])
        sendAndWait(cluster, node, accept(ballot(2), 0, newer));
      cluster.note(
        `${first},${second} have accepted ${older} in ballot 2.t0, the others ${newer} in 2.t1`,
      );
      crashAll(cluster, crashed);
      // The reply with the highest ballot arrives neither first nor last.
      cluster.filter(({ from }) => 1 + 12 * Math.max(0, [first, third, second].indexOf(from)));
      expectDecided(cluster, cluster.ids.p1);
    },
  },
  {
    id: 'B4',
    title: 'a proposer that is overtaken between its phases begins again, above the other',
    points: 3,
    nodes: { a: 3, p: 1, t: 1 },
    seeds: SCRIPTED,
    lookAt: 'what does a refusal tell about the next round to try?',
    run(cluster) {
      const { p1, a1, a2, a3 } = cluster.ids;
      cluster.filter(({ from, to, method }) =>
        from === p1 && to !== a1 && method === 'accept' ? 'drop' : undefined,
      );
      decide(cluster, p1);
      awaitAccept(cluster);
      const [high, value] = [ballot(cluster.draw.int(50_000, 90_000)), newValue(cluster)];
      for (const node of [a2, a3])
        sendAndWait(cluster, node, prepare(high), accept(high, 0, value));
      cluster.note(
        `the accept of ${p1} reached only ${a1}; ${a2},${a3} chose ${value} in round ${high.round}`,
      );
      cluster.filter(undefined);
      expectDecided(cluster, p1);
    },
  },
  {
    id: 'B5',
    title: 'a proposer that restarts uses no ballot again',
    points: 3,
    nodes: { a: 3, p: 1 },
    seeds: SCRIPTED,
    lookAt: 'what must a proposer remember?',
    run(cluster) {
      const { p1, a1 } = cluster.ids;
      cluster.disk(p1, { fsyncMs: 30 });
      cluster.onCrash(p1, 'lose');
      cluster.filter(({ to, method }) => (to !== a1 && method === 'accept' ? 'drop' : undefined));
      decide(cluster, p1);
      awaitAccept(cluster);
      crashAll(cluster, [p1, a1]);
      cluster.filter(undefined);
      cluster.restart(p1);
      expectDecided(cluster, p1);
    },
  },
  {
    id: 'B6',
    title: 'five proposers that begin together all decide',
    points: 3,
    nodes: { a: 3, p: 5 },
    seeds: SCRIPTED,
    lookAt: 'if all try again at once, who ever gets through phase 2? (§2.4)',
    run(cluster) {
      cluster.filter(({ kind, method }) => (kind === 'request' && method === 'accept' ? 30 : 5));
      cluster.note('an accept takes 30 ms, and every other message 5 ms');
      for (const node of cluster.nodes) cluster.disk(node, { writeMs: 0, fsyncMs: 0 });
      expectDecided(cluster, ...without(cluster.nodes, ...ledgerOf(cluster).acceptors));
    },
  },
  {
    id: 'B7',
    title: 'one value is chosen, wherever a node crashes',
    points: 2,
    nodes: { a: 3, p: 2 },
    seeds: { test: 1, grade: 3 },
    sweep: ['fsync', 'send'],
    lookAt: 'what does the node remember of the step at which it crashed?',
    run(cluster) {
      const { p1, p2 } = cluster.ids;
      decide(cluster, p1);
      cluster.run(300);
      powerFailure(cluster, cluster.ids.a1);
      decide(cluster, p2);
      cluster.run(300);
      recover(cluster);
      expectDecided(cluster, p1, p2);
    },
  },
  {
    id: 'B8',
    title: 'through loss, late messages and crashes, all learn one value',
    points: 3,
    nodes: { a: 5, p: 3 },
    ...randomPlan({ durationMs: 2000, operations: ['decide'] }),
    lookAt: 'to which ballot does a late reply belong?',
    run(cluster) {
      const { p1, p2, p3 } = cluster.ids;
      recover(cluster);
      expectDecided(cluster, p1, p2, p3);
    },
  },
];
