/**
 * Faults that interrupt a move or a transaction at one step of its protocol. The grader does not
 * know the protocol: a step is a message between two groups, and a scenario tries each of the first
 * few.
 */
import { type Cluster, driverOf, type WireMessage } from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import { sentDuring } from '../../kit/sent-messages.ts';
import { isOkBody } from '../../kit/store-requests.ts';
import { type GroupId, SNAPSHOT_EVERY } from '../contract.ts';
import { isBetweenGroups, REQUESTS_BETWEEN_GROUPS } from './messages.ts';
import { groupOf, nodesOf, observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { keyIn, shardWorkload } from './workload.ts';

/** Two requests with their replies: fetch and delete, or prepare and decide. */
export const PROTOCOL_STEPS = [1, 2, 3, 4];
/** Longer than any time after which a program is likely to give up on another group. */
export const OUTAGE_MS = 35_000;

/** How long to wait for a step. A protocol that has fewer steps has finished by then. */
const STEP_WITHIN_MS = 1000;
/** Enough for a leader to act on a message, and too little for its followers to elect another. */
const CRASH_DELAY_MS = 120;
const FILL_LOG_WITHIN_MS = 1500;

/**
 * Returns a predicate that matches message number `step` between groups. Requests to followers and
 * refusals do not count.
 */
function stepCounter(cluster: Cluster<ShardedKvContract>, step: number) {
  const workload = shardWorkload(cluster);
  const leaders = workload.observed.groupIds.map((group) => workload.leader(group));
  let count = 0;
  return (message: WireMessage): boolean =>
    isBetweenGroups(message) &&
    (message.kind === 'request' ? leaders.includes(message.to) : isOkBody(message.body)) &&
    ++count === step;
}

/**
 * Runs `begin`, and returns at the message of `step`. That message is dropped, as are all later
 * ones between `group` and other groups, until the scenario ends all message faults.
 */
export function partitionAt(
  cluster: Cluster<ShardedKvContract>,
  { step, group }: { readonly step: number; readonly group: GroupId },
  begin: () => void,
): void {
  const isAtStep = stepCounter(cluster, step);
  let isPartitioned = false;
  cluster.drop({
    where(message) {
      isPartitioned ||= isAtStep(message);
      const involvesGroup = [message.from, message.to].some((node) => groupOf(node) === group);
      return isPartitioned && involvesGroup && isBetweenGroups(message);
    },
    label: `messages between ${group} and other groups, from message ${step} on,`,
  });
  begin();
  cluster.runUntil(() => isPartitioned, STEP_WITHIN_MS);
  isPartitioned = true;
}

/**
 * Runs `begin`. The node that gets the message of `step` can no longer reach its own group, and
 * soon crashes. It can still answer other groups meanwhile, but cannot commit anything. It stays
 * down.
 */
export function deposeAt(
  cluster: Cluster<ShardedKvContract>,
  step: number,
  begin: () => void,
): void {
  const [message] = sentDuring(cluster, stepCounter(cluster, step), (sent) => {
    begin();
    cluster.runUntil(() => sent.length > 0, STEP_WITHIN_MS);
  });
  if (message === undefined) return;
  const { to: leader } = message;
  cluster.note(`${leader} gets message ${step} between the groups`);
  cluster.drop({ from: leader, to: nodesOf(cluster, groupOf(leader)) }, { forMs: CRASH_DELAY_MS });
  cluster.run(CRASH_DELAY_MS);
  cluster.crash(leader);
}

/**
 * Makes each of `groups` take a snapshot. The last clients fill the logs, one for each group. Their
 * puts need not complete: before part D, a move may block them.
 */
export function fillLogs(cluster: Cluster<ShardedKvContract>, groups: readonly GroupId[]): void {
  const workload = shardWorkload(cluster);
  const observed = observedState(cluster);
  const snapshotCountOf = (group: GroupId) =>
    Math.floor((observed.groups.get(group)?.index ?? 0) / SNAPSHOT_EVERY);
  const groupsWithoutSnapshot = new Set(groups);
  for (const [i, group] of [...groupsWithoutSnapshot].entries()) {
    const client = cluster.clients.at(-1 - i) ?? '';
    const servedShards = observed.groups.get(group)?.serving ?? [];
    const shard = servedShards.findLast((id) => observed.latestConfig.shards[id] === group) ?? 0;
    const countBefore = snapshotCountOf(group);
    driverOf(cluster).start(client, function* (caller) {
      const key = keyIn(cluster, shard, 'log');
      while (groupsWithoutSnapshot.has(group) && snapshotCountOf(group) <= countBefore) {
        yield* workload.perform(caller, { kind: 'put', key, value: workload.newValue() });
        yield* caller.sleep(1);
      }
      groupsWithoutSnapshot.delete(group);
    });
  }
  cluster.runUntil(() => groupsWithoutSnapshot.size === 0, FILL_LOG_WITHIN_MS);
  groupsWithoutSnapshot.clear();
  cluster.run(50); // lets the snapshots reach the disks
}

/** Makes `p` and `q` take snapshots, and cuts the power, so that they must recover from them. */
export function restartFromSnapshots(cluster: Cluster<ShardedKvContract>): void {
  fillLogs(cluster, ['p', 'q']);
  cluster.note('p and q have filled their logs, and the power fails');
  powerFailure(cluster);
  shardWorkload(cluster).awaitLeaders();
}

/**
 * Duplicates the requests between groups that are sent during `action`. The copies arrive just
 * before `arrivalMs`, in reverse order, so that a later protocol step cannot undo the damage of an
 * earlier one.
 */
export function withLateDuplicates(
  cluster: Cluster<ShardedKvContract>,
  { arrivalMs, duplicatesMax }: { readonly arrivalMs: number; readonly duplicatesMax?: number },
  action: () => void,
): void {
  let duplicateCount = 0;
  const afterMs = () => Math.max(1, arrivalMs - 10 * ++duplicateCount - cluster.nowMs);
  const copies = cluster.duplicate(REQUESTS_BETWEEN_GROUPS, afterMs, { times: duplicatesMax });
  action();
  copies.end();
}

/** Runs until the copies have arrived, and their entries are applied. */
export function awaitLateDuplicates(cluster: Cluster<ShardedKvContract>, arrivalMs: number): void {
  cluster.run(Math.max(0, arrivalMs - cluster.nowMs) + 100);
  cluster.note('the copies have arrived');
}
