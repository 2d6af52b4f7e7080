/**
 * The TLA+ sources of the library modules, without the operators that `library.ts` lists as native.
 * Names and semantics follow the standard modules of “Specifying Systems” and the TLA+ community
 * modules.
 */

/** The modules of the proof system. They can be extended, and are empty. */
export const PROOF_MODULES = [
  'TLAPS',
  'FiniteSetTheorems',
  'FiniteSetsExtTheorems',
  'FunctionTheorems',
  'NaturalsInduction',
  'SequenceTheorems',
  'SequencesExtTheorems',
  'WellFoundedInduction',
  'FoldsTheorems',
  'GraphTheorems',
  'QuorumTheorems',
  'RealTimeTheorems',
];

/** Modules that import others with LOCAL INSTANCE, so that a user has to extend those as well. */
const WITH_LOCAL_IMPORTS = new Set(
  'Sequences Bags TLCExt BagsExt UndirectedGraphs DyadicRationals SVG'.split(' '),
);

function module(name: string, imported: string, body: string): string {
  const imports = WITH_LOCAL_IMPORTS.has(name)
    ? imported.replace(/(\w+),?/g, 'LOCAL INSTANCE $1')
    : imported && `EXTENDS ${imported}`;
  return `---- MODULE ${name} ----\n${imports}\n${body}\n====\n`;
}

const BAGS = String.raw`
LOCAL Total(f) == LET RECURSIVE sum(_)
                      sum(S) == IF S = {} THEN 0
                                ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + sum(S \ {x})
                  IN  sum(DOMAIN f)
IsABag(B) == \A e \in DOMAIN B : B[e] \in Nat /\ B[e] > 0
BagToSet(B) == DOMAIN B
SetToBag(S) == [e \in S |-> 1]
EmptyBag == SetToBag({})
BagIn(e, B) == e \in DOMAIN B
CopiesIn(e, B) == IF e \in DOMAIN B THEN B[e] ELSE 0
B1 (+) B2 == [e \in DOMAIN B1 \cup DOMAIN B2 |-> CopiesIn(e, B1) + CopiesIn(e, B2)]
B1 (-) B2 == LET left(e) == CopiesIn(e, B1) - CopiesIn(e, B2)
             IN  [e \in {d \in DOMAIN B1 : left(d) > 0} |-> left(e)]
BagUnion(S) == LET all == UNION {DOMAIN B : B \in S}
               IN  [e \in all |-> Total([B \in S |-> CopiesIn(e, B)])]
B1 \sqsubseteq B2 == DOMAIN B1 \subseteq DOMAIN B2 /\ \A e \in DOMAIN B1 : B1[e] <= B2[e]
SubBag(B) == LET most(S) == [e \in S |-> 1..B[e]]
             IN  UNION {{f \in [S -> 1..Total(B)] : \A e \in S : f[e] \in most(S)[e]} :
                          S \in SUBSET DOMAIN B}
BagOfAll(F(_), B) == LET image == {F(e) : e \in DOMAIN B}
                         from(x) == {e \in DOMAIN B : F(e) = x}
                     IN  [x \in image |-> Total([e \in from(x) |-> B[e]])]
BagCardinality(B) == Total(B)`;

const FUNCTIONS = String.raw`
Restrict(f, S) == [x \in S |-> f[x]]
RestrictDomain(f, Test(_)) == [x \in {y \in DOMAIN f : Test(y)} |-> f[x]]
RestrictValues(f, Test(_)) == [x \in {y \in DOMAIN f : Test(f[y])} |-> f[x]]
IsRestriction(f, g) == DOMAIN f \subseteq DOMAIN g /\ \A x \in DOMAIN f : f[x] = g[x]
Pointwise(f, g, Op(_, _)) == [x \in DOMAIN f |-> Op(f[x], g[x])]
Inverse(f, S, T) == LET image == {f[x] : x \in DOMAIN f}
                    IN  [t \in T |-> CHOOSE s \in S : t \in image => f[s] = t]
AntiFunction(f) == Inverse(f, DOMAIN f, {f[x] : x \in DOMAIN f})
IsInjective(f) == \A a, b \in DOMAIN f : a = b \/ f[a] # f[b]
Injection(S, T) == {f \in [S -> T] : IsInjective(f)}
Surjection(S, T) == {f \in [S -> T] : \A t \in T : \E s \in S : f[s] = t}
Bijection(S, T) == {f \in Injection(S, T) : \A t \in T : \E s \in S : f[s] = t}
ExistsInjection(S, T) == Injection(S, T) # {}
ExistsSurjection(S, T) == Surjection(S, T) # {}
ExistsBijection(S, T) == Bijection(S, T) # {}
FoldFunctionOnSet(Op(_, _), base, f, S) == FoldFunction(Op, base, [x \in S |-> f[x]])
SumFunctionOnSet(f, S) == FoldFunctionOnSet(+, 0, f, S)
SumFunction(f) == FoldFunction(+, 0, f)`;

const FINITE_SETS_EXT = String.raw`
SumSet(S) == FoldSet(+, 0, S)
ProductSet(S) == FoldSet(LAMBDA x, y : x * y, 1, S)
MapThenSumSet(F(_), S) == FoldSet(LAMBDA x, sum : F(x) + sum, 0, S)
FlattenSet(S) == UNION S
SymDiff(S, T) == (S \ T) \cup (T \ S)
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Choices(S) == {{f[T] : T \in S} : f \in {g \in [S -> UNION S] : \A T \in S : g[T] \in T}}
ChooseUnique(S, Test(_)) == CHOOSE x \in S : Test(x) /\ \A y \in S : Test(y) => y = x`;

const SEQUENCES_EXT = String.raw`
LOCAL Positions(s, Test(_)) == {i \in DOMAIN s : Test(s[i])}
ToBag(s) == [x \in ToSet(s) |-> Cardinality({i \in DOMAIN s : s[i] = x})]
SetToSeqs(S) == LET places == 1..Cardinality(S)
                IN  {f \in [places -> S] : \A i, j \in places : i = j \/ f[i] # f[j]}
SetToSortSeq(S, Before(_, _)) == SortSeq(SetToSeq(S), Before)
SetToAllKPermutations(S) == UNION {SetToSeqs(T) : T \in SUBSET S}
TupleOf(S, n) == [1..n -> S]
SeqOf(S, n) == UNION {[1..m -> S] : m \in 0..n}
BoundedSeq(S, n) == SeqOf(S, n)
Contains(s, e) == \E i \in DOMAIN s : s[i] = e
IsSorted(s, Before(_, _)) == \A i, j \in DOMAIN s : i < j => Before(s[i], s[j])
Reverse(s) == [i \in 1..Len(s) |-> s[Len(s) + 1 - i]]
Remove(s, e) == SelectSeq(s, LAMBDA x : x # e)
ReplaceAll(s, old, new) == [i \in 1..Len(s) |-> IF s[i] = old THEN new ELSE s[i]]
SelectInSeq(s, Test(_)) == LET found == Positions(s, Test)
                           IN  IF found = {} THEN 0 ELSE Min(found)
LOCAL Shifted(i, from) == IF i = 0 THEN 0 ELSE i + from - 1
SelectInSubSeq(s, from, to, Test(_)) == Shifted(SelectInSeq(SubSeq(s, from, to), Test), from)
SelectLastInSeq(s, Test(_)) == LET found == Positions(s, Test)
                               IN  IF found = {} THEN 0 ELSE Max(found)
SelectLastInSubSeq(s, from, to, Test(_)) == Shifted(SelectLastInSeq(SubSeq(s, from, to), Test), from)
InsertAt(s, i, e) == SubSeq(s, 1, i - 1) \o <<e>> \o SubSeq(s, i, Len(s))
ReplaceAt(s, i, e) == [s EXCEPT ![i] = e]
RemoveAt(s, i) == SubSeq(s, 1, i - 1) \o SubSeq(s, i + 1, Len(s))
RemoveFirstMatch(s, Test(_)) == LET i == SelectInSeq(s, Test) IN IF i = 0 THEN s ELSE RemoveAt(s, i)
RemoveFirst(s, e) == RemoveFirstMatch(s, LAMBDA x : x = e)
Cons(e, s) == <<e>> \o s
Snoc(e, s) == Append(s, e)
Front(s) == SubSeq(s, 1, Len(s) - 1)
Last(s) == s[Len(s)]
IsStrictPrefix(s, t) == Len(s) < Len(t) /\ IsPrefix(s, t)
IsSuffix(s, t) == IsPrefix(Reverse(s), Reverse(t))
IsStrictSuffix(s, t) == Len(s) < Len(t) /\ IsSuffix(s, t)
Prefixes(s) == {SubSeq(s, 1, n) : n \in 0..Len(s)}
CommonPrefixes(S) == {p \in UNION {Prefixes(s) : s \in S} : \A s \in S : IsPrefix(p, s)}
Suffixes(s) == {SubSeq(s, n, Len(s)) : n \in 1..Len(s) + 1}
SeqMod(a, b) == IF a % b = 0 THEN b ELSE a % b
FoldLeftDomain(Op(_, _), base, s) == FoldLeft(Op, base, [i \in 1..Len(s) |-> i])
FoldRightDomain(Op(_, _), s, base) == FoldRight(Op, [i \in 1..Len(s) |-> i], base)
Zip(s, t) == LET n == IF Len(s) <= Len(t) THEN Len(s) ELSE Len(t) IN [i \in 1..n |-> <<s[i], t[i]>>]
Interleave(s, t) == CASE Len(s) = Len(t) -> FlattenSeq([i \in 1..Len(s) |-> << <<s[i]>>, <<t[i]>> >>])
SubSeqs(s) == {SubSeq(s, i + 1, j) : i, j \in 0..Len(s)}
AllSubSeqs(s) == {FoldRight(Cons, [i \in 1..Cardinality(D) |->
                     s[CHOOSE d \in D : Cardinality({e \in D : e <= d}) = i]], <<>>) :
                  D \in SUBSET DOMAIN s}
IndexFirstSubSeq(s, t) == Min({i \in 1..Len(t) - Len(s) + 1 : SubSeq(t, i, i + Len(s) - 1) = s})
ReplaceSubSeqAt(i, r, s, t) == SubSeq(t, 1, i - 1) \o r \o SubSeq(t, i + Len(s), Len(t))`;

const BAGS_EXT = String.raw`
BagAdd(B, x) == IF x \in DOMAIN B THEN [B EXCEPT ![x] = @ + 1]
                ELSE [e \in DOMAIN B \cup {x} |-> IF e = x THEN 1 ELSE B[e]]
BagRemoveAll(B, x) == [e \in DOMAIN B \ {x} |-> B[e]]
BagRemove(B, x) == IF x \notin DOMAIN B THEN B
                   ELSE IF B[x] = 1 THEN BagRemoveAll(B, x) ELSE [B EXCEPT ![x] = @ - 1]
MapThenFoldBag(Op(_, _), base, F(_), Pick(_), B) ==
  LET RECURSIVE times(_, _)
      times(n, x) == IF n = 1 THEN Op(base, F(x)) ELSE Op(times(n - 1, x), F(x))
  IN  MapThenFoldSet(Op, base, LAMBDA x : times(B[x], x), LAMBDA S : CHOOSE x \in S : TRUE, DOMAIN B)
FoldBag(Op(_, _), base, B) ==
  LET RECURSIVE copies(_, _, _)
      copies(n, x, result) == IF n = 0 THEN result ELSE copies(n - 1, x, Op(result, x))
  IN  FoldSet(LAMBDA x, result : copies(B[x], x, result), base, DOMAIN B)
SumBag(B) == FoldBag(LAMBDA x, y : x + y, 0, B)
ProductBag(B) == FoldBag(LAMBDA x, y : x * y, 1, B)`;

const RELATION = String.raw`
LOCAL Under(Op(_, _), S) == [p \in S \X S |-> Op(p[1], p[2])]
IsReflexive(R, S) == \A x \in S : R[x, x]
IsReflexiveUnder(Op(_, _), S) == IsReflexive(Under(Op, S), S)
IsIrreflexive(R, S) == \A x \in S : ~R[x, x]
IsIrreflexiveUnder(Op(_, _), S) == IsIrreflexive(Under(Op, S), S)
IsSymmetric(R, S) == \A x, y \in S : R[x, y] <=> R[y, x]
IsSymmetricUnder(Op(_, _), S) == IsSymmetric(Under(Op, S), S)
IsAntiSymmetric(R, S) == \A x, y \in S : R[x, y] /\ R[y, x] => x = y
IsAntiSymmetricUnder(Op(_, _), S) == IsAntiSymmetric(Under(Op, S), S)
IsAsymmetric(R, S) == \A x, y \in S : ~(R[x, y] /\ R[y, x])
IsAsymmetricUnder(Op(_, _), S) == IsAsymmetric(Under(Op, S), S)
IsTransitive(R, S) == \A x, y, z \in S : R[x, y] /\ R[y, z] => R[x, z]
IsTransitiveUnder(Op(_, _), S) == IsTransitive(Under(Op, S), S)
IsStrictlyPartiallyOrdered(R, S) == IsIrreflexive(R, S) /\ IsAntiSymmetric(R, S) /\ IsTransitive(R, S)
IsStrictlyPartiallyOrderedUnder(Op(_, _), S) == IsStrictlyPartiallyOrdered(Under(Op, S), S)
IsPartiallyOrdered(R, S) == IsReflexive(R, S) /\ IsAntiSymmetric(R, S) /\ IsTransitive(R, S)
IsPartiallyOrderedUnder(Op(_, _), S) == IsPartiallyOrdered(Under(Op, S), S)
IsStrictlyTotallyOrdered(R, S) ==
  IsStrictlyPartiallyOrdered(R, S) /\ \A x, y \in S : x # y => R[x, y] \/ R[y, x]
IsStrictlyTotallyOrderedUnder(Op(_, _), S) == IsStrictlyTotallyOrdered(Under(Op, S), S)
IsTotallyOrdered(R, S) == IsPartiallyOrdered(R, S) /\ \A x, y \in S : R[x, y] \/ R[y, x]
IsTotallyOrderedUnder(Op(_, _), S) == IsTotallyOrdered(Under(Op, S), S)
RECURSIVE Close(_, _)
LOCAL Close(R, S) == LET more == [x, y \in S |-> R[x, y] \/ \E z \in S : R[x, z] /\ R[z, y]]
                     IN  IF more = R THEN R ELSE Close(more, S)
TransitiveClosure(R, S) == Close([x, y \in S |-> R[x, y]], S)
ReflexiveTransitiveClosure(R, S) == LET closed == TransitiveClosure(R, S)
                                    IN  [x, y \in S |-> x = y \/ closed[x, y]]
IsConnected(R, S) == LET closed == ReflexiveTransitiveClosure(R, S) IN \A x, y \in S : closed[x, y]`;

const GRAPHS = String.raw`
IsDirectedGraph(G) == G = [node |-> G.node, edge |-> G.edge] /\ G.edge \subseteq G.node \X G.node
DirectedSubgraph(G) == {H \in [node : SUBSET G.node, edge : SUBSET (G.node \X G.node)] :
                          IsDirectedGraph(H) /\ H.edge \subseteq G.edge}
Transpose(G) == [node |-> G.node, edge |-> {<<e[2], e[1]>> : e \in G.edge}]
IsUndirectedGraph(G) == IsDirectedGraph(G) /\ \A e \in G.edge : <<e[2], e[1]>> \in G.edge
UndirectedSubgraph(G) == {H \in DirectedSubgraph(G) : IsUndirectedGraph(H)}
Path(G) == {p \in Seq(G.node) :
              p # <<>> /\ \A i \in 1..Len(p) - 1 : <<p[i], p[i + 1]>> \in G.edge}
SimplePath(G) == {p \in SeqOf(G.node, Cardinality(G.node)) :
                    /\ p # <<>>
                    /\ Cardinality({p[i] : i \in DOMAIN p}) = Len(p)
                    /\ \A i \in 1..Len(p) - 1 : <<p[i], p[i + 1]>> \in G.edge}
LOCAL Reached(G, m) == LET RECURSIVE grow(_)
                           grow(S) == LET T == S \cup {e[2] : e \in {d \in G.edge : d[1] \in S}}
                                      IN  IF T = S THEN S ELSE grow(T)
                       IN  grow({m})
AreConnectedIn(m, n, G) == m \in G.node /\ n \in Reached(G, m)
ConnectionsIn(G) == [m, n \in G.node |-> AreConnectedIn(m, n, G)]
IsStronglyConnected(G) == \A m, n \in G.node : AreConnectedIn(m, n, G)
IsTreeWithRoot(G, r) == /\ IsDirectedGraph(G) /\ r \in G.node
                        /\ \A e \in G.edge : e[1] # r /\ \A f \in G.edge : e[1] = f[1] => e = f
                        /\ \A n \in G.node : AreConnectedIn(n, r, G)
IsBipartiteWithPartitions(G, U, V) ==
  /\ U \cap V = {} /\ G.node \subseteq U \cup V
  /\ \A e \in G.edge : (e[1] \in U /\ e[2] \in V) \/ (e[1] \in V /\ e[2] \in U)
HasCycle(G) == \E e \in G.edge : AreConnectedIn(e[2], e[1], G)
IsDag(G) == IsDirectedGraph(G) /\ ~HasCycle(G)
Successors(G, n) == {e[2] : e \in {d \in G.edge : d[1] = n}}
Predecessors(G, n) == {e[1] : e \in {d \in G.edge : d[2] = n}}
AllSuccessors(G, S) == UNION {Successors(G, n) : n \in S}
AllPredecessors(G, S) == UNION {Predecessors(G, n) : n \in S}
Descendants(G, n) == UNION {Reached(G, m) : m \in Successors(G, n)}
Ancestors(G, n) == Descendants(Transpose(G), n)
GraphUnion(G, H) == [node |-> G.node \cup H.node, edge |-> G.edge \cup H.edge]
InDegree(G, n) == Cardinality(Predecessors(G, n))
OutDegree(G, n) == Cardinality(Successors(G, n))
Roots(G) == {n \in G.node : Predecessors(G, n) = {}}
Leaves(G) == {n \in G.node : Successors(G, n) = {}}
EmptyGraph == [node |-> {}, edge |-> {}]
Graphs(nodes) == [node : {nodes}, edge : SUBSET (nodes \X nodes)]`;

const UNDIRECTED_GRAPHS = String.raw`
LOCAL Pair(a, b) == {a, b}
IsUndirectedGraph(G) == /\ G = [node |-> G.node, edge |-> G.edge]
                        /\ \A e \in G.edge : \E a, b \in G.node : e = Pair(a, b)
IsLoopFreeUndirectedGraph(G) == /\ IsUndirectedGraph(G)
                                /\ \A e \in G.edge : Cardinality(e) = 2
UndirectedSubgraph(G) == {H \in [node : SUBSET G.node, edge : SUBSET G.edge] : IsUndirectedGraph(H)}
Path(G) == {p \in Seq(G.node) :
              p # <<>> /\ \A i \in 1..Len(p) - 1 : Pair(p[i], p[i + 1]) \in G.edge}
SimplePath(G) == {p \in SeqOf(G.node, Cardinality(G.node)) :
                    /\ p # <<>>
                    /\ Cardinality({p[i] : i \in DOMAIN p}) = Len(p)
                    /\ \A i \in 1..Len(p) - 1 : Pair(p[i], p[i + 1]) \in G.edge}
LOCAL Reached(G, m) == LET RECURSIVE grow(_)
                           grow(S) == LET T == S \cup UNION {e \in G.edge : e \cap S # {}}
                                      IN  IF T = S THEN S ELSE grow(T)
                       IN  grow({m})
ConnectedComponents(G) == {Reached(G, m) : m \in G.node}
AreConnectedIn(m, n, G) == m \in G.node /\ n \in Reached(G, m)
IsStronglyConnected(G) == ConnectedComponents(G) = {G.node}
UndirectedGraphs(nodes) == [node : {nodes}, edge : SUBSET {Pair(a, b) : a, b \in nodes}]`;

const VECTOR_CLOCKS = String.raw`
LOCAL Entry(clock, n) == IF n \in DOMAIN clock THEN clock[n] ELSE 0
LOCAL Exceeds(c, d) == \E n \in DOMAIN c \cup DOMAIN d : Entry(c, n) > Entry(d, n)
IsCausalOrder(log, Clock(_)) ==
  \A i \in 1..Len(log) : \A j \in 1..i - 1 : Exceeds(Clock(log[i]), Clock(log[j]))
CausalOrder(log, Clock(_), Node(_), Nodes(_)) ==
  LET RECURSIVE sort(_)
      sort(I) == IF I = {} THEN <<>>
                 ELSE LET first == CHOOSE i \in I : \A j \in I \ {i} :
                                     Exceeds(Clock(log[j]), Clock(log[i]))
                      IN  <<log[first]>> \o sort(I \ {first})
  IN  sort(DOMAIN log)`;

const DYADIC = String.raw`
RECURSIVE Reduce(_, _)
LOCAL Reduce(n, d) == IF d > 1 /\ n % 2 = 0 THEN Reduce(n \div 2, d \div 2) ELSE [num |-> n, den |-> d]
Zero == [num |-> 0, den |-> 1]
One == [num |-> 1, den |-> 1]
IsDyadicRational(r) == \E i \in 0..r.den : 2^i = r.den
Half(p) == Reduce(p.num, p.den * 2)
Add(p, q) == Reduce(p.num * q.den + q.num * p.den, p.den * q.den)
PrettyPrint(p) == IF p = Zero THEN "0" ELSE IF p = One THEN "1"
                  ELSE ToString(p.num) \o "/" \o ToString(p.den)`;

const SVG = String.raw`
LOCAL Both(f, g) == f @@ g
SVGElem(name, attrs, children, text) ==
  [name |-> name, attrs |-> attrs, children |-> children, innerText |-> text]
Line(x1, y1, x2, y2, attrs) ==
  SVGElem("line", Both([x1 |-> ToString(x1), y1 |-> ToString(y1),
                        x2 |-> ToString(x2), y2 |-> ToString(y2)], attrs), <<>>, "")
Circle(cx, cy, r, attrs) ==
  SVGElem("circle", Both([cx |-> ToString(cx), cy |-> ToString(cy), r |-> ToString(r)], attrs), <<>>, "")
Rect(x, y, w, h, attrs) ==
  SVGElem("rect", Both([x |-> ToString(x), y |-> ToString(y),
                        width |-> ToString(w), height |-> ToString(h)], attrs), <<>>, "")
Text(x, y, text, attrs) ==
  SVGElem("text", Both([x |-> ToString(x), y |-> ToString(y)], attrs), <<>>, text)
Group(children, attrs) == SVGElem("g", attrs, children, "")
Svg(children, attrs) == SVGElem("svg", attrs, children, "")
SVGDoc(children, x, y, w, h, attrs) == Svg(<<children>>, attrs)
Image(x, y, w, h, href, attrs) ==
  SVGElem("image", Both([x |-> ToString(x), y |-> ToString(y), href |-> href,
                         width |-> ToString(w), height |-> ToString(h)], attrs), <<>>, "")
PointOnLine(from, to, segment) ==
  [x |-> from.x + (to.x - from.x) \div segment, y |-> from.y + (to.y - from.y) \div segment]
SVGElemToString(elem) == Assert(FALSE, "pictures are not drawn here")
SVGSerialize(elem, name, number) == Assert(FALSE, "pictures are not drawn here")
NodesOfDirectedMultiGraph(nodes, edges, options) == Assert(FALSE, "pictures are not drawn here")
NodeOfRingNetwork(cx, cy, r, n, m) == Assert(FALSE, "pictures are not drawn here")`;

export const MODULE_SOURCES: Readonly<Record<string, string | undefined>> = {
  ...Object.fromEntries(PROOF_MODULES.map((name) => [name, module(name, '', '')])),
  Naturals: module('Naturals', '', ''),
  Integers: module('Integers', 'Naturals', ''),
  Reals: module('Reals', 'Integers', ''),
  Sequences: module('Sequences', 'Naturals', ''),
  FiniteSets: module('FiniteSets', '', ''),
  TLC: module('TLC', '', ''),
  TLCExt: module(
    'TLCExt',
    'TLC',
    `
Trace == Assert(FALSE, "TLCExt!Trace is not supported")
CounterExample == Assert(FALSE, "TLCExt!CounterExample is not supported")
TLCCache(expr, closure) == expr
TLCDefer(expr) == TRUE
ToTrace(counterExample) == Assert(FALSE, "TLCExt!ToTrace is not supported")
AssertError(message, expr) == Assert(FALSE, "TLCExt!AssertError is not supported")
AssertEq(a, b) == a = b \\/ (PrintT("Assertion failed") /\\ PrintT(a) /\\ PrintT(b) /\\ FALSE)
TLCGetAndSet(key, Op(_, _), value, default) ==
  CHOOSE old \\in {TLCGetOrDefault(key, default)} : TLCSet(key, Op(old, value))
PickSuccessor(expr) == expr`,
  ),
  Randomization: module('Randomization', '', ''),
  Bags: module('Bags', 'Naturals', BAGS),
  RealTime: module(
    'RealTime',
    'Reals',
    String.raw`
VARIABLE now
RTBound(A, v, D, E) ==
  LET TNext(t) == t' = IF <<A>>_v \/ ~(ENABLED <<A>>_v)' THEN 0 ELSE t + (now' - now)
      Timer(t) == (t = 0) /\ [][TNext(t)]_<<t, v, now>>
      MaxTime(t) == [](t <= E)
      MinTime(t) == [][A => t >= D]_v
  IN  \EE t : Timer(t) /\ MaxTime(t) /\ MinTime(t)
RTnow(v) == LET NowNext == now' \in {r \in Real : r > now} /\ UNCHANGED v
            IN  now \in Real /\ [][NowNext]_now /\ \A r \in Real : WF_now(NowNext /\ (now' > r))`,
  ),
  Folds: module('Folds', '', ''),
  Functions: module('Functions', 'Integers, Folds', FUNCTIONS),
  FiniteSetsExt: module('FiniteSetsExt', 'Integers, FiniteSets, Folds, Functions', FINITE_SETS_EXT),
  SequencesExt: module(
    'SequencesExt',
    'Sequences, Naturals, FiniteSets, FiniteSetsExt, Folds, Functions, Bags, TLC',
    SEQUENCES_EXT,
  ),
  BagsExt: module('BagsExt', 'Integers, Folds, FiniteSetsExt', BAGS_EXT),
  Bitwise: module('Bitwise', '', ''),
  Relation: module('Relation', 'Naturals, FiniteSets', RELATION),
  Graphs: module('Graphs', 'Naturals, Sequences, SequencesExt, FiniteSets, Relation', GRAPHS),
  UndirectedGraphs: module(
    'UndirectedGraphs',
    'Naturals, Sequences, SequencesExt, FiniteSets',
    UNDIRECTED_GRAPHS,
  ),
  VectorClocks: module('VectorClocks', 'Naturals, Sequences, Functions', VECTOR_CLOCKS),
  DyadicRationals: module('DyadicRationals', 'Integers, Sequences, TLC', DYADIC),
  Combinatorics: module(
    'Combinatorics',
    'Naturals',
    String.raw`
factorial[n \in Nat] == IF n = 0 THEN 1 ELSE n * factorial[n - 1]
choose(n, k) == IF k > n THEN 0 ELSE factorial[n] \div (factorial[k] * factorial[n - k])`,
  ),
  Quorum: module(
    'Quorum',
    '',
    String.raw`
QuorumSystem(S) == {Q \in SUBSET SUBSET S :
                      /\ Q # {}
                      /\ \A A, B \in Q : A \cap B # {}
                      /\ \A A \in Q, B \in SUBSET S : A \subseteq B => B \in Q}`,
  ),
  SVG: module('SVG', 'Integers, Sequences, TLC', SVG),
  IOUtils: module('IOUtils', '', ''),
  Json: module('Json', '', ''),
  CSV: module('CSV', '', ''),
};
