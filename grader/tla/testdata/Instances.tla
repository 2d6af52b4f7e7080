---- MODULE Instances ----
\* Two counters that are instances of one module, one of them with a parameter and an expression as its
\* variable.
EXTENDS Integers
VARIABLES a, pair
vars == <<a, pair>>
Any(n) == TRUE
Odd(n) == n % 2 = 1 \/ n = 4
A == INSTANCE Counter WITH count <- a, Max <- 3, Allowed <- Any
Of(side) == INSTANCE Counter WITH count <- pair[side], Max <- 4, Allowed <- Odd

Init == A!Init /\ pair = [side \in {"left", "right"} |-> 0]
Turn(side) == /\ \E by \in 1..4 : pair[side] + by <= 4 /\ Odd(pair[side] + by)
                                  /\ pair' = [pair EXCEPT ![side] = @ + by]
              /\ UNCHANGED a
Back(side) == pair[side] = 4 /\ pair' = [pair EXCEPT ![side] = 0] /\ UNCHANGED a
Next == (A!Next /\ UNCHANGED pair) \/ \E side \in {"left", "right"} : Turn(side) \/ Back(side)
Spec == Init /\ [][Next]_vars /\ WF_vars(A!Next /\ UNCHANGED pair)

Refined == A!Spec
Bounded == \A side \in {"left", "right"} : pair[side] <= 4 /\ ~Of(side)!Up(5)!1
====
