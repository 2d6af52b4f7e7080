--------------------------- MODULE LabLateElection --------------------------
\* Wrong: votes ignore the logs. The first leader is cut off once it has committed, and the next one
\* wins many terms later.
EXTENDS LabSteps

\* This step stands for a series of failed elections.
CampaignLate(n) == role[n] = "follower" /\ term[n] = 1 /\ SetElectionState(n, MaxTerm, n, "candidate")
VoteUnchecked(n, c) == IsVoteRequestPending(c, n) /\ SetElectionState(n, term[n], c, role[n])
\* The old leader loses its own copy, too. An action property may find the loss only here.
Rejoin(n, l) ==
  /\ role[l] = "leader" /\ term[l] > term[n] /\ commit[n] \in 1..Len(log[l])
  /\ term' = Put(term, n, term[l]) /\ votedFor' = Put(votedFor, n, "nobody") /\ role' = Put(role, n, "follower")
  /\ log' = Put(log, n, log[l]) /\ UNCHANGED commit
Next ==
  \/ ReplicationStep
  \/ \E n \in Node : (term[n] = 0 /\ Campaign(n)) \/ CampaignLate(n) \/ Win(n)
  \/ \E n, m \in Node : (commit[n] = 0 /\ UpdateTerm(n, m)) \/ VoteUnchecked(n, m) \/ Rejoin(n, m)
=============================================================================
