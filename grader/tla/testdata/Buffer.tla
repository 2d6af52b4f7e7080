---- MODULE Buffer ----
\* Producers and consumers that share a bounded buffer and one set of waiters. A wake-up may reach the
\* wrong kind of thread: with enough threads all of them sleep.
EXTENDS Naturals, Sequences
CONSTANTS Producer, Consumer, Capacity
VARIABLES buffer, asleep

Thread == Producer \cup Consumer
Init == buffer = <<>> /\ asleep = {}
Wake == IF asleep = {} THEN UNCHANGED asleep ELSE \E t \in asleep : asleep' = asleep \ {t}
Sleep(t) == asleep' = asleep \cup {t} /\ UNCHANGED buffer
Put(t) == IF Len(buffer) < Capacity THEN buffer' = Append(buffer, t) /\ Wake ELSE Sleep(t)
Get(t) == IF buffer # <<>> THEN buffer' = Tail(buffer) /\ Wake ELSE Sleep(t)
Next == \E t \in Thread \ asleep : IF t \in Producer THEN Put(t) ELSE Get(t)
Bounded == Len(buffer) <= Capacity
====
