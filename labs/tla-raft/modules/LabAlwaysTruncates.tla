------------------------- MODULE LabAlwaysTruncates -------------------------
\* Wrong: a follower that gets entry 1 once more removes all later ones. The first entry is never lost.
EXTENDS LabSteps

TruncateLog(n, l) ==
  /\ n # l /\ role[l] = "leader" /\ term[n] = term[l] /\ Len(log[n]) > 1 /\ log[n][1] = At(log[l], 1)
  /\ SetLog(n, <<log[n][1]>>, "follower")
Next == ElectionStep \/ ReplicationStep \/ \E n, l \in Node : TruncateLog(n, l)
=============================================================================
