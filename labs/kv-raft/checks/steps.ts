/** Steps that several scenarios share. */

import type { Cluster, NodeId, WireMessage } from 'faultlab';
import { dropFirst, healAll } from '../../kit/faults.ts';
import type { Operation, Reply, RequestArgs } from '../contract.ts';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

const isRequest = (message: WireMessage) =>
  message.kind === 'request' && message.method === 'request';
export const isSuccessReply = (message: WireMessage) =>
  message.kind === 'reply' && message.method === 'request' && (message.body as Reply)?.ok === true;
const kindOf = (message: WireMessage) =>
  ((message.args ?? message.body) as RequestArgs).operation?.kind;

/** Drops the next `count` replies that acknowledge an operation. */
export const dropReplies = (cluster: Cluster<KvRaftContract>, count: number) =>
  dropFirst(cluster, count, isSuccessReply, (message) =>
    cluster.note(`the reply of ${message.from} to the ${kindOf(message)} of ${message.to} is lost`),
  );

/** Delays the next request of this kind until its client has retried and moved on. */
export function delayNextRequest(cluster: Cluster<KvRaftContract>, kind: Operation['kind']): void {
  let delayedCount = 0;
  cluster.filter((message) => {
    if (!isRequest(message) || kindOf(message) !== kind || delayedCount > 0) return undefined;
    delayedCount++;
    cluster.note(`the ${kind} of ${message.from} to ${message.to} takes 1.8 s`);
    return 1800;
  });
}

/** Waits for a leader. Returns it with the workload and its first key. */
export function startWithLeader(cluster: Cluster<KvRaftContract>) {
  const workload = kvWorkload(cluster);
  const [x] = workload.keys;
  return { workload, x, leader: workload.awaitLeader() };
}

/** Ends a random plan: heals all faults and runs the final checks. */
export function healAndFinish(cluster: Cluster<KvRaftContract>): void {
  healAll(cluster);
  kvWorkload(cluster).finish();
}

/** Reads a key, so that the history shows what became of it, and runs the final checks. */
export function readAndFinish(cluster: Cluster<KvRaftContract>, client: NodeId, key: string): void {
  kvWorkload(cluster).get(client, key);
  kvWorkload(cluster).finish();
}
