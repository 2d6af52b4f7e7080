/** Steps of part E in which a read races with a change of leader. */

import type { NodeId } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { awaitStableLeader, commit, propose } from './commands.ts';
import { LONGEST_FAULT_MS } from './envelope.ts';
import { historyOf } from './history.ts';
import { awaitLeader, stateOf } from './leaders.ts';
import { expectReadResult, read } from './reads.ts';
import type { PaxosCluster } from './types.ts';
import { PROGRESS_TIMEOUT_MS, stopDropping } from './workload.ts';

/**
 * Keeps a leader with a slow clock in place until all its timers are set at that rate. Any lease
 * that it relies on then lasts a hundred times as long.
 */
export function runUntilTimersSlowed(cluster: PaxosCluster, leader: NodeId): void {
  const others = without(historyOf(cluster).replicas, leader);
  for (const node of others) cluster.pause(node);
  for (let i = 0; i < 5; i++) {
    cluster.run(300);
    read(cluster, leader);
  }
  cluster.run(50);
  for (const node of others) cluster.resume(node);
}

/**
 * A new leader gets a read while its accepts for an inherited slot are dropped. Depending on the
 * seed, they get through in the end, or the leader is deposed.
 */
export function readDuringStuckTakeover(cluster: PaxosCluster): void {
  cluster.filter(undefined);
  const oldLeader = awaitStableLeader(cluster);
  const successor = cluster.rng.pick(without(historyOf(cluster).replicas, oldLeader));
  cutBetween(cluster, [oldLeader], [successor]);
  const inheritedCommand = propose(cluster, oldLeader);
  cluster.run(80);
  cluster.crash(oldLeader);
  cluster.filter((message) =>
    message.from === successor &&
    message.method === 'accept' &&
    message.args?.value === inheritedCommand
      ? 'drop'
      : undefined,
  );
  cluster.note(`each accept of ${inheritedCommand} from ${successor} is lost`);
  awaitLeader(cluster);
  const pendingRead = read(cluster, successor);
  if (pickBySeed(cluster, [true, false])) cluster.run(LONGEST_FAULT_MS);
  else {
    cluster.run(100);
    cluster.isolate(successor);
    cluster.restart(oldLeader);
    commit(cluster, [oldLeader]);
  }
  cluster.heal();
  stopDropping(cluster);
  expectReadResult(cluster, pendingRead, 'anything');
}

/**
 * A deposed leader gets a read. Its requests in the old ballot are dropped until it has campaigned
 * in a new one.
 */
export function readAcrossTwoLeaderships(cluster: PaxosCluster): void {
  const leader = awaitStableLeader(cluster);
  const { round } = stateOf(cluster, leader).ballot;
  cluster.pause(leader);
  cluster.isolate(leader);
  const successor = commit(cluster);
  cluster.filter((message) =>
    message.to.startsWith('a') &&
    message.method !== 'forget' &&
    message.args.ballot.round <= round &&
    message.from === leader
      ? 'drop'
      : undefined,
  );
  cluster.note(`each request of ${leader} in round ${round} is lost`);
  cluster.resume(leader);
  const pendingRead = read(cluster, leader);
  cluster.heal();
  cluster.run(1000);
  cluster.crash(successor);
  cluster.runUntil(() => stateOf(cluster, leader).ballot.round > round, PROGRESS_TIMEOUT_MS);
  cluster.run(200);
  stopDropping(cluster);
  expectReadResult(cluster, pendingRead, 'anything');
}
