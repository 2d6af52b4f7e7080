/**
 * Bugs in a specification of Raft and its invariants. Each must be killed by the scenario it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';

const mutateSpec = mutantsIn('Raft.tla');
const mutateConfig = mutantsIn('Raft.cfg');

export default defineMutants([
  mutateSpec('votes-twice', {
    bug: 'A node votes although it has voted.',
    killedBy: 'A1',
    find: String.raw` /\ votedFor[n] = "nobody"`,
    replace: '',
  }),
  mutateSpec('votes-of-any-term-count', {
    bug: 'Win counts votes that were given in another term.',
    killedBy: 'A1',
    common: true,
    find: String.raw`term[n] = term[c] /\ votedFor[n] = c`,
    replace: 'votedFor[n] = c',
  }),
  mutateSpec('needs-every-vote', {
    bug: 'The vote of the candidate itself does not count.',
    killedBy: 'A1',
    find: 'votedFor[n] = c}',
    replace: String.raw`votedFor[n] = c /\ n # c}`,
  }),
  mutateSpec('winner-deposes-everybody', {
    bug: 'The winner makes all others followers, which no machine can do.',
    killedBy: 'A1',
    find: '[role EXCEPT ![c] = "leader"]',
    replace: String.raw`[n \in Node |-> IF n = c THEN "leader" ELSE "follower"]`,
  }),
  mutateSpec('votes-in-any-term', {
    bug: 'A node votes for a candidate of another term.',
    killedBy: 'A1',
    find: String.raw`"candidate" /\ term[n] = term[c] /\ votedFor`,
    replace: String.raw`"candidate" /\ votedFor`,
  }),
  mutateSpec('winner-sees-later-terms', {
    bug: 'A candidate wins only if no node is in a later term, which it cannot know.',
    killedBy: 'A1',
    find: String.raw`/\ role' = [role EXCEPT ![c] = "leader"]`,
    replace: String.raw`/\ \A n \in Node : term[n] <= term[c]
  /\ role' = [role EXCEPT ![c] = "leader"]`,
  }),
  mutateSpec('one-leader-at-a-time', {
    bug: 'The invariant forbids an old leader beside a new one.',
    killedBy: 'A2',
    common: true,
    find: 'term[l] = term[m] => l = m',
    replace: 'l = m',
  }),
  mutateSpec('only-the-first-term-is-safe', {
    bug: 'The invariant was written for the counterexample: it looks at term 1.',
    killedBy: 'A2',
    find: 'term[l] = term[m] => l = m',
    replace: String.raw`term[l] = 1 /\ term[m] = 1 => l = m`,
  }),
  mutateSpec('entry-before-not-compared', {
    bug: 'A follower checks only that its log is long enough.',
    killedBy: 'B1',
    find: 'TermAt(n, i - 1) = TermAt(l, i - 1)',
    replace: 'Len(log[n]) >= i - 1',
  }),
  mutateSpec('old-message-cuts', {
    bug: 'A follower cuts its log behind an entry that it has already.',
    killedBy: 'B1',
    common: true,
    find: String.raw` /\ TermAt(n, i) # TermAt(l, i)`,
    replace: '',
  }),
  mutateSpec('only-appends', {
    bug: 'A follower never replaces an entry.',
    killedBy: 'B1',
    find: 'TermAt(n, i) # TermAt(l, i)',
    replace: 'TermAt(n, i) = 0',
  }),
  mutateSpec('replaces-only-the-first-entry', {
    bug: 'A follower replaces a conflicting entry only at the start of its log.',
    killedBy: 'B1',
    find: 'TermAt(n, i) # TermAt(l, i)',
    replace: String.raw`TermAt(n, i) # TermAt(l, i) /\ (i = 1 \/ TermAt(n, i) = 0)`,
  }),
  mutateSpec('later-and-longer', {
    bug: 'A candidate needs both: a last term as late, and a log as long.',
    killedBy: 'B2',
    common: true,
    find: 'IF LastTerm(c) = LastTerm(n) THEN Len(log[c]) >= Len(log[n]) ELSE LastTerm(c) > LastTerm(n)',
    replace: String.raw`LastTerm(c) >= LastTerm(n) /\ Len(log[c]) >= Len(log[n])`,
  }),
  mutateSpec('later-or-longer', {
    bug: 'A long log makes up for an old last term.',
    killedBy: 'B2',
    find: 'IF LastTerm(c) = LastTerm(n) THEN Len(log[c]) >= Len(log[n]) ELSE LastTerm(c) > LastTerm(n)',
    replace: String.raw`LastTerm(c) > LastTerm(n) \/ Len(log[c]) >= Len(log[n])`,
  }),
  mutateConfig('matching-not-named', {
    bug: 'Raft.cfg does not name the invariant.',
    killedBy: 'B3',
    find: '  LogMatching\n',
    replace: '',
  }),
  mutateSpec('counts-nodes-of-later-terms', {
    bug: 'A leader counts nodes that are in a later term, and would refuse it.',
    killedBy: 'C1',
    common: true,
    find: String.raw`term[n] = term[l] /\ TermAt(n, i) = log[l][i]`,
    replace: 'TermAt(n, i) = log[l][i]',
  }),
  mutateSpec('rule-cannot-be-switched-off', {
    bug: 'The rule of §5.4.2 holds whatever OwnTermOnly is.',
    killedBy: 'C1',
    find: 'OwnTermOnly => ',
    replace: '',
  }),
  mutateSpec('commits-only-while-newest', {
    bug: 'A leader commits only if no node is in a later term, which it cannot know.',
    killedBy: 'C1',
    find: String.raw`/\ OwnTermOnly =>`,
    replace: String.raw`/\ \A n \in Node : term[n] <= term[l]
  /\ OwnTermOnly =>`,
  }),
  mutateSpec('old-leaders-must-be-complete', {
    bug: 'The invariant asks a deposed leader for what was committed after its time.',
    killedBy: 'C2',
    common: true,
    find: 'term[l] >= term[n] => ',
    replace: '',
  }),
  mutateSpec('complete-by-length', {
    bug: 'The invariant compares how long the logs are, not what is in them.',
    killedBy: 'C2',
    find: 'UpTo(l, commit[n]) = UpTo(n, commit[n])',
    replace: 'Len(log[l]) >= commit[n]',
  }),
  mutateSpec('figure-8', {
    bug: 'A leader counts copies of old entries.',
    killedBy: 'C3',
    find: 'OwnTermOnly => log[l][i] = term[l]',
    replace: 'TRUE',
  }),
  mutateSpec('commits-one-by-one', {
    bug: 'The leader commits only the next entry, so an old one blocks all later ones.',
    killedBy: 'C3',
    common: true,
    find: 'commit[l] < i',
    replace: 'commit[l] + 1 = i',
  }),
  mutateSpec('checks-the-last-entry', {
    bug: 'The leader checks the term of its last entry, not of the one that it counts.',
    killedBy: 'C3',
    find: '=> log[l][i] = term[l]',
    replace: '=> LastTerm(l) = term[l]',
  }),
  mutateSpec('forgets-the-term-too', {
    bug: 'The restart loses the term as well.',
    killedBy: 'D1',
    find: 'UNCHANGED <<term, log>>',
    replace: String.raw`term' = [term EXCEPT ![n] = 0] /\ UNCHANGED log`,
  }),
  mutateSpec('votes-for-any-log', {
    bug: 'The mistaken vote looks at no log at all.',
    killedBy: 'D2',
    find: String.raw` /\ Len(log[n]) <= Len(log[c])`,
    replace: '',
  }),
  mutateSpec('leader-cuts-itself', {
    bug: 'A leader can take entries from itself, which does no harm until it cuts.',
    killedBy: 'D3',
    common: true,
    find: String.raw` /\ n # l`,
    replace: '',
  }),
  mutateSpec('cut-needs-a-conflict', {
    bug: 'The mistaken action has all conditions of the right one.',
    killedBy: 'D3',
    find: String.raw`"always-cuts" /\ Take`,
    replace: String.raw`"always-cuts" /\ Copy`,
  }),
  mutateSpec('replaces-only-older-entries', {
    bug: 'A follower keeps a conflicting entry whose term is later than the leader’s entry.',
    killedBy: 'B1',
    find: 'TermAt(n, i) # TermAt(l, i)',
    replace: 'TermAt(n, i) < TermAt(l, i)',
  }),
  mutateSpec('matching-of-equal-lengths', {
    bug: 'The invariant compares only logs of the same length.',
    killedBy: 'B3',
    find: 'log[n][i] = TermAt(m, i) =>',
    replace: 'Len(log[n]) = Len(log[m]) /\\ log[n][i] = TermAt(m, i) =>',
  }),
  mutateSpec('counts-later-entries', {
    bug: 'An entry of a later term at the same index counts as a copy.',
    killedBy: 'C1',
    find: 'TermAt(n, i) = log[l][i]})',
    replace: 'TermAt(n, i) >= log[l][i]})',
  }),
  mutateSpec('step-down-clears-vote', {
    bug: 'A candidate that takes an entry of the winner forgets its vote.',
    killedBy: 'B1',
    find: `UNCHANGED <<term, votedFor, commit>>`,
    replace: String.raw`UNCHANGED <<term, commit>> /\ votedFor' = [votedFor EXCEPT ![n] = IF role[n] = "candidate" THEN "nobody" ELSE @]`,
  }),
  mutateSpec('follows-only-its-choice', {
    bug: 'A node that has voted for another refuses the entries of the winner.',
    killedBy: 'B1',
    find: `Copy(n, l, i) == `,
    replace: String.raw`Copy(n, l, i) == votedFor[n] \in {"nobody", l} /\ `,
  }),
  mutateSpec('counts-only-its-voters', {
    bug: 'A copy does not count on a node that has voted for another.',
    killedBy: 'C1',
    find: `TermAt(n, i) = log[l][i]}`,
    replace: String.raw`TermAt(n, i) = log[l][i] /\ votedFor[n] \in {"nobody", l}}`,
  }),
  mutateSpec('completeness-by-entry-term', {
    bug: 'The invariant takes the term of an entry for the term in which it was committed.',
    killedBy: 'C2',
    find: `term[l] >= term[n] => UpTo(l, commit[n]) = UpTo(n, commit[n])`,
    replace: String.raw`\A i \in 1..commit[n] : TermAt(n, i) <= term[l] => TermAt(l, i) = TermAt(n, i)`,
  }),
  mutateSpec('by-length-and-twice', {
    bug: 'A vote by length also replaces an earlier vote.',
    killedBy: 'D2',
    find: String.raw` /\ votedFor[n] = "nobody"
`,
    replace: String.raw` /\ (votedFor[n] = "nobody" \/ Mistake = "votes-by-length")
`,
  }),
  mutateSpec('copy-resets-commit', {
    bug: 'A follower that takes an entry forgets what is committed.',
    killedBy: 'C1',
    find: 'UNCHANGED <<term, votedFor, commit>>',
    replace: String.raw`commit' = [commit EXCEPT ![n] = 0] /\ UNCHANGED <<term, votedFor>>`,
  }),
  mutateSpec('never-restarts', {
    bug: 'Restart is missing from Next.',
    killedBy: 'C1',
    find: String.raw` \/ Restart(n)`,
    replace: '',
  }),
  mutateSpec('later-entry-before-agrees', {
    bug: 'An entry of a later term at i - 1 counts as agreement.',
    killedBy: 'B2',
    find: 'TermAt(n, i - 1) = TermAt(l, i - 1)',
    replace: 'TermAt(n, i - 1) >= TermAt(l, i - 1)',
  }),
  mutateSpec('matching-of-first-entries', {
    bug: 'The invariant compares only the first entries of logs that agree.',
    killedBy: 'B3',
    find: 'UpTo(n, i) = UpTo(m, i)',
    replace: 'log[n][1] = log[m][1]',
  }),
  mutateSpec('only-the-first-entry-is-safe', {
    bug: 'The invariant was written for MaxLog = 1: it looks at the first entry.',
    killedBy: 'C2',
    find: 'UpTo(l, commit[n]) = UpTo(n, commit[n])',
    replace: '(commit[n] > 0 => TermAt(l, 1) = TermAt(n, 1))',
  }),
  mutateSpec('forgets-the-log-too', {
    bug: 'The restart loses the log as well.',
    killedBy: 'D1',
    find: 'UNCHANGED <<term, log>>',
    replace: String.raw`log' = [log EXCEPT ![n] = <<>>] /\ UNCHANGED term`,
  }),
  mutateSpec('by-equal-length-only', {
    bug: 'The mistaken vote goes to a log of the same length, and not to a longer one.',
    killedBy: 'D2',
    find: 'Len(log[n]) <= Len(log[c])',
    replace: 'Len(log[n]) = Len(log[c])',
  }),
  mutateSpec('mistake-for-any-name', {
    bug: 'Any mistake switches on the cut.',
    killedBy: 'D2',
    find: 'Mistake = "always-cuts"',
    replace: 'Mistake # "none"',
  }),
  mutateSpec('two-votes-win', {
    bug: 'A majority of votes is written as 2, which is right for three nodes only.',
    killedBy: 'A1',
    find: String.raw`IsMajority({n \in Node : term[n] = term[c] /\ votedFor[n] = c})`,
    replace: String.raw`Cardinality({n \in Node : term[n] = term[c] /\ votedFor[n] = c}) >= 2`,
  }),
  mutateSpec('one-copy-commits', {
    bug: 'A leader commits what one other node has, which is a majority of three nodes only.',
    killedBy: 'C1',
    find: String.raw`IsMajority({n \in Node : term[n] = term[l] /\ TermAt(n, i) = log[l][i]})`,
    replace: String.raw`\E n \in Node \ {l} : term[n] = term[l] /\ TermAt(n, i) = log[l][i]`,
  }),
  mutateSpec('win-demotes-rivals', {
    bug: 'The winner makes the other candidates of its term followers.',
    killedBy: 'A1',
    find: '[role EXCEPT ![c] = "leader"]',
    replace:
      '[n \\in Node |-> IF n = c THEN "leader" ELSE IF term[n] = term[c] THEN "follower" ELSE role[n]]',
  }),
  mutateSpec('restart-keeps-commit', {
    bug: 'The restart that forgets the vote keeps the commit index.',
    killedBy: 'D1',
    find: "commit' = [commit EXCEPT ![n] = 0]\n  /\\ UNCHANGED <<term, log>>",
    replace: 'UNCHANGED <<term, log, commit>>',
  }),
  mutateSpec('by-length-for-any-name', {
    bug: 'Any mistake switches on the vote by length.',
    killedBy: 'D3',
    find: 'Mistake = "votes-by-length"',
    replace: 'Mistake # "none"',
  }),
  mutateSpec('completeness-one-term-ahead', {
    bug: 'The invariant asks only the leaders of the same term and of the next.',
    killedBy: 'C2',
    find: 'term[l] >= term[n] => ',
    replace: String.raw`term[l] \in {term[n], term[n] + 1} => `,
  }),
  mutateSpec('candidate-never-retries', {
    bug: 'Only a follower campaigns.',
    killedBy: 'A1',
    find: 'role[n] # "leader"',
    replace: 'role[n] = "follower"',
  }),
  mutateSpec('terms-only-from-candidates', {
    bug: 'A node ignores the later term of a follower.',
    killedBy: 'A1',
    find: 'term[m] > term[n]',
    replace: String.raw`term[m] > term[n] /\ role[m] # "follower"`,
  }),
  mutateSpec('candidate-never-restarts', {
    bug: 'A node cannot crash while it campaigns.',
    killedBy: 'A1',
    find: String.raw`\/ Restart(n)`,
    replace: String.raw`\/ (role[n] # "candidate" /\ Restart(n))`,
  }),
  mutateSpec('old-leader-takes-no-command', {
    bug: 'A leader takes no command once another has a later term.',
    killedBy: 'B1',
    find: 'Len(log[n]) < MaxLog',
    replace: String.raw`Len(log[n]) < MaxLog /\ \A m \in Node : role[m] = "leader" => term[m] <= term[n]`,
  }),
  mutateSpec('only-followers-forget', {
    bug: 'A candidate or a leader never forgets its vote.',
    killedBy: 'D1',
    find: 'Mistake = "forgets-vote"',
    replace: String.raw`Mistake = "forgets-vote" /\ role[n] = "follower"`,
  }),
  mutateSpec('by-length-only-after-a-commit', {
    bug: 'A node votes by length only once something is committed, or for a longer log.',
    killedBy: 'D2',
    find: 'Mistake = "votes-by-length"',
    replace: String.raw`Mistake = "votes-by-length" /\ (Len(log[n]) < Len(log[c]) \/ \E m \in Node : commit[m] > 0)`,
  }),
  mutateSpec('cuts-only-after-a-commit', {
    bug: 'A follower cuts without a conflict only once its leader has committed.',
    killedBy: 'D3',
    find: 'Mistake = "always-cuts"',
    replace: String.raw`Mistake = "always-cuts" /\ commit[l] > 0`,
  }),
]);
