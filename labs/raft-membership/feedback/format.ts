/** Formats messages for stories and replays, with the configurations that they carry. */
import type { LegendEntry, MessageFormattersOf, SimulatedLab } from 'faultlab';
import { formatConfiguration } from '../checks/configurations.ts';
import type { RaftContract, RaftMessage } from '../checks/types.ts';

function formatMessage(m: RaftMessage): string {
  const term = `t${m.body.term}`;
  if (m.method === 'timeoutNow') return term;
  if (m.method === 'requestVote' || m.method === 'preVote')
    return m.kind === 'request'
      ? `${term}, log to ${m.body.lastLogIndex}/t${m.body.lastLogTerm}`
      : `${term} ${m.body.voteGranted ? 'yes' : 'no'}`;
  if (m.method === 'installSnapshot')
    return m.kind === 'request'
      ? `${term} up to ${m.body.lastIncludedIndex} with ${formatConfiguration(m.body.configuration)}`
      : term;
  if (m.kind === 'reply') return `${term} ${m.body.success ? 'ok' : 'refused'}`;
  const { prevLogIndex, prevLogTerm, entries, leaderCommit } = m.body;
  const lastConfiguration = entries.findLast(({ configuration }) => configuration)?.configuration;
  const configurationText = lastConfiguration
    ? ` with ${formatConfiguration(lastConfiguration)}`
    : '';
  return `${term} prev ${prevLogIndex}/t${prevLogTerm} +${entries.length}${configurationText} commit ${leaderCommit}`;
}

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  requestVote: formatMessage,
  preVote: formatMessage,
  appendEntries: formatMessage,
  installSnapshot: formatMessage,
  timeoutNow: formatMessage,
} satisfies MessageFormattersOf<RaftContract>;

export const legend: readonly LegendEntry[] = [
  { pattern: /\{n\d[n\d,]*\}\+n/, text: '{n1,n2}+n3 = the voters n1 and n2, and the learner n3' },
  { pattern: /\}&\{/, text: '{n1,n2}&{n3,n4} = joint: the old voters, and the new ones' },
  { pattern: /\d\/t\d/, text: '5/t2 = the entry at index 5, of term 2' },
  { pattern: /prev \d+\/t\d+ \+/, text: 'prev 5/t2 +1 = one entry to follow that one' },
];
