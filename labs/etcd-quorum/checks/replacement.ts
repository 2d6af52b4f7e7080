/**
 * Watches a repair step by step. An outage is judged by counting the voting members that
 * run, so the verdict needs no clock.
 */

import { EtcdError } from 'faultlab';
import type { EtcdContext, EtcdServer } from '../../kit/etcd.ts';
import { clauses } from './clauses.ts';
import { dropFirstReplies, failFirstRequests } from './lost-replies.ts';

const STOPPING_OPERATIONS = ['stop', 'restart'];
const MEMBERSHIP_OPERATIONS = ['members', 'removeMember', 'addMember', 'promoteMember'];

/**
 * Describes the outage if no majority runs without the `stopping` nodes. A node's member list can
 * be stale, so a running majority in any node's list is enough.
 */
async function describeOutage(
  ctx: EtcdContext,
  stopping: readonly EtcdServer[],
): Promise<string | undefined> {
  const running: EtcdServer[] = [];
  for (const node of ctx.cluster.nodes) if (await node.isRunning()) running.push(node);
  let outage: string | undefined;
  // A node is often stopped because it does not answer, so the others are asked first.
  const remaining = running.filter((node) => !stopping.includes(node));
  for (const { client } of new Set([...remaining, ...running])) {
    const members = await client.members().catch(() => undefined);
    if (members === undefined) continue;
    const voters = members.filter(({ isLearner }) => !isLearner).map(({ peerUrl }) => peerUrl);
    const liveVoters = remaining.filter(({ peerUrl }) => voters.includes(peerUrl));
    if (liveVoters.length > voters.length / 2) return undefined;
    outage = `${liveVoters.length} of ${voters.length} voting members ran`;
  }
  return outage;
}

/** Refuses to add a member while a voter is down, as older etcd does, so all versions agree. */
async function refuseIfVoterIsDown(ctx: EtcdContext, contact: EtcdServer): Promise<void> {
  for (const { peerUrl, isLearner } of await contact.client.members()) {
    const node = ctx.cluster.nodes.find((other) => other.peerUrl === peerUrl);
    if (isLearner || (await node?.isRunning())) continue;
    throw new EtcdError({ code: 'unavailable', message: `${contact.name}: unhealthy cluster` });
  }
}

interface RequestFaults {
  readonly losesReplies: boolean;
  readonly failsRequests?: boolean;
}

/**
 * Runs the repair, and checks that it never stops the cluster. With `losesReplies`, the first
 * membership request of each kind is carried out, and its reply is lost. With `failsRequests`, it
 * fails without effect.
 */
export async function repairWithoutOutage(
  ctx: EtcdContext,
  { losesReplies, failsRequests = false }: RequestFaults,
): Promise<void> {
  const loseReplies = dropFirstReplies(ctx, losesReplies ? MEMBERSHIP_OPERATIONS : []);
  const failRequests = failFirstRequests(ctx, failsRequests ? MEMBERSHIP_OPERATIONS : []);
  const stopping = new Set<EtcdServer>();
  let firstOutage: string | undefined;
  const stop = async (node: EtcdServer, perform: () => Promise<unknown>) => {
    stopping.add(node);
    const outage = await describeOutage(ctx, [...stopping]);
    if (outage && firstOutage === undefined) {
      firstOutage = `when ${node.name} was stopped, ${outage}`;
      ctx.note(`the runbook stops ${node.name}, which the majority needs`);
    }
    return perform().finally(() => stopping.delete(node));
  };
  ctx.intercept(async (request, perform) => {
    if (request.op === 'addMember' && ctx.cluster.nodes.length > 3)
      await refuseIfVoterIsDown(ctx, ctx.node(request.node));
    return STOPPING_OPERATIONS.includes(request.op)
      ? stop(ctx.node(request.node), perform)
      : failRequests(request, () => loseReplies(request, perform));
  });
  // An outage takes precedence over an error from the repair, which it may have caused.
  await ctx
    .repair()
    .finally(() => ctx.check(firstOutage === undefined, clauses.neverStops, firstOutage ?? ''));
}
