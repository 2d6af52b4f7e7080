/**
 * The properties of Figure 3, and what must be durable before a reply, checked at every event. Each
 * relies only on what every correct implementation of the contract does: on messages on the wire, on
 * applied entries, and on completed fsyncs. A rule that is broken even for a moment is caught.
 */
import type { Invariant, InvariantContext, NodeId, Scenario, WireMessage } from 'faultlab';
import { s } from '../kit/words.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  LogEntry,
  RaftOutputs,
  RaftState,
  RequestVoteArgs,
  RequestVoteReply,
} from './contract.ts';
import { membersOf } from './members.ts';
import { Table } from './table.ts';
import { type Applied, Witness } from './witness.ts';

const show = (entry: LogEntry) => `${entry.command ?? 'no-op'} (term ${entry.term})`;

function isLeaderMessage(m: WireMessage): boolean {
  return m.kind === 'request' && (m.method === 'appendEntries' || m.method === 'installSnapshot');
}

/**
 * §5.2: at most one leader can be elected in a given term, and it is elected: whoever sends or says that it
 * leads has been given the votes of a majority, over the network.
 */
function electionSafety(): Invariant {
  const leaders = new Map<number, { node: NodeId; atMs: number }>();
  /** Who has voted for a candidate in a term, as far as the candidate has heard: `3 n2`. */
  const votes = new Map<string, Set<NodeId>>();
  const claim = (node: NodeId, term: number, watch: InvariantContext) => {
    const known = leaders.get(term);
    if (known === undefined) {
      const members = membersOf(watch).length;
      const voters = [...(votes.get(`${term} ${node}`) ?? [])];
      if (2 * (voters.length + 1) <= members) {
        const others =
          voters.length === 0 ? 'no vote but its own' : `the votes of ${voters} and its own`;
        watch.fail({
          kind: 'safety',
          ruleId: 'leader-without-majority',
          rule: 'A candidate wins with votes of a majority of the full cluster (Raft §5.2)',
          evidence: `${node} leads term ${term} at ${s(watch.nowMs)} with ${others}, in a cluster of ${members}`,
          lookAt: 'how many votes make a majority, and whose are counted?',
        });
      }
      leaders.set(term, { node, atMs: watch.nowMs });
    } else if (known.node !== node) {
      watch.fail({
        kind: 'safety',
        ruleId: 'election-safety',
        rule: 'Election safety (Raft §5.2): at most one leader can be elected in a given term',
        evidence: `${known.node} leads term ${term} since ${s(known.atMs)};  ${node} leads term ${term} at ${s(watch.nowMs)}`,
        lookAt:
          'who voted twice in this term, or which old vote was counted in it? (Figure 2, RequestVote)',
      });
    }
  };
  return {
    name: 'election safety',
    onDeliver(m) {
      if (m.kind !== 'reply' || m.method !== 'requestVote') return;
      if (!(m.body as RequestVoteReply).voteGranted) return;
      const key = `${(m.args as RequestVoteArgs).term} ${m.to}`;
      votes.set(key, (votes.get(key) ?? new Set()).add(m.from));
    },
    onSend(m, watch) {
      if (isLeaderMessage(m)) claim(m.from, (m.body as AppendEntriesArgs).term, watch);
    },
    onState(node, state, watch) {
      const { role, term } = (state ?? {}) as RaftState;
      if (role === 'leader') claim(node, term, watch);
    },
  };
}

/**
 * contract.ts: `inspect` returns the state as of now, so it is never behind what the node has told others in
 * this life. And what a follower has confirmed to a leader is in its log for as long as that leader's term lasts.
 */
function statesMatchMessages(): Invariant {
  const told = new Map<NodeId, { term: number; end: number; to: NodeId; atMs: number }>();
  return {
    name: 'states match messages',
    onBoot(node) {
      told.delete(node);
    },
    onSend(m, watch) {
      // A candidate may ask for votes while its own term is still on the way to its disk.
      if (m.kind === 'request' && !isLeaderMessage(m)) return;
      const { term } = m.body as { term: number };
      const known = told.get(m.from);
      if (known !== undefined && known.term > term) return;
      const before = known?.term === term ? known.end : 0;
      const end = Math.max(confirmedBy(m), before);
      if (known?.term === term && end === before) return;
      told.set(m.from, { term, end, to: m.to, atMs: watch.nowMs });
    },
    onState(node, state, watch) {
      const known = told.get(node);
      if (known === undefined) return;
      const { term = 0, lastLogIndex = 0 } = (state ?? {}) as Partial<RaftState>;
      if (term > known.term) return;
      if (term < known.term) {
        watch.fail({
          kind: 'contract',
          ruleId: 'inspect-outdated',
          rule: 'inspect returns the state as of now (contract, RaftNode.inspect)',
          evidence: `${node} told ${known.to} at ${s(known.atMs)} that it is in term ${known.term}; at ${s(watch.nowMs)} it says of itself that it is in term ${term}`,
          lookAt: 'does inspect read the same fields as the code that answers other nodes?',
        });
      }
      if (lastLogIndex >= known.end) return;
      watch.fail({
        kind: 'safety',
        ruleId: 'confirmed-entry-gone',
        rule: 'A follower deletes only entries that conflict with those of its leader (Raft Figure 2, AppendEntries, 3)',
        evidence: `${node} told ${known.to} at ${s(known.atMs)} that it has the log of term ${term} up to index ${known.end}; at ${s(watch.nowMs)}, in the same term, its log ends at ${lastLogIndex}`,
        lookAt: 'what has just cut the log, and what did it conflict with?',
      });
    },
  };
}

/** The index up to which a reply shows that the follower has the log of its leader; else 0. */
function confirmedBy(m: WireMessage): number {
  if (m.kind !== 'reply' || m.method !== 'appendEntries') return 0;
  const { term, success } = m.body as AppendEntriesReply;
  const { term: asked, prevLogIndex, entries } = m.args as AppendEntriesArgs;
  return success && term === asked ? prevLogIndex + entries.length : 0;
}

/**
 * Figure 2: a node votes for one candidate per term, even if it crashes in between. A candidate has
 * voted for itself; only a crash may undo that, and only if nobody has counted the vote.
 */
function oneVotePerTerm(): Invariant {
  const votes = new Map<string, { candidate: NodeId; atMs: number }>();
  /** The node's term of candidacy in this life, with the time of its first request. */
  const candidacies = new Map<NodeId, { term: number; atMs: number }>();
  const earlierVote = (node: NodeId, term: number) => {
    const own = candidacies.get(node);
    return own?.term === term ? { candidate: node, atMs: own.atMs } : votes.get(`${node} ${term}`);
  };
  return {
    name: 'one vote per term',
    onCrash(node) {
      candidacies.delete(node);
    },
    onSend(m, watch) {
      if (m.method !== 'requestVote') return;
      const isCandidacy = m.kind === 'request';
      if (!isCandidacy && !(m.body as RequestVoteReply).voteGranted) return;
      const { term } = (isCandidacy ? m.body : m.args) as RequestVoteArgs;
      const candidateId = isCandidacy ? m.from : (m.args as RequestVoteArgs).candidateId;
      const earlier = earlierVote(m.from, term);
      if (earlier === undefined) {
        const vote = { candidate: candidateId, atMs: watch.nowMs };
        if (isCandidacy) candidacies.set(m.from, { term, atMs: watch.nowMs });
        else votes.set(`${m.from} ${term}`, vote);
      } else if (earlier.candidate !== candidateId) {
        watch.fail({
          kind: 'safety',
          ruleId: 'one-vote-per-term',
          rule: 'One vote per term (Raft §5.2): a server votes for at most one candidate in a term',
          evidence: `in term ${term}, ${m.from} voted for ${earlier.candidate} at ${s(earlier.atMs)} and for ${candidateId} at ${s(watch.nowMs)}`,
          lookAt: 'when may votedFor change, and where must it be when the vote leaves? (Figure 2)',
        });
      }
    },
  };
}

/**
 * Figure 2: persistent state is "updated on stable storage before responding". Whatever its format,
 * a reply that depends on a request needs an fsync that began after the request arrived.
 */
function durableBeforeReply(): Invariant {
  /** Per node: when each fsync under way began, and when the latest one that has succeeded began. */
  const begun = new Map<NodeId, number[]>();
  const lastSynced = new Map<NodeId, number>();
  /** Per node, by term: when the request of a candidate, or the entry at an index, first reached it. */
  const arrived = new Map<NodeId, Table<number, NodeId | number, number>>();
  /** What the next life reads is what the crash left: durable, if it is there at all. */
  const crashed = new Map<NodeId, number>();
  /** Snapshots that reached a node; one that is durable covers the entries up to its index. */
  const snapshots = new Map<NodeId, { index: number; since: number }[]>();
  /** A failed fsync stays among those begun, so the one that repeats it saves nothing new. */
  const failedAtMs = new Map<NodeId, number>();
  let order = 0;
  const arrivedAt = (node: NodeId) => {
    const table = arrived.get(node) ?? new Table();
    arrived.set(node, table);
    return table;
  };
  /** @param since 0 for what the node has had before */
  const noteEntries = (node: NodeId, args: AppendEntriesArgs, since: number) => {
    const table = arrivedAt(node);
    let index = args.prevLogIndex;
    for (const { term } of args.entries)
      if (table.get(term, ++index) === undefined) table.set(term, index, since);
  };
  const isDurable = (node: NodeId, since = 0) =>
    since <= Math.max(crashed.get(node) ?? 0, lastSynced.get(node) ?? 0);
  const fail = (node: NodeId, what: string, watch: InvariantContext) => {
    const failedMs = failedAtMs.get(node);
    const why =
      failedMs === undefined
        ? 'with no fsync done since the request arrived'
        : `though its fsync failed at ${s(failedMs)}, and no later one makes up for that`;
    watch.fail({
      kind: 'safety',
      ruleId: 'durable-before-reply',
      rule: 'Durable before the reply (Raft Figure 2, persistent state): what a reply promises must survive a crash',
      evidence: `at ${s(watch.nowMs)} ${node} ${what}, ${why}`,
      lookAt:
        'which state does this reply promise to remember, and is its fsync done when the reply leaves?',
    });
  };
  return {
    name: 'durable before reply',
    onFsync(node, phase) {
      const queue = begun.get(node) ?? [];
      begun.set(node, queue);
      if (phase === 'begin') queue.push(++order);
      else lastSynced.set(node, queue.shift() ?? 0);
    },
    onFsyncFailed: (node, watch) => void failedAtMs.set(node, watch.nowMs),
    onCrash(node) {
      begun.set(node, []);
      failedAtMs.delete(node);
      crashed.set(node, order);
    },
    onDeliver(m) {
      if (m.kind !== 'request') return;
      if (m.method === 'requestVote') {
        const { term, candidateId } = m.body as RequestVoteArgs;
        const table = arrivedAt(m.to);
        table.set(term, candidateId, table.get(term, candidateId) ?? ++order);
      } else if (m.method === 'appendEntries') {
        noteEntries(m.to, m.body as AppendEntriesArgs, ++order);
      } else if (m.method === 'installSnapshot') {
        const { lastIncludedIndex } = m.body as InstallSnapshotArgs;
        const list = snapshots.get(m.to) ?? [];
        snapshots.set(m.to, list);
        list.push({ index: lastIncludedIndex, since: ++order });
      }
    },
    onSend(m, watch) {
      if (m.kind === 'request') {
        // The sender had the entry before; whether durably matters for its commit, not here.
        if (m.method === 'appendEntries') noteEntries(m.from, m.body as AppendEntriesArgs, 0);
        return;
      }
      if (m.method === 'requestVote' && (m.body as RequestVoteReply).voteGranted) {
        const { term, candidateId } = m.args as RequestVoteArgs;
        if (!isDurable(m.from, arrivedAt(m.from).get(term, candidateId)))
          fail(m.from, `grants its vote of term ${term} to ${candidateId}`, watch);
      } else if (m.method === 'appendEntries' && (m.body as AppendEntriesReply).success) {
        const { prevLogIndex, entries } = m.args as AppendEntriesArgs;
        const last = entries.at(-1);
        if (last === undefined) return;
        const index = prevLogIndex + entries.length;
        if (isDurable(m.from, arrivedAt(m.from).get(last.term, index))) return;
        const covering = snapshots.get(m.from)?.filter((snapshot) => snapshot.index >= index);
        if (!covering?.some(({ since }) => isDurable(m.from, since)))
          fail(m.from, `acknowledges index ${index} (term ${last.term})`, watch);
      }
    },
  };
}

/**
 * §5.1: a crash must not make a node forget a term that it has answered or led in. Within one life
 * an older term may still go out, in a reply that waited for the disk; that is harmless. So is a
 * crash of a candidate that asks for votes while its own is still being written.
 */
function termsSurviveCrashes(): Invariant {
  const thisLife = new Map<NodeId, number>();
  const earlierLives = new Map<NodeId, number>();
  return {
    name: 'terms survive crashes',
    onCrash(node) {
      earlierLives.set(node, Math.max(earlierLives.get(node) ?? 0, thisLife.get(node) ?? 0));
      thisLife.set(node, 0);
    },
    onSend(m, watch) {
      const isPreVote = m.method === 'preVote';
      if (isPreVote && m.kind === 'request') return;
      const { term } = m.body as { term: number };
      const before = earlierLives.get(m.from) ?? 0;
      if (term < before) {
        watch.fail({
          kind: 'safety',
          ruleId: 'term-monotonic',
          rule: 'Terms only grow (Raft §5.1): currentTerm increases monotonically, on stable storage',
          evidence: `${m.from} had sent term ${before} before it crashed, and sends ${m.method} with term ${term} at ${s(watch.nowMs)}`,
          lookAt: 'where is currentTerm after a crash? (Figure 2, persistent state)',
        });
      }
      // What was asked for, or said without obligation, may have been on its way to the disk.
      if (isPreVote || (m.kind === 'request' && m.method === 'requestVote')) return;
      thisLife.set(m.from, Math.max(thisLife.get(m.from) ?? 0, term));
    },
  };
}

/** §5.3: log matching and leader append-only, as far as the wire shows them. */
function logMatching(byLeader: Witness['sent']): Invariant {
  const entries = new Table<
    number,
    number,
    { command: string | null; before: number; from: NodeId }
  >();
  return {
    name: 'log matching',
    onSend(m, watch) {
      if (m.kind !== 'request' || m.method !== 'appendEntries') return;
      const args = m.body as AppendEntriesArgs;
      let before = args.prevLogTerm;
      args.entries.forEach((entry, i) => {
        const index = args.prevLogIndex + 1 + i;
        const known = entries.get(entry.term, index);
        if (known === undefined)
          entries.set(entry.term, index, { command: entry.command, before, from: m.from });
        else if (known.command !== entry.command || known.before !== before) {
          watch.fail({
            kind: 'safety',
            ruleId: 'log-matching',
            rule: 'Log matching (Raft §5.3): entries with the same index and term are the same, and so are all before them',
            evidence: `index ${index}, term ${entry.term}: ${known.from} has ${known.command ?? 'no-op'} after term ${known.before}, ${m.from} sends ${entry.command ?? 'no-op'} after term ${before} at ${s(watch.nowMs)}`,
            lookAt:
              known.command === entry.command
                ? `where does ${m.from} get the term of index ${index - 1} from: an entry, a snapshot, its disk?`
                : 'did a follower accept entries without having the one before them?',
          });
        }
        const sent = byLeader.get(args.term, index);
        if (sent === undefined) byLeader.set(args.term, index, { entry, atMs: watch.nowMs });
        else if (sent.entry.term !== entry.term) {
          watch.fail({
            kind: 'safety',
            ruleId: 'leader-append-only',
            rule: 'Leader append-only (Raft §5.3): a leader never overwrites or deletes entries in its log',
            evidence: `in term ${args.term}, ${m.from} sent index ${index} as ${show(sent.entry)} at ${s(sent.atMs)} and as ${show(entry)} at ${s(watch.nowMs)}`,
          });
        }
        before = entry.term;
      });
    },
  };
}

/** §5.4: what was applied is in the log of every later leader, and is never applied differently. */
function committedForever(witness: Witness): Invariant {
  const applied = new Map<number, Applied & { readonly command: string | null }>();
  const next = new Map<NodeId, number>();
  let highestTerm = 0;
  const completeness = (m: WireMessage, index: number, term: number, watch: InvariantContext) => {
    const known = applied.get(index);
    const leaderTerm = (m.body as AppendEntriesArgs).term;
    if (known === undefined || known.term === term || leaderTerm <= known.underTerm) return;
    const cause =
      witness.doubt(index, [known.node]) ?? witness.wrongVote(m.from, leaderTerm, known);
    if (cause !== undefined) watch.fail(cause);
    watch.fail({
      kind: 'safety',
      ruleId: 'leader-completeness',
      about: { nodes: [known.node], sinceMs: known.atMs },
      rule: 'Leader completeness (Raft §5.4): a committed entry is in the logs of all later leaders',
      evidence: `${known.node} applied ${known.command ?? 'no-op'} (term ${known.term}) at index ${index} at ${s(known.atMs)};  ${m.from} leads term ${leaderTerm} with an entry of term ${term} there`,
      lookAt:
        'on how many nodes was the entry durable when it was called committed, and may any of them vote for this leader? (§5.4.1, §5.4.2)',
    });
  };
  return {
    name: 'committed forever',
    onBoot(node) {
      next.set(node, 1);
    },
    onSend(m, watch) {
      if (!isLeaderMessage(m)) return;
      const args = m.body as AppendEntriesArgs & InstallSnapshotArgs;
      highestTerm = Math.max(highestTerm, args.term);
      if (m.method === 'installSnapshot') {
        completeness(m, args.lastIncludedIndex, args.lastIncludedTerm, watch);
        return;
      }
      completeness(m, args.prevLogIndex, args.prevLogTerm, watch);
      args.entries.forEach((entry, i) => {
        completeness(m, args.prevLogIndex + 1 + i, entry.term, watch);
      });
    },
    onEmit(node, name, value, watch) {
      if (name === 'restore') {
        next.set(node, (value as RaftOutputs['restore']).index + 1);
        return;
      }
      if (name !== 'apply') return;
      const { index, term, command } = value as RaftOutputs['apply'];
      const due = next.get(node) ?? 1;
      if (index !== due) {
        watch.fail({
          kind: 'contract',
          ruleId: 'apply-in-order',
          rule: 'Each index is applied once per life, in order and without gaps (contract, RaftOutputs.apply)',
          evidence: `${node} applied index ${index} at ${s(watch.nowMs)}; index ${due} was due`,
          lookAt:
            due === 1
              ? 'where does applying begin after a start, and who reports the snapshot first?'
              : 'is there one place that applies, and does it await anything in between?',
        });
      }
      next.set(node, index + 1);
      const known = applied.get(index);
      if (known === undefined) {
        applied.set(index, {
          ...{ index, term, command, node },
          ...{ atMs: watch.nowMs, underTerm: highestTerm },
        });
      } else if (known.term !== term || known.command !== command) {
        const cause = witness.doubt(index, [node, known.node]);
        if (cause !== undefined) watch.fail(cause);
        watch.fail({
          kind: 'safety',
          ruleId: 'state-machine-safety',
          rule: `State machine safety (Raft §5.4.3): index ${index} was applied as two different commands`,
          evidence: `${known.node} applied ${show(known)} at ${s(known.atMs)};  ${node} applied ${show({ term, command })} at ${s(watch.nowMs)}`,
          lookAt:
            'which majority held the first entry, and how could a leader without it be elected?',
        });
      }
    },
  };
}

/** Messages carry what Figure 2 says they carry. */
function wellFormed(): Invariant {
  const requests: Record<string, readonly string[]> = {
    requestVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    preVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    appendEntries: ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit'],
    installSnapshot: ['term', 'lastIncludedIndex', 'lastIncludedTerm'],
  };
  return {
    name: 'well-formed messages',
    onSend(m, watch) {
      const fields = requests[m.method];
      if (fields === undefined) return;
      const body = (m.body ?? {}) as Record<string, unknown>;
      for (const field of m.kind === 'request' ? fields : ['term']) {
        const value = body[field];
        if (Number.isInteger(value) && (value as number) >= 0) continue;
        watch.fail({
          kind: 'contract',
          ruleId: 'well-formed',
          rule: 'Messages carry the fields of Figure 2 (contract.ts)',
          evidence: `${m.from} sent a ${m.kind} of ${m.method} whose ${field} is ${JSON.stringify(value)}, not a whole number`,
        });
      }
    },
  };
}

/** The parts that are about crashes, and the hunts; before them, memory will do. */
const DURABLE_PARTS = ['C', 'D', 'H'];

/** Fresh ones for each run. */
export function invariants({ id }: Pick<Scenario, 'id'>): Invariant[] {
  const isDurable = DURABLE_PARTS.some((part) => id.startsWith(part));
  const witness = new Witness();
  return [
    witness.invariant,
    wellFormed(),
    electionSafety(),
    statesMatchMessages(),
    oneVotePerTerm(),
    ...(isDurable ? [durableBeforeReply(), termsSurviveCrashes()] : []),
    logMatching(witness.sent),
    committedForever(witness),
  ];
}
