---- MODULE Lease ----
\* A lock with a lease. Its holder may sleep past the end of the lease, and write all the same. With a
\* fence, the store refuses writes with an older number than it has seen.
EXTENDS Naturals
CONSTANTS Client, Fenced, GrantMax, None
VARIABLES holder, granted, token, seen, writes

Init == /\ holder = None
        /\ granted = 0
        /\ token = [c \in Client |-> 0]
        /\ seen = 0
        /\ writes = 0
Acquire(c) == /\ holder = None /\ granted < GrantMax
              /\ holder' = c
              /\ granted' = granted + 1
              /\ token' = [token EXCEPT ![c] = granted + 1]
              /\ UNCHANGED <<seen, writes>>
Expire == holder # None /\ holder' = None /\ UNCHANGED <<granted, token, seen, writes>>
Write(c) == /\ token[c] > 0
            /\ Fenced => token[c] >= seen
            /\ seen' = token[c]
            /\ writes' = IF token[c] < seen THEN 1 ELSE writes
            /\ token' = [token EXCEPT ![c] = 0]
            /\ UNCHANGED <<holder, granted>>
Next == Expire \/ \E c \in Client : Acquire(c) \/ Write(c)
\* No write of a later holder is overwritten by an earlier one.
NothingLost == writes = 0
====
