---- MODULE Voting ----
\* What a consensus protocol has to look like from outside: at most one value is chosen, and stays.
VARIABLE chosen
CONSTANT Value
Init == chosen = {}
Next == chosen = {} /\ \E v \in Value : chosen' = {v}
Spec == Init /\ [][Next]_chosen
====
