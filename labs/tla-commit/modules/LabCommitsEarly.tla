--------------------------- MODULE LabCommitsEarly --------------------------
\* Wrong: the coordinator commits with one vote missing. It is lucky, as everybody prepares in the end.
EXTENDS LabPhases

CommitEarly == decision = "none" /\ (\E p \in Participant : Participant \ {p} \subseteq Who("prepared")) /\ Decision("committed")
Obey(p) == state[p] = "prepared" /\ Learn(p, "committed")
Next == CommitEarly \/ \E p \in Participant : Prepare(p) \/ Tell(p) \/ Obey(p)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
=============================================================================
