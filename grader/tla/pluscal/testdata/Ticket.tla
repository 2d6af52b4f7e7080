------------------------------- MODULE Ticket -------------------------------
(* A lock that hands out numbers, as a bakery does. *)
EXTENDS Naturals, TLC

CONSTANTS Threads, Last

(*
--algorithm Ticket
variables
  next = 0, served = 0;
define
  (* Who is in the critical section. *)
  Inside == {t \in Threads : pc[t] = "critical"}
  Exclusion == \A s, t \in Inside : s = t
end define;
macro draw(into) begin
  into := next;
  next := next + 1;
end macro;
fair process thread \in Threads
variable number = 0;
begin
rest:-
  while next < Last do
    take: draw(number);
    wait: await served = number;
    critical:
      assert /\ served = number
             /\ served < next;
    leave:+ served := served + 1;
  end while;
end process;
end algorithm; *)
\* BEGIN TRANSLATION (chksum(pcal) = "d919c868" /\ chksum(tla) = "3099b61c")
VARIABLES pc, next, served

(* define statement *)
Inside == {t \in Threads : pc[t] = "critical"}
Exclusion == \A s, t \in Inside : s = t

VARIABLE number

vars == << pc, next, served, number >>

ProcSet == (Threads)

Init == (* Global variables *)
        /\ next = 0
        /\ served = 0
        (* Process thread *)
        /\ number = [self \in Threads |-> 0]
        /\ pc = [self \in ProcSet |-> "rest"]

rest(self) == /\ pc[self] = "rest"
              /\ IF next < Last
                    THEN /\ pc' = [pc EXCEPT ![self] = "take"]
                    ELSE /\ pc' = [pc EXCEPT ![self] = "Done"]
              /\ UNCHANGED << next, served, number >>

take(self) == /\ pc[self] = "take"
              /\ number' = [number EXCEPT ![self] = next]
              /\ next' = next + 1
              /\ pc' = [pc EXCEPT ![self] = "wait"]
              /\ UNCHANGED served

wait(self) == /\ pc[self] = "wait"
              /\ served = number[self]
              /\ pc' = [pc EXCEPT ![self] = "critical"]
              /\ UNCHANGED << next, served, number >>

critical(self) == /\ pc[self] = "critical"
                  /\ Assert(/\ served = number[self]
                            /\ served < next, 
                            "Failure of assertion at line 28, column 7.")
                  /\ pc' = [pc EXCEPT ![self] = "leave"]
                  /\ UNCHANGED << next, served, number >>

leave(self) == /\ pc[self] = "leave"
               /\ served' = served + 1
               /\ pc' = [pc EXCEPT ![self] = "rest"]
               /\ UNCHANGED << next, number >>

thread(self) == rest(self) \/ take(self) \/ wait(self) \/ critical(self)
                   \/ leave(self)

(* Allow infinite stuttering to prevent deadlock on termination. *)
Terminating == /\ \A self \in ProcSet: pc[self] = "Done"
               /\ UNCHANGED vars

Next == (\E self \in Threads: thread(self))
           \/ Terminating

Spec == /\ Init /\ [][Next]_vars
        /\ \A self \in Threads : WF_vars((pc[self] # "rest") /\ thread(self)) /\ SF_vars(leave(self))

Termination == <>(\A self \in ProcSet: pc[self] = "Done")

\* END TRANSLATION
=============================================================================
