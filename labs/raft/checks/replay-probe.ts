/**
 * The shadow probe of a state machine on Raft. The shadow restores its snapshot, and a new leader has it
 * apply the entries that follow. At each index it must report what the run has reported there. So
 * whatever a snapshot leaves out shows as soon as a later entry depends on it.
 */
import { kindOf, type NodeId, type Rule, type ShadowProbe } from 'faultlab';
import type { AppendEntriesArgs, LogEntry, LogIndex } from '../contract.ts';
import { hasCustomFields } from './messages.ts';

const ENTRIES_MAX = 20;
/** The entries must fit into one message. */
const COMMAND_CHARACTERS_MAX = 20_000;

/** The log of one Raft group, whose nodes are those of one kind. */
interface GroupLog {
  /** The entry that was sent at an index, or null if they differ. */
  readonly entries: Map<LogIndex, LogEntry | null>;
  /** What a state machine has reported after an index. */
  readonly reports: Map<LogIndex, unknown>;
  highestTerm: number;
}

const indexOf = (report: unknown) => (report as { readonly index: LogIndex }).index;

export function replayProbe(
  role: Pick<ShadowProbe, 'nodeKinds' | 'since'>,
  sameState: Rule,
): ShadowProbe {
  const watch: ShadowProbe['watch'] = (cluster) => {
    const logs = new Map<string, GroupLog>();
    const emptyLog = () => ({ entries: new Map(), reports: new Map(), highestTerm: 0 });
    const logOf = (node: NodeId) => logs.getOrInsertComputed(kindOf(node), emptyLog);
    cluster.onEmit(
      (node, _, report) => void logOf(node).reports.getOrInsert(indexOf(report), report),
    );
    let canInventAppends = true;
    cluster.onSend((message) => {
      const { kind, method, from, body } = message;
      if (method === 'appendEntries' && hasCustomFields(message)) canInventAppends = false;
      if (kind !== 'request' || (method !== 'appendEntries' && method !== 'requestVote')) return;
      const { term, prevLogIndex, entries = [] } = body as AppendEntriesArgs;
      const log = logOf(from);
      log.highestTerm = Math.max(log.highestTerm, term);
      for (const [i, entry] of entries.entries())
        if (log.entries.getOrInsert(prevLogIndex + 1 + i, entry)?.term !== entry.term)
          log.entries.set(prevLogIndex + 1 + i, null);
    });
    return (node) => (shadow) => {
      const log = logOf(node);
      const peers = cluster.nodes.filter((peer) => peer !== node && logOf(peer) === log);
      // In a group of two, nobody can lead without the shadow's vote.
      const leaderId = peers.length > 1 ? peers[0] : undefined;
      const [restored] = shadow.outputs;
      const args = restored && leaderId && appendAfter(indexOf(restored.value), log, leaderId);
      if (args && canInventAppends) shadow.call(args.leaderId, 'appendEntries', args);
      const wrong = shadow.outputs.find(({ value }) => {
        const report = log.reports.get(indexOf(value)) ?? value;
        return JSON.stringify(report) !== JSON.stringify(value);
      });
      if (restored === undefined || wrong === undefined) return;
      const [snapshotIndex, index] = [indexOf(restored.value), indexOf(wrong.value)];
      shadow.violate(
        sameState,
        `it would have restored the snapshot of index ${snapshotIndex}, and ${index === snapshotIndex ? 'with that' : `after index ${index}`} had another state than the run had there`,
        {
          hint: 'what does the snapshot leave out, or restore get wrong, that this entry depends on?',
          about: { indices: [index] },
        },
      );
    };
  };
  return { ...role, watch };
}

/** What a new leader would send to commit the next entries, as far as these are known for certain. */
function appendAfter(prevLogIndex: LogIndex, log: GroupLog, leaderId: NodeId) {
  const entries: LogEntry[] = [];
  for (let index = prevLogIndex + 1; entries.length < ENTRIES_MAX; index++) {
    const entry = log.reports.has(index) && log.entries.get(index);
    if (!entry || (entry.command?.length ?? 0) > COMMAND_CHARACTERS_MAX) break;
    entries.push(entry);
  }
  const prevLogTerm = log.entries.get(prevLogIndex)?.term;
  if (prevLogTerm === undefined || entries.length === 0) return undefined;
  const leaderCommit = prevLogIndex + entries.length;
  return { term: log.highestTerm + 1, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit };
}
