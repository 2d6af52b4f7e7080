--------------------------- MODULE LabSilentAbort ---------------------------
\* Wrong: once a participant has refused, the coordinator tells nobody.
EXTENDS LabPhases

HasRefusal == Who("aborted") \ Who("prepared") # {}
Next == Work /\ (HasRefusal => UNCHANGED told)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
=============================================================================
