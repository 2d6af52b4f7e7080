/** Tracks the pending store calls, and checks each against its time limit in the contract. */

import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Interval } from '../contract.ts';
import { clauses } from './clauses.ts';
import { SLACK_MS } from './limits.ts';
import type { ClocksCluster } from './types.ts';

export type StoreCall = { readonly node: NodeId; readonly key: string } & (
  | { readonly method: 'commit' | 'read' }
  | { readonly method: 'readAt'; readonly at: number }
);

interface PendingCall {
  readonly call: StoreCall;
  readonly sinceMs: number;
  /**
   * No time limit applies: the clock was set while this call, or one still ahead of it, was
   * waiting.
   */
  isExempt: boolean;
}

/** `earliestMs` advances in steps of 1 ms, and lags by the actual plus the assumed drift. */
const CLOCK_RESOLUTION_MS = 1;
const SLOWEST_RATE = 1 - 2 * 200e-6;

export class StoreCalls {
  readonly #cluster: ClocksCluster;
  readonly #pending = new Set<PendingCall>();

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
  }

  /** Records a call that begins at clock reading `now`. Returns a callback for its completion. */
  begin(call: StoreCall, now: Interval | undefined): () => void {
    const cluster = this.#cluster;
    const earlierCalls = this.#blockingCallsOn(call.node);
    const isExempt = call.method !== 'read' && earlierCalls.some((other) => other.isExempt);
    const pending = { call, sinceMs: cluster.nowMs, isExempt };
    this.#pending.add(pending);
    if (now !== undefined) {
      const commitCount = earlierCalls.filter((other) => other.call.method === 'commit').length;
      const { ms, reason } = timeLimitOf(call, now, commitCount);
      const pauseCount = cluster.faultCount('pause');
      // Check 1 µs after the deadline, so that a reply exactly on the deadline counts.
      cluster.after(ms + 0.001, () => {
        if (
          this.#pending.has(pending) &&
          !pending.isExempt &&
          cluster.faultCount('pause') === pauseCount
        )
          this.#failSlow(pending, reason);
      });
    }
    return () => this.#pending.delete(pending);
  }

  /**
   * Lifts the deadlines of waiting calls when a node's clock is set, as a sleeping call cannot
   * notice the change.
   */
  exemptCallsOn(node: NodeId): void {
    for (const pending of this.#blockingCallsOn(node)) pending.isExempt = true;
  }

  failOldest(reason: string): void {
    const [oldest] = this.#pending;
    if (oldest !== undefined) this.#failSlow(oldest, reason);
  }

  #blockingCallsOn(node: NodeId): PendingCall[] {
    return [...this.#pending].filter(({ call }) => call.node === node && call.method !== 'read');
  }

  #failSlow({ call, sinceMs }: PendingCall, reason: string): never {
    const evidence = `${describeCall(call)}, made at ${formatSeconds(sinceMs)}, was not answered by ${formatSeconds(this.#cluster.nowMs)}: ${reason}`;
    if (call.method === 'read') this.#cluster.violate(clauses.readWaits, evidence);
    return this.#cluster.violate(clauses.needlessWait, evidence);
  }
}

/** `the read of "k2" on t2` */
export const describeCall = ({ method, key, node }: StoreCall) =>
  `the ${method} of ${JSON.stringify(key)} on ${node}`;

function timeLimitOf(
  call: StoreCall,
  { earliestMs, latestMs }: Interval,
  commitsAhead: number,
): { readonly ms: number; readonly reason: string } {
  const slackText = `${SLACK_MS} ms more are allowed`;
  if (call.method === 'commit') {
    const widthMs = latestMs - earliestMs;
    const queueText =
      commitsAhead === 0 ? '' : `, and ${commitsAhead} ms for the commits that waited`;
    return {
      ms: widthMs / SLOWEST_RATE + SLACK_MS + commitsAhead,
      reason: `the interval of the clock was ${widthMs.toFixed(1)} ms wide; ${slackText}${queueText}`,
    };
  }
  if (call.method !== 'readAt') return { ms: SLACK_MS, reason: `${SLACK_MS} ms are allowed` };
  const waitMs = call.at - earliestMs;
  if (waitMs < 0)
    return { ms: SLACK_MS, reason: `its timestamp was past, so ${SLACK_MS} ms are allowed` };
  return {
    ms: waitMs / SLOWEST_RATE + CLOCK_RESOLUTION_MS + SLACK_MS,
    reason: `its timestamp was past after ${waitMs.toFixed(1)} ms; ${slackText}`,
  };
}
