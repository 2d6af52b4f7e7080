------------------------------ MODULE LabState ------------------------------
\* The declarations that the lab's protocols share with submissions.
CONSTANTS Participant, Impatient, Mortal, Backup
VARIABLES state, decision, alive, verdict, said, told

vars == <<state, decision, alive, verdict, said, told>>
Outcome == {"committed", "aborted"}

Who(word) == {p \in Participant : <<p, word>> \in said}
MayDecide(o) == IF o = "committed" THEN Who("prepared") = Participant ELSE Impatient \/ Who(o) # {}
IsSettled(o) == Who(o) # {} \/ (~Impatient /\ MayDecide(o))
=============================================================================
