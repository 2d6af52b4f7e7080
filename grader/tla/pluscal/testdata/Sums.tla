-------------------------------- MODULE Sums --------------------------------
(* Two workers add up the halves of a list with a procedure that calls itself. *)
EXTENDS Integers, Sequences, TLC

List == <<3, 1, 4, 1>>

(* --algorithm Sums {
  variables total = 0, done = [w \in {1, 2} |-> FALSE];

  procedure add(from = 1, to)
    variables middle = 0, carry;
  {
    start:
      if (from = to) {
        total := total + List[from];
        return;
      } else {
        middle := (from + to) \div 2;
      };
    left: call add(from, middle);
    right:
      call add(middle + 1, to);
      return;
  }

  procedure work(half) {
    go: call add(2 * half - 1, 2 * half);
    end_work:
      done[half] := TRUE;
      return;
  }

  fair process (worker \in {1, 2})
    variable half = self;
  {
    run: call work(half);
         goto Done;
  }

  fair+ process (report = 3)
    variables sum \in {0, 1}, half = 0;
  {
    ask:
      either {
        await done[1] /\ done[2];
        half := 1 || sum := total;
      } or {
        await ~done[1];
        again: skip;
        back: goto ask;
      };
    say: assert sum = 9;
  }
} *)
\* BEGIN TRANSLATION (chksum(pcal) = "97402154" /\ chksum(tla) = "2ac9426c")
\* Process variable half of process worker at line 34 col 14 changed to half_
\* Process variable half of process report at line 41 col 31 changed to half_r
CONSTANT defaultInitValue
VARIABLES pc, total, done, stack, from, to, middle, carry, half, half_, sum, 
          half_r

vars == << pc, total, done, stack, from, to, middle, carry, half, half_, sum, 
           half_r >>

ProcSet == ({1, 2}) \cup {3}

Init == (* Global variables *)
        /\ total = 0
        /\ done = [w \in {1, 2} |-> FALSE]
        (* Procedure add *)
        /\ from = [ self \in ProcSet |-> 1]
        /\ to = [ self \in ProcSet |-> defaultInitValue]
        /\ middle = [ self \in ProcSet |-> 0]
        /\ carry = [ self \in ProcSet |-> defaultInitValue]
        (* Procedure work *)
        /\ half = [ self \in ProcSet |-> defaultInitValue]
        (* Process worker *)
        /\ half_ = [self \in {1, 2} |-> self]
        (* Process report *)
        /\ sum \in {0, 1}
        /\ half_r = 0
        /\ stack = [self \in ProcSet |-> << >>]
        /\ pc = [self \in ProcSet |-> CASE self \in {1, 2} -> "run"
                                        [] self = 3 -> "ask"]

start(self) == /\ pc[self] = "start"
               /\ IF from[self] = to[self]
                     THEN /\ total' = total + List[from[self]]
                          /\ pc' = [pc EXCEPT ![self] = Head(stack[self]).pc]
                          /\ middle' = [middle EXCEPT ![self] = Head(stack[self]).middle]
                          /\ carry' = [carry EXCEPT ![self] = Head(stack[self]).carry]
                          /\ from' = [from EXCEPT ![self] = Head(stack[self]).from]
                          /\ to' = [to EXCEPT ![self] = Head(stack[self]).to]
                          /\ stack' = [stack EXCEPT ![self] = Tail(stack[self])]
                     ELSE /\ middle' = [middle EXCEPT ![self] = (from[self] + to[self]) \div 2]
                          /\ pc' = [pc EXCEPT ![self] = "left"]
                          /\ UNCHANGED << total, stack, from, to, carry >>
               /\ UNCHANGED << done, half, half_, sum, half_r >>

left(self) == /\ pc[self] = "left"
              /\ /\ from' = [from EXCEPT ![self] = from[self]]
                 /\ stack' = [stack EXCEPT ![self] = << [ procedure |->  "add",
                                                          pc        |->  "right",
                                                          middle    |->  middle[self],
                                                          carry     |->  carry[self],
                                                          from      |->  from[self],
                                                          to        |->  to[self] ] >>
                                                      \o stack[self]]
                 /\ to' = [to EXCEPT ![self] = middle[self]]
              /\ middle' = [middle EXCEPT ![self] = 0]
              /\ carry' = [carry EXCEPT ![self] = defaultInitValue]
              /\ pc' = [pc EXCEPT ![self] = "start"]
              /\ UNCHANGED << total, done, half, half_, sum, half_r >>

right(self) == /\ pc[self] = "right"
               /\ /\ from' = [from EXCEPT ![self] = middle[self] + 1]
                  /\ to' = [to EXCEPT ![self] = to[self]]
               /\ middle' = [middle EXCEPT ![self] = 0]
               /\ carry' = [carry EXCEPT ![self] = defaultInitValue]
               /\ pc' = [pc EXCEPT ![self] = "start"]
               /\ UNCHANGED << total, done, stack, half, half_, sum, half_r >>

add(self) == start(self) \/ left(self) \/ right(self)

go(self) == /\ pc[self] = "go"
            /\ /\ from' = [from EXCEPT ![self] = 2 * half[self] - 1]
               /\ stack' = [stack EXCEPT ![self] = << [ procedure |->  "add",
                                                        pc        |->  "end_work",
                                                        middle    |->  middle[self],
                                                        carry     |->  carry[self],
                                                        from      |->  from[self],
                                                        to        |->  to[self] ] >>
                                                    \o stack[self]]
               /\ to' = [to EXCEPT ![self] = 2 * half[self]]
            /\ middle' = [middle EXCEPT ![self] = 0]
            /\ carry' = [carry EXCEPT ![self] = defaultInitValue]
            /\ pc' = [pc EXCEPT ![self] = "start"]
            /\ UNCHANGED << total, done, half, half_, sum, half_r >>

end_work(self) == /\ pc[self] = "end_work"
                  /\ done' = [done EXCEPT ![half[self]] = TRUE]
                  /\ pc' = [pc EXCEPT ![self] = Head(stack[self]).pc]
                  /\ half' = [half EXCEPT ![self] = Head(stack[self]).half]
                  /\ stack' = [stack EXCEPT ![self] = Tail(stack[self])]
                  /\ UNCHANGED << total, from, to, middle, carry, half_, sum, 
                                  half_r >>

work(self) == go(self) \/ end_work(self)

run(self) == /\ pc[self] = "run"
             /\ /\ half' = [half EXCEPT ![self] = half_[self]]
                /\ stack' = [stack EXCEPT ![self] = << [ procedure |->  "work",
                                                         pc        |->  "Done",
                                                         half      |->  half[self] ] >>
                                                     \o stack[self]]
             /\ pc' = [pc EXCEPT ![self] = "go"]
             /\ UNCHANGED << total, done, from, to, middle, carry, half_, sum, 
                             half_r >>

worker(self) == run(self)

ask == /\ pc[3] = "ask"
       /\ \/ /\ done[1] /\ done[2]
             /\ /\ half_r' = 1
                /\ sum' = total
             /\ pc' = [pc EXCEPT ![3] = "say"]
          \/ /\ ~done[1]
             /\ pc' = [pc EXCEPT ![3] = "again"]
             /\ UNCHANGED <<sum, half_r>>
       /\ UNCHANGED << total, done, stack, from, to, middle, carry, half, 
                       half_ >>

again == /\ pc[3] = "again"
         /\ TRUE
         /\ pc' = [pc EXCEPT ![3] = "back"]
         /\ UNCHANGED << total, done, stack, from, to, middle, carry, half, 
                         half_, sum, half_r >>

back == /\ pc[3] = "back"
        /\ pc' = [pc EXCEPT ![3] = "ask"]
        /\ UNCHANGED << total, done, stack, from, to, middle, carry, half, 
                        half_, sum, half_r >>

say == /\ pc[3] = "say"
       /\ Assert(sum = 9, "Failure of assertion at line 52, column 10.")
       /\ pc' = [pc EXCEPT ![3] = "Done"]
       /\ UNCHANGED << total, done, stack, from, to, middle, carry, half, 
                       half_, sum, half_r >>

report == ask \/ again \/ back \/ say

(* Allow infinite stuttering to prevent deadlock on termination. *)
Terminating == /\ \A self \in ProcSet: pc[self] = "Done"
               /\ UNCHANGED vars

Next == report
           \/ (\E self \in ProcSet: add(self) \/ work(self))
           \/ (\E self \in {1, 2}: worker(self))
           \/ Terminating

Spec == /\ Init /\ [][Next]_vars
        /\ \A self \in {1, 2} : WF_vars(worker(self)) /\ WF_vars(work(self)) /\ WF_vars(add(self))
        /\ SF_vars(report)

Termination == <>(\A self \in ProcSet: pc[self] = "Done")

\* END TRANSLATION
=============================================================================
