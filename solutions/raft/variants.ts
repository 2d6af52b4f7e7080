/**
 * Correct implementations that decide otherwise where paper and contract leave it open, as edits of
 * the reference. A scenario that fails one of them is a false positive, unless the variant lacks
 * what the scenario is about: then `mayFail` says so, and the handout states the demand.
 */
import type { Variant } from 'faultlab';

function defineVariant(
  name: string,
  what: string,
  edits: readonly (readonly [find: string, replace: string])[],
  mayFail: Variant['mayFail'] = {},
): Variant {
  const edit = edits.map(([find, replace]) => ({ file: 'raft.ts', find, replace }));
  return { name, what, edit, mayFail };
}

const PRE_VOTE = "await this.#collectVotes('preVote', oldTerm + 1);";
const CHECK_QUORUM =
  'if (performance.now() - lastContactMs > QUORUM_TIMEOUT_MS) this.#becomeFollower(this.#term);\n    else this.#heartbeat();';
const LEADER_STICKINESS =
  "if (this.#role === 'leader' || this.#hasLiveLeader()) {\n      await this.#journal.sync();\n      return { term: this.#term, voteGranted: false };\n    }\n    if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted";
const HAS_INFLIGHT = 'const hasInflight = performance.now() - follower.sentMs < RESEND_MS;';
const TIMEOUTS = 'const ELECTION_MS_MIN = 150;\nconst ELECTION_MS_MAX = 300;';
const HEARTBEATS = 'const HEARTBEAT_MS = 50;';
const QUORUM = 'const QUORUM_TIMEOUT_MS = 500;';

function timingEdits(min: number, max: number, heartbeat: number): [string, string][] {
  return [
    [TIMEOUTS, `const ELECTION_MS_MIN = ${min};\nconst ELECTION_MS_MAX = ${max};`],
    [HEARTBEATS, `const HEARTBEAT_MS = ${heartbeat};`],
    [QUORUM, `const QUORUM_TIMEOUT_MS = ${Math.max(500, max)};`],
  ];
}

/** Three files: term and vote, the log, the snapshot; each in the format that suits it. */
const SEPARATE_FILES = `
class SeparateFiles {
  #state;
  #onFailure;
  #disk;
  #pending: Change[] = [];
  #rewrite = false;
  #addedCount = 0;
  #durableCount = 0;
  #flushing = false;
  #waiters: { position: number; resolve: () => void }[] = [];
  constructor(disk: Disk, state: () => Change[], onFailure: (error: unknown) => void) {
    this.#disk = disk;
    this.#state = state;
    this.#onFailure = onFailure;
  }
  async read(): Promise<Change[]> {
    const lines = async (file: string) =>
      ((await this.#disk.read(file)) ?? '').split('\\n').map(decode);
    const changes: Change[] = [];
    for (const line of await lines('snapshot')) changes.push(...(line ?? []));
    const snapshot = changes.find((change) => change.kind === 'snapshot')?.snapshot ?? { index: 0, term: 0 };
    const log: LogEntry[] = [];
    for (const line of await lines('log')) {
      if (line === undefined) break;
      for (const { from, entries } of line) {
        log.length = from;
        log.push(...entries);
      }
    }
    // A crash between the two files leaves a log from before the snapshot, which may conflict with it.
    if ((log[snapshot.index]?.term ?? snapshot.term) === snapshot.term)
      changes.push({ kind: 'entries', from: snapshot.index + 1, entries: log.slice(snapshot.index + 1) });
    for (const line of await lines('term')) changes.push(...(line ?? []));
    return changes;
  }
  add(change: Change): void {
    this.#pending.push(change);
    this.#addedCount += 1;
    void this.#flush();
  }
  rewrite(): void {
    this.#rewrite = true;
    this.#addedCount += 1;
    void this.#flush();
  }
  sync(): Promise<void> {
    if (this.#durableCount === this.#addedCount) return Promise.resolve();
    const position = this.#addedCount;
    return new Promise((resolve) => this.#waiters.push({ position, resolve }));
  }
  async #replace(file: string, text: string): Promise<void> {
    await this.#disk.write(file + '.new', text);
    await this.#disk.fsync(file + '.new');
    await this.#disk.rename(file + '.new', file);
    await this.#disk.fsyncDirectory();
  }
  async #flush(): Promise<void> {
    if (this.#flushing) return;
    this.#flushing = true;
    try {
      await null;
      while (this.#durableCount < this.#addedCount) {
        const position = this.#addedCount;
        const changes = this.#pending;
        this.#pending = [];
        const term = changes.filter((change) => change.kind === 'term').at(-1);
        if (this.#rewrite) {
          this.#rewrite = false;
          const state = this.#state();
          const of = (kind: string) => encode(state.filter((change) => change.kind === kind));
          const texts = [of('term'), of('snapshot'), of('entries')] as const;
          await this.#replace('term', texts[0]);
          await this.#replace('snapshot', texts[1]);
          await this.#replace('log', texts[2]);
        } else {
          if (term) await this.#replace('term', encode([term]));
          const entries = changes.filter((change) => change.kind === 'entries');
          if (entries.length > 0) {
            await this.#disk.append('log', encode(entries));
            await this.#disk.fsync('log');
          }
        }
        this.#durableCount = position;
        while (this.#waiters[0] && this.#waiters[0].position <= position) {
          this.#waiters.shift()?.resolve();
        }
      }
      this.#flushing = false;
    } catch (error) {
      this.#addedCount = Number.POSITIVE_INFINITY;
      this.#onFailure(error);
    }
  }
}

// ── What is remembered: the log ──`;

const NO_PRE_VOTE = {
  E1: 'pre-vote is what part E asks for',
  E3: 'pre-vote is what part E asks for',
  E8: 'pre-vote is what part E asks for',
  E11: 'pre-vote is what part E asks for',
};

const variants: Variant[] = [
  defineVariant(
    'no-pre-vote',
    'campaigns at once, as Figure 2 does',
    [[PRE_VOTE, '']],
    NO_PRE_VOTE,
  ),
  defineVariant(
    'figure-2-only',
    'neither pre-vote nor check-quorum',
    [
      [PRE_VOTE, ''],
      [CHECK_QUORUM, 'void lastContactMs;\n    this.#heartbeat();'],
    ],
    { ...NO_PRE_VOTE, E2: 'check-quorum is what part E asks for' },
  ),
  defineVariant(
    'sticky-voters',
    'no pre-vote; a node that hears its leader ignores RequestVote (thesis §4.2.3)',
    [
      [PRE_VOTE, ''],
      [
        'if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        LEADER_STICKINESS,
      ],
    ],
    { E1: NO_PRE_VOTE.E1, E8: NO_PRE_VOTE.E8 },
  ),
  defineVariant(
    'pre-vote-and-sticky-voters',
    'a node that hears its leader answers no to candidates, who have asked for pre-votes before',
    [
      [
        'if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        LEADER_STICKINESS,
      ],
    ],
  ),
  defineVariant(
    'no-no-op',
    'a new leader sends heartbeats only; reads wait for its first command',
    [
      [
        'this.#noopIndex = this.#appendAsLeader(null);',
        'this.#noopIndex = this.#log.lastIndex + 1;\n    void Promise.resolve().then(() => this.#heartbeat());',
      ],
    ],
  ),
  defineVariant(
    'timeouts-300-600',
    'twice the election timeouts of the paper',
    timingEdits(300, 600, 50),
  ),
  defineVariant(
    'timeouts-300-600-beats-100',
    'the same with fewer heartbeats',
    timingEdits(300, 600, 100),
  ),
  defineVariant(
    'timeouts-500-1000',
    'timeouts of half a second and more',
    timingEdits(500, 1000, 100),
  ),
  defineVariant('beats-30', 'heartbeats every 30 ms', timingEdits(150, 300, 30)),
  defineVariant('beats-70', 'heartbeats every 70 ms', timingEdits(150, 300, 70)),
  defineVariant(
    'separate-files',
    'term and vote, the log and the snapshot live in files of their own',
    [
      ['class Journal {', 'class UnusedJournal {'],
      ['\n// ── What is remembered: the log ──', SEPARATE_FILES],
      ['readonly #journal: Journal;', 'readonly #journal: SeparateFiles;'],
      ['this.#journal = new Journal(', 'this.#journal = new SeparateFiles('],
    ],
  ),
  defineVariant(
    'state-in-one-file',
    'each change writes the whole state to a new file and renames it',
    [['this.#changes.push(change);', 'this.#rewrite = true;']],
  ),
  defineVariant(
    'one-change-per-fsync',
    'no group commit: each change has a write and an fsync of its own',
    [
      [
        'const position = this.#addedCount;\n        const changes = this.#changes;\n        this.#changes = [];',
        'const position = this.#rewrite ? this.#addedCount : this.#durableCount + 1;\n        const changes = this.#rewrite ? this.#changes.splice(0) : this.#changes.splice(0, 1);',
      ],
    ],
  ),
  defineVariant('batches-for-5-ms', 'changes within five milliseconds share an fsync', [
    [
      'await null; // Batches',
      'await new Promise((resolve) => setTimeout(resolve, 5)); // Batches',
    ],
  ]),
  defineVariant(
    'pipelining',
    'entries are sent as they come; after a refusal, one message at a time again',
    [
      [
        '  round: number;\n}\n\ninterface Read',
        '  round: number;\n  pipelined?: boolean;\n}\n\ninterface Read',
      ],
      [
        HAS_INFLIGHT,
        'const hasInflight = !follower.pipelined && performance.now() - follower.sentMs < RESEND_MS;',
      ],
      [
        "const call = this.#node.call(follower.id, 'appendEntries', args, { timeoutMs: RPC_TIMEOUT_MS });",
        "const call = this.#node.call(follower.id, 'appendEntries', args, { timeoutMs: RESEND_MS });\n    if (follower.pipelined) follower.nextIndex = prevLogIndex + args.entries.length + 1;\n    call.catch(() => {\n      follower.pipelined = false;\n      follower.nextIndex = follower.matchIndex + 1;\n    });",
      ],
      [
        'if (reply.success) this.#recordMatch(follower, prevLogIndex + args.entries.length);\n      else if (prevLogIndex > follower.matchIndex) this',
        'if (reply.success) {\n        follower.pipelined = true;\n        this.#recordMatch(follower, prevLogIndex + args.entries.length);\n      } else if (prevLogIndex > follower.matchIndex && follower.pipelined) {\n        follower.pipelined = false;\n        follower.nextIndex = follower.matchIndex + 1;\n      } else if (prevLogIndex > follower.matchIndex) this',
      ],
    ],
  ),
  defineVariant('one-call-at-a-time', 'heartbeats, too, wait for the reply to what is under way', [
    [
      'if (!isHeartbeat && (hasInflight || follower.nextIndex > lastIndex)) return;',
      'if (hasInflight || (!isHeartbeat && follower.nextIndex > lastIndex)) return;',
    ],
    ['if (carriesLog) follower.sentMs = sentMs;', 'follower.sentMs = sentMs;'],
    [
      'if (carriesLog && follower.sentMs === sentMs) follower.sentMs',
      'if (follower.sentMs === sentMs) follower.sentMs',
    ],
  ]),
  defineVariant(
    'one-entry-per-message',
    'an AppendEntries carries one entry',
    [['const ENTRIES_PER_MESSAGE_MAX = 200;', 'const ENTRIES_PER_MESSAGE_MAX = 1;']],
    { B6: 'at most 100 AppendEntries to catch up' },
  ),
  defineVariant('resends-after-60-ms', 'what is not acknowledged within 60 ms is sent again', [
    ['const RESEND_MS = 120;', 'const RESEND_MS = 60;'],
  ]),
  defineVariant('resends-after-1-s', 'a call is given up only after a second', [
    ['const RESEND_MS = 120;', 'const RESEND_MS = 1000;'],
  ]),
  defineVariant('mutex', 'handlers run one after the other, each to completion', [
    [
      "node.serve('requestVote', (args) => this.#onRequestVote(args));",
      "let last: Promise<unknown> = Promise.resolve();\n    const lock = <T>(run: () => Promise<T>): Promise<T> => {\n      const mine = last.then(run);\n      last = mine.catch(() => {});\n      return mine;\n    };\n    node.serve('requestVote', (args) => lock(() => this.#onRequestVote(args)));",
    ],
    [
      "node.serve('preVote', (args) => this.#onPreVote(args));",
      "node.serve('preVote', (args) => lock(() => this.#onPreVote(args)));",
    ],
    [
      "node.serve('appendEntries', (args) => this.#onAppendEntries(args));",
      "node.serve('appendEntries', (args) => lock(() => this.#onAppendEntries(args)));",
    ],
    [
      "node.serve('installSnapshot', (args) => this.#onInstallSnapshot(args));",
      "node.serve('installSnapshot', (args) => lock(() => this.#onInstallSnapshot(args)));",
    ],
  ]),
  defineVariant(
    'refuses-at-once',
    'a refusal in a known term promises nothing, and awaits no disk',
    [
      [
        'await this.#ready;\n    let reply: AppendReply',
        'await this.#ready;\n    if (args.term < this.#term) return { term: this.#term, success: false };\n    let reply: AppendReply',
      ],
      [
        'await this.#ready;\n    if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        'await this.#ready;\n    if (args.term < this.#term) return { term: this.#term, voteGranted: false };\n    if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
      ],
      [
        'const reply = { term: this.#term, voteGranted };\n    await this.#journal.sync();\n    return reply;\n  }\n\n  /** Is the',
        'return { term: this.#term, voteGranted };\n  }\n\n  /** Is the',
      ],
    ],
  ),
  defineVariant('silent-to-the-past', 'candidates of an older term get no answer at all', [
    [
      'await this.#ready;\n    if (args.term > this.#term) this.#becomeFollower(args.term);',
      'await this.#ready;\n    if (args.term < this.#term) return new Promise(() => {});\n    if (args.term > this.#term) this.#becomeFollower(args.term);',
    ],
  ]),
  defineVariant(
    'asks-while-writing',
    'asks for votes while writing its own, which counts once written',
    [
      [
        "await this.#journal.sync(); // A vote for oneself is a vote: forgotten, it could be given twice.\n    if (this.#term !== term || this.#role !== 'candidate') return;\n\n    await this.#collectVotes('requestVote', term);",
        "await Promise.all([this.#journal.sync(), this.#collectVotes('requestVote', term)]);",
      ],
    ],
  ),
  defineVariant(
    'tells-commit-at-once',
    'followers hear of a commit at once, not with the next heartbeat',
    [
      [
        'this.#advanceCommit(index);\n    this.#answerReads();',
        'this.#advanceCommit(index);\n    this.#answerReads();\n    const { term } = { term: this.#term };\n    void Promise.resolve().then(() => {\n      if (this.#isLeaderOf(term)) this.#heartbeat();\n    });',
      ],
    ],
  ),
  defineVariant(
    'backs-off-by-index',
    'after a refusal nextIndex is what the follower says, without terms',
    [['if (conflictTerm !== undefined) {', 'if (conflictTerm === -1) {']],
  ),
  defineVariant(
    'backs-off-to-commit',
    'after a refusal everything after the commitIndex is sent again',
    [
      ['let conflictIndex = prevLogIndex;', 'let conflictIndex = this.#commitIndex + 1;'],
      [
        'while (this.#log.entry(conflictIndex - 1)?.term === conflictTerm) conflictIndex -= 1;\n      return { term, success: false, conflictIndex, conflictTerm };',
        'return { term, success: false, conflictIndex };',
      ],
    ],
  ),
  defineVariant(
    'backs-off-doubling',
    'nextIndex goes back in doubling steps, unaided by the follower',
    [
      [
        'let next = conflictIndex;\n    if (conflictTerm !== undefined) {',
        'const state = follower as Follower & { step?: number };\n    state.step = (state.step ?? 1) * 2;\n    let next = Math.max(1, prevLogIndex - state.step);\n    if (conflictTerm === -1) {',
      ],
    ],
  ),
  defineVariant(
    'writes-before-sending',
    'the leader sends an entry only when its own disk has it',
    [
      [
        'void Promise.resolve().then(() => {\n      if (!this.#isLeaderOf(term)) return;\n      for (const follower',
        'void this.#journal.sync().then(() => {\n      if (!this.#isLeaderOf(term)) return;\n      for (const follower',
      ],
    ],
  ),
  defineVariant('applies-later', 'entries are applied in a loop of their own', [
    [
      'while (this.#lastApplied < this.#commitIndex) {',
      'setTimeout(() => this.#applyAll(), 1);\n  }\n\n  #applyAll(): void {\n    while (this.#lastApplied < this.#commitIndex) {\n      if (this.#lastApplied < this.#log.snapshot.index) return;',
    ],
  ]),
  defineVariant(
    'candidate-while-asking',
    'shows itself as a candidate while it asks for pre-votes',
    [
      [PRE_VOTE, `this.#role = 'candidate';\n    ${PRE_VOTE}`],
      [
        "if (this.#term !== oldTerm || this.#role === 'leader') return;\n    if (this.#hasLiveLeader() || this.#halted) return;",
        "if (this.#term !== oldTerm || this.#role !== 'candidate') return;\n    if (this.#hasLiveLeader() || this.#halted) return;",
      ],
    ],
  ),
  defineVariant(
    'commit-bounded-by-match',
    'a follower is told no commitIndex beyond what it holds',
    [
      [
        'leaderCommit: this.#commitIndex,',
        'leaderCommit: Math.min(this.#commitIndex, Math.max(follower.matchIndex, prevLogIndex)),',
      ],
    ],
  ),
  defineVariant('asks-again', 'votes that do not come are asked for again', [
    [
      'const args: RequestVoteArgs = {\n      term,',
      "if (method === 'requestVote') {\n      setTimeout(() => {\n        if (this.#term === term && this.#role === 'candidate') void this.#collectVotes(method, term).then(() => {});\n      }, 70);\n    }\n    const args: RequestVoteArgs = {\n      term,",
    ],
  ]),
  defineVariant(
    'journal-kept-at-boot',
    'a journal without a broken line is kept, not written anew',
    [
      [
        'const broken = lines.indexOf(undefined);',
        "const broken = lines.indexOf(undefined);\n    this.isWhole = text.endsWith('\\n');",
      ],
      [
        '  async read(): Promise<Change[]> {',
        '  isWhole = false;\n  async read(): Promise<Change[]> {',
      ],
      [
        'this.#journal.rewrite();\n    await this.#journal.sync();\n    this.#durableSnapshotIndex',
        'if (!this.#journal.isWhole) this.#journal.rewrite();\n    await this.#journal.sync();\n    this.#durableSnapshotIndex',
      ],
    ],
  ),
  defineVariant(
    'two-stage-timer',
    'the random part of the timeout begins when the fixed one is over',
    [
      [
        'const delayMs = ELECTION_MS_MIN + Math.random() * (ELECTION_MS_MAX - ELECTION_MS_MIN);\n    this.#electionTimer = setTimeout(() => void this.#campaign(), delayMs);',
        'this.#electionTimer = setTimeout(() => {\n      const delayMs = Math.random() * (ELECTION_MS_MAX - ELECTION_MS_MIN);\n      this.#electionTimer = setTimeout(() => void this.#campaign(), delayMs);\n    }, ELECTION_MS_MIN);',
      ],
    ],
  ),
  {
    name: 'independent',
    what: 'Pipelines its batches, reorders them on the follower, and keeps all persistent state in one checksummed journal.',
    edit: [
      {
        file: 'raft.ts',
        find: '',
        replace:
          "export * from './alternatives/independent/raft.ts';\nexport { default } from './alternatives/independent/raft.ts';",
      },
    ],
  },
  defineVariant('strict', 'throws when the grader breaks a promise of the contract', [
    [
      '  async start(): Promise<void> {',
      "  #isStarted = false;\n  async start(): Promise<void> {\n    if (this.#isStarted) throw new Error('start is called twice');\n    this.#isStarted = true;",
    ],
    [
      '  propose(command: Command): Proposal {',
      "  propose(command: Command): Proposal {\n    if (!this.#isStarted) throw new Error('propose is called before start');\n    if (typeof command !== 'string') throw new Error('a command is no string');",
    ],
    [
      '  snapshot(index: LogIndex, data: string): void {',
      "  snapshot(index: LogIndex, data: string): void {\n    if (typeof data !== 'string') throw new Error('a snapshot is no string');\n    if (index < 1 || index > this.#lastApplied) throw new Error('snapshot of an index that is not applied');",
    ],
  ]),
  defineVariant(
    'lazy-snapshots',
    'writes a snapshot 900 ms after it has compacted its log in memory',
    [
      [
        '    this.#log.compact({ index, term, data });\n    this.#journal.rewrite();\n  }',
        '    this.#log.compact({ index, term, data });\n    setTimeout(() => this.#journal.rewrite(), 900);\n  }',
      ],
    ],
  ),
  defineVariant('pings', 'the leader also calls an RPC of its own, without arguments or a result', [
    [
      "    node.serve('preVote',",
      `    node.serve('ping', () => this.#ready);
    setInterval(() => {
      if (this.#isLeaderOf(this.#term)) for (const peer of node.peers) node.call(peer, 'ping').catch(() => {});
    }, 200);
    node.serve('preVote',`,
    ],
  ]),
  {
    name: 'snapshots-only-300-ms',
    what: 'calls time out after 300 ms, and a follower behind the snapshot gets only InstallSnapshot',
    edit: [
      {
        file: 'raft.ts',
        find: 'const RPC_TIMEOUT_MS = 1000;',
        replace: 'const RPC_TIMEOUT_MS = 300;',
      },
      {
        file: 'raft.ts',
        find: 'if (!hasInflight && follower.nextIndex <= snapshot.index) {\n      this.#sendSnapshot(follower);',
        replace:
          'if (follower.nextIndex <= snapshot.index) {\n      if (!hasInflight) this.#sendSnapshot(follower);',
      },
    ],
  },
  {
    name: 'snapshots-only-500-ms',
    what: 'calls time out after 500 ms, and a follower behind the snapshot gets only InstallSnapshot',
    edit: [
      {
        file: 'raft.ts',
        find: 'const RPC_TIMEOUT_MS = 1000;',
        replace: 'const RPC_TIMEOUT_MS = 500;',
      },
      {
        file: 'raft.ts',
        find: 'if (!hasInflight && follower.nextIndex <= snapshot.index) {\n      this.#sendSnapshot(follower);',
        replace:
          'if (follower.nextIndex <= snapshot.index) {\n      if (!hasInflight) this.#sendSnapshot(follower);',
      },
    ],
  },
  {
    name: 'one-call-no-pre-vote',
    mayFail: { ...NO_PRE_VOTE, E2: 'check-quorum is what part E asks for' },
    what: 'neither pre-vote nor check-quorum; one call at a time to each follower, which times out after 500 ms',
    edit: [
      { file: 'raft.ts', find: "await this.#collectVotes('preVote', oldTerm + 1);", replace: '' },
      {
        file: 'raft.ts',
        find: 'if (performance.now() - lastContactMs > QUORUM_TIMEOUT_MS) this.#becomeFollower(this.#term);\n    else this.#heartbeat();',
        replace: 'void lastContactMs;\n    this.#heartbeat();',
      },
      {
        file: 'raft.ts',
        find: 'const RESEND_MS = 120;\nconst RPC_TIMEOUT_MS = 1000;',
        replace: 'const RESEND_MS = 500;\nconst RPC_TIMEOUT_MS = 500;',
      },
      {
        file: 'raft.ts',
        find: 'if (!isHeartbeat && (hasInflight || follower.nextIndex > lastIndex)) return;',
        replace: 'if (hasInflight || (!isHeartbeat && follower.nextIndex > lastIndex)) return;',
      },
      {
        file: 'raft.ts',
        find: 'if (carriesLog) follower.sentMs = sentMs;',
        replace: 'follower.sentMs = sentMs;',
      },
      {
        file: 'raft.ts',
        find: 'if (carriesLog && follower.sentMs === sentMs) follower.sentMs',
        replace: 'if (follower.sentMs === sentMs) follower.sentMs',
      },
    ],
  },
  {
    name: 'frequent-beats-slow-elections',
    what: 'heartbeats every 25 ms, election timeouts of 300\u2013600 ms, and check-quorum after a second',
    edit: [
      {
        file: 'raft.ts',
        find: 'const HEARTBEAT_MS = 50;\nconst ELECTION_MS_MIN = 150;\nconst ELECTION_MS_MAX = 300;',
        replace:
          'const HEARTBEAT_MS = 25;\nconst ELECTION_MS_MIN = 300;\nconst ELECTION_MS_MAX = 600;',
      },
      {
        file: 'raft.ts',
        find: 'const QUORUM_TIMEOUT_MS = 500;',
        replace: 'const QUORUM_TIMEOUT_MS = 1000;',
      },
    ],
  },
  {
    name: 'queued-fsync-per-change',
    what: 'each change queues its own append and fsync at once, and a follower applies only what is durable',
    edit: [
      {
        file: 'raft.ts',
        find: '  #flushing = false;\n',
        replace:
          '  #flushing = false;\n  #queuedCount = 0;\n  #lineNumber = 0;\n  #hasFailed = false;\n',
      },
      {
        file: 'raft.ts',
        find: "const lines = text.split('\\n').map(decode);",
        replace:
          "// A failed fsync may leave a gap. Nothing after it was acknowledged.\n    const lines: (Change[] | undefined)[] = [];\n    for (const line of text.split('\\n')) {\n      const prefix = lines.length + ' ';\n      lines.push(line.startsWith(prefix) ? decode(line.slice(prefix.length)) : undefined);\n      if (lines.at(-1) === undefined) break;\n    }",
      },
      {
        file: 'raft.ts',
        find: 'while (this.#durableCount < this.#addedCount) {',
        replace:
          'while (!this.#hasFailed && this.#queuedCount < this.#addedCount) {\n        this.#queuedCount = this.#addedCount;',
      },
      {
        file: 'raft.ts',
        find: 'await this.#writeState(JOURNAL_NEXT);',
        replace:
          "this.#lineNumber = 0;\n          await this.#disk.write(JOURNAL_NEXT, '0 ' + encode(this.#state()));",
      },
      {
        file: 'raft.ts',
        find: '          await this.#disk.append(JOURNAL, encode(changes));\n          await this.#disk.fsync(JOURNAL);\n        }\n        this.#durableCount = position;\n        while (this.#waiters[0] && this.#waiters[0].position <= position) {\n          this.#waiters.shift()?.resolve();\n        }\n',
        replace:
          "          const operations = changes.flatMap((change) => [\n            this.#disk.append(JOURNAL, ++this.#lineNumber + ' ' + encode([change])),\n            this.#disk.fsync(JOURNAL),\n          ]);\n          Promise.all(operations).then(\n            () => this.#markDurable(position),\n            (error) => {\n              this.#hasFailed = true;\n              this.#onFailure(error);\n            },\n          );\n          continue;\n        }\n        this.#markDurable(position);\n",
      },
      {
        file: 'raft.ts',
        find: '  async #flush(): Promise<void> {',
        replace:
          '  #markDurable(position: number): void {\n    if (this.#hasFailed) return;\n    this.#durableCount = position;\n    while (this.#waiters[0] && this.#waiters[0].position <= position) this.#waiters.shift()?.resolve();\n  }\n\n  async #flush(): Promise<void> {',
      },
      {
        file: 'raft.ts',
        find: 'this.#advanceCommit(Math.min(leaderCommit, prevLogIndex + entries.length));',
        replace:
          'void this.#journal.sync().then(() => {\n      if (this.#term === term) this.#advanceCommit(Math.min(leaderCommit, prevLogIndex + entries.length));\n    });',
      },
    ],
  },
];

export default variants;

/** The variants for a lab that `uses` this one, whose edits name files from its own folder. */
export const variantsAsDependency = variants.map(
  ({ name, what, edit }): Variant => ({
    name: `on-${name}`,
    what,
    edit: edit.map((change) => ({ ...change, file: `../raft/${change.file}` })),
  }),
);
