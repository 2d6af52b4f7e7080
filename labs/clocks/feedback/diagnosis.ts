/**
 * The diagnosis for a node that entered the mutex out of turn: what it had sent and received since
 * its request, and the competing request.
 */
import {
  type Diagnosis,
  type FailedRun,
  type NodeId,
  sortNodes,
  type TimelineEntry,
} from 'faultlab';
import { between, type Exchange, exchangesOf } from '../../kit/exchanges.ts';
import { formatTimestamp, formatValue } from '../../kit/format.ts';

const formatPayload = ({ args }: Exchange) => formatValue((args as { message: unknown }).message);

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  if (!['mutual-exclusion', 'request-order'].includes(finding.ruleId)) return undefined;
  const [contender, node] = about.nodes as [NodeId, NodeId];
  const requestTimeMs = (requester: NodeId) =>
    trace.findLast((item) => item.node === requester && item.details.emitted?.name === 'wants')
      ?.atMs ?? 0;
  const linkMessages = dedupeRetransmissions(exchangesOf(trace, (method) => method === 'link'));
  const requestsOf = (requester: NodeId) =>
    linkMessages.filter(
      ({ from, atMs }) => from === requester && atMs === requestTimeMs(requester),
    );
  const isSinceRequest = between(requestTimeMs(node));
  const received = linkMessages.filter(
    ({ to, arrivedMs }) => to === node && arrivedMs !== undefined,
  );
  const lastBySender = new Map(received.map((item) => [item.from, item]));
  const peers = [...new Set(trace.flatMap((item) => item.node ?? []))].filter(
    (item) => item !== node,
  );
  const silentPeers = peers.filter(
    (peer) => !received.some((item) => item.from === peer && isSinceRequest(item)),
  );
  const arrivals = [
    ...received.filter((item) => item.from === contender).slice(-3),
    ...lastBySender.values(),
  ];
  return {
    title: `How ${contender} and ${node} asked, and what ${node} had heard last`,
    moments: [
      ...describeSends(requestsOf(contender)),
      ...describeSends(requestsOf(node)),
      ...[...new Set(arrivals)].map(describeArrival),
    ],
    hint:
      silentPeers.length > 0
        ? `${node} has heard nothing from ${silentPeers.join(', ')} that was sent since it asked: from whom must it have heard before it enters, and what?`
        : `${node} has heard from all: which times do the two requests have, where do these come from, and how does each node order them?`,
  };
}

/** Keeps one copy of each retransmitted envelope, with its earliest arrival. */
function dedupeRetransmissions(exchanges: readonly Exchange[]): Exchange[] {
  const firstCopyByKey = new Map<string, Exchange>();
  for (const item of exchanges) {
    const key = `${item.from} ${item.to} ${(item.args as { number: number }).number}`;
    const first = firstCopyByKey.get(key) ?? { ...item };
    if ((item.arrivedMs ?? Infinity) < (first.arrivedMs ?? Infinity))
      Object.assign(first, { arrivedMs: item.arrivedMs, arrivalEvent: item.arrivalEvent });
    firstCopyByKey.set(key, first);
  }
  return [...firstCopyByKey.values()];
}

/** Describes sent messages, with one row for a message that went to several nodes. */
function describeSends(sent: readonly Exchange[]): TimelineEntry[] {
  return [...new Set(sent.map(formatPayload))].map((text) => {
    const samePayload = sent.filter((item) => formatPayload(item) === text);
    const { atMs, from, send } = samePayload[0] as Exchange;
    const receivers = sortNodes(samePayload.map(({ to }) => to));
    return { atMs, event: send?.index, text: `${from} → ${receivers} ${text}` };
  });
}

const describeArrival = (item: Exchange): TimelineEntry => ({
  atMs: item.arrivedMs ?? 0,
  event: item.arrivalEvent,
  text: `${item.to} gets ${formatPayload(item)}, sent at ${formatTimestamp(item.atMs)}`,
});
