/**
 * Shows what the members asked each other and the answers they got, before a needless campaign or
 * while no leader was elected.
 */
import type { Diagnosis, FailedRun, NodeId, TimelineEntry } from 'faultlab';
import {
  between,
  describeOutcome,
  eventEntry,
  exchangesOf,
  mergeRepeats,
  type Trace,
} from '../../../labs/kit/exchanges.ts';
import { formatTimestamp, formatValue } from '../../../labs/kit/format.ts';
import type { PartialPartitionContract } from '../checks/types.ts';

/** Makes one timeline entry of all requests that a member sends at the same time. */
function roundsOf(trace: Trace<PartialPartitionContract>): (TimelineEntry & { node: NodeId })[] {
  const rounds = new Map<string, TimelineEntry & { node: NodeId }>();
  for (const exchange of exchangesOf(trace, (method) => method === 'ask')) {
    const { atMs, from: node, to, args } = exchange;
    const answer = describeOutcome(exchange, (body) => formatValue(body.answer));
    const existingRound = rounds.get(`${node} ${atMs}`);
    const prefix = existingRound
      ? `${existingRound.text},`
      : `${node} asks ${formatValue(args.question)} ⇒`;
    rounds.set(`${node} ${atMs}`, { atMs, node, text: `${prefix} ${to} ${answer}` });
  }
  return [...rounds.values()];
}

/**
 * Formats when each member last received AppendEntries, or when its last reply reached a leader:
 * `n1 at 6.930, n4 at 5.100`.
 */
function describeLastContact(trace: Trace, kind: 'request' | 'reply'): string {
  const lastContactMs = new Map<NodeId, number>();
  for (const { atMs, details } of trace)
    if (
      details.kind === 'deliver' &&
      details.method === 'appendEntries' &&
      details.wire.kind === kind
    )
      lastContactMs.set(kind === 'request' ? details.wire.to : details.wire.from, atMs);
  return [...lastContactMs]
    .map(([node, atMs]) => `${node} at ${formatTimestamp(atMs)}`)
    .sort()
    .join(', ');
}

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  if (about.sinceMs === 0 && finding.ruleId !== 'no-leader') return undefined;
  const rounds = roundsOf(trace);
  const isInWindow = between(about.sinceMs);
  const roleChanges = trace.filter(({ details }) =>
    ['campaigns', 'leads', 'deposed'].includes(details.emitted?.name ?? ''),
  );
  const firstRoleChange = roleChanges.find(isInWindow);
  if (
    firstRoleChange === undefined ||
    ['idle-leader', 'slow-failover', 'no-leader'].includes(finding.ruleId)
  ) {
    const members = [...new Set(trace.flatMap(({ node }) => (node?.startsWith('n') ? node : [])))];
    const silentMemberEntries = members
      .filter((member) => !trace.some(({ node, kind }) => node === member && kind === 'crash'))
      .flatMap((member) => {
        const memberRounds = rounds.filter(({ node }) => node === member);
        const lastTimestamps = memberRounds.slice(-4).map(({ atMs }) => formatTimestamp(atMs));
        const text = `${member} has ${memberRounds.length === 0 ? 'never asked' : `not asked since then; before, at ${lastTimestamps.join(', ')}`}`;
        return memberRounds.some(isInWindow) ? [] : { atMs: finding.atMs, text };
      });
    return {
      title: `Questions and campaigns since ${formatTimestamp(about.sinceMs)} s`,
      moments: [
        ...mergeRepeats(rounds.filter(isInWindow)).slice(0, 6),
        ...roleChanges.filter(isInWindow).slice(0, 5).map(eventEntry),
        ...silentMemberEntries,
      ],
    };
  }
  const { atMs, node } = firstRoleChange;
  const earlierTrace = trace.filter(between(0, atMs));
  if (firstRoleChange.details.emitted?.name === 'deposed')
    return {
      title: `When ${node} stepped down`,
      moments: [
        { atMs, text: `it was last answered by ${describeLastContact(earlierTrace, 'reply')}` },
      ],
    };
  const lastRounds = rounds.filter((round) => round.node === node && round.atMs <= atMs).slice(-3);
  const lastRound = lastRounds.at(-1);
  return {
    hint:
      finding.ruleId === 'bad-return'
        ? undefined
        : lastRound
          ? `${node} asked at ${formatTimestamp(lastRound.atMs)} s, and then campaigned: whose consent did it count, and who of these heard the leader?`
          : `${node} campaigned without having asked anybody: how could it learn that the others still hear a leader?`,
    title: `How ${node} came to campaign${lastRounds.length === 0 ? ', without having asked anybody' : ''}`,
    moments: [
      ...lastRounds,
      ...roleChanges
        .filter((change) => change.node === node && change.atMs <= atMs)
        .slice(-3)
        .map(eventEntry),
      { atMs, text: `a leader was last heard by ${describeLastContact(earlierTrace, 'request')}` },
    ],
  };
}
