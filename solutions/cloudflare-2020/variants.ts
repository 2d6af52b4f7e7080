/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'election.ts', find, replace });

const CAMPAIGN = 'const { term, majority, logEnd, peers } = this.#self;';
const VOTE_FILTER_BODY = 'return true;\n  }\n\n  onHeartbeat';
const WOULD_VOTE = 'return !this.#hasLiveLeader() && this.#self.isUpToDate(request as LogEnd);';

const FIELD_DECLARATION = 'readonly #self: MemberHandle;';
const RESIGN = 'if (activePeers.length + 1 < majority) this.#self.resign();';
const COUNT_VOTE = 'if (wouldVote === true) votes++;';
const TIMEOUT = '= [1000, 2000];';

const STARVED_HUB =
  'without pre-vote, the votes that the hub of a star grants can restart its timeout for over 15 s';

const variants: readonly Variant[] = [
  {
    name: 'leader-stickiness',
    what: 'Nobody asks first: whoever hears a leader leaves requests for votes unread (§6), and a leader without a majority resigns.',
    edit: [
      edit(
        CAMPAIGN,
        `this.#self.campaign();\n    if (this.#self.term > 0) return;\n    ${CAMPAIGN}`,
      ),
      edit(VOTE_FILTER_BODY, VOTE_FILTER_BODY.replace('true', '!this.#hasLiveLeader()')),
    ],
    mayFail: { F3: STARVED_HUB, F10: STARVED_HUB, F14: STARVED_HUB, F15: STARVED_HUB },
  },
  {
    name: 'asks-for-the-leader',
    what: 'Members ask each other only whether they hear a leader, and leave the logs to the vote.',
    edit: [edit(WOULD_VOTE, 'return request !== undefined && !this.#hasLiveLeader();')],
  },
  {
    name: 'other-times',
    what: 'Election timeouts of 800 to 1600 ms, and a leader resigns after three seconds.',
    edit: [
      edit('= [1000, 2000];', '= [800, 1600];'),
      edit('const LEADER_LEASE_MS = 1000;', 'const LEADER_LEASE_MS = 800;'),
      edit('const QUORUM_MS = 1500;', 'const QUORUM_MS = 3000;'),
    ],
  },
  {
    name: 'all-three-rules',
    what: 'A member waits for all answers before it counts, leaves requests unread while it hears a leader, and a leader checks once a second.',
    edit: [
      {
        file: 'election.ts',
        find: CAMPAIGN,
        replace: `void this.#poll();\nif (this.#self.peers.length > 0) return;\n${CAMPAIGN}`,
      },
      {
        file: 'election.ts',
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n#beats = 0;\nasync #poll() {\nconst { term, peers, logEnd, majority } = this.#self;\nconst answers = await Promise.all(peers.map((peer) => this.#self.callPeer(peer, logEnd)));\nif (answers.filter(Boolean).length + 1 >= majority && term === this.#self.term && !this.#hasLiveLeader()) this.#self.campaign();\n}`,
      },
      { file: 'election.ts', find: TIMEOUT, replace: '= [1000, 1600];' },
      {
        file: 'election.ts',
        find: VOTE_FILTER_BODY,
        replace: 'return !this.#hasLiveLeader();\n}\nonHeartbeat',
      },
      { file: 'election.ts', find: RESIGN, replace: `if (++this.#beats % 10 === 0) ${RESIGN}` },
    ],
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when a member breaks a promise of contract.ts.',
    edit: [
      edit(
        CAMPAIGN,
        `if (this.#self.isLeader) throw new Error('a timeout on a leader');
        if (this.#self.leaderSilentMs < 999) throw new Error('a timeout despite a leader');
        ${CAMPAIGN}`,
      ),
      edit(
        RESIGN,
        `if (!this.#self.isLeader) throw new Error('a heartbeat on a follower');
        if (!peers.map(this.#self.answeredAgoMs).every(Number.isFinite)) throw new Error('no age');
        ${RESIGN}`,
      ),
      edit(
        COUNT_VOTE,
        `if (typeof (wouldVote ?? true) !== 'boolean') throw new Error('not my answer');\n${COUNT_VOTE}`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: short timeouts, facts instead of consent, a late resignation.',
    edit: useIndependentFix('election.ts'),
  },
  {
    name: 'own-raft-resends-late',
    what: "The student's Raft resends entries after 800 ms, and its leader resigns after one election timeout.",
    edit: [
      {
        file: '../raft/raft.ts',
        find: 'const RESEND_MS = 120;',
        replace: 'const RESEND_MS = 800;',
      },
      {
        file: '../raft/raft.ts',
        find: 'const QUORUM_TIMEOUT_MS = 500;',
        replace: 'const QUORUM_TIMEOUT_MS = 300;',
      },
    ],
  },
];

export default variants;
