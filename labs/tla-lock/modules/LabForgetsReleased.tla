------------------------- MODULE LabForgetsReleased -------------------------
\* Wrong: the fence forgets the writes of a lease once its client has given it up.
EXTENDS LabLease

InUse == {lease[c] : c \in Client}

Init == LockInit
Write(c) ==
  /\ lease[c] > 0
  /\ \A i \in 1..Len(writes) : writes[i] \in InUse => writes[i] <= lease[c]
  /\ Accept(c)

Next == LockStep \/ \E c \in Client : Write(c)
=============================================================================
