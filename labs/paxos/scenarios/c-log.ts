/** Part C. Replicas fill a log of slots, under one leader at a time. */

import type { NodeId, Scenario } from 'faultlab';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { crashAtEachProposal } from '../checks/adversaries.ts';
import { BURST_MS } from '../checks/clauses.ts';
import {
  BURST_SIZE,
  commit,
  expectApplied,
  expectCaughtUp,
  expectCommandsApplied,
  propose,
  proposeBurst,
  stableLeader,
} from '../checks/commands.ts';
import { DISK_BYTES_MAX } from '../checks/disks.ts';
import { MESSAGE_DELAY_MS_MAX } from '../checks/envelope.ts';
import { elect, expectOneLeader, leaders } from '../checks/leaders.ts';
import { ledgerOf } from '../checks/ledger.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { SCRIPTED } from '../checks/seeds.ts';
import { accept, ballot, prepare, sendAndWait } from '../checks/tester.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import {
  drawValue,
  dropRequests,
  newValue,
  PROGRESS_TIMEOUT_MS,
  stopDropping,
} from '../checks/workload.ts';

/** Commands that are easily taken for a no-op, for a repetition, or for something other than text. */
const EDGE_CASE_COMMANDS = ['', 'null', '0', 'twice', 'twice', '__proto__', '{"é":\n"😀"}'];

/** Gives a leader two commands, and drops the accepts of the first for a time. Returns the second. */
function leaveGap(cluster: PaxosCluster, leader: NodeId, forMs: number): string {
  const slow = drawValue(cluster);
  cluster.filter((m) => (m.method === 'accept' && m.args?.value === slow ? 'drop' : undefined));
  cluster.note(`for ${forMs} ms, each accept of ${slow} is lost`);
  propose(cluster, leader, slow);
  const quick = propose(cluster, leader);
  cluster.run(forMs);
  cluster.filter(undefined);
  return quick;
}

/** A new leader has an open slot when copies of its predecessor's last messages arrive. */
function hearLateFromOldLeader(cluster: PaxosCluster): void {
  const old = stableLeader(cluster);
  const lost = drawValue(cluster);
  cluster.filter((m) => {
    if (m.from === old && m.to.startsWith('r')) return { duplicateAfterMs: MESSAGE_DELAY_MS_MAX };
    return m.method === 'accept' && m.args?.value === lost ? 'drop' : undefined;
  });
  cluster.note(
    `messages of ${old} to replicas arrive again after ${MESSAGE_DELAY_MS_MAX} ms; each accept of ${lost} is lost`,
  );
  cluster.run(300);
  cluster.crash(old);
  propose(cluster, elect(cluster), lost);
  cluster.run(MESSAGE_DELAY_MS_MAX + 2000);
  for (const node of leaders(cluster)) propose(cluster, node);
  stopDropping(cluster);
}

export const randomLog: Scenario<PaxosContract> = {
  id: 'C9',
  title: 'through loss, crashes and several leaders, there is one log',
  points: 2,
  nodes: { a: 3, r: 3 },
  ...randomPlan({ durationMs: 5000, operations: ['propose'] }),
  lookAt: 'is what held before an await still true after it?',
  run(cluster) {
    recover(cluster);
    commit(cluster);
    powerFailure(cluster);
    commit(cluster);
  },
};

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
      for (const follower of without(ledgerOf(cluster).replicas, leader))
        propose(cluster, follower);
      for (const command of [...EDGE_CASE_COMMANDS, drawValue(cluster, DISK_BYTES_MAX)])
        propose(cluster, leader, command);
      expectCommandsApplied(cluster);
    },
  },
  {
    id: 'C2',
    title: 'a leader stays, and needs only phase 2, for many slots at once',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does one phase 1 cover?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const ledger = ledgerOf(cluster);
      cluster.network({ minMs: 20, typicalMs: 20, tailChance: 0 });
      let applied = 0;
      expectOneLeader(cluster, 2 * PROGRESS_TIMEOUT_MS, () => {
        const commands = proposeBurst(cluster, leader, BURST_SIZE);
        cluster.run(BURST_MS);
        applied = commands.filter((command) => ledger.logOf(leader).includes(command)).length;
      });
      cluster.expect(applied === BURST_SIZE, {
        ruleId: 'one-at-a-time',
        rule: `A leader applies ${BURST_SIZE} commands within ${BURST_MS} ms when a message takes 20 ms (handout, The contract)`,
        evidence: `${leader} applied ${applied} of them in that time`,
        lookAt: 'does a slot have to wait for the one before it to be chosen? (§3)',
      });
    },
  },
  {
    id: 'C3',
    title: 'a new leader completes open slots, and fills the gaps between them',
    points: 2,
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
      expectCaughtUp(cluster);
      commit(cluster);
    },
  },
  {
    id: 'C4',
    title: 'a slot that is chosen early waits for the one before it',
    points: 1,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'in which order are slots chosen?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const quick = leaveGap(cluster, leader, 100);
      expectApplied(cluster, quick);
      expectCommandsApplied(cluster);
      // This gap lasts long enough to be passed on, saved and reported, and then the power fails.
      leaveGap(cluster, elect(cluster), 2500);
      powerFailure(cluster);
      commit(cluster);
    },
  },
  {
    id: 'C5',
    title: 'any replica can take over, even the last one',
    points: 2,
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
        expectCaughtUp(cluster);
      }
      commit(cluster);
    },
  },
  {
    id: 'C6',
    title: 'a leader that is refused gives way, and its slot gets the chosen value',
    points: 2,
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
      // The next deposed leader has no command, and the other replicas stay.
      restartAll(cluster, others);
      const idle = stableLeader(cluster);
      cluster.pause(idle);
      cluster.isolate(idle);
      commit(cluster);
      cluster.heal();
      cluster.resume(idle);
      cluster.run(PROGRESS_TIMEOUT_MS);
      expectOneLeader(cluster, 1000);
    },
  },
  {
    id: 'C7',
    title: 'a leader that restarts uses no ballot again',
    points: 1,
    nodes: { a: 3, r: 1, t: 1 },
    seeds: { test: 4, grade: 16 },
    lookAt: 'what must a replica remember, even before part D?',
    run(cluster) {
      crashAtEachProposal(cluster, cluster.ids.r1);
      commit(cluster);
    },
  },
  {
    id: 'C8',
    title: 'a replica that leads again brings no old proposal into its new ballot',
    points: 1,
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
      restartAll(cluster, others);
      hearLateFromOldLeader(cluster);
      commit(cluster);
    },
  },
  randomLog,
];
