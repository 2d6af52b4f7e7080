------------------------------ MODULE LabClaims ------------------------------
\* What the lab claims of a submission. Claims named Never… must be violated:
\* a specification has to allow the behaviour that they deny.
EXTENDS LabState

Small == granted <= 3 /\ Len(writes) <= 3

\* Claims about the submission's writes, leases and fence.
OnlyWithLease ==
  [][writes' # writes => \E c \in Client : lease[c] > 0 /\ writes' = Append(writes, lease[c])]_vars
EachLeaseIsNew ==
  [][/\ granted' \in {granted, granted + 1}
     /\ \A c \in Client :
          lease'[c] \notin {0, lease[c]} => lease'[c] = granted + 1 /\ granted' = granted + 1]_vars
NoLateWrite == [](\A i, j \in 1..Len(writes) : i < j => writes[i] <= writes[j])

NeverTwice == [](\A i, j \in 1..Len(writes) : i # j => writes[i] # writes[j])
NeverUnaware == [](\A c \in Client : lease[c] > 0 => holder = c)
NeverFromTwo == [](\A i, j \in 1..Len(writes) : writes[i] = writes[j])
NeverFromOld == [][writes' # writes => writes'[Len(writes')] = granted]_vars

\* Shows what is wrong where the lock service reuses a number.
OwnNumber == [](\A c, d \in Client : c # d /\ lease[c] > 0 => lease[c] # lease[d])
=============================================================================
