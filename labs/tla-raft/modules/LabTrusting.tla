----------------------------- MODULE LabTrusting ----------------------------
\* Wrong: a follower appends an entry without checking the previous one. Nothing is ever committed.
EXTENDS LabSteps

Trust(n, l) ==
  LET i == Len(log[n]) + 1 IN Lacks(n, l, i) /\ Writes(n, Append(log[n], log[l][i]), "follower")
Next == Elections \/ \E l \in Node : Propose(l) \/ \E n \in Node : Trust(n, l)
=============================================================================
