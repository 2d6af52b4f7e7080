---- MODULE Counter ----
EXTENDS Naturals
CONSTANTS Max, Allowed(_)
VARIABLE count
Init == count = 0
Up(by) == count + by <= Max /\ Allowed(count + by) /\ count' = count + by
Reset == count = Max /\ count' = 0
Next == Reset \/ \E by \in 1..2 : Up(by)
Spec == Init /\ [][Next]_count /\ WF_count(Next)
====
