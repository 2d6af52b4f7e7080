------------------------- MODULE LabChangesDecision -------------------------
\* Wrong: the coordinator takes back a decision, First, that only the client knows of. Each single state looks right.
EXTENDS LabPhases

CONSTANT First

TakeBack == decision = First /\ told = {} /\ \E o \in Outcome \ {First} : MayDecide(o) /\ Decision(o)
Next == Work \/ TakeBack
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
=============================================================================
