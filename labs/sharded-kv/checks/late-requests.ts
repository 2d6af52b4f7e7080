/** Steps in which a request reaches a log when its client has long moved on. */
import type { Cluster, NodeId } from 'faultlab';
import { cutBetween } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { type GroupId, MAX_OFFSET_MS } from '../contract.ts';
import { isSuccessReply, isWithinGroup } from './nemesis.ts';
import { groupOf, nodesOf, observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { ANSWER_WITHIN_MS, type ClientOperation, shardWorkload } from './workload.ts';

/** A request that is delayed longer than this may be refused as clock skew. */
export const SAFE_DELAY_MS = MAX_OFFSET_MS - 10;
/**
 * The longest that requests to the leader are dropped, in case a client never tries the followers.
 */
const LEADER_UNREACHABLE_MS_MAX = 2500;

interface RequestPair {
  readonly group: GroupId;
  readonly client: NodeId;
  readonly first: ClientOperation;
  readonly second: ClientOperation;
  /** @default `client` */
  readonly secondClient?: NodeId;
}

/**
 * Gets two requests of a client into a log as first, second, first. The leader answers the first
 * and is cut off. Its successor takes the second, and then a late copy of the first, before it has
 * applied anything. So only `apply` can tell that the copy is old.
 */
export function redeliverAfterNextRequest(
  cluster: Cluster<ShardedKvContract>,
  pair: RequestPair,
): void {
  const { group, client, second, secondClient = client } = pair;
  const workload = shardWorkload(cluster);
  const leader = workload.leader(group);
  const followers = without(nodesOf(cluster, group), leader);
  const arrivalMs = completeAndIsolateLeader(cluster, pair, leader);
  cluster.filter(undefined);
  cluster.run(1);
  workload.invoke(secondClient, second);
  const hasSuccessor = () => observedState(cluster).leaderOf(group, followers) !== undefined;
  cluster.runUntil(hasSuccessor, Math.max(0, arrivalMs - cluster.nowMs));
  cluster.note(`until a copy of the last request of ${client} arrives, ${group} commits nothing`);
  cluster.filter((message) =>
    isWithinGroup(message) && groupOf(message.to) === group && message.kind === 'reply'
      ? 'drop'
      : undefined,
  );
  cluster.run(Math.max(0, arrivalMs - cluster.nowMs) + 20);
  cluster.filter(undefined);
  workload.settle();
  cluster.heal();
  cluster.run(200);
}

/** Performs the first operation. Returns the time at which its copies reach the followers. */
function completeAndIsolateLeader(
  cluster: Cluster<ShardedKvContract>,
  { group, client, first }: RequestPair,
  leader: NodeId,
): number {
  const workload = shardWorkload(cluster);
  const followers = without(nodesOf(cluster, group), leader);
  const followersToReach = new Set(followers);
  const dropUntilMs = cluster.nowMs + LEADER_UNREACHABLE_MS_MAX;
  let arrivalMs: number | undefined;
  let isAnswered = false;
  cluster.filter((message) => {
    isAnswered ||= isSuccessReply(message) && message.from === leader && message.to === client;
    if (message.from !== client || groupOf(message.to) !== group) return undefined;
    // The client asks the followers only if the leader is silent.
    if (!followersToReach.delete(message.to))
      return followersToReach.size > 0 && cluster.nowMs < dropUntilMs ? 'drop' : undefined;
    arrivalMs ??= cluster.nowMs + SAFE_DELAY_MS - 10;
    return { duplicateAfterMs: Math.max(1, arrivalMs - cluster.nowMs) };
  });
  cluster.run(1);
  workload.invoke(client, first);
  cluster.runUntil(
    () => isAnswered || !workload.isBusy(client),
    LEADER_UNREACHABLE_MS_MAX + ANSWER_WITHIN_MS,
  );
  // The cut hides the commit from the followers. Once restarted, the old leader rejects the
  // client's requests at once.
  cutBetween(cluster, [leader], followers);
  cluster.crash(leader);
  cluster.restart(leader);
  workload.settle();
  return arrivalMs ?? cluster.nowMs;
}
