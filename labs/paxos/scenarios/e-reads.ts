/** Part E. Reads that take no slot; `checks/reads.ts` checks each answer. */

import type { Scenario } from 'faultlab';
import { crashAll, cutBetween, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { ledgerOf } from '../checks/ledger.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { expectAnswer, read } from '../checks/reads.ts';
import { SCRIPTED } from '../checks/seeds.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import {
  commit,
  dropRequests,
  elect,
  PROGRESS_TIMEOUT_MS,
  propose,
  stableLeader,
  stopDropping,
} from '../checks/workload.ts';

const fsyncsOf = (cluster: PaxosCluster) =>
  cluster.nodes.reduce((sum, node) => sum + cluster.boundaryCount(node, 'fsync'), 0);

export const reads: readonly Scenario<PaxosContract>[] = [
  {
    id: 'E1',
    title: 'a leader answers reads, and nobody writes for them',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does a leader have to find out for a read?',
    run(cluster) {
      const leader = stableLeader(cluster);
      cluster.run(PROGRESS_TIMEOUT_MS);
      const before = fsyncsOf(cluster);
      for (let i = 0; i < 10; i++) expectAnswer(cluster, read(cluster, leader), 'a number');
      const fsyncs = fsyncsOf(cluster) - before;
      cluster.expect(fsyncs === 0, {
        ruleId: 'read-writes',
        rule: 'While a quiet cluster only answers reads, no node writes (handout, The contract)',
        evidence: `during 10 reads of ${leader} there were ${fsyncs} fsyncs`,
        lookAt:
          'which request asks an acceptor about a ballot and changes nothing, and does yours save all the same?',
      });
    },
  },
  {
    id: 'E2',
    title: 'a leader that was replaced unawares gives no old answer',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'how does a leader know, without a clock, that it still leads?',
    run(cluster) {
      const leader = stableLeader(cluster);
      expectAnswer(cluster, read(cluster, leader), 'a number');
      // The leader is paused, so that it sets no timer that the slow clock would stretch.
      cluster.pause(leader);
      cluster.clockRate(leader, 0.01);
      // One acceptor stays connected to the old leader, and keeps accepting its ballot.
      const minority = [leader, cluster.ids.a1];
      cluster.partition(minority, without(cluster.nodes, ...minority));
      commit(cluster, without(ledgerOf(cluster).replicas, leader));
      cluster.clockRate(leader, 1);
      cluster.resume(leader);
      const pending = read(cluster, leader);
      cluster.run(2000);
      cluster.heal();
      // Only the acceptors can now tell the leader that it was deposed.
      crashAll(cluster, without(ledgerOf(cluster).replicas, leader));
      expectAnswer(cluster, pending, 'anything');
    },
  },
  {
    id: 'E3',
    title: 'a new leader answers only when it has what the old one had applied',
    points: 3,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED,
    lookAt: 'which slots may be chosen although the new leader has not applied them?',
    run(cluster) {
      const leader = stableLeader(cluster);
      cutBetween(cluster, [leader], without(ledgerOf(cluster).replicas, leader));
      propose(cluster, leader);
      cluster.run(80);
      cluster.crash(leader);
      cluster.filter(({ method }) => (method === 'accept' ? 30 : 1));
      cluster.note('from now on, an accept takes longer than a prepare');
      expectAnswer(cluster, read(cluster, elect(cluster)), 'a number');
    },
  },
  {
    id: 'E4',
    title: 'a read is not confirmed by replies that left before it',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED,
    lookAt: 'may a read share a confirmation that is under way?',
    run(cluster) {
      const leader = stableLeader(cluster);
      expectAnswer(cluster, read(cluster, leader), 'a number');
      // The leader's clock is slowed, so that none of its calls times out.
      cluster.clockRate(leader, 0.01);
      const untilMs = cluster.nowMs + 50;
      cluster.filter(({ from, to }) => {
        if (from !== leader && to !== leader) return undefined;
        if (cluster.nowMs > untilMs) return 'drop';
        return to === leader ? PROGRESS_TIMEOUT_MS : 1;
      });
      cluster.note(`${leader} gets a read; the replies take 5 s, and its later messages are lost`);
      read(cluster, leader);
      commit(cluster, without(ledgerOf(cluster).replicas, leader));
      read(cluster, leader);
      cluster.run(PROGRESS_TIMEOUT_MS);
    },
  },
  {
    id: 'E5',
    title: 'a read that waits for open slots ends when its leader is deposed',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED,
    lookAt: 'who ends the wait of a read?',
    run(cluster) {
      const leader = stableLeader(cluster);
      expectAnswer(cluster, read(cluster, leader), 'a number');
      dropRequests(cluster, leader, 'accept');
      // The leader opens more slots than its successor will fill.
      for (let i = 0; i < 5; i++) propose(cluster, leader);
      const pending = read(cluster, leader);
      cluster.run(100);
      cluster.isolate(leader);
      commit(cluster, without(ledgerOf(cluster).replicas, leader));
      cluster.heal();
      stopDropping(cluster);
      expectAnswer(cluster, pending, 'anything');
    },
  },
  {
    id: 'E6',
    title: 'through all faults, no read goes back',
    points: 2,
    nodes: { a: 3, r: 3 },
    ...randomPlan({ durationMs: 5000, operations: ['propose', 'read'] }),
    lookAt: 'what was confirmed after this read was called?',
    run(cluster) {
      recover(cluster);
      commit(cluster);
      powerFailure(cluster);
      expectAnswer(cluster, read(cluster, stableLeader(cluster)), 'a number');
    },
  },
];
