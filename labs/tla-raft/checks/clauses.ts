/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const ELECTIONS = 'In elections';
const LOG = 'In the log';
const COMMITMENT = 'In commitment';
const INJECTED_BUGS = 'For the mistakes of part D';
const INVARIANTS =
  'Your invariants, which `Raft.cfg` names, in protocols of the grader (`Lab….tla`)';

export const clauses: readonly Clause[] = [
  {
    id: 'given-actions',
    text: '`Campaign`, `UpdateTerm`, `Restart` and `Propose` can happen wherever the skeleton allows them.',
  },
  {
    id: 'votes-in-term',
    when: ELECTIONS,
    text: 'A node votes for a candidate of its own term.',
    rules: ['votes-in-term', 'always-votes'],
  },
  {
    id: 'one-vote',
    when: ELECTIONS,
    text: 'A vote stays for as long as the term, and a term never goes back.',
  },
  {
    id: 'votes-by-log',
    when: ELECTIONS,
    text: 'It votes only for a log that is at least as up to date as its own. The later last term wins. If the last terms are equal, the candidate’s log must be at least as long.',
    rules: ['votes-by-log', 'votes-for-longer', 'votes-for-later', 'always-votes-by-log'],
  },
  {
    id: 'wins-by-majority',
    when: ELECTIONS,
    text: 'A candidate becomes leader with a majority of the votes of its term.',
    rules: ['can-win', 'wins-by-majority', 'always-wins'],
  },
  {
    id: 'old-leader-stays',
    when: ELECTIONS,
    text: 'Neither an old leader nor a rival learns of that in the same step.',
  },
  {
    id: 'follows-leader',
    when: LOG,
    text: 'A follower takes entry `i` from the leader of its term if their logs agree at `i - 1`. The leader may have more entries by then, and it only appends.',
    rules: ['can-copy', 'copies-one', 'follows-leader', 'always-copies'],
  },
  {
    id: 'can-replace',
    when: LOG,
    text: 'If the follower has a different entry at `i`, it removes that entry and all later ones.',
  },
  {
    id: 'cuts-conflicts-only',
    when: LOG,
    text: 'If it has the same, its log stays.',
  },
  {
    id: 'commits-by-majority',
    when: COMMITMENT,
    text: 'A leader raises its `commit` to `i` if a majority of nodes are in its term and have its entry `i`. Only a restart lowers `commit`.',
    rules: ['can-commit', 'commits-by-majority', 'always-commits'],
  },
  {
    id: 'commits-old-below-new',
    when: COMMITMENT,
    text: 'That commits all entries before `i`, too.',
    rules: ['commits-old-below-new', 'always-commits-own-term'],
  },
  {
    id: 'commits-own-term',
    when: COMMITMENT,
    text: 'With `OwnTermOnly`, entry `i` must be of the leader’s term.',
    rules: ['commits-own-term', 'leader-completeness'],
  },
  {
    id: 'counts-any-term',
    when: COMMITMENT,
    text: 'Without, it can be of any term.',
  },
  {
    id: 'mistake-does-harm',
    when: INJECTED_BUGS,
    text: 'Each can happen if `Mistake` names it, wherever its description in part D allows it.',
  },
  {
    id: 'one-mistake-only',
    when: INJECTED_BUGS,
    text: 'It breaks no other rule than its own.',
  },
  {
    id: 'accepts-right',
    when: INVARIANTS,
    text: 'They hold in Raft.',
    rules: ['accepts-elections', 'accepts-logs', 'accepts-commits'],
  },
  {
    id: 'finds-two-leaders',
    when: INVARIANTS,
    text: 'They find two leaders of one term.',
  },
  {
    id: 'finds-mismatch',
    when: INVARIANTS,
    text: 'They find logs that agree in an entry and differ before it.',
  },
  {
    id: 'finds-lost-entry',
    when: INVARIANTS,
    text: 'They find the loss of a committed entry.',
  },
];
