/**
 * Requests from the tester to acceptors. The invariants check the replies. Their arrival is
 * observed on the network, as the tester runs alongside the submission's code and cannot be
 * trusted.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import type { Ballot, Slot, Value } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatRequest } from './format.ts';
import { historyOf } from './history.ts';
import type { AcceptorRequest, PaxosCluster, PaxosContract } from './types.ts';
import { BOOT_MS } from './workload.ts';

const REPLY_TIMEOUT_MS = 1000;

export const ballot = (round: number, node = 't1'): Ballot => ({ round, node });
export const prepare = (ballot: Ballot, from: Slot = 0): AcceptorRequest => [
  'prepare',
  { ballot, from },
];
export const accept = (ballot: Ballot, slot: Slot, value: Value): AcceptorRequest => [
  'accept',
  { ballot, slot, value },
];
export const forget = (below: Slot): AcceptorRequest => ['forget', { below }];

/** The traffic of one acceptor since it booted. */
interface Traffic {
  requests: number;
  replies: number;
  /** The requests before its first reply. They may have come while it booted, and been lost. */
  requestsBeforeFirstReply: number;
  /** The last request for which the tester has received a reply, as JSON. */
  lastAckedRequest?: string;
  /** The highest `below` of the forgets that have reached it. */
  forgetBelow: Slot;
}

export const trafficOf = (run: Pick<InvariantContext, 'state'>) =>
  run.state('acceptor traffic', () => new Map<NodeId, Traffic>());

export function trafficRecorder(): Invariant<PaxosContract> {
  let traffic = new Map<NodeId, Traffic>();
  return {
    name: 'counts the replies of acceptors',
    onBoot(node, context) {
      traffic = trafficOf(context);
      if (historyOf(context).acceptors.includes(node))
        traffic.set(node, { requests: 0, replies: 0, requestsBeforeFirstReply: 0, forgetBelow: 0 });
    },
    onDeliver({ kind, from, to, method, args }) {
      const acceptor = traffic.get(kind === 'request' ? to : from);
      if (acceptor === undefined) return;
      if (kind === 'request') {
        acceptor.requests++;
        if (method === 'forget') acceptor.forgetBelow = Math.max(acceptor.forgetBelow, args.below);
        if (acceptor.replies === 0) acceptor.requestsBeforeFirstReply++;
      } else if (to === 't1') acceptor.lastAckedRequest = JSON.stringify([method, args]);
    },
    onSend({ from }) {
      const acceptor = traffic.get(from);
      if (acceptor !== undefined) acceptor.replies++;
    },
  };
}

/** Sends a request without waiting. */
export function send(cluster: PaxosCluster, to: NodeId, request: AcceptorRequest): void {
  cluster.request(cluster.ids.t1, 'ask', [to, ...request], () => {});
}

/** Sends these requests, each after the reply to the previous one. */
export function sendAndWait(
  cluster: PaxosCluster,
  to: NodeId,
  ...requests: readonly AcceptorRequest[]
): void {
  cluster.run(BOOT_MS);
  const traffic = trafficOf(cluster).get(to);
  for (const request of requests) {
    const json = JSON.stringify(request);
    delete traffic?.lastAckedRequest;
    send(cluster, to, request);
    if (!cluster.runUntil(() => traffic?.lastAckedRequest === json, REPLY_TIMEOUT_MS))
      cluster.violate(clauses.noReply, `${to} did not answer ${formatRequest(request)}`);
  }
}

/**
 * Waits until these acceptors have answered every request delivered to them. A pause or a slow disk
 * can leave a long queue, and no progress is required until it has drained.
 */
export function expectAllAnswered(cluster: PaxosCluster, acceptors: readonly NodeId[]): void {
  for (const [node, traffic] of trafficOf(cluster)) {
    const { requests } = traffic;
    while (acceptors.includes(node) && traffic.replies < requests) {
      const { replies } = traffic;
      if (cluster.runUntil(() => traffic.replies > replies, REPLY_TIMEOUT_MS)) continue;
      if (replies + traffic.requestsBeforeFirstReply >= requests) break;
      cluster.violate(
        clauses.noReply,
        `${node} has got ${requests} requests since it booted, and answered ${replies}`,
      );
    }
  }
}
