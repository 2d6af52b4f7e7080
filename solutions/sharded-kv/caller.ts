/**
 * Calls the leader of a group. It caches the last leader, and tries the next node after a failure.
 */
import type { NodeId } from 'faultlab/node';
import type { ShardContext, ShardRpcs } from './contract.ts';

/** The RPC timeout: longer than a commit takes, and shorter than an election. */
const RPC_TIMEOUT_MS = 300;

/** The last known leader of each group, keyed by the group's first node. */
export type LeaderCache = Map<NodeId, NodeId>;

type Args<Method extends keyof ShardRpcs> = Parameters<ShardRpcs[Method]>[0];

/** Makes one attempt at the last known leader. Null means no reply, so the outcome is unknown. */
export async function callLeader<Method extends keyof ShardRpcs>(
  node: ShardContext,
  leaders: LeaderCache,
  group: readonly NodeId[],
  method: Method,
  args: Args<Method>,
): Promise<Awaited<ReturnType<ShardRpcs[Method]>> | null> {
  const [first = ''] = group;
  const target = leaders.get(first) ?? first;
  const nextNode = group[(group.indexOf(target) + 1) % group.length] as NodeId;
  try {
    const reply = await node.call(target, method, args, { timeoutMs: RPC_TIMEOUT_MS });
    if (!reply.ok && reply.error === 'not-leader') leaders.set(first, nextNode);
    return reply;
  } catch {
    leaders.set(first, nextNode);
    return null;
  }
}
