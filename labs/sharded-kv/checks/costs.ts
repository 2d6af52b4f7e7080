/** The limits on the messages of clients and of an idle cluster. */
import { type Cluster, limitRate, type Monitor, type WireMessage } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { sentDuring } from '../../kit/sent-messages.ts';
import { clauses } from './clauses.ts';
import {
  DELETED_WITHIN_MS,
  IDLE_MESSAGES_PER_SECOND_MAX,
  REQUESTS_PER_SECOND_MAX,
} from './limits.ts';
import { isBetweenGroups, isClient, isWithinGroup } from './messages.ts';
import { CONTROLLERS, groupOf, observedState } from './observed-state.ts';
import { swarmKeys } from './traffic.ts';
import type { ShardedKvContract } from './types.ts';
import { shardWorkload } from './workload.ts';

/** The window of the limit on a waiting client. A scenario that stages a wait lasts this long. */
export const FLOOD_WINDOW_MS = 1000;

/** Counts the requests of each single get, write, change or query. */
export const floodMonitor = limitRate<ShardedKvContract>({
  what: 'requests for one operation',
  count: ({ kind, from }) => kind === 'request' && isClient(from),
  during: (cluster, client) => shardWorkload(cluster).pendingCallOf(client),
  max: REQUESTS_PER_SECOND_MAX,
  perMs: FLOOD_WINDOW_MS,
});

/** Watches each rest: no fault, no client and no move, for as long as a deletion may take. */
export const restMonitor: Monitor<ShardedKvContract> = (cluster, violate) => {
  const observed = observedState(cluster);
  const { groupIds } = observed;
  let busyAtMs = 0;
  cluster.onSend((message) => {
    if (isWithinGroup(message)) return;
    const isOfClient = isClient(message.from) || isClient(message.to);
    if (isOfClient || !groupIds.every((group) => observed.hasConverged(group)))
      busyAtMs = cluster.nowMs;
  });
  const watch = (what: string, max: number, count: (message: WireMessage) => boolean) =>
    limitRate<ShardedKvContract>({
      what,
      of: 'cluster',
      count,
      during: () => cluster.nowMs - busyAtMs >= DELETED_WITHIN_MS,
      afterCalmMs: DELETED_WITHIN_MS,
      max,
      perMs: 1000,
    })(cluster, violate);
  const { all, betweenGroups } = IDLE_MESSAGES_PER_SECOND_MAX;
  watch('messages at rest', all, (message) => !isWithinGroup(message));
  watch('messages from group to group at rest', betweenGroups, isBetweenGroups);
};

/** Checks the message rate of an idle cluster for `seconds`. */
export function expectLowIdleTraffic(cluster: Cluster<ShardedKvContract>, seconds: number): void {
  const sent = sentDuring(
    cluster,
    (message) => !isWithinGroup(message),
    () => cluster.run(1000 * seconds),
  );
  const totalRate = sent.length / seconds;
  const crossGroupRate = sent.filter(isBetweenGroups).length / seconds;
  const limits = IDLE_MESSAGES_PER_SECOND_MAX;
  cluster.check(
    totalRate <= limits.all && crossGroupRate <= limits.betweenGroups,
    clauses.notQuiet,
    `in ${seconds} s of rest there were ${totalRate.toFixed(0)} a second, ${crossGroupRate.toFixed(0)} of them between groups`,
  );
}

/** Checks the requests for the operations that end during `operate`, while nothing fails or moves. */
export function expectOneRequestEach(
  cluster: Cluster<ShardedKvContract>,
  kind: string,
  operate: () => void,
): void {
  const workload = shardWorkload(cluster);
  const [startMs, completedBefore] = [cluster.nowMs, workload.completedCount];
  // The groups keep polling for the next configuration, but clients have no reason to.
  const sent = sentDuring(cluster, (m) => m.kind === 'request' && isClient(m.from), operate);
  const queries = sent.filter(({ to }) => groupOf(to) === CONTROLLERS);
  const count = workload.completedCount - completedBefore;
  const requestsPerOperation = (sent.length - queries.length) / count;
  cluster.check(
    requestsPerOperation <= 1.2,
    clauses.leaderForgotten,
    `${count} calls of ${kind} since ${formatSeconds(startMs)} took ${requestsPerOperation.toFixed(2)} requests each`,
  );
  const controllerCallers = new Set(queries.map(({ from }) => from));
  cluster.check(
    controllerCallers.size === 0,
    clauses.configForgotten,
    `since ${formatSeconds(startMs)} nothing has moved, and ${[...controllerCallers].join(', ')} asked the controllers`,
  );
}

/** The time for a query that outlasts its operation to find the leader of the controllers. */
const BACKGROUND_QUERY_MS = 1000;

/** A client that has been through faults and moves must learn the way again, and keep to it. */
export function expectWayRemembered(cluster: Cluster<ShardedKvContract>): void {
  const workload = shardWorkload(cluster);
  const client = cluster.rng.pick(cluster.clients.filter((id) => cluster.isUp(id)));
  const key = cluster.rng.pick(swarmKeys(cluster, 'plain'));
  const get = () => workload.callAndWait(client, { kind: 'get', key });
  const queries = sentDuring(
    cluster,
    ({ from, to }) => from === client && groupOf(to) === CONTROLLERS,
    () => {
      for (let i = 0; i < 2; i++) get();
    },
  );
  if (queries.length > 0) {
    cluster.note(`a query that ${client} has begun in the background may now end`);
    cluster.run(BACKGROUND_QUERY_MS);
  }
  if (cluster.calmSinceMs > cluster.nowMs) return;
  expectOneRequestEach(cluster, 'get', () => {
    for (let i = 0; i < 5; i++) get();
  });
}
