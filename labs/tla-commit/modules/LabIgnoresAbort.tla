--------------------------- MODULE LabIgnoresAbort --------------------------
\* Wrong: a participant commits without being told, once the coordinator has decided and all have prepared.
EXTENDS LabPhases

Assume(p) == state[p] = "prepared" /\ decision # "none" /\ Who("prepared") = Participant /\ Becomes(p, "committed")
Next == Work \/ \E p \in Participant : Assume(p)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
=============================================================================
