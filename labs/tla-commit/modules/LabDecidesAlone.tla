--------------------------- MODULE LabDecidesAlone --------------------------
\* Wrong: the coordinator never decides, and each participant picks an outcome once all have prepared.
EXTENDS LabPhases

Pick(p, o) == Who("prepared") = Participant /\ state[p] = "prepared" /\ Becomes(p, o)
Next == \E p \in Participant : Prepare(p) \/ \E o \in Outcome : Pick(p, o)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
=============================================================================
