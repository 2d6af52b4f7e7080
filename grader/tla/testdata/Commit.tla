---- MODULE Commit ----
\* Two-phase commit. The coordinator can die at any time, and nobody takes over.
EXTENDS FiniteSets
CONSTANT Member
VARIABLES state, coordinator, sent

vars == <<state, coordinator, sent>>
Message == [type : {"yes", "no"}, from : Member] \cup [type : {"commit", "abort"}]

Init == /\ state = [m \in Member |-> "working"]
        /\ coordinator = "asking"
        /\ sent = {}

Vote(m, answer) ==
  /\ state[m] = "working"
  /\ state' = [state EXCEPT ![m] = IF answer = "yes" THEN "prepared" ELSE "aborted"]
  /\ sent' = sent \cup {[type |-> answer, from |-> m]}
  /\ UNCHANGED coordinator

Decide ==
  /\ coordinator = "asking"
  /\ \/ /\ \A m \in Member : [type |-> "yes", from |-> m] \in sent
        /\ coordinator' = "committed"
        /\ sent' = sent \cup {[type |-> "commit"]}
     \/ /\ \E m \in Member : [type |-> "no", from |-> m] \in sent
        /\ coordinator' = "aborted"
        /\ sent' = sent \cup {[type |-> "abort"]}
  /\ UNCHANGED state

Die == /\ coordinator # "dead"
       /\ coordinator' = "dead"
       /\ UNCHANGED <<state, sent>>

Learn(m) ==
  /\ state[m] = "prepared"
  /\ \E outcome \in {"commit", "abort"} :
       /\ [type |-> outcome] \in sent
       /\ state' = [state EXCEPT ![m] = IF outcome = "commit" THEN "committed" ELSE "aborted"]
  /\ UNCHANGED <<coordinator, sent>>

Step(m) == Vote(m, "yes") \/ Vote(m, "no") \/ Learn(m)
Next == Decide \/ Die \/ \E m \in Member : Step(m)

Spec == Init /\ [][Next]_vars /\ WF_vars(Decide) /\ \A m \in Member : WF_vars(Step(m))

TypeOK == /\ state \in [Member -> {"working", "prepared", "committed", "aborted"}]
          /\ sent \subseteq Message
Agreement == \A a, b \in Member : ~(state[a] = "committed" /\ state[b] = "aborted")
Stable == [][\A m \in Member : state[m] \in {"committed", "aborted"} => state'[m] = state[m]]_vars
\* False: whoever is prepared waits for a coordinator that may be dead.
Decided == \A m \in Member : <>(state[m] \in {"committed", "aborted"})
====
