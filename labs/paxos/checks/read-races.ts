/** Steps of part E in which a read races with a change of leader. */

import type { NodeId } from 'faultlab';
import { caseOf } from '../../kit/cases.ts';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { commit, propose, stableLeader } from './commands.ts';
import { LONGEST_FAULT_MS } from './envelope.ts';
import { awaitLeader, stateOf } from './leaders.ts';
import { ledgerOf } from './ledger.ts';
import { expectAnswer, read } from './reads.ts';
import type { PaxosCluster } from './types.ts';
import { PROGRESS_TIMEOUT_MS, stopDropping } from './workload.ts';

/**
 * Keeps a leader with a slow clock in place until all its timers are set at that rate. Whatever it
 * trusts for some time, it then trusts for a hundred times as long.
 */
export function stretchTimers(cluster: PaxosCluster, leader: NodeId): void {
  const others = without(ledgerOf(cluster).replicas, leader);
  for (const node of others) cluster.pause(node);
  for (let i = 0; i < 5; i++) {
    cluster.run(300);
    read(cluster, leader);
  }
  cluster.run(50);
  for (const node of others) cluster.resume(node);
}

/** A new leader gets a read, and cannot complete an inherited slot. In the end it can, or is deposed. */
export function readDuringStuckTakeover(cluster: PaxosCluster): void {
  cluster.filter(undefined);
  const old = stableLeader(cluster);
  const successor = cluster.draw.pick(without(ledgerOf(cluster).replicas, old));
  cutBetween(cluster, [old], [successor]);
  const inherited = propose(cluster, old);
  cluster.run(80);
  cluster.crash(old);
  cluster.filter((m) =>
    m.from === successor && m.method === 'accept' && m.args?.value === inherited
      ? 'drop'
      : undefined,
  );
  cluster.note(`each accept of ${inherited} from ${successor} is lost`);
  awaitLeader(cluster);
  const pending = read(cluster, successor);
  if (caseOf(cluster, [true, false])) cluster.run(LONGEST_FAULT_MS);
  else {
    cluster.run(100);
    cluster.isolate(successor);
    cluster.restart(old);
    commit(cluster, [old]);
  }
  cluster.heal();
  stopDropping(cluster);
  expectAnswer(cluster, pending, 'anything');
}

/** A replaced leader gets a read, and has no reply for it until it leads in a new ballot. */
export function readAcrossTwoLeaderships(cluster: PaxosCluster): void {
  const leader = stableLeader(cluster);
  const { round } = stateOf(cluster, leader).ballot;
  cluster.pause(leader);
  cluster.isolate(leader);
  const successor = commit(cluster);
  cluster.filter((m) =>
    m.to.startsWith('a') &&
    m.method !== 'forget' &&
    m.args.ballot.round <= round &&
    m.from === leader
      ? 'drop'
      : undefined,
  );
  cluster.note(`each request of ${leader} in round ${round} is lost`);
  cluster.resume(leader);
  const pending = read(cluster, leader);
  cluster.heal();
  cluster.run(1000);
  cluster.crash(successor);
  cluster.runUntil(() => stateOf(cluster, leader).ballot.round > round, PROGRESS_TIMEOUT_MS);
  cluster.run(200);
  stopDropping(cluster);
  expectAnswer(cluster, pending, 'anything');
}
