---------------------------- MODULE LabLeavesOne ----------------------------
\* Wrong: the coordinator lives, but leaves a participant waiting while its decision is Stuck.
EXTENDS LabPhases

CONSTANT Stuck

Last == CHOOSE p \in Participant : TRUE
IsSkipped == IF Stuck = "none" THEN Who("prepared") = Participant /\ decision # decision'
             ELSE <<Last, Stuck>> \in told'
Next == Work /\ ~IsSkipped
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
=============================================================================
