------------------------------ MODULE LabRules ------------------------------
\* Definitions shared by the specifications of Raft with and without a network.
EXTENDS Naturals, FiniteSets

CONSTANT Node

IsMajority(nodes) == 2 * Cardinality(nodes) > Cardinality(Node)
Entry(i, t) == [index |-> i, term |-> t]

\* Compares two logs by their last entries (Raft §5.4.1).
IsUpToDate(a, b) == a.term > b.term \/ (a.term = b.term /\ a.index >= b.index)
=============================================================================
