/**
 * A member of the store: Raft as in Figure 2, except for the rules of its elections, which are in
 * `election.ts`. Persistent state is kept in memory, because members may hang or be cut off, but
 * never restart. Every 100 ms a leader sends the others what they lack; it acknowledges a report
 * when a majority has it.
 */
import { RpcError } from 'faultlab/node';
import type {
  AppendEntriesArgs,
  Entry,
  LogEnd,
  MemberContext,
  MemberHandle,
  MemberRpcs,
  RequestVoteArgs,
  Rules,
  Term,
} from '../contract.ts';
import { Election } from '../election.ts';

const HEARTBEAT_MS = 100;
const TIMEOUT = { timeoutMs: 500 };
const ENTRIES_MAX = 100;

interface Follower {
  nextIndex: number;
  matchIndex: number;
  lastReplyAtMs: number;
}

interface PendingWrite {
  readonly index: number;
  readonly respond: (ok: boolean) => void;
}

export class Member {
  readonly #node: MemberContext;
  readonly #majority: number;
  readonly #election: Rules;
  #term: Term = 0;
  #votedFor: string | null = null;
  readonly #log: Entry[] = [];
  #commitIndex = 0;
  #leader: string | null = null;
  #leaderContactAtMs = Number.NEGATIVE_INFINITY;
  #isCandidate = false;
  #electionTimer: ReturnType<typeof setTimeout> | undefined;
  #heartbeatTimer: ReturnType<typeof setInterval> | undefined;
  /** The replication state of each follower; undefined unless this member is the leader. */
  #followers: Map<string, Follower> | undefined;
  #pendingWrites: PendingWrite[] = [];

  constructor(node: MemberContext) {
    this.#node = node;
    this.#majority = Math.floor((node.peers.length + 1) / 2) + 1;
    this.#election = new Election(this.#createHandle());
    node.serve('requestVote', (args, from) => this.#onRequestVote(args, from));
    node.serve('appendEntries', (args, from) => this.#onAppendEntries(args, from));
    node.serve('ask', ({ question }, from) => {
      return { answer: this.#election.answer(question, from) ?? null };
    });
    node.serve('write', ({ report }) => this.#onWrite(report));
  }

  start(): void {
    this.#resetTimer();
  }

  inspect() {
    const role = this.#isLeader ? 'leader' : this.#isCandidate ? 'candidate' : 'follower';
    return { role, term: this.#term, commitIndex: this.#commitIndex };
  }

  get #isLeader(): boolean {
    return this.#followers !== undefined;
  }

  get #logEnd(): LogEnd {
    return { lastLogIndex: this.#log.length, lastLogTerm: this.#log.at(-1)?.term ?? 0 };
  }

  /** What the rules of the elections get to see of this member. */
  #createHandle(): MemberHandle {
    const member = this;
    const callPeer = async (peer: string, request: unknown) =>
      (await this.#call(peer, 'ask', { question: request }))?.answer;
    return {
      id: this.#node.id,
      peers: this.#node.peers,
      majority: this.#majority,
      get isLeader() {
        return member.#isLeader;
      },
      get term() {
        return member.#term;
      },
      get logEnd() {
        return member.#logEnd;
      },
      get leaderSilentMs() {
        return performance.now() - member.#leaderContactAtMs;
      },
      isUpToDate: (other) => this.#isUpToDate(other),
      answeredAgoMs: (peer) => {
        const lastReplyAtMs = this.#followers?.get(peer)?.lastReplyAtMs;
        return performance.now() - (lastReplyAtMs ?? Number.NEGATIVE_INFINITY);
      },
      callPeer,
      campaign: () => void this.#campaign(),
      resign: () => {
        if (this.#isLeader) this.#becomeFollower(this.#term);
      },
    };
  }

  // ── Elections (§5.2, §5.4.1) ──────────────────────────────────────────────────────────────────

  #resetTimer(): void {
    clearTimeout(this.#electionTimer);
    const [min, max] = this.#election.timeoutMs;
    const onTimeout = () => {
      this.#resetTimer();
      if (!this.#isLeader) this.#election.onTimeout();
    };
    this.#electionTimer = setTimeout(onTimeout, min + Math.random() * (max - min));
  }

  #becomeFollower(term: Term): void {
    if (this.#isLeader) {
      this.#node.emit('deposed', { term });
      clearInterval(this.#heartbeatTimer);
      this.#followers = undefined;
      this.#leader = null;
      for (const { respond } of this.#pendingWrites.splice(0)) respond(false);
      this.#resetTimer();
    }
    if (term > this.#term) {
      this.#term = term;
      this.#votedFor = null;
    }
    this.#isCandidate = false;
  }

  async #campaign(): Promise<void> {
    if (this.#isLeader) return;
    const term = this.#term + 1;
    this.#becomeFollower(term);
    this.#isCandidate = true;
    this.#votedFor = this.#node.id;
    this.#node.emit('campaigns', { term });
    let votes = 1;
    const args = { term, ...this.#logEnd };
    for (const peer of this.#node.peers) {
      void this.#call(peer, 'requestVote', args).then((reply) => {
        if (reply === undefined) return;
        if (reply.term > this.#term) this.#becomeFollower(reply.term);
        if (reply.voteGranted) votes++;
        if (votes === this.#majority && this.#isCandidate && this.#term === term)
          this.#becomeLeader();
      });
    }
  }

  #onRequestVote(args: RequestVoteArgs, from: string) {
    const election = this.#election;
    if (election.shouldHandleVoteRequest && !election.shouldHandleVoteRequest(args, from))
      return { term: this.#term, voteGranted: false };
    if (args.term > this.#term) this.#becomeFollower(args.term);
    const voteGranted =
      args.term === this.#term &&
      (this.#votedFor === null || this.#votedFor === from) &&
      this.#isUpToDate(args);
    if (voteGranted) {
      this.#votedFor = from;
      this.#resetTimer();
    }
    return { term: this.#term, voteGranted };
  }

  #isUpToDate({ lastLogTerm, lastLogIndex }: LogEnd): boolean {
    const ownLogEnd = this.#logEnd;
    if (lastLogTerm !== ownLogEnd.lastLogTerm) return lastLogTerm > ownLogEnd.lastLogTerm;
    return lastLogIndex >= ownLogEnd.lastLogIndex;
  }

  #becomeLeader(): void {
    const initialProgress = {
      nextIndex: this.#log.length + 1,
      matchIndex: 0,
      lastReplyAtMs: performance.now(),
    };
    this.#followers = new Map(this.#node.peers.map((peer) => [peer, { ...initialProgress }]));
    this.#isCandidate = false;
    this.#leader = this.#node.id;
    this.#log.push({ term: this.#term, report: '' });
    this.#node.emit('leads', { term: this.#term });
    this.#heartbeatTimer = setInterval(() => this.#heartbeat(), HEARTBEAT_MS);
    this.#heartbeat();
  }

  // ── The log (§5.3, §5.4.2) ────────────────────────────────────────────────────────────────────

  #onWrite(report: string): Promise<{ ok: boolean; leader: string | null }> {
    if (!this.#isLeader) return Promise.resolve({ ok: false, leader: this.#leader });
    const index = this.#log.push({ term: this.#term, report });
    return new Promise((resolve) => {
      this.#pendingWrites.push({ index, respond: (ok) => resolve({ ok, leader: this.#leader }) });
    });
  }

  #heartbeat(): void {
    this.#election.onHeartbeat();
    for (const [peer, follower] of this.#followers ?? []) void this.#replicate(peer, follower);
  }

  async #replicate(peer: string, follower: Follower): Promise<void> {
    const term = this.#term;
    const prevLogIndex = follower.nextIndex - 1;
    const args: AppendEntriesArgs = {
      term,
      prevLogIndex,
      prevLogTerm: this.#log[prevLogIndex - 1]?.term ?? 0,
      entries: this.#log.slice(prevLogIndex, prevLogIndex + ENTRIES_MAX),
      leaderCommit: this.#commitIndex,
    };
    const reply = await this.#call(peer, 'appendEntries', args);
    if (reply === undefined) return;
    if (reply.term > this.#term) this.#becomeFollower(reply.term);
    if (!this.#isLeader || this.#term !== term) return;
    follower.lastReplyAtMs = performance.now();
    if (reply.success) {
      follower.matchIndex = Math.max(follower.matchIndex, reply.matchIndex);
      follower.nextIndex = follower.matchIndex + 1;
      this.#commit();
    } else follower.nextIndex = Math.max(follower.matchIndex, reply.matchIndex) + 1;
  }

  #onAppendEntries(args: AppendEntriesArgs, from: string) {
    if (args.term < this.#term) return { term: this.#term, success: false, matchIndex: 0 };
    this.#becomeFollower(args.term);
    this.#leader = from;
    this.#leaderContactAtMs = performance.now();
    this.#resetTimer();
    const { term } = args;
    const { prevLogIndex, prevLogTerm, entries } = args;
    if (prevLogIndex > this.#log.length) {
      return { term, success: false, matchIndex: this.#log.length };
    }
    const localPrevTerm = this.#log[prevLogIndex - 1]?.term ?? 0;
    if (localPrevTerm !== prevLogTerm) {
      const conflictIndex = this.#log.findIndex((entry) => entry.term === localPrevTerm);
      return { term, success: false, matchIndex: conflictIndex };
    }
    entries.forEach((entry, i) => {
      const index = prevLogIndex + i;
      if (this.#log[index]?.term === entry.term) return;
      this.#log.length = index;
      this.#log.push(entry);
    });
    const matchIndex = prevLogIndex + entries.length;
    this.#commitIndex = Math.max(this.#commitIndex, Math.min(args.leaderCommit, matchIndex));
    return { term, success: true, matchIndex };
  }

  #commit(): void {
    const matchIndexes = [...(this.#followers?.values() ?? [])].map(({ matchIndex }) => matchIndex);
    const majorityIndex =
      [this.#log.length, ...matchIndexes].sort((a, b) => b - a)[this.#majority - 1] ?? 0;
    if (majorityIndex <= this.#commitIndex || this.#log[majorityIndex - 1]?.term !== this.#term)
      return;
    this.#commitIndex = majorityIndex;
    const committedWrites = this.#pendingWrites.filter(({ index }) => index <= majorityIndex);
    this.#pendingWrites = this.#pendingWrites.filter(({ index }) => index > majorityIndex);
    for (const write of committedWrites) write.respond(true);
  }

  /** Resolves to undefined if no reply arrives in time. */
  async #call<Method extends keyof MemberRpcs>(
    peer: string,
    method: Method,
    args: Parameters<MemberRpcs[Method]>[0],
  ): Promise<Awaited<ReturnType<MemberRpcs[Method]>> | undefined> {
    try {
      return await this.#node.call(peer, method, args, TIMEOUT);
    } catch (error) {
      if (error instanceof RpcError) return undefined;
      throw error;
    }
  }
}
