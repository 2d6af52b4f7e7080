------------------------------ MODULE LabClaims -----------------------------
\* What the lab claims of a submission. Claims named Never… must be violated:
\* a specification has to allow the behaviour that they deny.
EXTENDS LabState

\* The grader puts the next-state relation of the submission in its place.
CONSTANT LabNext

StateConstraint == granted <= 3 /\ Len(writes) <= 3

\* Claims about the submission's writes, leases and fence.
OnlyWithLease ==
  [][writes' # writes => \E c \in Client : lease[c] > 0 /\ writes' = Append(writes, lease[c])]_vars
EachLeaseIsNew ==
  [][/\ granted' # granted => granted' = granted + 1 /\ \E c \in Client : lease'[c] = granted'
     /\ \A c \in Client :
          lease'[c] \notin {0, lease[c]} \/ (holder # c /\ holder' = c) => lease'[c] = granted + 1 /\ granted' = granted + 1]_vars
NoLateWrite == [](\A i, j \in 1..Len(writes) : i < j => writes[i] <= writes[j])

NeverTwoWritesPerLease == [](\A i, j \in 1..Len(writes) : i # j => writes[i] # writes[j])
NeverStaleHolder == [](\A c \in Client : lease[c] > 0 => holder = c)
NeverWritesOfTwoLeases == [](\A i, j \in 1..Len(writes) : writes[i] = writes[j])
NeverWriteOfOldLease == [][writes' # writes => writes'[Len(writes')] = granted]_vars

\* Shows what is wrong where the lock service reuses a number.
OwnNumber == [](\A c, d \in Client : c # d /\ lease[c] > 0 => lease[c] # lease[d])

\* Steps that must be possible in every state of the model in which the contract allows them.
PassesFence(c) == \A i \in 1..Len(writes) : writes[i] <= lease[c]
CanWriteIf(Allowed(_)) ==
  \A c \in Client : StateConstraint /\ lease[c] > 0 /\ Allowed(c) =>
    ENABLED (LabNext /\ writes' = Append(writes, lease[c]) /\ lease'[c] = lease[c])
HolderCanWrite == CanWriteIf(LAMBDA c : holder = c)
AllCanWrite == CanWriteIf(LAMBDA c : ~Fenced \/ PassesFence(c))
Releases(c) == LabNext /\ holder' = "nobody" /\ lease'[c] = 0
CanAcquire ==
  \A c \in Client : StateConstraint /\ granted < 3 /\ holder = "nobody" => ENABLED (LabNext /\ holder' = c)
CanRelease == \A c \in Client : StateConstraint /\ holder = c => ENABLED Releases(c)
CanReleaseAlone ==
  \A c \in Client : StateConstraint /\ holder = c /\ ENABLED Releases(c) =>
    ENABLED (Releases(c) /\ \A d \in Client \ {c} : lease'[d] = lease[d])
CanExpire ==
  \A c \in Client : StateConstraint /\ granted < 3 /\ holder = c => ENABLED (LabNext /\ holder' # c /\ lease'[c] = lease[c])
=============================================================================
