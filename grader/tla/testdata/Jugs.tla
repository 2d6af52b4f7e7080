---- MODULE Jugs ----
\* Measure Goal litres with jugs of any sizes and a tap.
EXTENDS Integers
CONSTANTS Jug, Size, Goal
VARIABLE water

Least(a, b) == IF a < b THEN a ELSE b

Init == water = [j \in Jug |-> 0]
Fill(j) == water' = [water EXCEPT ![j] = Size[j]]
Drain(j) == water' = [water EXCEPT ![j] = 0]
Pour(from, to) ==
  LET moved == Least(water[from], Size[to] - water[to])
  IN  water' = [water EXCEPT ![from] = @ - moved, ![to] = @ + moved]
Next == \E j \in Jug : \/ Fill(j)
                       \/ Drain(j)
                       \/ \E k \in Jug \ {j} : Pour(j, k)

TypeOK == \A j \in Jug : water[j] \in 0..Size[j]
NoGoal == \A j \in Jug : water[j] # Goal
Sizes == [j \in Jug |-> IF j = "small" THEN 3 ELSE 5]
====
