------------------------------ MODULE LabClaims -----------------------------
\* What the lab claims of a submission. Claims named Never… must be violated:
\* a specification has to allow the behaviour that they deny.
EXTENDS LabState

\* The grader puts the next-state relation of the submission in its place.
CONSTANT LabNext

\* Elections are explored in full without logs, or in one term. Otherwise a and b campaign in turns. With more than two
\* terms, c also casts each deciding vote, and a or b is not restarted in a term of its own. That leaves a hundredth
\* of the states, and Figure 8 is among them.
StateConstraint ==
  \A n \in Node :
    /\ term[n] <= MaxTerm /\ Len(log[n]) <= MaxLog
    /\ MaxLog > 0 /\ MaxTerm > 1 /\ votedFor[n] = n => n = IF term[n] % 2 = 1 THEN "a" ELSE "b"
    /\ MaxTerm > 2 /\ n # "c" => votedFor[n] = IF role[n] = "follower" THEN "nobody" ELSE n

Votes(n, c) == n # c /\ votedFor'[n] = c /\ (votedFor[n] # c \/ term'[n] # term[n])

\* Each Mistake is exempt from one of these claims.
OneVote ==
  [][\A n \in Node :
       \/ term'[n] > term[n]
       \/ term'[n] = term[n] /\ votedFor[n] \in {"nobody", votedFor'[n]}
       \/ /\ Mistake = "forgets-vote" /\ term'[n] = term[n] /\ votedFor'[n] = "nobody"
          /\ role'[n] = "follower" /\ commit'[n] = 0]_vars
VotesInTerm == [][\A n, c \in Node : Votes(n, c) => term[c] = term'[n] /\ votedFor[c] = c]_vars
WinsByMajority ==
  [][\A n \in Node :
       role'[n] = "leader" => term'[n] = term[n] /\ (role[n] = "leader" \/ (role[n] = "candidate" /\ IsElected(n)'))]_vars
VotesByLog ==
  [][\A n, c \in Node : Votes(n, c) =>
       IsUpToDate(LastEntry(c), LastEntry(n)) \/ (Mistake = "votes-by-length" /\ Len(log[c]) >= Len(log[n]))]_vars
FollowsLeader ==
  [][\A n \in Node : log'[n] # log[n] =>
       IF role'[n] = "leader" THEN log'[n] = Append(log[n], term[n])
       ELSE \E l \in Leaders \ {n} : term[l] = term'[n] /\ HasPrefix(log[l], log'[n])]_vars
TruncatesConflictsOnly ==
  [][Mistake = "always-cuts" \/ \A n \in Node : HasPrefix(log[n], log'[n]) => log'[n] = log[n]]_vars
CommitsByMajority ==
  [][\A n \in Node : commit'[n] # commit[n] =>
       IF commit'[n] > commit[n] THEN role[n] = "leader" /\ IsReplicated(n, commit'[n])
       ELSE commit'[n] = 0 /\ role'[n] = "follower" /\ UNCHANGED <<term, log>>]_vars
CommitsOwnTerm == [][\A n \in Node : commit'[n] > commit[n] => At(log[n], commit'[n]) = term[n]]_vars

\* A node that casts the deciding vote in the same step may step down.
WinIsLocal == [][\A l \in Leaders' \ Leaders : \A n \in Node \ {l} : role'[n] = role[n] \/ Votes(n, l)]_vars

ElectionSafety == [](\A l, m \in Leaders : l # m => term[l] # term[m])
LogMatching ==
  [](\A n, m \in Node : \A i \in 2..Len(log[n]) : log[n][i] = At(log[m], i) => log[n][i - 1] = log[m][i - 1])
LeaderCompleteness ==
  [](\A l \in Leaders, n \in Node : term[l] >= term[n] => \A i \in 1..commit[n] : At(log[l], i) = At(log[n], i))

NeverLeads == [][\A l \in Leaders' \ Leaders, n \in Node : votedFor'[n] = l]_vars
NeverTwoLeaders == [](Cardinality(Leaders) < 2)
NeverCopiesLate ==
  [][\A n \in Node, l \in Leaders : ~(Len(log[l]) = 2 /\ log[n] = <<>> /\ log'[n] = <<log[l][1]>>)]_vars
NeverCopiesAll == [](\E n \in Node : Len(log[n]) < 2)
NeverReplaces == [][\A n \in Node : ~(log[n] = <<1, 1>> /\ At(log'[n], 1) = 2)]_vars
NeverVotesForShorterLog == [][\A n, c \in Node : Votes(n, c) => Len(log[c]) >= Len(log[n])]_vars
NeverVotesForLongerLog ==
  [][\A n, c \in Node : Votes(n, c) => ~(log[c] = <<1, 1>> /\ log[n] = <<1>>)]_vars
NeverVotesForLongerOlderLog ==
  [][\A n, c \in Node : Votes(n, c) /\ Len(log[c]) > Len(log[n]) => IsUpToDate(LastEntry(c), LastEntry(n))]_vars
NeverCommits == [](\A l \in Leaders, n \in Node : commit[l] <= Len(log[n]))
NeverCommitsOld == [](\A l \in Leaders : commit[l] > 0 => At(log[l], 1) = term[l])

\* Steps that must be possible in every state of the model in which the contract allows them. Each names only the
\* effect that matters, so a step may do more: adopt a term, take further entries, commit further.
CanVote ==
  \A n, c \in Node :
    role[c] = "candidate" /\ term[n] = term[c] /\ votedFor[n] = "nobody" /\ IsUpToDate(LastEntry(c), LastEntry(n)) =>
      ENABLED (LabNext /\ votedFor'[n] = c)
CanWin == \A c \in Node : role[c] = "candidate" /\ IsElected(c) => ENABLED (LabNext /\ role'[c] = "leader")
CanCopy ==
  \A n \in Node, l \in Leaders : \A i \in 1..Len(log[l]) :
    /\ role[n] = "follower" /\ term[n] = term[l]
    /\ At(log[n], i - 1) = At(log[l], i - 1) /\ At(log[n], i) # log[l][i]
    => ENABLED (LabNext /\ At(log'[n], i) = log[l][i])
CanCampaign ==
  \A n \in Node \ Leaders :
    term[n] < MaxTerm => ENABLED (LabNext /\ term'[n] = term[n] + 1 /\ votedFor'[n] = n)
CanUpdateTerm ==
  \A n, m \in Node :
    term[m] > term[n] => ENABLED (LabNext /\ term'[n] = term[m] /\ votedFor'[n] = "nobody")
CanRestart ==
  \A n \in Node :
    role[n] # "follower" \/ commit[n] > 0 =>
      ENABLED (LabNext /\ role'[n] = "follower" /\ commit'[n] = 0 /\ UNCHANGED <<term, log>>)
CanPropose ==
  \A l \in Leaders : Len(log[l]) < MaxLog => ENABLED (LabNext /\ log'[l] = Append(log[l], term[l]))
CanCommit ==
  \A l \in Leaders : \A i \in commit[l] + 1..Len(log[l]) :
    IsReplicated(l, i) /\ (OwnTermOnly => log[l][i] = term[l]) => ENABLED (LabNext /\ commit'[l] >= i)
CanForgetVote ==
  \A n \in Node :
    votedFor[n] # "nobody" => ENABLED (LabNext /\ votedFor'[n] = "nobody" /\ term'[n] = term[n])
CanVoteByLength ==
  \A n, c \in Node :
    role[c] = "candidate" /\ term[n] = term[c] /\ votedFor[n] = "nobody" /\ Len(log[c]) >= Len(log[n]) =>
      ENABLED (LabNext /\ votedFor'[n] = c)
CanCut ==
  \A n \in Node, l \in Leaders : \A i \in 1..Len(log[n]) - 1 :
    role[n] = "follower" /\ term[n] = term[l] /\ log[n][i] = At(log[l], i) =>
      ENABLED (LabNext /\ Len(log'[n]) = i)
=============================================================================
