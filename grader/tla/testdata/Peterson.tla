---- MODULE Peterson ----
\* Peterson's mutual exclusion for two processes.
EXTENDS Naturals
VARIABLES pc, wants, turn
vars == <<pc, wants, turn>>
Process == {0, 1}

Init == pc = [p \in Process |-> "idle"] /\ wants = [p \in Process |-> FALSE] /\ turn \in Process

Move(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]
Ask(p) == Move(p, "idle", "yield") /\ wants' = [wants EXCEPT ![p] = TRUE] /\ UNCHANGED turn
Yield(p) == Move(p, "yield", "wait") /\ turn' = 1 - p /\ UNCHANGED wants
Enter(p) == Move(p, "wait", "in") /\ (~wants[1 - p] \/ turn = p) /\ UNCHANGED <<wants, turn>>
Leave(p) == Move(p, "in", "idle") /\ wants' = [wants EXCEPT ![p] = FALSE] /\ UNCHANGED turn
Step(p) == Ask(p) \/ Yield(p) \/ Enter(p) \/ Leave(p)
Next == \E p \in Process : Step(p)

Spec == Init /\ [][Next]_vars /\ \A p \in Process : WF_vars(Yield(p) \/ Enter(p) \/ Leave(p))
Exclusion == ~(pc[0] = "in" /\ pc[1] = "in")
Progress == \A p \in Process : pc[p] = "yield" ~> pc[p] = "in"
\* False: nobody has to ask.
Busy == []<>(pc[0] = "in")

\* Formulas whose verdict is easy to see, for tests of the checker.
True1 == []<>(pc[0] \in {"idle", "in"})
True2 == <>[](turn = 0) \/ []<>(turn = 1)
True3 == []<><<Enter(0)>>_vars => []<>(pc[0] = "idle")
True4 == SF_vars(Enter(0)) /\ WF_vars(Leave(1))
True5 == \A p \in Process : []((pc[p] = "wait" /\ ~wants[1 - p]) => <>(pc[p] # "wait"))
False1 == <>[](pc[0] = "idle")
False2 == [](turn = 0 => <>(turn = 1))
False3 == WF_vars(Ask(0))
False4 == []<>(pc[0] = "in") \/ []<>(pc[1] = "in")
False5 == <>[][~Enter(0)]_vars
====
