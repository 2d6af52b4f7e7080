/**
 * The diagnosis for a node that entered the mutex out of turn: what it had sent and received since
 * its request, and the request of its rival.
 */
import {
  type Diagnosis,
  type FailedRun,
  type NodeId,
  sortNodes,
  type TimelineEntry,
} from 'faultlab';
import { formatTimestamp, formatValue } from '../../kit/calls.ts';
import { between, type Exchange, exchangesOf } from '../../kit/exchanges.ts';

const formatPayload = ({ args }: Exchange) => formatValue((args as { message: unknown }).message);

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  if (!['mutual-exclusion', 'request-order'].includes(finding.ruleId)) return undefined;
  const [rival, node] = about.nodes as [NodeId, NodeId];
  const requestedMs = (requester: NodeId) =>
    trace.findLast((item) => item.node === requester && item.details.emitted?.name === 'wants')
      ?.atMs ?? 0;
  const links = firstCopies(exchangesOf(trace, (method) => method === 'link'));
  const requestsOf = (requester: NodeId) =>
    links.filter(({ from, atMs }) => from === requester && atMs === requestedMs(requester));
  const isSinceRequest = between(requestedMs(node));
  const received = links.filter(({ to, arrivedMs }) => to === node && arrivedMs !== undefined);
  const lastOfEach = new Map(received.map((item) => [item.from, item]));
  const peers = [...new Set(trace.flatMap((item) => item.node ?? []))].filter(
    (item) => item !== node,
  );
  const silentPeers = peers.filter(
    (peer) => !received.some((item) => item.from === peer && isSinceRequest(item)),
  );
  const arrivals = [
    ...received.filter((item) => item.from === rival).slice(-3),
    ...lastOfEach.values(),
  ];
  return {
    title: `How ${rival} and ${node} asked, and what ${node} had heard last`,
    moments: [
      ...describeSends(requestsOf(rival)),
      ...describeSends(requestsOf(node)),
      ...[...new Set(arrivals)].map(describeArrival),
    ],
    lookAt:
      silentPeers.length > 0
        ? `${node} has heard nothing from ${silentPeers.join(', ')} that was sent since it asked: from whom must it have heard before it enters, and what?`
        : `${node} has heard from all: which times do the two requests have, where do these come from, and how does each node order them?`,
  };
}

/** Keeps one copy of each retransmitted envelope, with its earliest arrival. */
function firstCopies(exchanges: readonly Exchange[]): Exchange[] {
  const firstCopyByKey = new Map<string, Exchange>();
  for (const item of exchanges) {
    const key = `${item.from} ${item.to} ${(item.args as { number: number }).number}`;
    const first = firstCopyByKey.get(key) ?? { ...item };
    if ((item.arrivedMs ?? Infinity) < (first.arrivedMs ?? Infinity))
      first.arrivedMs = item.arrivedMs as number;
    firstCopyByKey.set(key, first);
  }
  return [...firstCopyByKey.values()];
}

/** Describes sent messages, with one row for a message that went to several nodes. */
function describeSends(sent: readonly Exchange[]): TimelineEntry[] {
  return [...new Set(sent.map(formatPayload))].map((text) => {
    const same = sent.filter((item) => formatPayload(item) === text);
    const { atMs, from } = same[0] as Exchange;
    return { atMs, text: `${from} → ${sortNodes(same.map(({ to }) => to))} ${text}` };
  });
}

const describeArrival = (item: Exchange): TimelineEntry => ({
  atMs: item.arrivedMs ?? 0,
  text: `${item.to} gets ${formatPayload(item)}, sent at ${formatTimestamp(item.atMs)}`,
});
