/** Steps that several scenarios share. */

import type { Cluster, NodeId } from 'faultlab';
import { cutBetween, healAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import type { Operation, Reply } from '../contract.ts';
import { SLOWEST_CLOCK_RATE } from './envelope.ts';
import { expectConverged, runFinalChecks } from './final-checks.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { stallsOf } from './stalls.ts';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

/** How soon a stalled follower resumes once it is elected. */
const LEADER_POLL_MS = 10;

/** Keys and values that a format of commands or snapshots may mangle. */
export const EDGE_CASE_STRINGS = [
  ' two  words ',
  'a:b,c;d|e=f/g#h',
  '"quoted" \\ \'',
  'line\nbreak\ttab',
  'Grüße 😀',
  '{"kind":"get"}',
  'null',
  '007',
];

/**
 * A key that objects inherit, and a falsy key. `__proto__` is omitted because `dump()` returns
 * plain data, which cannot hold it.
 */
export const EDGE_CASE_KEYS = ['constructor', ''];

/** The replies that acknowledge an operation. */
export const SUCCESS_REPLIES = {
  reply: 'request',
  where: ({ body }: { body: Reply }) => body?.ok === true,
  label: 'answers to clients',
} as const;

/** Drops the next `count` replies that acknowledge an operation. */
export const dropReplies = (cluster: Cluster<KvRaftContract>, count: number) =>
  cluster.drop(SUCCESS_REPLIES, { times: count });

/** Delays the next request of this kind until its client has retried and moved on. */
export const delayNextRequest = (cluster: Cluster<KvRaftContract>, kind: Operation['kind']) =>
  cluster.delay({ request: 'request', where: ({ args }) => args.operation?.kind === kind }, 1800, {
    times: 1,
  });

/** Runs `call`, and sends each follower a copy of its request, to arrive at `arrivalMs`. */
export function sendLateDuplicates(
  cluster: Cluster<KvRaftContract>,
  { client, leader, arrivalMs }: { client: NodeId; leader: NodeId; arrivalMs: number },
  call: () => void,
): void {
  const followersToReach = new Set(without(cluster.nodes, leader));
  const faults = [
    // The client asks the followers only if the leader is silent.
    cluster.drop(
      {
        from: client,
        where: ({ to }) => followersToReach.size > 0 && !followersToReach.has(to),
        label: `requests of ${client}, until it has asked each follower,`,
      },
      { forMs: 2500 },
    ),
    cluster.duplicate(
      {
        from: client,
        where: ({ to }) => followersToReach.delete(to),
        label: `the first requests of ${client} to the followers`,
      },
      () => Math.max(0, arrivalMs - cluster.nowMs),
    ),
  ];
  call();
  for (const fault of faults) fault.end();
}

/** Waits for a leader. Returns it with the workload and its first key. */
export function startWithLeader(cluster: Cluster<KvRaftContract>) {
  const workload = kvWorkload(cluster);
  const [x] = workload.keys;
  return { workload, x, leader: workload.awaitLeader() };
}

/**
 * Lets each client put a value, so that it knows the leader and has a session. Returns the leader.
 */
export function warmUpClients(cluster: Cluster<KvRaftContract>): NodeId {
  const workload = kvWorkload(cluster);
  workload.awaitLeader();
  for (const client of cluster.clients) workload.put(client, workload.keys[0]);
  workload.settle();
  return workload.awaitLeader();
}

/**
 * Stalls the followers' state machines, and calls `operate` with the leader. A follower that is
 * elected meanwhile resumes, or no operation could end. Returns the server that leads afterwards.
 */
export function stallFollowersAndOperate(
  cluster: Cluster<KvRaftContract>,
  operate: (leader: NodeId) => void,
): NodeId {
  const workload = kvWorkload(cluster);
  const leader = workload.awaitLeader();
  const followers = without(cluster.nodes, leader);
  for (const node of followers) stallsOf(cluster).stall(node);
  let isOperating = true;
  const resumeNewLeader = () => {
    if (!isOperating) return;
    const newLeader = workload.leader(followers);
    if (newLeader !== undefined) stallsOf(cluster).unstall(newLeader);
    cluster.after(LEADER_POLL_MS, resumeNewLeader);
  };
  resumeNewLeader();
  operate(leader);
  isOperating = false;
  return workload.awaitLeader();
}

/** Cuts a leader and some clients off from everybody else. Returns the other servers. */
export function isolateWithClients(
  cluster: Cluster<KvRaftContract>,
  leader: NodeId,
  clients: readonly NodeId[],
): NodeId[] {
  const others = without(cluster.nodes, leader);
  cluster.partition([leader, ...clients], [...others, ...without(cluster.clients, ...clients)]);
  return others;
}

/** Nearly stops the clocks of these nodes, so that none of their timeouts ends a wait. */
export function slowClocks(cluster: Cluster<KvRaftContract>, nodes: readonly NodeId[]): void {
  for (const node of nodes) cluster.clockRate(node, SLOWEST_CLOCK_RATE);
}

export function resetClocks(cluster: Cluster<KvRaftContract>): void {
  for (const node of [...cluster.nodes, ...cluster.clients]) cluster.clockRate(node, 1);
}

/** Waits for operations that began on a slow clock: a timer keeps the rate at which it was set. */
export function settleSlowClients(cluster: Cluster<KvRaftContract>): void {
  kvWorkload(cluster).settle(ANSWER_WITHIN_MS / SLOWEST_CLOCK_RATE);
}

/** Restarts a server, which also ends the timers that it has set on a slow clock. */
export function reboot(cluster: Cluster<KvRaftContract>, server: NodeId): void {
  cluster.crash(server);
  cluster.restart(server);
}

/**
 * Lets an isolated leader learn what has become of its entries, while its clients reach nobody
 * else. Then ends all faults, and waits for these clients.
 */
export function rejoinIsolatedLeader(
  cluster: Cluster<KvRaftContract>,
  leader: NodeId,
  clients: readonly NodeId[],
): void {
  const workload = kvWorkload(cluster);
  resetClocks(cluster);
  cluster.heal();
  cutBetween(cluster, without(cluster.nodes, leader), clients);
  cluster.note(`${leader} hears of what the others have put in its place`);
  const { highestApplied } = workload;
  const hasCaughtUp = () => (workload.state(leader)?.applied ?? 0) >= highestApplied;
  cluster.runUntil(hasCaughtUp, ANSWER_WITHIN_MS);
  cluster.run(100);
  reboot(cluster, leader);
  cluster.heal();
  settleSlowClients(cluster);
}

/** Lets an isolated leader catch up and lead again, before any client but `writer` can retry. */
export function reelectIsolatedLeader(
  cluster: Cluster<KvRaftContract>,
  leader: NodeId,
  writer: NodeId,
): void {
  cluster.heal();
  cutBetween(cluster, cluster.nodes, without(cluster.clients, writer));
  expectConverged(cluster, writer);
  transferLeadership(cluster, leader, writer);
  cluster.heal();
}

/**
 * Makes `successor` the leader of three servers without restarting it, by leaving it as the only
 * running server with an up-to-date log.
 */
export function transferLeadership(
  cluster: Cluster<KvRaftContract>,
  successor: NodeId,
  writer: NodeId,
): void {
  const workload = kvWorkload(cluster);
  const leader = workload.awaitLeader();
  if (leader === successor) return;
  const [other = ''] = without(cluster.nodes, leader, successor);
  cluster.crash(other);
  workload.putAndWait(writer, workload.keys[3]);
  cluster.crash(leader);
  cluster.restart(other);
  workload.awaitLeader([successor, other]);
  cluster.restart(leader);
}

/** Ends a random plan: heals all faults and runs the final checks. */
export function healAndFinish(cluster: Cluster<KvRaftContract>): void {
  healAll(cluster);
  runFinalChecks(cluster);
}

/** Reads a key, so that the history shows what became of it, and runs the final checks. */
export function readAndFinish(cluster: Cluster<KvRaftContract>, client: NodeId, key: string): void {
  kvWorkload(cluster).get(client, key);
  runFinalChecks(cluster);
}
