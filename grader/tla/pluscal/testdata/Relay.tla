-------------------------------- MODULE Relay --------------------------------
(* Every process is one loop without end, so there is no pc. *)
EXTENDS Naturals, Sequences

CONSTANTS Nodes, Limit

(* --algorithm Relay {
  variables wire = << >>, seen = [n \in Nodes |-> 0];

  macro send(message, room) {
    await Len(wire) < room;
    wire := Append(wire, message);
  }

  process (sender = "s")
    variable count = 0;
  {
    emit: while (TRUE) {
      if (count < Limit) {
        count := count + 1;
        send([number |-> count,
              rest |-> Limit - count], 2);
      } else {
        await wire = << >>;
        count := 0 || seen := [n \in Nodes |->
                                 0];
      }
    }
  }

  process (node \in Nodes)
    variables last \in {0, 1};
  {
    receive: while (TRUE) {
      await wire # << >>;
      with (message = Head(wire)) {
        last := message.number;
        seen[self] := seen[self] + 1;
        wire := Tail(wire);
      }
    }
  }
} *)
\* BEGIN TRANSLATION (chksum(pcal) = "690adaa5" /\ chksum(tla) = "2ea33e41")
VARIABLES wire, seen, count, last

vars == << wire, seen, count, last >>

ProcSet == {"s"} \cup (Nodes)

Init == (* Global variables *)
        /\ wire = << >>
        /\ seen = [n \in Nodes |-> 0]
        (* Process sender *)
        /\ count = 0
        (* Process node *)
        /\ last \in [Nodes -> {0, 1}]

sender == /\ IF count < Limit
                THEN /\ count' = count + 1
                     /\ Len(wire) < 2
                     /\ wire' = Append(wire, ([number |-> count',
                                               rest |-> Limit - count']))
                     /\ seen' = seen
                ELSE /\ wire = << >>
                     /\ /\ count' = 0
                        /\ seen' = [n \in Nodes |->
                                      0]
                     /\ wire' = wire
          /\ last' = last

node(self) == /\ wire # << >>
              /\ LET message == Head(wire) IN
                   /\ last' = [last EXCEPT ![self] = message.number]
                   /\ seen' = [seen EXCEPT ![self] = seen[self] + 1]
                   /\ wire' = Tail(wire)
              /\ count' = count

Next == sender
           \/ (\E self \in Nodes: node(self))

Spec == Init /\ [][Next]_vars

\* END TRANSLATION
=============================================================================
