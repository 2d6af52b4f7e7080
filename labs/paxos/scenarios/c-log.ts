/** Part C. Replicas fill a log of slots, under one leader at a time. */

import type { Scenario } from 'faultlab';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { ledgerOf } from '../checks/ledger.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { SCRIPTED } from '../checks/seeds.ts';
import type { PaxosContract } from '../checks/types.ts';
import {
  accept,
  ballot,
  commit,
  describeReplicas,
  dropRequests,
  elect,
  expectApplied,
  newValue,
  PROGRESS_TIMEOUT_MS,
  prepare,
  propose,
  sendAndWait,
  stableLeader,
  stopDropping,
} from '../checks/workload.ts';

const BURST_SIZE = 20;
const BURST_MS = 500;

export const log: readonly Scenario<PaxosContract>[] = [
  {
    id: 'C1',
    title: 'all replicas apply the commands of a leader, in the same slots',
    points: 2,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'who tells the other replicas what is chosen?',
    run(cluster) {
      const leader = stableLeader(cluster);
      for (let i = 0; i < 5; i++) expectApplied(cluster, propose(cluster, leader));
    },
  },
  {
    id: 'C2',
    title: 'a leader stays, and needs only phase 2, for many slots at once',
    points: 4,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does one phase 1 cover?',
    run(cluster) {
      const leader = stableLeader(cluster);
      cluster.network({ minMs: 20, typicalMs: 20, tailChance: 0 });
      const before = cluster.count('requests', 'prepare');
      const commands = Array.from({ length: BURST_SIZE }, () => propose(cluster, leader));
      cluster.run(BURST_MS);
      const applied = commands.filter((command) =>
        ledgerOf(cluster).logOf(leader).includes(command),
      );
      cluster.run(3000);
      const prepares = cluster.count('requests', 'prepare') - before;
      cluster.expect(prepares === 0, {
        ruleId: 'phase-one-again',
        rule: 'Without faults and reads, no prepare follows those of the leader (Paxos Made Simple §3)',
        evidence: `${leader} led and nothing failed, but prepare was sent ${prepares} times; ${describeReplicas(cluster)}`,
        lookAt:
          'for which slots does a promise hold, and how do the others know that their leader lives?',
      });
      cluster.expect(applied.length === BURST_SIZE, {
        ruleId: 'one-at-a-time',
        rule: `A leader applies ${BURST_SIZE} commands within ${BURST_MS} ms when a message takes 20 ms (handout, The contract)`,
        evidence: `${leader} applied ${applied.length} of them in that time`,
        lookAt: 'does a slot have to wait for the one before it to be chosen? (§3)',
      });
    },
  },
  {
    id: 'C3',
    title: 'a new leader completes open slots, and fills the gaps between them',
    points: 4,
    nodes: { a: 3, r: 2, t: 1 },
    seeds: SCRIPTED,
    lookAt: 'what does a new leader owe the slots before its first command?',
    run(cluster) {
      const { replicas } = ledgerOf(cluster);
      const { a1, a2, a3 } = cluster.ids;
      for (const node of replicas) cluster.absent(node);
      const last = newValue(cluster);
      sendAndWait(
        cluster,
        a1,
        accept(ballot(1), 0, newValue(cluster)),
        accept(ballot(1), 2, newValue(cluster)),
      );
      sendAndWait(
        cluster,
        a2,
        accept(ballot(1), 3, newValue(cluster)),
        accept(ballot(2), 2, newValue(cluster)),
        // All acceptors promise the same ballot, so a replica with long timeouts is refused once.
        prepare(ballot(3)),
      );
      for (const node of [a1, a3])
        sendAndWait(cluster, node, accept(ballot(3), 3, null), accept(ballot(3), 5, last));
      cluster.note('earlier leaders have left proposals in slots 0, 2, 3 and 5');
      cluster.crash(a3);
      restartAll(cluster, replicas);
      elect(cluster);
      expectApplied(cluster, last);
      commit(cluster);
    },
  },
  {
    id: 'C4',
    title: 'a slot that is chosen early waits for the one before it',
    points: 2,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'in which order are slots chosen?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const slow = newValue(cluster);
      cluster.filter((m) => (m.method === 'accept' && m.args?.value === slow ? 'drop' : undefined));
      cluster.note(`for 100 ms, each accept of ${slow} is lost`);
      cluster.invoke(leader, 'propose', slow);
      const quick = propose(cluster, leader);
      cluster.run(100);
      cluster.filter(undefined);
      expectApplied(cluster, quick);
    },
  },
  {
    id: 'C5',
    title: 'any replica can take over, even the last one',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'whose majority does a leader need?',
    run(cluster) {
      for (let crashes = 0; crashes < 2; crashes++) {
        const leader = stableLeader(cluster);
        const { length } = ledgerOf(cluster).logOf(leader);
        propose(cluster, leader);
        cluster.runUntil(
          () => ledgerOf(cluster).logOf(leader).length > length,
          PROGRESS_TIMEOUT_MS,
        );
        cluster.isolate(leader);
        cluster.crash(leader);
      }
      commit(cluster);
    },
  },
  {
    id: 'C6',
    title: 'a leader that is refused gives way, and its slot gets the chosen value',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does a refusal tell a leader?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const others = without(ledgerOf(cluster).replicas, leader);
      cluster.isolate(leader);
      propose(cluster, leader);
      commit(cluster, others);
      crashAll(cluster, others);
      cluster.heal();
      commit(cluster);
    },
  },
  {
    id: 'C7',
    title: 'a leader that restarts uses no ballot again',
    points: 2,
    nodes: { a: 3, r: 1 },
    seeds: SCRIPTED,
    lookAt: 'what must a replica remember, even before part D?',
    run(cluster) {
      const { r1, a1, a2, a3 } = cluster.ids;
      cluster.disk(r1, { fsyncMs: 30 });
      cluster.onCrash(r1, 'lose');
      elect(cluster);
      cluster.cut(r1, [a2, a3]);
      propose(cluster, r1);
      cluster.run(20);
      crashAll(cluster, [r1, a1]);
      cluster.heal();
      cluster.restart(r1);
      commit(cluster);
    },
  },
  {
    id: 'C8',
    title: 'a replica that leads again brings no old proposal into its new ballot',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED,
    lookAt: 'which ballot does a repeated accept carry?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const others = without(ledgerOf(cluster).replicas, leader);
      dropRequests(cluster, leader, 'accept');
      propose(cluster, leader);
      cluster.isolate(leader);
      commit(cluster, others);
      // The old leader learns of its successor and campaigns again, with its accept unanswered.
      cluster.heal();
      cluster.run(1000);
      crashAll(cluster, others);
      cluster.run(3000);
      stopDropping(cluster);
      commit(cluster);
    },
  },
  {
    id: 'C9',
    title: 'through loss, crashes and several leaders, there is one log',
    points: 3,
    nodes: { a: 3, r: 3 },
    ...randomPlan({ durationMs: 5000, operations: ['propose'] }),
    lookAt: 'is what held before an await still true after it?',
    run(cluster) {
      recover(cluster);
      commit(cluster);
      powerFailure(cluster);
      commit(cluster);
    },
  },
];
