---- MODULE Operators ----
\* Values of library operators that are easy to get wrong. TLC, with the community modules, agrees with each.
EXTENDS Integers, SequencesExt, BagsExt, Graphs, TLCExt, Combinatorics, Json

Digits(digit, number) == 10 * number + digit
ASSUME FoldSet(Digits, 0, {1, 2, 3}) = 123
ASSUME FoldFunction(Digits, 0, <<1, 2, 3>>) = 123
ASSUME FoldSeq(Digits, 0, <<1, 2, 3>>) = 123
ASSUME FoldRight(Digits, <<1, 2, 3>>, 0) = 321
ASSUME FoldBag(LAMBDA number, digit : Digits(digit, number), 0, 7 :> 2 @@ 8 :> 1) = 778

ASSUME SelectInSubSeq(<<7, 8, 9>>, 2, 3, LAMBDA e : e = 9) = 3
ASSUME SelectLastInSubSeq(<<7, 8, 8>>, 2, 3, LAMBDA e : e = 8) = 3
ASSUME ToSet([a |-> 1, b |-> 2]) = {1, 2}
ASSUME Snoc(3, <<1>>) = <<1, 3>>
ASSUME LongestCommonPrefix({"abc", "abd"}) = "ab" /\ IsPrefix("ab", "abc")
ASSUME ReplaceAllSubSeqs("x", "aa", "aaaba") = "xaba"
ASSUME ReplaceFirstSubSeq(<<9>>, <<1>>, <<1, 2, 1>>) = <<9, 2, 1>>
ASSUME Interleave(<<>>, <<>>) = <<>> /\ Interleave(<<1>>, <<2>>) = << <<1>>, <<2>> >>

Loop == [node |-> 1..3, edge |-> {<<1, 2>>, <<2, 1>>}]
ASSUME Ancestors(Loop, 1) = {1, 2} /\ Descendants(Loop, 3) = {}
ASSUME <<1, 2, 1, 2, 1, 2>> \in Path(Loop)
ASSUME ~IsBipartiteWithPartitions(Loop, {1}, {2})

ASSUME IsFiniteSet(SUBSET (1..2000)) /\ IsFiniteSet([1..2000 -> 1..3]) /\ ~IsFiniteSet(Nat)
ASSUME [[n \in Nat |-> n] EXCEPT ![3] = @ + 1][3] = 4
ASSUME \exists n \in 1..2 : \forall m \in 1..2 : n >= m
ASSUME choose(1, 2) = 0 /\ ToJsonObject(<<7>>) = "{\"0\":7}"
ASSUME TLCGetOrDefault(7, "none") = "none"
====
