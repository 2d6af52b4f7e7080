------------------------------ MODULE LabState ------------------------------
\* The declarations that the lab's protocols share with submissions.
EXTENDS Naturals, Sequences

CONSTANTS Client, Fenced
VARIABLES holder, granted, lease, writes

vars == <<holder, granted, lease, writes>>
=============================================================================
