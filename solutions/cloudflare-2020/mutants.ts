/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong. Most of them keep the leader while three links are dead, and fail at something
 * that elections are there for.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const TIMES = 'atMs: 10_000, forMs: 40_000 }';
const [FIRST, SECOND, THIRD] = ['1, b: 2', '2, b: 3', '4, b: 5'].map(
  (link) => `{ do: 'cut', a: ${link}, ${TIMES},`,
) as [string, string, string];
const mutateTrigger = mutantsIn('trigger.ts');

const mutate = mutantsIn('election.ts');
const raft = mutantsIn('../raft/raft.ts');
const independentElection = mutantsIn('alternatives/independent/election.ts');
const CAMPAIGN = 'const { term, majority, logEnd, peers } = this.#self;';
const VOTE_FILTER_BODY = 'return true;\n  }\n\n  onHeartbeat';
const RESIGN = 'if (activePeers.length + 1 < majority) this.#self.resign();';
const WOULD_VOTE = 'return !this.#hasLiveLeader() && this.#self.isUpToDate(request as LogEnd);';
const TIMEOUT = '= [1000, 2000];';
const CAMPAIGN_AT_ONCE = `this.#self.campaign();\n    if (this.#self.term > 0) return;\n    ${CAMPAIGN}`;

/** As shipped: a member that hears no leader campaigns at once. */
const asShipped = { file: 'election.ts', find: CAMPAIGN, replace: CAMPAIGN_AT_ONCE };
const noCheckQuorum = {
  file: 'election.ts',
  find: RESIGN,
  replace: 'void [activePeers, majority];',
};
/** A member that hears a leader ignores vote requests. */
const sticky = {
  file: 'election.ts',
  find: VOTE_FILTER_BODY,
  replace: VOTE_FILTER_BODY.replace('true', '!this.#hasLiveLeader()'),
};
const timeouts = (range: string) => ({
  file: 'election.ts',
  find: TIMEOUT,
  replace: `= ${range};`,
});

const FIELD_DECLARATION = 'readonly #self: MemberHandle;';
const COUNT_VOTE = 'if (wouldVote === true) votes++;';
const VOTES = 'let votes = 1;';
const withField = (field: string) => ({
  file: 'election.ts',
  find: FIELD_DECLARATION,
  replace: `${FIELD_DECLARATION}\n${field}`,
});

export default defineMutants([
  mutateTrigger('one-link', {
    bug: 'One link is dead: somebody else is elected, whom all hear.',
    killedBy: 'R1',
    find: `  ${FIRST}\n  ${SECOND}\n`,
    replace: '',
  }),
  mutateTrigger('somebody-hears-all', {
    bug: 'Three links are dead, and one member still hears all others.',
    killedBy: 'R1',
    find: THIRD,
    replace: THIRD.replace('4, b: 5', '2, b: 4'),
  }),
  mutateTrigger('too-short', {
    bug: 'The switch recovers after ten seconds.',
    killedBy: 'R1',
    find: THIRD,
    replace: THIRD.replace('40_000', '10_000'),
  }),
  {
    name: 'three-isolated',
    bug: 'Three members speak to nobody: there is no majority, so of course nothing is written.',
    killedBy: 'R1',
    edit: [
      [FIRST, '1'],
      [SECOND, '2'],
      [THIRD, '3'],
    ].map(([find = '', a]) => ({
      file: 'trigger.ts',
      find,
      replace: `{ do: 'isolate', a: ${a}, ${TIMES},`,
    })),
  },
  mutateTrigger('two-isolated', {
    bug: 'Two members speak to nobody: the other three are a majority and do not notice.',
    killedBy: 'R1',
    edit: [
      { find: `  ${FIRST}\n`, replace: '' },
      { find: SECOND, replace: `{ do: 'isolate', a: 1, ${TIMES},` },
      { find: THIRD, replace: `{ do: 'isolate', a: 2, ${TIMES},` },
    ],
  }),
  mutateTrigger('all-slow', {
    bug: 'Every message between members is late: elections without end, and no link is dead.',
    killedBy: 'R1',
    edit: [
      { find: `  ${FIRST}\n  ${SECOND}\n`, replace: '' },
      { find: THIRD, replace: `{ do: 'slow', byMs: 1200, ${TIMES},` },
    ],
  }),
  mutateTrigger('four-links', {
    bug: 'Four links are dead, and one of them need not be.',
    killedBy: 'R2',
    find: THIRD,
    replace: `${THIRD}\n  ${THIRD.replace('4, b: 5', '1, b: 4')}`,
  }),

  {
    name: 'longer-timeouts',
    bug: 'Only the election timeout is five times as long: leaders change less often, and it takes longer each time.',
    killedBy: 'F1',
    common: true,
    edit: [asShipped, timeouts('[5000, 10_000]')],
  },
  {
    name: 'more-chance',
    bug: 'Nothing but election timeouts from a wider range.',
    killedBy: 'F1',
    edit: [asShipped, timeouts('[1000, 8000]')],
  },
  {
    name: 'check-quorum-alone',
    bug: 'A leader without a majority resigns, but a member that hears nobody still campaigns at once.',
    killedBy: 'F1',
    common: true,
    isExample: true,
    edit: [asShipped],
  },
  mutate('everybody-says-yes', {
    bug: 'A member that is asked whether it would vote says yes, though it hears the leader and its log is newer.',
    killedBy: 'F1',
    find: WOULD_VOTE,
    replace: 'return request !== undefined;',
  }),
  {
    name: 'pre-vote-alone',
    bug: 'Members ask before they campaign; a leader without a majority never resigns.',
    killedBy: 'F3',
    common: true,
    edit: [noCheckQuorum],
  },
  {
    name: 'sticky-alone',
    bug: 'A member that hears a leader reads no request for a vote, but a leader without a majority never resigns.',
    killedBy: 'F4',
    common: true,
    edit: [asShipped, sticky, noCheckQuorum],
  },
  mutate('resigns-late', {
    bug: 'A leader resigns only when it has not heard a majority for a minute.',
    killedBy: 'F4',
    find: 'const QUORUM_MS = 1500;',
    replace: 'const QUORUM_MS = 60_000;',
  }),
  mutate('needs-everybody', {
    bug: 'A member campaigns only when all others agree.',
    killedBy: 'F5',
    find: 'if (votes === majority &&',
    replace: 'if (votes === peers.length + 1 &&',
    common: true,
  }),
  mutate('one-successor', {
    bug: 'Only two of the members ever campaign.',
    killedBy: 'F5',
    find: CAMPAIGN,
    replace: `if (this.#self.id > 'n2') return;\n    ${CAMPAIGN}`,
    common: true,
  }),
  mutate('slow-to-try', {
    bug: 'Pre-vote and check-quorum are right, and the election timeout is ten times as long, to be sure.',
    killedBy: 'F5',
    find: TIMEOUT,
    replace: '= [10_000, 20_000];',
    common: true,
  }),
  mutate('hair-trigger', {
    bug: 'A leader resigns when a majority has not answered for two heartbeats.',
    killedBy: 'F6',
    find: 'const QUORUM_MS = 1500;',
    replace: 'const QUORUM_MS = 190;',
    common: true,
  }),
  mutate('compares-logs-alone', {
    bug: 'A member that is asked only compares the logs, and ignores that it hears the leader.',
    killedBy: 'F7',
    find: WOULD_VOTE,
    replace: 'return this.#self.isUpToDate(request as LogEnd);',
    common: true,
  }),
  mutate('forgets-its-own-vote', {
    bug: 'A member that asks does not count itself, so it needs three others.',
    killedBy: 'F5',
    find: VOTES,
    replace: 'let votes = 0;',
  }),
  mutate('leader-forgets-itself', {
    bug: 'A leader does not count itself, and resigns though two others answer.',
    killedBy: 'F9',
    find: RESIGN,
    replace: 'if (activePeers.length < majority) this.#self.resign();',
  }),
  mutate('resigns-only-when-alone', {
    bug: 'A leader resigns only when nobody at all answers.',
    killedBy: 'F3',
    find: RESIGN,
    replace: 'if (activePeers.length === 0) this.#self.resign();',
  }),
  mutate('silence-is-consent', {
    bug: 'A member that does not answer counts as one that would vote.',
    killedBy: 'F9',
    find: COUNT_VOTE,
    replace: 'if (wouldVote !== false) votes++;',
  }),
  mutate('any-answer-is-consent', {
    bug: 'Answers are counted, whatever they say.',
    killedBy: 'F1',
    find: COUNT_VOTE,
    replace: 'if (wouldVote !== undefined) votes++;',
  }),
  mutate('one-yes-is-enough', {
    bug: 'A member campaigns as soon as one other member hears no leader either.',
    killedBy: 'F9',
    find: 'if (votes === majority &&',
    replace: 'if (votes === 2 &&',
  }),
  mutate('votes-add-up', {
    bug: 'The count is not reset between two rounds of asking, so one member can agree twice.',
    killedBy: 'F9',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#agreed = 0;` },
      {
        find: COUNT_VOTE,
        replace: 'if (wouldVote === true) votes = 2 + (this.#agreed++ % (majority - 1));',
      },
    ],
  }),
  mutate('loyal-for-too-long', {
    bug: 'A member refuses for ten seconds after it last heard a leader.',
    killedBy: 'F5',
    find: 'const LEADER_LEASE_MS = 1000;',
    replace: 'const LEADER_LEASE_MS = 10_000;',
  }),
  mutate('loyal-for-a-heartbeat', {
    bug: 'A member would vote as soon as a single heartbeat is missing.',
    killedBy: 'F9',
    find: 'const LEADER_LEASE_MS = 1000;',
    replace: 'const LEADER_LEASE_MS = 110;',
  }),
  mutate('needs-a-longer-log', {
    bug: 'A member would vote only for a log that is longer than its own, not for an equal one.',
    killedBy: 'F5',
    find: WOULD_VOTE,
    replace:
      'return !this.#hasLiveLeader() && (this.#self.term === 0 || (request as LogEnd).lastLogIndex > this.#self.logEnd.lastLogIndex);',
  }),
  mutate('compares-lengths', {
    bug: 'A member that is asked compares the lengths of the logs, and not their last terms.',
    killedBy: 'F11',
    find: WOULD_VOTE,
    replace:
      'return !this.#hasLiveLeader() && (request as LogEnd).lastLogIndex >= this.#self.logEnd.lastLogIndex;',
  }),
  mutate('asks-once-a-term', {
    bug: 'A member asks once in each term. When it is refused the term stays, and it never asks again.',
    killedBy: 'F10',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#askedIn = -1;` },
      {
        find: VOTES,
        replace: `if (this.#askedIn === term) return;\nthis.#askedIn = term;\n${VOTES}`,
      },
    ],
  }),
  mutate('backs-off-for-good', {
    bug: 'A member asks half as often after each try, and that is never reset.',
    killedBy: 'F10',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#timeouts = 0;` },
      {
        find: VOTES,
        replace: `if (!Number.isInteger(Math.log2(++this.#timeouts))) return;\n${VOTES}`,
      },
    ],
  }),
  mutate('resigns-for-good', {
    bug: 'A leader that has resigned never campaigns again.',
    killedBy: 'F10',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#hasResigned = false;` },
      { find: VOTES, replace: `if (this.#hasResigned) return;\n${VOTES}` },
      {
        find: RESIGN,
        replace: `this.#hasResigned = activePeers.length + 1 < majority;\n${RESIGN}`,
      },
    ],
  }),
  mutate('candidate-asks-no-more', {
    bug: 'Only a follower asks first: a candidate whose election has timed out campaigns again at once.',
    killedBy: 'F12',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#own = { term: -1, atMs: 0 };` },
      { find: 'this.#self.campaign();', replace: 'campaign();' },
      {
        find: VOTES,
        replace: `const campaign = () => {
          this.#self.campaign();
          this.#own = { term: term + 1, atMs: performance.now() };
        };
        const agoMs = performance.now() - this.#own.atMs;
        if (this.#own.term === term && agoMs < Math.min(2001, this.#self.leaderSilentMs)) return campaign();
        ${VOTES}`,
      },
    ],
  }),
  mutate('no-chance', {
    bug: 'All members have the same timeout, since they ask first anyway.',
    killedBy: 'F5',
    find: TIMEOUT,
    replace: '= [1500, 1500];',
  }),
  mutate('waits-for-a-first-leader', {
    bug: 'A member that has never heard a leader takes itself for cut off, and would not vote.',
    killedBy: 'F1',
    find: WOULD_VOTE,
    replace: `if (this.#self.leaderSilentMs === Infinity) return false;\n${WOULD_VOTE}`,
  }),
  {
    name: 'returns-with-a-high-term',
    bug: 'Nobody asks first, so a member that returns deposes the leader, and long timeouts make that costly.',
    killedBy: 'F1',
    edit: [asShipped, sticky, timeouts('[4000, 6000]')],
  },
  raft('own-raft-never-resigns', {
    bug: 'The store is repaired, but the leader of the own Raft never resigns.',
    killedBy: 'F8',
    find: 'const QUORUM_TIMEOUT_MS = 500;',
    replace: 'const QUORUM_TIMEOUT_MS = 1e9;',
  }),
  mutate('silent-peers-stay-silent', {
    bug: 'A leader stops counting a member that was silent for eight seconds, even after its return.',
    killedBy: 'F13',
    edit: [
      withField('readonly #dead = new Set<string>();'),
      {
        find: RESIGN,
        replace:
          'for (const peer of peers) if (this.#self.answeredAgoMs(peer) > 8000) this.#dead.add(peer);\nif (activePeers.filter((peer) => !this.#dead.has(peer)).length + 1 >= majority) return;\nthis.#dead.clear();\nthis.#self.resign();',
      },
    ],
  }),
  mutate('resigns-once', {
    bug: 'A flag keeps a leader from resigning twice, and is never cleared.',
    killedBy: 'F14',
    edit: [
      withField('#hasResigned = false;'),
      {
        find: RESIGN,
        replace:
          'if (activePeers.length + 1 >= majority || this.#hasResigned) return;\nthis.#hasResigned = true;\nthis.#self.resign();',
      },
    ],
  }),
  mutate('campaigns-in-the-end', {
    bug: 'After fifty rounds of asking in vain, a member campaigns anyway.',
    killedBy: 'F15',
    edit: [
      withField('#rounds = 0;'),
      {
        find: VOTES,
        replace: `if (this.#self.leaderSilentMs < 2500) this.#rounds = 0;\nif (++this.#rounds > 50) return this.#self.campaign();\n${VOTES}`,
      },
    ],
  }),
  mutate('retires-after-two-minutes', {
    bug: 'A member that has heard no leader for two minutes takes itself for removed, for good.',
    killedBy: 'F15',
    edit: [
      withField('#isRemoved = false;'),
      {
        find: VOTES,
        replace: `this.#isRemoved ||= term > 0 && Number.isFinite(this.#self.leaderSilentMs) && this.#self.leaderSilentMs > 120_000;\nif (this.#isRemoved) return;\n${VOTES}`,
      },
    ],
  }),
  mutate('rests-after-resigning', {
    bug: 'A leader that has resigned does not campaign for 45 s, even if nobody else can win.',
    killedBy: 'F14',
    edit: [
      withField('#restsUntilMs = 0;'),
      {
        find: RESIGN,
        replace: `${RESIGN}\nif (!this.#self.isLeader) this.#restsUntilMs = performance.now() + 45_000;`,
      },
      {
        find: CAMPAIGN,
        replace: `if (performance.now() < this.#restsUntilMs) return;\n${CAMPAIGN}`,
      },
    ],
  }),
  mutate('terms-must-match', {
    bug: 'A member consents only to one of its own term, and no question tells it of a newer term.',
    killedBy: 'F11',
    edit: [
      { find: 'callPeer(peer, logEnd)', replace: 'callPeer(peer, { ...logEnd, term })' },
      {
        find: WOULD_VOTE,
        replace: `if (request.term !== this.#self.term) return false;\n${WOULD_VOTE}`,
      },
    ],
  }),
  mutate('misses-add-up', {
    bug: 'A leader resigns after eighty heartbeats without a majority, and does not reset the count when it has one.',
    killedBy: 'F15',
    edit: [
      withField('#misses = 0;'),
      { find: 'QUORUM_MS = 1500', replace: 'QUORUM_MS = 250' },
      { find: '< majority)', replace: '< majority && ++this.#misses % 80 === 0)' },
    ],
  }),
  mutate('asks-only-the-others', {
    bug: 'After a short timeout a member counts its own vote, though it has just heard the leader and would refuse any other.',
    killedBy: 'F9',
    edit: [
      { find: '= [1000, 2000];', replace: '= [300, 600];' },
      { find: ' && !this.#hasLiveLeader()) {', replace: ') {' },
    ],
  }),
  mutate('pre-vote-counts-as-contact', {
    bug: 'A leader counts a member that asks it for a pre-vote as one that follows it.',
    killedBy: 'F3',
    edit: [
      {
        find: 'answer(request: unknown): boolean {',
        replace:
          'readonly #askedAtMs = new Map<string, number>();\nanswer(request: unknown, from: string): boolean {\nthis.#askedAtMs.set(from, Date.now());',
      },
      {
        find: 'this.#self.answeredAgoMs(peer) < QUORUM_MS',
        replace:
          'this.#self.answeredAgoMs(peer) < QUORUM_MS || Date.now() - (this.#askedAtMs.get(peer) ?? 0) < 3000',
      },
    ],
  }),
  mutate('backoff-outlives-the-fault', {
    bug: 'A member that asks in vain pauses for up to 30 s, and hearing a leader does not end the pause.',
    killedBy: 'F15',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: 'readonly #self: MemberHandle;\n#notBeforeMs = 0;\n#pauseMs = 100;',
      },
      {
        find: VOTES,
        replace:
          'if (performance.now() < this.#notBeforeMs) return;\nthis.#pauseMs = this.#self.leaderSilentMs < 2001 ? 100 : Math.min(2 * this.#pauseMs, 30_000);\nthis.#notBeforeMs = performance.now() + this.#pauseMs;\nlet votes = 1;',
      },
    ],
  }),
  independentElection('failed-pre-vote-not-repeated', {
    bug: 'A member that hears no leader asks once, and not again until its term changes or it has heard a leader.',
    killedBy: 'F14',
    edit: [
      ...useIndependentFix('election.ts'),
      {
        find: '  readonly #self: MemberHandle;',
        replace: '  readonly #self: MemberHandle;\n  #asked = { term: -1, atMs: 0 };',
      },
      {
        find: '    const { term } = self;',
        replace:
          '    const { term } = self;\n    if (!this.answer().isLeaderless) return;\n    if (this.#asked.term === term && performance.now() - this.#asked.atMs < self.leaderSilentMs) return;\n    this.#asked = { term, atMs: performance.now() };',
      },
    ],
  }),
  independentElection('no-grace-for-reelected-leader', {
    bug: 'The quorum check uses its own contact times, which are not restarted at the beginning of a term.',
    killedBy: 'F10',
    edit: [
      ...useIndependentFix('election.ts'),
      {
        find: '  readonly #self: MemberHandle;',
        replace:
          '  readonly #self: MemberHandle;\n  readonly #contactAtMs = new Map<string, number>();',
      },
      {
        find: 'const agesMs = [0, ...self.peers.map(self.answeredAgoMs)]',
        replace: `for (const peer of self.peers) {
      if (!this.#contactAtMs.has(peer)) this.#contactAtMs.set(peer, performance.now());
      void self.callPeer(peer, null).then((reply) => {
        if (reply !== undefined) this.#contactAtMs.set(peer, performance.now());
      });
    }
    const agesMs = [0, ...[...this.#contactAtMs.values()].map((atMs) => performance.now() - atMs)]`,
      },
    ],
  }),
  independentElection('one-greater-log-ends-candidacy', {
    bug: 'One peer with a greater log, rather than a quorum, makes a member stand aside until it hears a leader.',
    killedBy: 'F14',
    edit: [
      ...useIndependentFix('election.ts'),
      {
        find: '  readonly #self: MemberHandle;',
        replace: '  readonly #self: MemberHandle;\n  #outrunAtMs: number | undefined;',
      },
      {
        find: 'if (reply === undefined || !couldWin(this.answer(), reply as Status)) return;',
        replace: `if (reply !== undefined) {
          const other = reply as Status;
          const own = self.logEnd;
          if ((other.lastLogTerm - own.lastLogTerm || other.lastLogIndex - own.lastLogIndex) > 0)
            this.#outrunAtMs = performance.now();
        }
        if (this.#outrunAtMs !== undefined && performance.now() - this.#outrunAtMs < self.leaderSilentMs) return;
        if (reply === undefined || !couldWin(this.answer(), reply as Status)) return;`,
      },
    ],
  }),
]);
