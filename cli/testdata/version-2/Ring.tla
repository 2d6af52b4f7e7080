---- MODULE Ring ----
\* Election on a ring (Chang and Roberts): the largest number that comes home wins.
EXTENDS Naturals, FiniteSets
CONSTANT N
ASSUME N \in Nat \ {0}
Node == 0..N - 1
Right(n) == (n + 1) % N
VARIABLES inbox, leader, started
vars == <<inbox, leader, started>>

Init == inbox = [n \in Node |-> {}] /\ leader = {} /\ started = {}
Send(from, boxes, id) == [boxes EXCEPT ![Right(from)] = @ \cup {id}]
Start(n) == /\ n \notin started
            /\ started' = started \cup {n}
            /\ inbox' = Send(n, inbox, n)
            /\ UNCHANGED leader
Receive(n) == \E id \in inbox[n] :
  LET rest == [inbox EXCEPT ![n] = @ \ {id}]
  IN  /\ started' = started \cup {n}
      /\ CASE id = n -> leader' = leader \cup {n} /\ inbox' = rest
           [] id > n -> inbox' = Send(n, rest, id) /\ UNCHANGED leader
           [] OTHER -> UNCHANGED leader /\ inbox' = IF n \in started THEN rest ELSE Send(n, rest, n)
Next == \E n \in Node : Start(n) \/ Receive(n)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
OneLeader == Cardinality(leader) <= 1
Elected == <>(leader = {N - 1})
====
