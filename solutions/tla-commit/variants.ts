/** Other correct formulations of two-phase commit and its claims. No scenario may fail them. */
import type { Variant } from 'faultlab';
import { useIndependentFiles } from '../edits.ts';

const editSpec = (find: string, replace: string) => ({ file: 'Commit.tla', find, replace });

export default [
  {
    name: 'by-machine',
    what: 'One action for each machine, each fair by itself. Only those who wait are told, any number at once.',
    edit: [
      editSpec(
        String.raw`Spec == Init /\ [][Next]_vars /\ WF_vars(Next)`,
        String.raw`Heard == {m[2] : m \in said}
Yes == {m[1] : m \in {n \in said : n[2] = "prepared"}}
ByVotes == IF Yes = Participant THEN {"committed"} ELSE Heard \cap {"aborted"}
Spread(o) == \E some \in SUBSET Yes : told' = told \cup (some \X {o})
Database(p) ==
  \E new \in CASE state[p] = "working" -> {"prepared", "aborted"}
               [] state[p] = "prepared" -> {o \in Outcome : <<p, o>> \in told}
               [] OTHER -> {} : SetState(p, new)
Coordinator ==
  /\ alive /\ UNCHANGED <<state, alive, verdict, said>>
  /\ IF decision # "none" THEN Spread(decision) /\ UNCHANGED decision
     ELSE decision' \in ByVotes \cup (IF Impatient THEN {"aborted"} ELSE {}) /\ UNCHANGED told
Second ==
  /\ Backup /\ UNCHANGED <<state, alive, decision, said>>
  /\ IF verdict # "none" THEN Spread(verdict) /\ UNCHANGED verdict
     ELSE verdict' \in (IF Impatient THEN Heard \cap Outcome ELSE ByVotes) /\ UNCHANGED told
Spec ==
  /\ Init /\ [][Coordinator \/ Second \/ Die \/ \E p \in Participant : Database(p)]_vars
  /\ WF_vars(Coordinator) /\ WF_vars(Second) /\ \A p \in Participant : WF_vars(Database(p))`,
      ),
    ],
  },
  {
    name: 'other-claims',
    what: 'Claims about messages, finality without primes, and an end for all at once.',
    edit: [
      editSpec(
        String.raw`~(Outcome \subseteq Known)`,
        String.raw`Cardinality({o \in Outcome : SomeSaid(o) \/ decision = o}) <= 1`,
      ),
      editSpec(
        String.raw`"committed" \in Known => \A p \in Participant : state[p] # "working"`,
        'decision = "committed" => AllPrepared',
      ),
      editSpec(
        'Final ==',
        String.raw`Final == \A o \in Outcome : [](decision = o => [](decision = o))
Unused ==`,
      ),
      editSpec(
        String.raw`\A p \in Participant : state[p] = "prepared" ~> state[p] \in Outcome`,
        String.raw`<>[](\A p \in Participant : state[p] \in Outcome)`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: coordinator and backup share one action, and all claims are without primes.',
    edit: useIndependentFiles('tla-commit', ['Commit.tla', 'Commit.cfg']),
  },
] satisfies Variant[];
