----------------------------- MODULE LabForgets -----------------------------
\* Wrong: the coordinator loses a decision that only the client knows of, and may then decide otherwise.
EXTENDS LabPhases

Forget == told = {} /\ Decision("none")
Next == Work \/ Forget
Spec == Init /\ [][Next]_vars /\ WF_vars(Next) /\ SF_vars(\E p \in Participant : Tell(p))
=============================================================================
