/**
 * Mutants: bugs from real students and real systems, planted in the reference solution. Each must
 * be killed by the scenario that it names, which proves that the scenario can fail. The ids follow
 * the course notes: E election, R replication, S snapshots.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const raft = mutantsIn('raft.ts');
const independentRaft = mutantsIn('alternatives/independent/raft.ts');
const independentProgress = mutantsIn('alternatives/independent/progress.ts');
const independentLog = mutantsIn('alternatives/independent/log.ts');
const independentLeader = mutantsIn('alternatives/independent/leader.ts');
const independentJournal = mutantsIn('alternatives/independent/journal.ts');

const editsOf = (variant: string) => variants.find(({ name }) => name === variant)?.edit ?? [];
const USE_INDEPENDENT_SOLUTION = editsOf('independent');

export default defineMutants([
  // ── What a node says of itself ──────────────────────────────────────────────────────────────
  raft('inspect-frozen', {
    bug: 'inspect shows the term of a leader; a follower is in term 0, whatever it has heard.',
    killedBy: 'A1',
    find: 'return {\n      role: this.#role,\n      term: this.#term,',
    replace:
      'return {\n      role: this.#role,\n      term: this.#role === "leader" ? this.#term : 0,',
  }),

  // ── Elections ───────────────────────────────────────────────────────────────────────────────
  raft('vote-not-persisted', {
    id: 'E01',
    bug: 'The vote is kept in memory only: a crash forgets it, and the node votes again.',
    killedBy: 'C5',
    find: 'if (this.#votedFor === null) this.#setTerm(this.#term, args.candidateId);',
    replace: 'this.#votedFor = args.candidateId;',
  }),
  raft('vote-saved-with-a-new-term-only', {
    bug: 'A vote is written only if the same request has also raised the term.',
    killedBy: 'C5',
    edit: [
      {
        find: 'if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        replace:
          'const isNewTerm = args.term > this.#term;\n    if (isNewTerm) this.#becomeFollower(args.term);\n    const voteGranted',
      },
      {
        find: 'if (this.#votedFor === null) this.#setTerm(this.#term, args.candidateId);',
        replace:
          'if (isNewTerm) this.#setTerm(this.#term, args.candidateId);\n      this.#votedFor = args.candidateId;',
      },
    ],
  }),
  raft('votes-counted-only-on-replies', {
    bug: 'A candidate looks for a majority only when a reply has come.',
    killedBy: 'B16',
    find: '      if (votes >= this.#majority) resolve();\n      for',
    replace: '      for',
  }),
  raft('vote-replied-before-durable', {
    id: 'E04',
    bug: 'The reply grants the vote while the vote is still being written.',
    killedBy: 'C1',
    find: 'const reply = { term: this.#term, voteGranted };\n    await this.#journal.sync();\n    return reply;\n  }\n\n  /** Would this',
    replace: 'return { term: this.#term, voteGranted };\n  }\n\n  /** Would this',
  }),
  raft('vote-forgotten-on-append', {
    id: 'E05',
    bug: 'Every AppendEntries sets votedFor back to null, even in the same term.',
    killedBy: 'A7',
    common: true,
    find: '    this.#becomeFollower(term);\n    this.#leaderHeardMs',
    replace: '    this.#becomeFollower(term);\n    this.#votedFor = null;\n    this.#leaderHeardMs',
  }),
  raft('no-up-to-date-check', {
    id: 'E07',
    bug: 'A vote is given without looking at the logs.',
    killedBy: 'B7',
    find: 'return args.lastLogTerm === this.#log.lastTerm\n      ? args.lastLogIndex >= this.#log.lastIndex\n      : args.lastLogTerm > this.#log.lastTerm;',
    replace: 'return args.lastLogIndex >= 0;',
  }),
  raft('up-to-date-by-length', {
    id: 'E08',
    bug: 'The longer log wins, whatever the term of its last entry.',
    killedBy: 'B7',
    common: true,
    find: 'return args.lastLogTerm === this.#log.lastTerm\n      ? args.lastLogIndex >= this.#log.lastIndex\n      : args.lastLogTerm > this.#log.lastTerm;',
    replace: 'return args.lastLogIndex >= this.#log.lastIndex;',
  }),
  raft('equal-logs-refused', {
    id: 'E10',
    bug: 'A candidate whose log is only equally up to date is refused.',
    killedBy: 'A1',
    find: '? args.lastLogIndex >= this.#log.lastIndex',
    replace: '? args.lastLogIndex > this.#log.lastIndex',
  }),
  raft('stale-votes-counted', {
    id: 'E11',
    bug: 'A candidate becomes leader without asking whether it is still a candidate in that term.',
    killedBy: 'A7',
    common: true,
    find: "await this.#collectVotes('requestVote', term);\n    if (this.#term !== term || this.#role !== 'candidate') return;",
    replace: "await this.#collectVotes('requestVote', term);",
  }),
  raft('stale-votes-behind-a-short-timeout', {
    id: 'E11',
    bug: 'A candidate does not check its term after a vote, and trusts in a timeout of 100 ms. But it asks only once its own vote is saved.',
    killedBy: 'A7',
    edit: [
      {
        find: "await this.#collectVotes('requestVote', term);\n    if (this.#term !== term || this.#role !== 'candidate') return;",
        replace:
          "await this.#collectVotes('requestVote', term);\n    if (this.#role !== 'candidate') return;",
      },
      {
        find: 'method, args, { timeoutMs: RPC_TIMEOUT_MS }).then(',
        replace: 'method, args, { timeoutMs: 100 }).then(',
      },
    ],
  }),
  independentRaft('votes-in-an-older-term', {
    bug: 'A node that hears no leader grants a RequestVote of an older term.',
    killedBy: 'A7',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'args.term === term && canVote', replace: 'canVote' },
    ],
  }),
  raft('half-is-a-majority', {
    id: 'E14',
    bug: 'The majority is computed as half of the nodes.',
    killedBy: 'A5',
    find: 'Math.floor((node.peers.length + 1) / 2) + 1',
    replace: 'Math.floor((node.peers.length + 2) / 2)',
  }),
  raft('same-timeout-for-all', {
    id: 'E19',
    bug: 'The election timeout is not random: candidates split the vote forever.',
    killedBy: 'A1',
    common: true,
    find: 'ELECTION_MS_MIN + Math.random() * (ELECTION_MS_MAX - ELECTION_MS_MIN)',
    replace: 'ELECTION_MS_MIN',
  }),
  raft('higher-term-in-reply-ignored', {
    id: 'E20',
    bug: 'A leader does not look at the term in a reply.',
    killedBy: 'B7',
    find: 'clearInFlight();\n      if (reply.term > this.#term) this.#becomeFollower(reply.term);',
    replace: 'clearInFlight();',
  }),
  raft('pre-vote-ignores-leader', {
    id: 'E24',
    bug: 'A node that hears the leader grants a pre-vote all the same.',
    killedBy: 'E3',
    find: "this.#role !== 'leader' &&\n      !this.#hasLiveLeader() &&",
    replace: "this.#role !== 'leader' &&",
  }),
  raft('no-pre-vote', {
    bug: 'The term is raised at once, without asking whether the election could be won.',
    killedBy: 'E1',
    find: "await this.#collectVotes('preVote', oldTerm + 1);",
    replace: '',
  }),
  raft('no-check-quorum', {
    id: 'E25',
    bug: 'A leader that hears nobody stays leader.',
    killedBy: 'E2',
    find: 'if (performance.now() - lastContactMs > QUORUM_TIMEOUT_MS) this.#becomeFollower(this.#term);\n    else this.#heartbeat();',
    replace: 'void lastContactMs;\n    this.#heartbeat();',
  }),
  raft('term-not-persisted', {
    id: 'E02',
    bug: 'A higher term that is seen in a message is kept in memory only.',
    killedBy: 'C14',
    find: 'if (term > this.#term) this.#setTerm(term, null);',
    replace:
      'if (term > this.#term) {\n      this.#term = term;\n      this.#votedFor = null;\n    }',
  }),
  raft('term-saved-with-a-vote-only', {
    bug: 'A new term reaches the disk only together with a vote.',
    killedBy: 'C14',
    common: true,
    find: 'this.#votedFor = votedFor;\n    this.#journal.add(',
    replace: 'this.#votedFor = votedFor;\n    if (votedFor !== null) this.#journal.add(',
  }),
  raft('deaf-to-refused-pre-votes', {
    bug: 'A node learns nothing from the term in the reply to a pre-vote.',
    killedBy: 'E9',
    common: true,
    find: 'if (reply.term > this.#term) this.#becomeFollower(reply.term);\n            if (reply.voteGranted) votes += 1;',
    replace:
      "if (method !== 'preVote' && reply.term > this.#term) this.#becomeFollower(reply.term);\n            if (reply.voteGranted) votes += 1;",
  }),
  raft('any-number-of-votes', {
    bug: 'A node votes for every candidate that asks.',
    killedBy: 'A7',
    find: '(this.#votedFor === null || this.#votedFor === args.candidateId) &&',
    replace: '',
  }),
  raft('timer-not-reset-by-heartbeat', {
    bug: 'AppendEntries does not reset the election timer.',
    killedBy: 'A2',
    common: true,
    find: 'this.#leaderHeardMs = performance.now();\n    this.#resetElectionTimer();',
    replace: '',
  }),
  raft('vote-forgotten-on-stepping-down', {
    id: 'E06',
    bug: 'A candidate that hears of the leader of its own term forgets that it has voted for itself.',
    killedBy: 'A9',
    find: 'if (term > this.#term) this.#setTerm(term, null);',
    replace: "if (term > this.#term || this.#role === 'candidate') this.#setTerm(term, null);",
  }),
  independentRaft('beaten-candidate-forgets-vote', {
    bug: 'A candidate that steps down in its own term clears its vote, and gives it when the leader is silent.',
    killedBy: 'A9',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (term > this.#hardState.term) this.#setHardState(',
        replace: 'if (term > this.#hardState.term || this.#isCandidate) this.#setHardState(',
      },
    ],
  }),
  raft('own-vote-counted-before-durable', {
    id: 'E02',
    bug: 'A candidate asks for votes and counts its own while that is still being written.',
    killedBy: 'C10',
    find: 'await this.#journal.sync(); // A vote for oneself',
    replace: '// A vote for oneself',
  }),
  raft('campaigns-in-a-newer-term', {
    id: 'E13',
    bug: 'The term may change while a candidate writes its vote; it then asks for votes in the new one.',
    killedBy: 'C12',
    find: "if (this.#term !== term || this.#role !== 'candidate') return;\n\n    await this.#collectVotes('requestVote', term);\n    if (this.#term !== term || this.#role !== 'candidate') return;",
    replace:
      "const now = this.#term;\n    await this.#collectVotes('requestVote', now);\n    if (this.#term !== now) return;",
  }),
  raft('timer-reset-by-refused-requests', {
    id: 'E15',
    bug: 'Any request for a vote resets the election timer, even one that is refused.',
    killedBy: 'B14',
    edit: [
      {
        find: 'if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        replace:
          'this.#resetElectionTimer();\n    if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
      },
      {
        find: 'await this.#ready;\n    const voteGranted',
        replace: 'await this.#ready;\n    this.#resetElectionTimer();\n    const voteGranted',
      },
    ],
  }),
  raft('timer-not-reset-by-a-vote', {
    id: 'E17',
    bug: 'Granting a vote does not reset the election timer.',
    equivalent:
      'the heartbeat of the new leader comes a round trip later and resets the timer; at worst another election follows, within every limit',
    killedBy: '',
    find: 'this.#setTerm(this.#term, args.candidateId);\n      this.#resetElectionTimer();',
    replace: 'this.#setTerm(this.#term, args.candidateId);',
  }),
  raft('term-adopted-with-a-vote-only', {
    id: 'E21',
    bug: 'No pre-vote, and a higher term in a request for a vote is adopted only if the vote can be given.',
    killedBy: 'B14',
    edit: [
      { find: "await this.#collectVotes('preVote', oldTerm + 1);", replace: '' },
      {
        find: 'if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        replace:
          'if (args.term > this.#term && this.#isUpToDate(args)) this.#becomeFollower(args.term);\n    const voteGranted',
      },
    ],
  }),
  raft('pre-vote-ignores-log', {
    id: 'E24',
    bug: 'A pre-vote is given without looking at the logs.',
    killedBy: 'E8',
    find: '!this.#hasLiveLeader() &&\n      this.#isUpToDate(args);',
    replace: '!this.#hasLiveLeader();',
  }),
  raft('pre-vote-raises-term', {
    id: 'E24',
    bug: 'A node that is asked for a pre-vote adopts the term that the request names.',
    killedBy: 'E1',
    find: 'await this.#ready;\n    const voteGranted',
    replace:
      'await this.#ready;\n    if (args.term > this.#term) this.#becomeFollower(args.term - 1);\n    if (args.term > this.#term) this.#setTerm(args.term, null);\n    const voteGranted',
  }),
  raft('candidate-does-not-yield', {
    bug: 'A candidate goes on when it hears of a leader of its own term.',
    killedBy: 'A1',
    find: "    this.#role = 'follower';\n  }",
    replace: "    if (this.#role !== 'candidate') this.#role = 'follower';\n  }",
  }),
  raft('answers-before-recovery', {
    bug: 'Requests are answered while the disk is still being read.',
    killedBy: 'C5',
    edit: [
      {
        find: 'await this.#ready;\n    if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
        replace:
          'if (args.term > this.#term) this.#becomeFollower(args.term);\n    const voteGranted',
      },
      { find: 'await this.#ready;\n    let reply: AppendReply', replace: 'let reply: AppendReply' },
    ],
  }),
  raft('old-terms-keep-calm', {
    bug: 'An AppendEntries of an older term resets the election timer, and the old leader does not notice that nobody answers.',
    killedBy: 'A10',
    common: true,
    edit: [
      {
        find: 'let reply: AppendReply = { term: this.#term, success: false };',
        replace:
          'this.#leaderHeardMs = performance.now();\n    this.#resetElectionTimer();\n    let reply: AppendReply = { term: this.#term, success: false };',
      },
      {
        find: 'if (performance.now() - lastContactMs > QUORUM_TIMEOUT_MS) this.#becomeFollower(this.#term);\n    else this.#heartbeat();',
        replace: 'void lastContactMs;\n    this.#heartbeat();',
      },
    ],
  }),
  raft('wall-clock-for-leader-heard', {
    bug: 'Whether a leader was heard lately is worked out with Date.now(), which can be set back.',
    killedBy: 'A11',
    common: true,
    edit: [
      {
        find: 'this.#leaderHeardMs = performance.now();',
        replace: 'this.#leaderHeardMs = Date.now();',
      },
      {
        find: 'return performance.now() - this.#leaderHeardMs < ELECTION_MS_MIN;',
        replace: 'return Date.now() - this.#leaderHeardMs < ELECTION_MS_MIN;',
      },
    ],
  }),
  raft('wall-clock-for-quorum', {
    bug: 'A leader works out with Date.now() how long it has heard nobody: when its clock is set, it resigns.',
    killedBy: 'A11',
    edit: [
      {
        find: 'if (performance.now() - lastContactMs > QUORUM_TIMEOUT_MS) this.#becomeFollower(this.#term);',
        replace:
          'if (Date.now() - lastContactMs > QUORUM_TIMEOUT_MS) this.#becomeFollower(this.#term);',
      },
      {
        find: '      sentMs: Number.NEGATIVE_INFINITY,\n      lastContactMs: performance.now(),',
        replace: '      sentMs: Number.NEGATIVE_INFINITY,\n      lastContactMs: Date.now(),',
      },
      {
        find: 'follower.lastContactMs = performance.now();',
        replace: 'follower.lastContactMs = Date.now();',
      },
    ],
  }),
  raft('one-peer-two-votes', {
    bug: 'Each peer is asked twice, and both of its votes count.',
    killedBy: 'A4',
    find: 'let votes = 1;\n      if (votes >= this.#majority) resolve();\n      for (const peer of this.#node.peers) {',
    replace:
      'let votes = 1;\n      if (votes >= this.#majority) resolve();\n      for (const peer of [...this.#node.peers, ...this.#node.peers]) {',
  }),
  raft('one-campaign-only', {
    bug: 'A node whose campaign fails does not try again.',
    killedBy: 'A4',
    edit: [
      {
        find: '    this.#resetElectionTimer(); // A campaign that comes to nothing is followed by another.\n',
        replace: '',
      },
      {
        find: '    this.#resetElectionTimer();\n    await this.#journal.sync(); // A vote',
        replace: '    await this.#journal.sync(); // A vote',
      },
    ],
  }),
  raft('heartbeat-in-a-term-of-another', {
    bug: 'A heartbeat is sent a moment after the check for leadership, in the term of that moment: perhaps that of another leader.',
    killedBy: 'A13',
    find: 'for (const follower of this.#followers) this.#replicate(follower, true);',
    replace:
      'const followers = this.#followers;\n    setTimeout(() => {\n      for (const follower of followers) this.#replicate(follower, true);\n    }, 1);',
  }),
  raft('vote-by-commit-index', {
    bug: 'A voter compares the candidate’s last index with its own commitIndex.',
    killedBy: 'C2',
    find: '? args.lastLogIndex >= this.#log.lastIndex',
    replace: '? args.lastLogIndex >= this.#commitIndex',
  }),
  raft('vote-lost-in-new-journal', {
    bug: 'The journal that is written at each boot holds the term, but not the vote.',
    killedBy: 'C5',
    find: "{ kind: 'term', term: this.#term, votedFor: this.#votedFor },",
    replace: "{ kind: 'term', term: this.#term, votedFor: null },",
  }),
  raft('leader-grants-pre-votes', {
    bug: 'A leader that is asked for a pre-vote looks at the logs only, and says yes.',
    killedBy: 'E11',
    find: "args.term > this.#term &&\n      this.#role !== 'leader' &&",
    replace: 'args.term > this.#term &&',
  }),
  raft('quorum-is-everybody', {
    bug: 'A leader resigns when it has not heard one of its followers for a while.',
    killedBy: 'E1',
    find: 'const lastContactMs = this.#quorumValue(Number.POSITIVE_INFINITY, (peer) => peer.lastContactMs);',
    replace:
      'const lastContactMs = Math.min(...this.#followers.map((peer) => peer.lastContactMs));',
  }),
  raft('deposed-leader-has-no-timer', {
    bug: 'A leader that is deposed by a higher term in a reply does not start its election timer again.',
    killedBy: 'B4',
    find: '      this.#resetElectionTimer(); // A leader has none.\n',
    replace: '',
  }),
  raft('old-leader-gets-no-answer', {
    bug: 'AppendEntries of an older term is ignored. With pre-votes, nothing else tells its leader of the higher term.',
    killedBy: 'E9',
    find: 'await this.#ready;\n    let reply: AppendReply',
    replace:
      'await this.#ready;\n    if (args.term < this.#term) return new Promise(() => {});\n    let reply: AppendReply',
  }),
  raft('campaign-without-new-pre-vote', {
    bug: 'A candidate whose election has timed out begins the next term without a pre-vote.',
    killedBy: 'E9',
    find: "await this.#collectVotes('preVote', oldTerm + 1);",
    replace: "if (this.#role !== 'candidate') await this.#collectVotes('preVote', oldTerm + 1);",
  }),
  // ── Replication ─────────────────────────────────────────────────────────────────────────────
  raft('commits-old-term-entries', {
    id: 'R01',
    bug: 'An entry of an earlier term is committed as soon as a majority holds it (Figure 8).',
    killedBy: 'B4',
    common: true,
    isExample: true,
    find: 'if (index <= this.#commitIndex || this.#log.termAt(index) !== this.#term) return;',
    replace: 'if (index <= this.#commitIndex) return;',
  }),
  raft('truncates-without-conflict', {
    id: 'R02',
    bug: 'Every AppendEntries cuts the log after what it carries, even one that comes late.',
    killedBy: 'B8',
    common: true,
    find: 'return index > snapshot.index && this.#log.termAt(index) !== entry.term;',
    replace: 'return index > snapshot.index && index > this.#commitIndex;',
  }),
  raft('no-previous-entry-check', {
    id: 'R04',
    bug: 'A follower takes entries without comparing the one before them.',
    killedBy: 'B7',
    find: 'if (prevLogIndex >= snapshot.index && conflictTerm !== prevLogTerm) {',
    replace: 'if (prevLogIndex < 0) {',
  }),
  raft('match-index-from-next-index', {
    id: 'R06',
    bug: 'matchIndex is taken from the end of the log when the reply comes, not from what was sent.',
    killedBy: 'B11',
    common: true,
    find: 'this.#recordMatch(follower, prevLogIndex + args.entries.length)',
    replace: 'this.#recordMatch(follower, this.#log.lastIndex)',
  }),
  raft('heartbeats-every-10-ms', {
    bug: 'The leader sends a heartbeat every 10 ms.',
    killedBy: 'A14',
    find: 'const HEARTBEAT_MS = 50;',
    replace: 'const HEARTBEAT_MS = 10;',
  }),
  raft('one-save-for-each-change', {
    bug: 'Each change queues a save of the whole state, and saves that wait are never merged.',
    killedBy: 'C22',
    common: true,
    edit: [
      {
        find: 'const position = this.#addedCount;\n        const changes',
        replace: 'const position = this.#durableCount + 1;\n        const changes',
      },
      { find: 'if (this.#rewrite) {', replace: 'if (position > 0) {' },
    ],
  }),
  raft('one-step-back', {
    id: 'R12',
    bug: 'nextIndex goes back by one for each refusal.',
    killedBy: 'B6',
    common: true,
    find: 'let next = conflictIndex;\n    if (conflictTerm !== undefined) {',
    replace: 'let next = prevLogIndex;\n    if (conflictTerm === -1) {',
  }),
  raft('old-leader-heard', {
    id: 'R14',
    bug: 'AppendEntries of an older term is accepted.',
    killedBy: 'B5',
    find: 'if (args.term >= this.#term) {\n      this.#follow(args.term);\n      reply = this.#acceptEntries(args);',
    replace:
      'if (args.term >= 0) {\n      this.#follow(args.term);\n      reply = this.#acceptEntries(args);',
  }),
  raft('entries-acknowledged-before-durable', {
    id: 'R16',
    bug: 'A follower acknowledges entries while they are still being written.',
    killedBy: 'C1',
    common: true,
    find: 'await this.#journal.sync();\n    // A newer leader may',
    replace: '// A newer leader may',
  }),
  raft('leader-counts-itself-early', {
    id: 'R18',
    bug: 'The leader counts its own copy before its disk has it.',
    killedBy: 'C3',
    common: true,
    find: 'void this.#journal.sync().then(() => {\n      if (!this.#isLeaderOf(term)) return;\n      this.#durableIndex',
    replace:
      'void Promise.resolve().then(() => {\n      if (!this.#isLeaderOf(term)) return;\n      this.#durableIndex',
  }),
  raft('follower-commits-too-far', {
    bug: 'A follower commits up to the end of its own log, not to the last entry that the message speaks of.',
    killedBy: 'B17',
    common: true,
    find: 'this.#advanceCommit(Math.min(leaderCommit, prevLogIndex + entries.length));',
    replace: 'this.#advanceCommit(Math.min(leaderCommit, this.#log.lastIndex));',
  }),
  raft('heartbeat-truncates', {
    id: 'R03',
    bug: 'A heartbeat cuts the log after prevLogIndex.',
    killedBy: 'B8',
    find: '// Only a real conflict may cut the log',
    replace:
      'if (entries.length === 0 && prevLogIndex < lastIndex && prevLogIndex >= this.#commitIndex) {\n      this.#appendFrom(prevLogIndex + 1, []);\n    }\n    // Only a real conflict may cut the log',
  }),
  raft('leader-does-not-persist', {
    id: 'R17',
    bug: 'What is proposed to the leader is kept in its memory only.',
    killedBy: 'C3',
    find: 'this.#appendFrom(index, [{ term, command }]);',
    replace: 'this.#log.replaceFrom(index, [{ term, command }]);',
  }),
  raft('no-no-op-and-reads-at-once', {
    id: 'R24',
    bug: 'A new leader adds no entry of its own, and answers reads as if it had.',
    killedBy: 'E6',
    find: 'this.#noopIndex = this.#appendAsLeader(null);',
    replace: 'this.#noopIndex = 0;',
  }),
  raft('everything-sent-again', {
    id: 'R26',
    bug: 'Each proposal sends again all entries that are not acknowledged yet.',
    killedBy: 'B9',
    common: true,
    find: 'const hasInflight = performance.now() - follower.sentMs < RESEND_MS;',
    replace: 'const hasInflight = false;',
  }),
  raft('timeout-ends-the-wait-for-replies', {
    bug: 'Once an RPC has timed out, the node no longer waits for a reply before it sends again.',
    killedBy: 'C23',
    edit: [
      {
        find: 'const hasInflight = performance.now() - follower.sentMs < RESEND_MS;',
        replace:
          'const hasInflight = !this.#hasTimedOut && performance.now() - follower.sentMs < RESEND_MS;',
      },
      { find: '  #round = 0;\n', replace: '  #round = 0;\n  #hasTimedOut = false;\n' },
      { find: '}, clearInFlight);', replace: '}, () => { this.#hasTimedOut = true; });' },
    ],
  }),
  raft('flush-never-ends', {
    bug: 'The loop that writes the journal goes on when all is durable.',
    killedBy: 'A2',
    find: 'while (this.#durableCount < this.#addedCount) {',
    replace: 'while (this.#durableCount <= this.#addedCount) {',
  }),
  raft('back-off-to-the-same-place', {
    id: 'R11',
    bug: 'When the reply names a conflicting term, the leader tries the same place again.',
    killedBy: 'B6',
    find: 'if (this.#log.termAt(index) === conflictTerm) next = index + 1;',
    replace: 'next = prevLogIndex + 1;',
  }),
  raft('one-replica-too-few', {
    bug: 'An entry counts as committed when one node fewer than a majority holds it.',
    killedBy: 'B3',
    find: 'values[this.#majority - 1]',
    replace: 'values[this.#majority - 2]',
  }),
  raft('conflicts-never-replaced', {
    bug: 'A follower appends what lies beyond its end and keeps what conflicts.',
    killedBy: 'B5',
    find: 'return index > snapshot.index && this.#log.termAt(index) !== entry.term;',
    replace: 'return index > lastIndex;',
  }),
  raft('match-index-outlives-the-term', {
    id: 'R07',
    bug: 'matchIndex is kept when a node is elected again.',
    killedBy: 'B10',
    edit: [
      {
        find: 'this.#followers = this.#node.peers.map((id) => ({',
        replace:
          'const before = this.#followers;\n    this.#followers = this.#node.peers.map((id, at) => ({',
      },
      { find: '      matchIndex: 0,', replace: '      matchIndex: before[at]?.matchIndex ?? 0,' },
      { find: '      this.#followers = [];\n', replace: '' },
    ],
  }),
  raft('match-index-kept-until-the-next-reply', {
    id: 'R07',
    bug: 'A node that is elected again keeps the matchIndex of each follower until that follower answers.',
    killedBy: 'B10',
    edit: [
      {
        find: 'this.#followers = this.#node.peers.map((id) => ({',
        replace:
          'const before = this.#followers;\n    this.#followers = this.#node.peers.map((id, at) => ({\n      oldIndex: before[at]?.matchIndex ?? 0,',
      },
      { find: '      this.#followers = [];\n', replace: '' },
      {
        find: '(peer) => peer.matchIndex);',
        replace:
          '(peer) => peer.matchIndex || (peer as Follower & { oldIndex: number }).oldIndex);',
      },
    ],
  }),
  raft('replies-of-an-earlier-term-counted', {
    id: 'R10',
    bug: 'A reply counts for the leader, whichever of its terms the request was sent in.',
    killedBy: 'B10',
    edit: [
      {
        find: 'if (!this.#isLeaderOf(term)) return; // Stale reply: that leadership has ended.',
        replace: "if (this.#role !== 'leader' || term < 0) return;",
      },
      {
        find: 'follower.matchIndex = Math.max(follower.matchIndex, index);\n    follower.nextIndex',
        replace:
          'follower = this.#followers.find(({ id }) => id === follower.id) ?? follower;\n    follower.matchIndex = Math.max(follower.matchIndex, index);\n    follower.nextIndex',
      },
    ],
  }),
  raft('entries-wait-for-the-heartbeat', {
    id: 'R27',
    bug: 'A new entry is sent only with the next heartbeat.',
    killedBy: 'B13',
    find: 'for (const follower of this.#followers) this.#replicate(follower);\n    });',
    replace: '});',
  }),
  raft('followers-called-in-turn', {
    id: 'R25',
    bug: 'A follower gets its heartbeat only when the one before it has answered.',
    killedBy: 'B2',
    edit: [
      {
        find: 'for (const follower of this.#followers) this.#replicate(follower, true);',
        replace: 'void this.#heartbeatInTurn();',
      },
      {
        find: '  // ── Replication, the leader',
        replace:
          '  async #heartbeatInTurn(): Promise<void> {\n    for (const follower of this.#followers) {\n      if (!this.#followers.includes(follower)) return;\n      const { lastContactMs } = follower;\n      this.#replicate(follower, true);\n      for (let i = 0; i < 100 && follower.lastContactMs === lastContactMs; i++) {\n        await new Promise((resolve) => setTimeout(resolve, 10));\n      }\n    }\n  }\n\n  // ── Replication, the leader',
      },
    ],
  }),
  raft('timer-not-reset-by-a-mismatch', {
    id: 'E18',
    bug: 'An AppendEntries that does not fit the log does not reset the election timer.',
    equivalent:
      'with the fast way back (§5.3) the log fits after one or two more messages, and then the timer is reset',
    killedBy: '',
    edit: [
      {
        find: 'this.#leaderHeardMs = performance.now();\n    this.#resetElectionTimer();',
        replace: 'this.#leaderHeardMs = performance.now();',
      },
      {
        find: 'reply = this.#acceptEntries(args);',
        replace:
          'reply = this.#acceptEntries(args);\n      if (reply.success) this.#resetElectionTimer();',
      },
    ],
  }),
  raft('resent-entries-confirmed-at-once', {
    bug: 'A follower that already has the entries confirms them, though its disk does not have them yet.',
    killedBy: 'C11',
    edit: [
      {
        find: 'await this.#journal.sync();\n    // A newer leader may',
        replace:
          'if (this.#log.lastIndex !== before) await this.#journal.sync();\n    // A newer leader may',
      },
      {
        find: 'await this.#ready;\n    let reply: AppendReply',
        replace:
          'await this.#ready;\n    const before = this.#log.lastIndex;\n    let reply: AppendReply',
      },
    ],
  }),
  raft('acknowledged-though-replaced', {
    bug: 'Entries are confirmed although a newer leader replaced them while they were being written.',
    equivalent:
      'a newer leader without these entries was elected by a majority without them: one more confirmation cannot make them committed',
    killedBy: '',
    find: 'return this.#term === reply.term ? reply : { term: reply.term, success: false };',
    replace: 'return reply;',
  }),
  raft('unlimited-messages', {
    bug: 'All that a follower lacks goes into one message; the error of one that is too large is swallowed.',
    killedBy: 'B15',
    common: true,
    edit: [
      {
        find: 'const CHARACTERS_PER_MESSAGE_MAX = 200_000;',
        replace: 'const CHARACTERS_PER_MESSAGE_MAX = 200_000_000;',
      },
      {
        find: "const call = this.#node.call(follower.id, 'appendEntries', args, { timeoutMs: RPC_TIMEOUT_MS });",
        replace:
          "const send = async () =>\n      this.#node.call(follower.id, 'appendEntries', args, { timeoutMs: RPC_TIMEOUT_MS });\n    const call = send();",
      },
    ],
  }),
  raft('commits-only-on-replies', {
    bug: 'The leader looks for something to commit only when a follower has answered.',
    killedBy: 'B16',
    find: 'this.#durableIndex = Math.max(this.#durableIndex, index);\n      this.#maybeCommit();',
    replace: 'this.#durableIndex = Math.max(this.#durableIndex, index);',
  }),
  raft('match-index-added-up', {
    bug: 'matchIndex grows by the number of entries with each answer, also when two answers are about the same entries.',
    killedBy: 'B19',
    common: true,
    find: 'this.#recordMatch(follower, prevLogIndex + args.entries.length)',
    replace: 'this.#recordMatch(follower, follower.nextIndex - 1 + args.entries.length)',
  }),
  raft('refused-append-commits', {
    bug: 'leaderCommit is taken from an AppendEntries that is then refused.',
    killedBy: 'B7',
    find: 'const { snapshot, lastIndex } = this.#log;\n    if (prevLogIndex > lastIndex)',
    replace:
      'const { snapshot, lastIndex } = this.#log;\n    this.#advanceCommit(Math.min(leaderCommit, prevLogIndex, lastIndex));\n    if (prevLogIndex > lastIndex)',
  }),
  raft('append-refused-in-the-leaders-term', {
    bug: 'A follower refuses an old leader with the term of that leader, which so never learns that it is deposed.',
    killedBy: 'B6',
    edit: [
      {
        find: 'let reply: AppendReply = { term: this.#term, success: false };',
        replace: 'let reply: AppendReply = { term: args.term, success: false };',
      },
      {
        find: 'return this.#term === reply.term ? reply : { term: reply.term, success: false };',
        replace: 'return reply;',
      },
    ],
  }),
  raft('apply-awaits', {
    bug: 'The loop that applies entries awaits something between reading lastApplied and raising it.',
    killedBy: 'C20',
    edit: [
      {
        find: '  #advanceCommit(index: LogIndex): void {',
        replace: '  async #advanceCommit(index: LogIndex): Promise<void> {',
      },
      {
        find: "      this.#lastApplied += 1;\n      this.#node.emit('apply', { index: this.#lastApplied, ...entry });",
        replace:
          "      await null;\n      this.#lastApplied += 1;\n      this.#node.emit('apply', { index: this.#lastApplied, ...entry });",
      },
    ],
  }),
  raft('proposal-index-one-less', {
    bug: 'propose names the index before the one at which the command stands.',
    killedBy: 'B1',
    find: 'return { isLeader: true, term: this.#term, index: this.#appendAsLeader(command) };',
    replace:
      'return { isLeader: true, term: this.#term, index: this.#appendAsLeader(command) - 1 };',
  }),
  raft('own-durable-index-outlives-the-term', {
    bug: 'What the leader knows of its own disk is from its earlier term, and its log has been replaced since.',
    killedBy: 'C17',
    find: '    this.#durableIndex = 0;\n',
    replace: '',
  }),
  raft('next-index-outlives-the-term', {
    bug: 'nextIndex is kept when a node is elected again.',
    equivalent: 'nextIndex is a guess: a wrong one costs a refusal or two',
    killedBy: '',
    edit: [
      {
        find: 'this.#followers = this.#node.peers.map((id) => ({',
        replace:
          'const before = this.#followers;\n    this.#followers = this.#node.peers.map((id, at) => ({',
      },
      {
        find: '      nextIndex: this.#log.lastIndex + 1,',
        replace: '      nextIndex: before[at]?.nextIndex ?? this.#log.lastIndex + 1,',
      },
      { find: '      this.#followers = [];\n', replace: '' },
    ],
  }),
  raft('late-refusal-goes-back-for-good', {
    bug: 'A refusal that comes late sets nextIndex back behind what was confirmed, and a late confirmation matchIndex.',
    equivalent: 'some entries are sent again; both indexes stay within what the follower has',
    killedBy: '',
    edit: [
      {
        find: 'follower.nextIndex = Math.max(follower.matchIndex + 1, Math.min(follower.nextIndex, next));',
        replace: 'follower.nextIndex = next;',
      },
      {
        find: 'else if (prevLogIndex > follower.matchIndex) this.#backtrack',
        replace: 'else this.#backtrack',
      },
      {
        find: 'follower.matchIndex = Math.max(follower.matchIndex, index);\n    follower.nextIndex = Math.max(follower.nextIndex, index + 1);',
        replace: 'follower.matchIndex = index;\n    follower.nextIndex = index + 1;',
      },
    ],
  }),
  // ── The disk ────────────────────────────────────────────────────────────────────────────────
  raft('no-fsync', {
    bug: 'The journal is written but never synced.',
    killedBy: 'C1',
    find: 'await this.#disk.append(JOURNAL, encode(changes));\n          await this.#disk.fsync(JOURNAL);',
    replace: 'await this.#disk.append(JOURNAL, encode(changes));',
  }),
  raft('no-checksum', {
    bug: 'A torn last line is believed, or breaks the recovery.',
    killedBy: 'C6',
    find: 'return sum === checksum(json) ? JSON.parse(json) : undefined;',
    replace: "return sum === undefined || line === '' ? undefined : JSON.parse(json);",
  }),
  raft('rename-not-synced', {
    bug: 'The directory is not synced after the rename: the old journal may come back.',
    killedBy: 'D3',
    find: 'await this.#disk.rename(JOURNAL_NEXT, JOURNAL);\n          await this.#disk.fsyncDirectory();',
    replace: 'await this.#disk.rename(JOURNAL_NEXT, JOURNAL);',
  }),
  raft('journal-replaced-in-place', {
    bug: 'The journal is rewritten in place: a crash in between leaves neither the old nor the new.',
    killedBy: 'D5',
    common: true,
    find: 'await this.#writeState(JOURNAL_NEXT);\n          await this.#disk.fsync(JOURNAL_NEXT);\n          await this.#disk.rename(JOURNAL_NEXT, JOURNAL);\n          await this.#disk.fsyncDirectory();',
    replace:
      'await this.#disk.write(JOURNAL, encode(this.#state()));\n          await this.#disk.fsync(JOURNAL);',
  }),
  raft('failed-fsync-retried', {
    id: 'W04',
    bug: 'A failed fsync is tried again, and believed when it succeeds.',
    killedBy: 'C7',
    find: 'await this.#disk.append(JOURNAL, encode(changes));\n          await this.#disk.fsync(JOURNAL);',
    replace:
      'await this.#disk.append(JOURNAL, encode(changes));\n          await this.#disk.fsync(JOURNAL).catch(() => this.#disk.fsync(JOURNAL));',
  }),
  raft('goes-on-in-a-new-file', {
    bug: 'After a failed fsync the whole state is written to a new file, and the node goes on.',
    killedBy: 'C7',
    find: 'await this.#disk.fsync(JOURNAL);',
    replace: `await this.#disk.fsync(JOURNAL).catch(async () => {
            await this.#disk.write(JOURNAL_NEXT, encode(this.#state()));
            await this.#disk.fsync(JOURNAL_NEXT);
            await this.#disk.rename(JOURNAL_NEXT, JOURNAL);
            await this.#disk.fsyncDirectory();
          });`,
  }),
  raft('failed-fsync-ignored', {
    id: 'W04',
    bug: 'A failed fsync is ignored.',
    killedBy: 'C7',
    common: true,
    find: 'await this.#disk.append(JOURNAL, encode(changes));\n          await this.#disk.fsync(JOURNAL);',
    replace:
      'await this.#disk.append(JOURNAL, encode(changes));\n          await this.#disk.fsync(JOURNAL).catch(() => {});',
  }),
  raft('appends-behind-a-torn-line', {
    bug: 'After a restart new records are written after a torn one.',
    killedBy: 'C6',
    find: 'this.#journal.rewrite();\n    await this.#journal.sync();\n    this.#durableSnapshotIndex',
    replace: 'this.#durableSnapshotIndex',
  }),
  raft('torn-first-entry-stays', {
    bug: 'A journal without entries is not rewritten at boot, so a torn first entry stays in it.',
    killedBy: 'C21',
    find: 'this.#journal.rewrite();\n    await this.#journal.sync();\n    this.#durableSnapshotIndex',
    replace:
      'if (this.#term === 0 || this.#log.lastIndex > 0) this.#journal.rewrite();\n    await this.#journal.sync();\n    this.#durableSnapshotIndex',
  }),
  raft('renamed-before-synced', {
    bug: 'The new journal gets its name before its content is durable.',
    killedBy: 'D3',
    find: '          await this.#disk.fsync(JOURNAL_NEXT);\n',
    replace: '',
  }),
  raft('old-tail-comes-back', {
    bug: 'When the journal is read, entries that were replaced by fewer come back behind these.',
    killedBy: 'C18',
    find: "else if (change.kind === 'entries') this.#log.replaceFrom(change.from, change.entries);",
    replace:
      "else if (change.kind === 'entries') {\n      const tail = this.#log.slice(change.from + change.entries.length);\n      this.#log.replaceFrom(change.from, [...change.entries, ...tail]);\n    }",
  }),
  raft('all-that-is-on-disk-is-committed', {
    bug: 'After a restart the whole log is taken for committed.',
    killedBy: 'C6',
    find: 'this.#advanceCommit(this.#log.snapshot.index);\n    this.#resetElectionTimer();',
    replace: 'this.#advanceCommit(this.#log.lastIndex);\n    this.#resetElectionTimer();',
  }),
  // ── Snapshots ───────────────────────────────────────────────────────────────────────────────
  raft('snapshot-not-in-journal', {
    id: 'S01',
    bug: 'The state is written without the snapshot.',
    killedBy: 'D3',
    find: "{ kind: 'snapshot', snapshot: this.#log.snapshot },",
    replace: '',
  }),
  raft('late-snapshot-accepted', {
    id: 'S03',
    bug: 'An InstallSnapshot that is behind what has been applied sets the log back.',
    killedBy: 'D4',
    common: true,
    find: 'if (index > this.#commitIndex) {\n        this.#log.compact',
    replace: 'if (index > 0) {\n        this.#log.compact',
  }),
  raft('snapshot-sent-all-the-time', {
    id: 'S12',
    bug: 'A snapshot is sent again with each command while it is under way.',
    killedBy: 'D2',
    find: 'this.#isLeaderOf(term)) return;\n      for (const follower of this.#followers) this.#replicate(follower);',
    replace:
      'this.#isLeaderOf(term)) return;\n      for (const follower of this.#followers)\n        if (follower.nextIndex <= this.#log.snapshot.index) this.#sendSnapshot(follower);\n        else this.#replicate(follower);',
  }),
  raft('log-not-compacted-on-disk', {
    bug: 'A snapshot cuts the log in memory only.',
    killedBy: 'D1',
    find: 'this.#log.compact({ index, term, data });\n    this.#journal.rewrite();\n  }',
    replace:
      "this.#log.compact({ index, term, data });\n    this.#journal.add({ kind: 'snapshot', snapshot: { index, term, data } });\n  }",
  }),
  raft('log-not-compacted-after-install', {
    bug: 'Once a node has installed a snapshot, its own snapshots cut the log in memory only.',
    killedBy: 'D15',
    edit: [
      {
        find: 'this.#log.compact({ index, term, data });\n    this.#journal.rewrite();\n  }',
        replace:
          "this.#log.compact({ index, term, data });\n    if (this.#hasInstalled) this.#journal.add({ kind: 'snapshot', snapshot: { index, term, data } });\n    else this.#journal.rewrite();\n  }\n  #hasInstalled = false;",
      },
      {
        find: 'this.#commitIndex = index;\n        this.#journal.rewrite();',
        replace:
          'this.#commitIndex = index;\n        this.#hasInstalled = true;\n        this.#journal.rewrite();',
      },
    ],
  }),
  raft('next-index-stays-after-snapshot', {
    id: 'S13',
    bug: 'nextIndex does not move when an InstallSnapshot is answered.',
    equivalent: 'the next heartbeat vouches for the snapshot and moves nextIndex all the same',
    killedBy: '',
    find: 'this.#handleReply(follower, call, true, () => this.#recordMatch(follower, index));',
    replace: 'this.#handleReply(follower, call, true, () => {});',
  }),
  raft('restart-applies-from-one', {
    id: 'S07',
    bug: 'After a restart commitIndex is not raised to the snapshot.',
    killedBy: 'D3',
    common: true,
    find: 'this.#advanceCommit(this.#log.snapshot.index);\n    this.#resetElectionTimer();',
    replace: 'this.#lastApplied = this.#log.snapshot.index;\n    this.#resetElectionTimer();',
  }),
  raft('conflicting-rest-kept', {
    id: 'S05',
    bug: 'The log after a snapshot is kept, whether or not the two agree.',
    killedBy: 'D7',
    find: 'const agrees = this.termAt(snapshot.index) === snapshot.term;',
    replace: 'const agrees = snapshot.index >= 0;',
  }),
  raft('conflicting-rest-read-at-boot', {
    bug: 'A boot keeps the entries after the snapshot without comparing terms, though a crash can leave a new snapshot beside an old log.',
    killedBy: 'D5',
    edit: [
      ...editsOf('separate-files'),
      { find: 'if ((log[snapshot.index]?.term ?? snapshot.term) === snapshot.term)', replace: '' },
    ],
  }),
  raft('reply-credited-with-newer-snapshot', {
    bug: 'The reply to a snapshot counts for the snapshot that the leader has by then.',
    killedBy: 'D12',
    find: '() => this.#recordMatch(follower, index));',
    replace: '() => this.#recordMatch(follower, this.#log.snapshot.index));',
  }),
  raft('agreeing-rest-thrown-away', {
    bug: 'An InstallSnapshot throws the whole log away, even what was confirmed after the snapshot.',
    killedBy: 'D8',
    find: 'if (index > this.#commitIndex) {\n        this.#log.compact',
    replace:
      'if (index > this.#commitIndex) {\n        this.#log.replaceFrom(this.#log.snapshot.index + 1, []);\n        this.#log.compact',
  }),
  raft('snapshot-confirmed-before-durable', {
    bug: 'InstallSnapshot is answered while the snapshot is still being written.',
    killedBy: 'D10',
    edit: [
      {
        find: 'await this.#journal.sync();\n        this.#durableSnapshotIndex',
        replace: 'this.#durableSnapshotIndex',
      },
      {
        find: 'this.#advanceCommit(index);\n      }\n    }\n    await this.#journal.sync();\n    return reply;',
        replace: 'this.#advanceCommit(index);\n      }\n    }\n    return reply;',
      },
    ],
  }),
  raft('snapshot-of-an-old-leader', {
    bug: 'InstallSnapshot of an older term is accepted.',
    equivalent:
      'what a snapshot holds is committed, whoever sends it; and the reply tells the old leader that it is deposed',
    killedBy: '',
    find: 'if (args.term >= this.#term) {\n      this.#follow(args.term);\n      const {',
    replace: 'if (args.term >= 0) {\n      this.#follow(args.term);\n      const {',
  }),
  raft('older-snapshot-taken', {
    id: 'S09',
    bug: 'snapshot() does not check whether there is a newer one.',
    killedBy: 'D1',
    edit: [
      {
        find: 'if (index <= this.#log.snapshot.index || index > this.#lastApplied) return;\n    if (term === undefined) throw',
        replace: 'if (index > this.#lastApplied) return;\n    if (data === undefined) throw',
      },
      {
        find: 'this.#log.compact({ index, term, data });\n    this',
        replace: 'this.#log.compact({ index, term: term ?? 0, data });\n    this',
      },
    ],
  }),
  raft('compaction-off-by-one', {
    bug: 'The entry at the snapshot index stays in the log: all after it have a wrong index.',
    killedBy: 'D1',
    find: 'this.#entries = agrees ? this.slice(snapshot.index + 1) : [];',
    replace: 'this.#entries = agrees ? this.slice(snapshot.index) : [];',
  }),
  raft('term-at-snapshot-unknown', {
    bug: 'Just after the snapshot, prevLogTerm is taken to be 0.',
    killedBy: 'D1',
    find: 'return index === this.snapshot.index ? this.snapshot.term : this.entry(index)?.term;',
    replace: 'return index === 0 ? 0 : this.entry(index)?.term;',
  }),
  raft('compacted-log-looks-empty', {
    bug: 'When a vote is given, the last term of a log that was compacted to its end is taken to be 0.',
    killedBy: 'D9',
    find: 'return this.#entries.at(-1)?.term ?? this.snapshot.term;',
    replace: 'return this.#entries.at(-1)?.term ?? 0;',
  }),
  raft('candidate-refuses-snapshot', {
    bug: 'A candidate refuses the snapshot of the leader that was elected in its term.',
    equivalent: 'the heartbeats that go beside the snapshot make it a follower',
    killedBy: '',
    find: 'const reply = { term: Math.max(this.#term, args.term) };\n    if (args.term >= this.#term) {',
    replace:
      "const reply = { term: Math.max(this.#term, args.term) };\n    if (args.term >= this.#term && this.#role !== 'candidate') {",
  }),
  raft('snapshot-term-lost', {
    bug: 'The term of the last entry in a snapshot is not written with it.',
    killedBy: 'D3',
    find: "{ kind: 'snapshot', snapshot: this.#log.snapshot },",
    replace: "{ kind: 'snapshot', snapshot: { ...this.#log.snapshot, term: 0 } },",
  }),
  raft('compacted-prefix-refused', {
    bug: 'A follower refuses entries after a prevLogIndex that only its snapshot covers.',
    killedBy: 'D11',
    find: 'const conflictTerm = this.#log.termAt(prevLogIndex);',
    replace:
      'if (prevLogIndex < snapshot.index) return { term, success: false, conflictIndex: prevLogIndex };\n    const conflictTerm = this.#log.termAt(prevLogIndex);',
  }),
  raft('prev-zero-lands-after-snapshot', {
    bug: 'A prevLogIndex of 0 is taken for the start of what is left of the log after a snapshot.',
    killedBy: 'D11',
    find: 'const firstNew = entries.findIndex(',
    replace:
      'if (prevLogIndex === 0) prevLogIndex = snapshot.index;\n    const firstNew = entries.findIndex(',
  }),
  raft('install-drops-matching-suffix', {
    bug: 'InstallSnapshot empties the log, and the leader repeats nothing until its call has timed out.',
    killedBy: 'D8',
    edit: [
      {
        find: 'if (index > this.#commitIndex) {\n        this.#log.compact',
        replace:
          'if (index > this.#commitIndex) {\n        this.#log.replaceFrom(this.#log.snapshot.index + 1, []);\n        this.#log.compact',
      },
      { find: 'follower.sentMs < RESEND_MS', replace: 'follower.sentMs < RPC_TIMEOUT_MS' },
    ],
  }),
  // ── Reads ───────────────────────────────────────────────────────────────────────────────────
  raft('read-without-asking', {
    id: 'K01',
    bug: 'The leader answers reads from what it knows, without a round of heartbeats.',
    killedBy: 'E5',
    common: true,
    find: 'const isReady = (read: Read) => read.round <= round && read.index <= this.#commitIndex;',
    replace: 'const isReady = (read: Read) => round >= 0 && read.index <= this.#commitIndex;',
  }),
  raft('read-answered-by-an-old-round', {
    id: 'K04',
    bug: 'Replies to heartbeats that were sent before the read confirm it.',
    killedBy: 'E5',
    find: 'this.#reads.push({ index, round: this.#round + 1, resolve });',
    replace: 'this.#reads.push({ index, round: this.#round, resolve });',
  }),
  raft('read-before-own-commit', {
    id: 'K03',
    bug: 'A new leader answers reads before anything of its own term is committed.',
    killedBy: 'E6',
    find: 'const index = Math.max(this.#commitIndex, this.#noopIndex);',
    replace: 'const index = this.#commitIndex;',
  }),
  raft('reads-never-refused', {
    bug: 'A leader that is deposed leaves its reads without an answer.',
    killedBy: 'E5',
    find: 'for (const read of this.#reads.splice(0)) read.resolve(null);',
    replace: 'this.#reads = [];',
  }),
  raft('reads-wait-for-replies', {
    bug: 'Reads are answered only when a reply to a heartbeat arrives.',
    killedBy: 'E10',
    edit: [
      {
        find: 'if (this.#reads.length === 1) this.#heartbeat();\n      this.#answerReads();',
        replace: 'if (this.#reads.length === 1) this.#heartbeat();',
      },
      {
        find: 'this.#advanceCommit(index);\n    this.#answerReads();',
        replace: 'this.#advanceCommit(index);',
      },
    ],
  }),
  // ── In the independent solution, which pipelines and keeps generations of files ─────────────
  independentRaft('campaigns-ever-more-rarely', {
    bug: 'The election timeout grows with each failed campaign, without a limit.',
    killedBy: 'A12',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '  #timerEpoch = 0;', replace: '  #timerEpoch = 0;\n  #backOff = 1;' },
      {
        find: 'ELECTION_MS * (1 + Math.random())',
        replace: 'this.#backOff * ELECTION_MS * (1 + Math.random())',
      },
      { find: '  #preVote(): void {', replace: '  #preVote(): void {\n    this.#backOff *= 1.5;' },
      {
        find: 'this.#leaderHeardMs = performance.now();',
        replace: 'this.#leaderHeardMs = performance.now();\n    this.#backOff = 1;',
      },
    ],
  }),
  independentRaft('last-term-is-current-term', {
    bug: 'A candidate names its current term as that of its last entry.',
    killedBy: 'B22',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'lastLogTerm: lastTerm }',
        replace: 'lastLogTerm: lastIndex === 0 ? lastTerm : this.#hardState.term }',
      },
    ],
  }),
  independentProgress('lost-batch-not-sent-again', {
    bug: 'Once batches are streamed, only a refusal makes the leader go back.',
    killedBy: 'B19',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (this.silentTicks <= SILENT_TICKS_MAX)',
        replace: 'if (this.silentTicks <= SILENT_TICKS_MAX && !this.#streaming)',
      },
    ],
  }),
  independentLog('oversized-entry-stays-behind', {
    bug: 'An entry that is larger than a batch is never sent.',
    killedBy: 'B20',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: ' && batch.length > 0', replace: '' }],
  }),
  independentRaft('empty-command-is-a-no-op', {
    bug: 'An empty command is taken for none.',
    killedBy: 'B20',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'term: this.#hardState.term, command }]',
        replace: 'term: this.#hardState.term, command: command || null }]',
      },
    ],
  }),
  independentLeader('no-op-in-place-of-the-term-check', {
    bug: 'The leader commits by counting, as its no-op usually travels with the old entries.',
    killedBy: 'B21',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'if (replicated >= this.#firstIndex) this.#replica', replace: 'this.#replica' },
    ],
  }),
  independentRaft('timer-lost-while-voting', {
    bug: 'A candidate that is outdated while it writes its vote does not start its timer again.',
    killedBy: 'C12',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (epoch === this.#timerEpoch) this.#restartTimer();\n    if (!isStillCandidate()) return;',
        replace: 'if (!isStillCandidate()) return;\n    this.#restartTimer();',
      },
    ],
  }),
  independentJournal('record-split-at-last-space', {
    bug: 'A record whose command has a space is taken for torn.',
    killedBy: 'C18',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: "line.indexOf(' ')", replace: "line.lastIndexOf(' ')" },
    ],
  }),
  independentRaft('halted-leader-leads-on', {
    bug: 'A leader whose fsync has failed goes on sending heartbeats.',
    killedBy: 'C19',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    this.#stepDown(this.#hardState.term);\n    this.#stopTimer();',
        replace: '    this.#stopTimer();',
      },
    ],
  }),
  independentJournal('checkpoint-fsync-repeated', {
    bug: 'The failed fsync of a checkpoint is repeated, and its success is believed.',
    killedBy: 'C19',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    await this.#disk.fsync(file);',
        replace:
          '    const isCheckpoint = text.includes(\'"snapshot"\');\n    await this.#disk.fsync(file).catch((error) => (isCheckpoint ? this.#disk.fsync(file) : Promise.reject(error)));',
      },
    ],
  }),
  independentRaft('snapshot-behind-the-applied', {
    bug: 'InstallSnapshot is compared with the node’s own snapshot, and not with what it has applied.',
    killedBy: 'D4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'index > this.#lastApplied)', replace: 'index > this.#log.snapshot.index)' },
    ],
  }),
  independentRaft('snapshot-cuts-confirmed-entries', {
    bug: 'InstallSnapshot drops the entries after it, though they continue it.',
    killedBy: 'D8',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '      this.#journal.rewrite();\n      this.#restore();',
        replace:
          '      this.#log.replaceFrom(index + 1, []);\n      this.#journal.rewrite();\n      this.#restore();',
      },
    ],
  }),
  independentJournal('generations-sorted-as-text', {
    bug: 'Files are sorted by name, so generation 9 looks newer than generation 10.',
    killedBy: 'D10',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '.sort((a, b) => b - a)', replace: '.reverse()' }],
  }),
  independentProgress('lost-snapshot-blocks-follower', {
    bug: 'A snapshot that is never answered is never sent again.',
    killedBy: 'D12',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'SNAPSHOT_TIMEOUT_TICKS = 10',
        replace: 'SNAPSHOT_TIMEOUT_TICKS = Number.POSITIVE_INFINITY',
      },
    ],
  }),
  independentJournal('second-snapshot-not-written', {
    bug: 'A snapshot that comes while another is being written stays in memory.',
    killedBy: 'D12',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '      this.#checkpointDue = false;\n', replace: '' },
      {
        find: 'this.#durableCount = upTo;',
        replace: 'if (isCheckpoint) this.#checkpointDue = false;\n      this.#durableCount = upTo;',
      },
    ],
  }),
  independentJournal('torn-generation-hides-the-old', {
    bug: 'Only the newest file is read, even if its checkpoint is torn.',
    killedBy: 'D5',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'of generations) {', replace: 'of generations.slice(0, 1)) {' },
    ],
  }),
  independentRaft('snapshot-at-last-applied', {
    bug: 'snapshot() takes lastApplied for the index of the data.',
    killedBy: 'D15',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'this.#log.compact({ index, term: this.#log.termAt(index), data });',
        replace:
          'this.#log.compact({ index: this.#lastApplied, term: this.#log.termAt(this.#lastApplied), data });',
      },
    ],
  }),
  independentRaft('pre-vote-outlives-its-term', {
    bug: 'A pre-vote that is won after a higher term was seen begins a campaign in the old one.',
    killedBy: 'E9',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: ' && term === this.#hardState.term)', replace: ')' },
    ],
  }),
  independentLeader('reply-counts-for-latest-round', {
    bug: 'A reply confirms the round of reads in which it arrives, not that in which it was asked for.',
    killedBy: 'E13',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'progress.onReply(round);',
        replace: 'progress.onReply(Math.max(round, this.#round));',
      },
    ],
  }),
  independentLeader('newer-reads-starve-older', {
    bug: 'Reads are answered only when the latest round is confirmed.',
    killedBy: 'E14',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const confirmed = this.#quorum(this.#round, ({ round }) => round);',
        replace:
          'const confirmed = this.#quorum(this.#round, ({ round }) => round);\n    if (confirmed < this.#round) return;',
      },
    ],
  }),
  raft('snapshot-backs-off-too-far', {
    bug: 'The pause between attempts to send a snapshot doubles without a limit.',
    killedBy: 'D12',
    edit: [
      {
        find: '      this.#sendSnapshot(follower);\n      return;',
        replace:
          '      const retry = follower as { pauseMs?: number; dueMs?: number };\n if (performance.now() >= (retry.dueMs ?? 0)) {\n retry.pauseMs = 2 * (retry.pauseMs ?? 50);\n retry.dueMs = performance.now() + retry.pauseMs;\n this.#sendSnapshot(follower);\n }\n return;',
      },
      {
        find: '() => this.#recordMatch(follower, index));',
        replace:
          '() => this.#recordMatch(Object.assign(follower, { pauseMs: 50, dueMs: 0 }), index));',
      },
    ],
  }),
  raft('no-snapshot-without-a-leader', {
    bug: 'A node that hears no leader ignores snapshot().',
    killedBy: 'D3',
    find: '    const term = this.#log.termAt(index);\n    if (index <=',
    replace:
      "    if (this.#role !== 'leader' && !this.#hasLiveLeader()) return;\n    const term = this.#log.termAt(index);\n    if (index <=",
  }),
  raft('read-adds-noop-when-busy', {
    bug: 'A read adds a no-op if entries are uncommitted.',
    killedBy: 'E4',
    find: '      const index = Math.max(this.#commitIndex, this.#noopIndex);',
    replace:
      '      if (this.#log.lastIndex > this.#commitIndex) this.#appendAsLeader(null);\n      const index = Math.max(this.#commitIndex, this.#noopIndex);',
  }),
  raft('overlapping-read-adds-a-no-op', {
    bug: 'A read that finds a round under way gets a round of its own by appending a no-op.',
    killedBy: 'E15',
    find: 'if (this.#reads.length === 1) this.#heartbeat();',
    replace:
      'if (this.#reads.length === 1) this.#heartbeat();\n      else this.#appendAsLeader(null);',
  }),
  raft('read-needs-entry-of-term', {
    bug: 'A read looks for the committed entry of its term in the log, where a snapshot may have replaced it.',
    killedBy: 'E4',
    find: 'read.index <= this.#commitIndex;',
    replace: 'this.#log.entry(this.#commitIndex)?.term === this.#term;',
  }),
  raft('pre-vote-resets-the-timer', {
    bug: 'Granting a pre-vote resets the election timer, as a real vote does.',
    killedBy: 'E1',
    find: '      !this.#hasLiveLeader() &&\n      this.#isUpToDate(args);',
    replace:
      '      !this.#hasLiveLeader() &&\n      this.#isUpToDate(args);\n    if (voteGranted) this.#resetElectionTimer();',
  }),
  independentLeader('single-node-read-fast-path', {
    bug: 'A cluster of one answers reads at once, before it has committed an entry of its term.',
    killedBy: 'C24',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    return new Promise((resolve) => {',
        replace:
          '    if (this.#followers.size === 0) return Promise.resolve(this.#replica.commitIndex());\n    return new Promise((resolve) => {',
      },
    ],
  }),
  independentRaft('duplicate-snapshot-acked-before-durable', {
    bug: 'A snapshot that is already applied is acknowledged without waiting for the journal.',
    killedBy: 'D10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '      this.#respond(() => this.#onInstallSnapshot(args), {}),',
        replace:
          '      !this.#halted && args.term === this.#hardState.term && args.lastIncludedIndex <= this.#lastApplied\n        ? Promise.resolve(this.#onInstallSnapshot(args))\n        : this.#respond(() => this.#onInstallSnapshot(args), {}),',
      },
    ],
  }),
  independentLeader('batch-limit-checked-after-adding', {
    bug: 'Batches are limited to 600,000 characters, but the entry that crosses the limit is included.',
    killedBy: 'B15',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '/** Fits into a message even if each character takes six bytes. */\nconst BATCH_CHARS = 128_000;',
        replace: '/** Well below the size of a message. */\nconst BATCH_CHARS = 600_000;',
      },
      {
        file: 'alternatives/independent/log.ts',
        find: '      if (chars > maxChars && batch.length > 0) break;\n      batch.push(entry);',
        replace: '      batch.push(entry);\n      if (chars > maxChars) break;',
      },
    ],
  }),
  independentJournal('recovery-tries-two-generations', {
    bug: 'Recovery falls back by one generation only, as if only the newest could be torn.',
    killedBy: 'C6',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'for (const generation of generations) {',
        replace: 'for (const generation of generations.slice(0, 2)) {',
      },
    ],
  }),
  raft('heartbeat-omits-entries', {
    bug: 'A heartbeat has no `entries` instead of an empty list.',
    killedBy: 'A2',
    edit: [
      {
        find: 'hasInflight ? [] : this.#log.batch',
        replace: 'prevLogIndex === this.#log.lastIndex ? undefined : this.#log.batch',
      },
      { find: 'args.entries.length > 0', replace: 'args.entries !== undefined' },
    ],
  }),
  raft('handler-returns-nothing', {
    bug: 'The handler of AppendEntries returns no reply.',
    killedBy: 'A2',
    find: 'return this.#term === reply.term ? reply : { term: reply.term, success: false };',
    replace: '',
  }),
  raft('pre-votes-add-up-across-rounds', {
    bug: 'Pre-votes are counted per term, like votes, so those of separate rounds add up to a majority.',
    killedBy: 'E13',
    edit: [
      {
        find: '  #halted = false;',
        replace: `  #halted = false;
  readonly #voters = new Map<string, Set<NodeId>>();`,
      },
      {
        find: 'let votes = 1;',
        replace: `const voters = this.#voters.get(method + term) ?? new Set([this.#node.id]);
      this.#voters.set(method + term, voters);
      let votes = 1;`,
      },
      {
        find: 'if (reply.voteGranted) votes += 1;',
        replace: 'if (reply.voteGranted) votes = voters.add(peer).size;',
      },
    ],
  }),
  raft('no-pre-vote-after-boot', {
    bug: 'The timer that start() sets begins an election without a pre-vote.',
    killedBy: 'E8',
    edit: [
      {
        find: `this.#resetElectionTimer();
    this.#markReady();`,
        replace: `const delayMs = ELECTION_MS_MIN * (1 + Math.random());
    this.#electionTimer = setTimeout(() => void this.#campaign(false), delayMs);
    this.#markReady();`,
      },
      {
        find: 'async #campaign(): Promise<void> {',
        replace: 'async #campaign(withPreVote = true): Promise<void> {',
      },
      {
        find: "await this.#collectVotes('preVote', oldTerm + 1);",
        replace: "if (withPreVote) await this.#collectVotes('preVote', oldTerm + 1);",
      },
    ],
  }),
  raft('record-length-overflows', {
    bug: 'An appended record begins with its length in four hex digits, which a long command overflows.',
    killedBy: 'C24',
    edit: [
      {
        find: 'await this.#disk.append(JOURNAL, encode(changes));',
        replace: `const record = encode(changes);
          await this.#disk.append(JOURNAL, record.length.toString(16).padStart(4, '0') + record);`,
      },
      {
        find: '.map(decode);',
        replace: `.map((line, at) =>
      decode(at === 0 ? line : line.slice(4, 4 + Number.parseInt(line.slice(0, 4), 16))),
    );`,
      },
    ],
  }),
]);
