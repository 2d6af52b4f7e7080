/**
 * One term of leadership: replication, commitment, changes of the members (§4), and the transfer of
 * leadership (§3.10). Like any other server, the leader counts towards a quorum only if the
 * configuration names it, so removing it needs no special case (§4.2.2).
 */
import type { NodeId } from 'faultlab/node';
import {
  type AppendEntriesReply,
  type Configuration,
  LAG_MAX,
  type LogEntry,
  type LogIndex,
  type Members,
  type RaftContext,
  type Term,
} from './contract.ts';
import type { Log } from './log.ts';
import { isJoint, isVoter, membersOf, nextConfig, quorumValue } from './quorum.ts';

const HEARTBEAT_MS = 50;
/** A leader that has not heard a quorum for this long steps down (§6.2). */
const CHECK_QUORUM_TIMEOUT_MS = 600;
/** A transfer that has not ended by then is given up. */
const TRANSFER_MS = 600;
const ENTRIES_PER_MESSAGE_MAX = 100;
export const RPC_OPTS = { timeoutMs: 1000 };

/** A rejection carries the follower's commit index, up to which the logs are known to match. */
export interface AppendReply extends AppendEntriesReply {
  readonly commitIndex?: LogIndex;
}

/** What a leader needs of its server. */
export interface Server {
  readonly node: RaftContext;
  readonly log: Log;
  commitIndex(): LogIndex;
  commit(index: LogIndex): void;
  /** Resolves when the log, as it is now, is durable. */
  persist(): Promise<void>;
  stepDown(term: Term): void;
}

interface Progress {
  nextIndex: LogIndex;
  matchIndex: LogIndex;
  heardMs: number;
  /** Whether a request is in flight. New entries wait for its reply or the next heartbeat. */
  hasRequestInFlight: boolean;
}

export class Leader {
  readonly #server: Server;
  readonly #log: Log;
  readonly #term: Term;
  readonly #noopIndex: LogIndex;
  readonly #followers = new Map<NodeId, Progress>();
  readonly #timer = setInterval(() => this.#tick(), HEARTBEAT_MS);
  #durableIndex: LogIndex = 0;
  #transfer: { readonly to: NodeId; readonly untilMs: number } | undefined;
  #hasEnded = false;

  constructor(server: Server, term: Term) {
    this.#server = server;
    this.#log = server.log;
    this.#term = term;
    this.#noopIndex = this.append({ command: null });
  }

  get isTransferring(): boolean {
    return this.#transfer !== undefined;
  }

  end(): void {
    this.#hasEnded = true;
    clearInterval(this.#timer);
  }

  append(entry: Omit<LogEntry, 'term'>): LogIndex {
    const index = this.#log.lastIndex + 1;
    this.#log.replaceFrom(index, [{ term: this.#term, ...entry }]);
    this.#trackMembers(index);
    void this.#server.persist().then(() => {
      this.#durableIndex = index;
      this.#advanceCommit();
    });
    for (const [id, progress] of this.#followers)
      if (!progress.hasRequestInFlight) this.#send(id, progress);
    return index;
  }

  // ── Changes of the members (§4) ───────────────────────────────────────────────────────────────

  changeMembers(members: Members): boolean {
    const { index, configuration } = this.#log.latestConfiguration;
    const commitIndex = this.#server.commitIndex();
    // Allow one change at a time: only consecutive configurations are sure to overlap.
    if (index > commitIndex || isJoint(configuration) || this.isTransferring) return false;
    // An earlier leader may have begun a change that this one has never seen. Once an entry of this
    // term is committed, no server whose log has that change can win an election.
    if (commitIndex < this.#noopIndex) return false;
    const newVoters = members.voters.filter((id) => !configuration.voters.includes(id));
    if (!newVoters.every((id) => this.#isCaughtUp(id))) return false;
    this.append({ command: null, configuration: nextConfig(configuration, members) });
    return true;
  }

  /** A voter that lags would hold up every commit that needs it (§4.2.1). */
  #isCaughtUp(id: NodeId): boolean {
    const matchIndex = this.#followers.get(id)?.matchIndex ?? 0;
    return matchIndex > 0 && matchIndex >= this.#server.commitIndex() - LAG_MAX;
  }

  #trackMembers(nextIndex: LogIndex): void {
    const others = membersOf(this.#configuration).filter((id) => id !== this.#server.node.id);
    for (const id of this.#followers.keys()) if (!others.includes(id)) this.#followers.delete(id);
    for (const id of others.filter((other) => !this.#followers.has(other))) {
      const heardMs = performance.now();
      this.#followers.set(id, { nextIndex, matchIndex: 0, heardMs, hasRequestInFlight: false });
    }
  }

  /** Takes the step that a committed configuration calls for, whichever leader has appended it. */
  #completeChange(): void {
    const { index, configuration } = this.#log.latestConfiguration;
    if (index > this.#server.commitIndex()) return;
    if (isJoint(configuration))
      this.append({ command: null, configuration: { ...configuration, oldVoters: [] } });
    else if (!isVoter(configuration, this.#server.node.id)) this.#server.stepDown(this.#term);
  }

  get #configuration(): Configuration {
    return this.#log.latestConfiguration.configuration;
  }

  // ── The transfer of leadership (§3.10) ────────────────────────────────────────────────────────

  transferTo(to: NodeId): boolean {
    const progress = this.#followers.get(to);
    const isChanging = this.#log.latestConfiguration.index > this.#server.commitIndex();
    if (progress === undefined || !isVoter(this.#configuration, to)) return false;
    if (isChanging || this.isTransferring) return false;
    this.#transfer = { to, untilMs: performance.now() + TRANSFER_MS };
    this.#send(to, progress);
    return true;
  }

  /** Sends timeoutNow once the target has the whole log, and after each reply in case of loss. */
  #continueTransfer(id: NodeId, { matchIndex }: Progress): void {
    if (this.#transfer?.to !== id || matchIndex < this.#log.lastIndex) return;
    const { node } = this.#server;
    node.call(id, 'timeoutNow', { term: this.#term, leaderId: node.id }, RPC_OPTS).catch(() => {});
  }

  // ── Replication and commitment ────────────────────────────────────────────────────────────────

  #tick(): void {
    const nowMs = performance.now();
    if (nowMs > (this.#transfer?.untilMs ?? Infinity)) this.#transfer = undefined;
    if (nowMs - this.#quorumValue(nowMs, ({ heardMs }) => heardMs) > CHECK_QUORUM_TIMEOUT_MS)
      this.#server.stepDown(this.#term);
    else for (const [id, progress] of this.#followers) this.#send(id, progress);
  }

  #send(id: NodeId, progress: Progress): void {
    progress.hasRequestInFlight = true;
    const isBehindSnapshot = progress.nextIndex <= this.#log.snapshot.index;
    const sent = isBehindSnapshot ? this.#sendSnapshot(id) : this.#sendEntries(id, progress);
    sent.then(
      ({ reply, endIndex }) => this.#onReply(id, progress, reply, endIndex),
      () => {}, // The next heartbeat repeats it.
    );
  }

  async #sendEntries(id: NodeId, { nextIndex }: Progress) {
    const { node } = this.#server;
    const prevLogIndex = nextIndex - 1;
    const args = {
      term: this.#term,
      leaderId: node.id,
      prevLogIndex,
      prevLogTerm: this.#log.termAt(prevLogIndex) ?? 0,
      entries: this.#log.after(prevLogIndex, ENTRIES_PER_MESSAGE_MAX),
      leaderCommit: this.#server.commitIndex(),
    };
    const reply = await node.call(id, 'appendEntries', args, RPC_OPTS);
    return { reply, endIndex: prevLogIndex + args.entries.length };
  }

  async #sendSnapshot(id: NodeId) {
    const { node } = this.#server;
    const { index, term, data, configuration } = this.#log.snapshot;
    const position = { lastIncludedIndex: index, lastIncludedTerm: term };
    const args = { term: this.#term, leaderId: node.id, ...position, data, configuration };
    const reply = await node.call(id, 'installSnapshot', args, RPC_OPTS);
    return { reply: { ...reply, success: true }, endIndex: index };
  }

  #onReply(id: NodeId, progress: Progress, reply: AppendReply, endIndex: LogIndex): void {
    // Replies from a server that has since been removed are ignored, even with a higher term.
    if (this.#hasEnded || this.#followers.get(id) !== progress) return;
    if (reply.term > this.#term) {
      this.#server.stepDown(reply.term);
      return;
    }
    progress.heardMs = performance.now();
    const hadRequestInFlight = progress.hasRequestInFlight;
    progress.hasRequestInFlight = false;
    const nextBefore = progress.nextIndex;
    if (reply.success) progress.matchIndex = Math.max(progress.matchIndex, endIndex);
    const agreedIndex = Math.min(reply.commitIndex ?? 0, this.#log.lastIndex);
    progress.nextIndex = Math.max(progress.matchIndex, agreedIndex) + 1;
    // Send only if `nextIndex` moved, or each duplicate reply would start another request chain.
    const hasMoved = hadRequestInFlight && progress.nextIndex !== nextBefore;
    if (hasMoved && progress.nextIndex <= this.#log.lastIndex) this.#send(id, progress);
    this.#continueTransfer(id, progress);
    this.#advanceCommit();
  }

  #advanceCommit(): void {
    if (this.#hasEnded) return;
    const index = this.#quorumValue(this.#durableIndex, ({ matchIndex }) => matchIndex);
    if (index <= this.#server.commitIndex() || this.#log.termAt(index) !== this.#term) return;
    this.#server.commit(index);
    this.#completeChange();
  }

  #quorumValue(own: number, pick: (progress: Progress) => number): number {
    return quorumValue(this.#configuration, (id) => {
      const progress = this.#followers.get(id);
      return progress === undefined ? own : pick(progress);
    });
  }
}
