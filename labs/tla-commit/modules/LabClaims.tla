------------------------------ MODULE LabClaims -----------------------------
\* What the lab claims of a submission. Claims named Never… must be violated:
\* a specification has to allow the behaviour that they deny.
EXTENDS LabState

\* The grader puts the next-state relation of the submission in its place.
CONSTANT LabNext

\* A single transaction has finitely many states, so no bound is needed.
StateConstraint == TRUE

ChangesState(p) == state'[p] # state[p]
AllInState(value) == \A p \in Participant : state[p] = value
KnownOutcomes == {decision, verdict} \union {state[p] : p \in Participant}

PreparedAwaitsOutcome ==
  [][\A p \in Participant : ChangesState(p) =>
       \/ state[p] = "working" /\ state'[p] \in {"prepared", "aborted"}
       \/ state[p] = "prepared" /\ <<p, state'[p]>> \in told]_vars
SendsEachStateChange == [][said' = said \union {<<p, state'[p]>> : p \in {q \in Participant : ChangesState(q)}}]_vars
DecidesOnce == [][decision' # decision => decision = "none"]_vars
DecidesByVotes == [][decision' # decision => decision' \in Outcome /\ MayDecide(decision')]_vars
SendsOnlyTheOutcome ==
  [][\A m \in told' \ told : m[2] \in Outcome /\ (m[2] = verdict \/ (alive /\ m[2] = decision))]_vars
OutcomeIsLocal == [][<<decision, verdict>>' # <<decision, verdict>> => UNCHANGED state]_vars
CrashedCoordinatorIsSilent == [][~alive => UNCHANGED <<alive, decision>> /\ (Backup \/ UNCHANGED told)]_vars
CrashPreservesState == [][alive' # alive => UNCHANGED <<state, decision, verdict, said, told>>]_vars
RespectsConstants == []((alive \/ Mortal) /\ (verdict = "none" \/ Backup))
ConcludesByMessages == [][verdict' # verdict => verdict = "none" /\ IsDetermined(verdict')]_vars

Agreement == [](~(Outcome \subseteq KnownOutcomes))
Unanimous == [](decision = "committed" => SendersOf("prepared") = Participant)
Ends == <>(\A p \in Participant : state[p] \in Outcome)

NeverRefuses == [](decision = "none" => \A p \in Participant : state[p] # "aborted")
NeverCommits == [](decision # "committed")
NeverAborts == [](decision # "aborted")
NeverAbortsPrepared == [][~(AllInState("prepared") /\ decision = "none" /\ decision' = "aborted")]_vars
NeverPartialBroadcast == [](\A p, q \in Participant : state[p] = "committed" => <<q, "committed">> \in told)
NeverCrashesUndecided == [](alive \/ decision # "none")
NeverCrashesBeforeBroadcast == [](~(~alive /\ decision = "committed" /\ told = {}))
NeverFailsOverWhileAlive == [](alive => verdict = "none")
TerminatesIfOneKnows ==
  (\E p \in Participant : state[p] \in Outcome) ~> (\A p \in Participant : state[p] \in Outcome)

\* Steps that must be possible in every state in which the contract allows them.
InDoubt == {p \in Participant : state[p] = "prepared"}
Uninformed == {p \in InDoubt : <<p, decision>> \notin told}
CanVote ==
  \A p \in Participant, new \in {"prepared", "aborted"} :
    state[p] = "working" => ENABLED (LabNext /\ state'[p] = new)
CanDecide ==
  \A o \in Outcome : alive /\ decision = "none" /\ MayDecide(o) => ENABLED (LabNext /\ decision' = o)
CanTellOne ==
  \A p \in Uninformed :
    alive /\ decision \in Outcome => ENABLED (LabNext /\ told' = told \union {<<p, decision>>})
CanLearn == \A p \in InDoubt, o \in Outcome : <<p, o>> \in told => ENABLED (LabNext /\ state'[p] = o)
CanDie == Mortal /\ alive => ENABLED (LabNext /\ alive' = FALSE)
CanConclude ==
  \A o \in Outcome :
    verdict = "none" /\ IsDetermined(o) /\ InDoubt # {} /\ (\A p \in Participant : state[p] # "working") =>
      ENABLED (LabNext /\ verdict' = o)
CanRelay ==
  \A p \in InDoubt :
    verdict \in Outcome /\ <<p, verdict>> \notin told => ENABLED (LabNext /\ <<p, verdict>> \in told')
=============================================================================
