------------------------------- MODULE Euclid -------------------------------
(* Without labels: the translation adds them. *)
EXTENDS Integers, TLC

\* PlusCal options (-termination)

Divides(d, n) == \E q \in 1..n : n = d * q

(* --algorithm Euclid
variables a \in 1..6, b \in 1..6, a0 = a, b0 = b;
begin
  while a # b do
    if a < b then
      b := b - a;
    elsif a = 2 * b then
      a := b;
    else
      a := a - b;
    end if;
  end while;
  assert Divides(a, a0) /\ Divides(a, b0);
  with d \in {n \in 1..6 : Divides(n, a0) /\ Divides(n, b0)}, half = a \div 2 do
    assert d <= a;
    b := half;
  end with;
end algorithm *)
\* BEGIN TRANSLATION (chksum(pcal) = "af9fe825" /\ chksum(tla) = "d291bb9c")
VARIABLES pc, a, b, a0, b0

vars == << pc, a, b, a0, b0 >>

Init == (* Global variables *)
        /\ a \in 1..6
        /\ b \in 1..6
        /\ a0 = a
        /\ b0 = b
        /\ pc = "Lbl_1"

Lbl_1 == /\ pc = "Lbl_1"
         /\ IF a # b
               THEN /\ IF a < b
                          THEN /\ b' = b - a
                               /\ a' = a
                          ELSE /\ IF a = 2 * b
                                     THEN /\ a' = b
                                     ELSE /\ a' = a - b
                               /\ b' = b
                    /\ pc' = "Lbl_1"
               ELSE /\ Assert(Divides(a, a0) /\ Divides(a, b0), 
                              "Failure of assertion at line 21, column 3.")
                    /\ \E d \in {n \in 1..6 : Divides(n, a0) /\ Divides(n, b0)}:
                         LET half == a \div 2 IN
                           /\ Assert(d <= a, 
                                     "Failure of assertion at line 23, column 5.")
                           /\ b' = half
                    /\ pc' = "Done"
                    /\ a' = a
         /\ UNCHANGED << a0, b0 >>

(* Allow infinite stuttering to prevent deadlock on termination. *)
Terminating == pc = "Done" /\ UNCHANGED vars

Next == Lbl_1
           \/ Terminating

Spec == /\ Init /\ [][Next]_vars
        /\ WF_vars(Next)

Termination == <>(pc = "Done")

\* END TRANSLATION
=============================================================================
