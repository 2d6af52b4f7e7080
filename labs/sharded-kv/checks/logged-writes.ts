/**
 * Checks that every write goes through a group's log. This catches a client that answers from
 * memory, or one node that answers for all, in any scenario.
 */

import type { Client, Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from './clauses.ts';
import { observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';

export interface LoggedCall {
  readonly client: NodeId;
  readonly callId: number;
  readonly callAt: number;
  /** The number of entries that all groups together had applied at the invocation. */
  readonly appliedAtCall: number;
}

export const newCall = (cluster: Cluster<ShardedKvContract>, client: Client): LoggedCall => ({
  client: client.node,
  callId: client.nextCallId,
  callAt: cluster.nowMs,
  appliedAtCall: observedState(cluster).appliedCount,
});

/** Call this when a write completes: some entry must have been applied since its invocation. */
export function expectLogged(
  cluster: Cluster<ShardedKvContract>,
  { client, callAt, appliedAtCall }: LoggedCall,
  description: string,
): void {
  cluster.check(
    observedState(cluster).appliedCount > appliedAtCall,
    clauses.notLogged,
    `${client} was told at ${formatSeconds(cluster.nowMs)} that its ${description} is done, and since it asked, at ${formatSeconds(callAt)}, no group has applied anything`,
  );
}
