------------------------------ MODULE LabSteps ------------------------------
\* The steps of Raft, from which the lab's protocols are built.
EXTENDS LabState

All(value) == [n \in Node |-> value]
Put(f, n, value) == [f EXCEPT ![n] = value]

Init ==
  term = All(0) /\ votedFor = All("nobody") /\ log = All(<<>>) /\ role = All("follower") /\ commit = All(0)

Turns(n, t, vote, as) ==
  /\ term' = Put(term, n, t) /\ votedFor' = Put(votedFor, n, vote) /\ role' = Put(role, n, as)
  /\ UNCHANGED <<log, commit>>
Writes(n, new, as) ==
  log' = Put(log, n, new) /\ role' = Put(role, n, as) /\ UNCHANGED <<term, votedFor, commit>>
Asks(c, n) == role[c] = "candidate" /\ term[c] = term[n] /\ votedFor[n] = "nobody"
Lacks(n, l, i) ==
  role[l] = "leader" /\ term[n] = term[l] /\ i <= Len(log[l]) /\ At(log[n], i) # log[l][i]

Campaign(n) == role[n] # "leader" /\ term[n] < MaxTerm /\ Turns(n, term[n] + 1, n, "candidate")
Notice(n, m) == term[m] > term[n] /\ Turns(n, term[m], "nobody", "follower")
Vote(n, c) == Asks(c, n) /\ IsUpToDate(EndOf(c), EndOf(n)) /\ Turns(n, term[n], c, role[n])
Win(c) == role[c] = "candidate" /\ IsElected(c) /\ Turns(c, term[c], c, "leader")
Restart(n) ==
  role' = Put(role, n, "follower") /\ commit' = Put(commit, n, 0) /\ UNCHANGED <<term, votedFor, log>>
Propose(l) == role[l] = "leader" /\ Len(log[l]) < MaxLog /\ Writes(l, Append(log[l], term[l]), "leader")
Copy(n, l, i) ==
  Lacks(n, l, i) /\ At(log[n], i - 1) = At(log[l], i - 1) /\ Writes(n, SubSeq(log[l], 1, i), "follower")
Commit(l, i) ==
  /\ role[l] = "leader" /\ commit[l] < i /\ IsCopied(l, i) /\ (OwnTermOnly => log[l][i] = term[l])
  /\ commit' = Put(commit, l, i) /\ UNCHANGED <<term, votedFor, log, role>>

Elections == \E n \in Node : Campaign(n) \/ Win(n) \/ Restart(n) \/ \E m \in Node : Notice(n, m) \/ Vote(n, m)
Logs == \E l \in Node : Propose(l) \/ \E i \in 1..MaxLog : Commit(l, i) \/ \E n \in Node : Copy(n, l, i)
=============================================================================
