/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const ELECTIONS = 'In elections';
const LOG = 'In the log';
const COMMITMENT = 'In commitment';
const INJECTED_BUGS = 'For the mistakes of part D';
const INVARIANTS =
  'Your invariants, which `Raft.cfg` names, in protocols of the grader (`Lab….tla`)';

export const clauses = defineClauses({
  givenActions: {
    text: '`Campaign`, `UpdateTerm`, `Restart` and `Propose` can happen wherever the skeleton allows them.',
  },
  votesInTerm: {
    when: ELECTIONS,
    text: 'A node votes for a candidate of its own term.',
    rules: {
      alwaysVotes: { text: 'A node that has not voted can vote for a candidate of its term.' },
    },
  },
  oneVote: {
    when: ELECTIONS,
    text: 'A vote stays for as long as the term, and a term never goes back.',
  },
  votesByLog: {
    when: ELECTIONS,
    text: 'It votes only for a log that is at least as up to date as its own. The later last term wins. If the last terms are equal, the candidate’s log must be at least as long.',
    headline: 'A node votes only for a log that is at least as up to date as its own.',
    rules: {
      votesForLonger: { text: 'A node can vote for a longer log with the same last term.' },
      votesForLater: { text: 'A node can vote for a shorter log whose last term is later.' },
      alwaysVotesByLog: {
        text: 'A node can vote for a log that is at least as up to date as its own.',
      },
    },
  },
  winsByMajority: {
    when: ELECTIONS,
    text: 'A candidate becomes leader with a majority of the votes of its term.',
    rules: {
      canWin: { text: 'A candidate can win with two votes of three.' },
      alwaysWins: {
        text: 'A candidate with a majority of the votes of its term can become leader.',
      },
    },
  },
  oldLeaderStays: {
    when: ELECTIONS,
    text: 'Neither an old leader nor a rival learns of that in the same step.',
    headline: 'Neither an old leader nor a rival learns of a win in the same step.',
  },
  followsLeader: {
    when: LOG,
    text: 'A follower takes entry `i` from the leader of its term if their logs agree at `i - 1`. The leader may have more entries by then, and it only appends.',
    headline:
      'After a change, the log of a follower is a beginning of that of the leader of its term. A leader only appends.',
    rules: {
      canCopy: { text: 'A follower can take the entries of its leader.' },
      copiesOne: { text: 'A follower can take one entry while its leader has more.' },
      alwaysCopies: {
        text: 'A follower can take entry i from the leader of its term if their logs agree at i - 1.',
      },
    },
  },
  canReplace: {
    when: LOG,
    text: 'If the follower has a different entry at `i`, it removes that entry and all later ones.',
    headline: 'A follower can replace entries that conflict with its leader.',
  },
  cutsConflictsOnly: {
    when: LOG,
    text: 'If it has the same, its log stays.',
    headline: 'A follower removes entries only to replace one that conflicts.',
  },
  commitsByMajority: {
    when: COMMITMENT,
    text: 'A leader raises its `commit` to `i` if a majority of nodes are in its term and have its entry `i`. Only a restart lowers `commit`.',
    rules: {
      canCommit: { text: 'A leader can commit an entry that two nodes of three have.' },
      alwaysCommits: { text: 'A leader can commit an entry that a majority in its term has.' },
    },
  },
  commitsOldBelowNew: {
    when: COMMITMENT,
    text: 'That commits all entries before `i`, too.',
    headline: 'With OwnTermOnly, an entry of the current term commits all before it.',
    rules: {
      alwaysCommitsOwnTerm: {
        text: 'With OwnTermOnly, a leader can commit an entry of its term that a majority in its term has.',
      },
    },
  },
  commitsOwnTerm: {
    when: COMMITMENT,
    text: 'With `OwnTermOnly`, entry `i` must be of the leader’s term.',
    rules: {
      leaderCompleteness: { text: 'With OwnTermOnly, all later leaders have a committed entry.' },
    },
  },
  countsAnyTerm: {
    when: COMMITMENT,
    text: 'Without, it can be of any term.',
    headline: 'Without OwnTermOnly, a leader copies and counts entries of any term.',
  },
  mistakeDoesHarm: {
    when: INJECTED_BUGS,
    text: 'Each can happen if `Mistake` names it, wherever its description in part D allows it.',
    headline: 'A mistake can happen wherever its description allows it, and does its harm.',
  },
  oneMistakeOnly: {
    when: INJECTED_BUGS,
    text: 'It breaks no other rule than its own.',
    headline: 'A mistake breaks the one rule that it is about, and no other.',
  },
  acceptsRight: {
    when: INVARIANTS,
    text: 'They hold in Raft.',
    rules: {
      acceptsElections: { text: 'Your invariants hold in right elections.' },
      acceptsLogs: {
        text: 'Your invariants hold in Raft, where logs may differ and old leaders are behind.',
      },
      acceptsCommits: {
        text: 'Your invariants hold in Raft, where an old leader may lack what was committed later.',
      },
    },
  },
  findsTwoLeaders: {
    when: INVARIANTS,
    text: 'They find two leaders of one term.',
    headline: 'Your invariants find two leaders of one term.',
  },
  findsMismatch: {
    when: INVARIANTS,
    text: 'They find logs that agree in an entry and differ before it.',
    headline: 'Your invariants find two logs that agree in an entry and differ before it.',
  },
  findsLostEntry: {
    when: INVARIANTS,
    text: 'They find the loss of a committed entry.',
    headline: 'Your invariants find a later leader that lacks a committed entry.',
  },
});
