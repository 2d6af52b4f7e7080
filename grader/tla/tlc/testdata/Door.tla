---- MODULE Door ----
\* Something false of every kind, and a value of every kind.
EXTENDS Integers, TLC
CONSTANT Guest
ASSUME Guest # {}
VARIABLES inside, sign
vars == <<inside, sign>>

Init == /\ inside = [g \in Guest |-> FALSE]
        /\ sign = [text |-> "say \"hi\"", hours |-> -1..1, queue |-> <<>>]
Enter(g, how) == /\ ~inside[g]
                 /\ inside' = [inside EXCEPT ![g] = TRUE]
                 /\ sign' = [sign EXCEPT !.queue = <<how>>]
Leave(g) == inside[g] /\ inside' = [inside EXCEPT ![g] = FALSE] /\ UNCHANGED sign
Come == \E g \in Guest : Enter(g, <<1, "a,b">>)
Next == Come \/ \E g \in Guest : Leave(g)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

Room == \E g \in Guest : ~inside[g]
Somebody == \E g \in Guest : inside[g]
SameSign == [][sign' = sign]_vars
Settles == <>[]Somebody
Wrong == Somebody => sign.hours[1] = 0
Open == PrintT("open") /\ 0 \in sign.hours
====
