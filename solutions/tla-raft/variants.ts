/** Other correct formulations of Raft and its invariants. No scenario may fail them. */
import type { Variant } from 'faultlab';
import { useIndependentFiles } from '../edits.ts';

const editSpec = (find: string, replace: string) => ({ file: 'Raft.tla', find, replace });

export default [
  {
    name: 'as-in-figure-2',
    what: 'Handlers adopt the term themselves, take several entries, and have the mistakes built in. A leader commits as far as it can.',
    edit: [
      { file: 'Raft.cfg', find: 'NEXT Next', replace: 'NEXT Handlers' },
      editSpec(
        'TypeOK ==',
        String.raw`Adopt(n, m) ==
  /\ n # m /\ term[m] >= term[n]
  /\ term' = [term EXCEPT ![n] = term[m]] /\ role' = [role EXCEPT ![n] = "follower"]
VoteIn(n, t) == IF t > term[n] THEN "nobody" ELSE votedFor[n]
Rank(n) == Len(log[n]) + IF Mistake = "votes-by-length" THEN 0 ELSE 100 * LastTerm(n)
RequestVote(c, n) ==
  /\ role[c] = "candidate" /\ Adopt(n, c)
  /\ VoteIn(n, term[c]) \in {"nobody", c} /\ Rank(c) >= Rank(n)
  /\ votedFor' = [votedFor EXCEPT ![n] = c] /\ UNCHANGED <<log, commit>>
AppendEntries(l, n) ==
  /\ role[l] = "leader" /\ Adopt(n, l)
  /\ votedFor' = [votedFor EXCEPT ![n] = VoteIn(n, term[l])] /\ UNCHANGED commit
  /\ \E prev \in 0..Len(log[l]) : \E last \in prev..Len(log[l]) :
       /\ TermAt(n, prev) = TermAt(l, prev)
       /\ IF Mistake # "always-cuts" /\ TermAt(n, last) = TermAt(l, last) THEN UNCHANGED log
          ELSE log' = [log EXCEPT ![n] = UpTo(n, prev) \o SubSeq(log[l], prev + 1, last)]
Advance(l) ==
  LET Has(i) == {n \in Node : term[n] = term[l] /\ UpTo(n, i) = UpTo(l, i)}
      Safe == {i \in commit[l] + 1..Len(log[l]) : IsMajority(Has(i)) /\ (log[l][i] = term[l] \/ ~OwnTermOnly)}
  IN /\ role[l] = "leader" /\ Safe # {}
     /\ commit' = [commit EXCEPT ![l] = CHOOSE i \in Safe : \A j \in Safe : j <= i]
     /\ UNCHANGED <<term, votedFor, log, role>>
Handlers ==
  \E n \in Node :
    \/ Campaign(n) \/ Propose(n) \/ Win(n) \/ Advance(n)
    \/ IF Mistake = "forgets-vote" THEN ForgetVote(n) ELSE Restart(n)
    \/ \E m \in Node : UpdateTerm(n, m) \/ RequestVote(n, m) \/ AppendEntries(n, m)

TypeOK ==`,
      ),
    ],
  },
  {
    name: 'other-invariants',
    what: 'Terms are counted, logs are compared by neighbours, and state machine safety stands for leader completeness.',
    edit: [
      editSpec(
        String.raw`\A l, m \in Leaders : term[l] = term[m] => l = m`,
        String.raw`Cardinality({term[l] : l \in Leaders}) = Cardinality(Leaders)`,
      ),
      editSpec('UpTo(n, i) = UpTo(m, i)', 'TermAt(n, i - 1) = TermAt(m, i - 1)'),
      editSpec(
        String.raw`\A l \in Leaders, n \in Node : term[l] >= term[n] => UpTo(l, commit[n]) = UpTo(n, commit[n])`,
        String.raw`\A n, m \in Node : \A i \in 1..Min(commit[n], commit[m]) : TermAt(n, i) = TermAt(m, i)`,
      ),
    ],
  },
  {
    name: 'committed-entries-stay',
    what: 'An action property stands for leader completeness: no step changes what a node has committed.',
    edit: [
      { file: 'Raft.cfg', find: '  LeaderCompleteness', replace: 'PROPERTY CommittedEntriesStay' },
      editSpec(
        'LeaderCompleteness ==',
        String.raw`CommittedEntriesStay == [][\A n \in Node : \A i \in 1..commit[n] : TermAt(n, i)' = TermAt(n, i)]_vars
LeaderCompleteness ==`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: quorums as sets, a candidate that yields even when it refuses an entry, and invariants that count.',
    edit: useIndependentFiles('tla-raft', ['Raft.tla', 'Raft.cfg']),
  },
] satisfies Variant[];
