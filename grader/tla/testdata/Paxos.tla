---- MODULE Paxos ----
\* Single-decree Paxos, with messages that are never lost and may be read again.
EXTENDS Integers, FiniteSets, TLC
CONSTANTS Value, Acceptor, Quorum, BallotMax, None
VARIABLES promised, accepted, sent
vars == <<promised, accepted, sent>>
Ballot == 0..BallotMax

Init == /\ promised = [a \in Acceptor |-> -1]
        /\ accepted = [a \in Acceptor |-> [ballot |-> -1, value |-> None]]
        /\ sent = {}
Send(message) == sent' = sent \cup {message}

Prepare(b) == Send([type |-> "prepare", ballot |-> b]) /\ UNCHANGED <<promised, accepted>>
Promise(a) == \E m \in sent :
  /\ m.type = "prepare" /\ m.ballot > promised[a]
  /\ promised' = [promised EXCEPT ![a] = m.ballot]
  /\ Send([type |-> "promise", from |-> a, ballot |-> m.ballot, last |-> accepted[a]])
  /\ UNCHANGED accepted
Propose(b, v) ==
  /\ ~\E m \in sent : m.type = "propose" /\ m.ballot = b
  /\ \E Q \in Quorum :
       LET promises == {m \in sent : m.type = "promise" /\ m.ballot = b /\ m.from \in Q}
           earlier == {m.last : m \in {p \in promises : p.last.ballot >= 0}}
       IN  /\ \A a \in Q : \E m \in promises : m.from = a
           /\ \/ earlier = {}
              \/ \E last \in earlier :
                   last.value = v /\ \A other \in earlier : other.ballot <= last.ballot
  /\ Send([type |-> "propose", ballot |-> b, value |-> v])
  /\ UNCHANGED <<promised, accepted>>
Accept(a) == \E m \in sent :
  /\ m.type = "propose" /\ m.ballot >= promised[a]
  /\ promised' = [promised EXCEPT ![a] = m.ballot]
  /\ accepted' = [accepted EXCEPT ![a] = [ballot |-> m.ballot, value |-> m.value]]
  /\ Send([type |-> "accept", from |-> a, ballot |-> m.ballot, value |-> m.value])

Next == \/ \E b \in Ballot : Prepare(b) \/ \E v \in Value : Propose(b, v)
        \/ \E a \in Acceptor : Promise(a) \/ Accept(a)
Spec == Init /\ [][Next]_vars

Chosen == {v \in Value : \E Q \in Quorum, b \in Ballot : \A a \in Q :
             [type |-> "accept", from |-> a, ballot |-> b, value |-> v] \in sent}
Outside == INSTANCE Voting WITH chosen <- Chosen
Refines == Outside!Spec
Names == Permutations(Acceptor) \cup Permutations(Value)
====
