/** Applications of every operator of the supported modules to sample arguments. */

const raw = String.raw;

/** Sample arguments by type code. Sets hold numbers, which TLC and this checker order alike. */
const SAMPLES: Readonly<Record<string, readonly string[]>> = {
  n: ['0', '1', '2', '3', '5', '(-3)'],
  p: ['0', '1', '2', '6'],
  S: ['{}', '{2}', '{1, 2, 3}', '(2..4)'],
  I: ['Nat', '(SUBSET (1..2000))', 'Seq({})', 'Seq({1})', raw`({1} \X Nat)`, '[{1} -> {2}]'],
  T: ['{}', '{{}}', '{{1, 2}, {2, 3}}'],
  s: ['<<>>', '<<1>>', '<<3, 1, 2>>', '<<1, 2, 1, 2>>'],
  t: ['""', '"a"', '"abab"'],
  Q: ['{<<1, 2>>}', '{<<1, 2, 3>>, <<1, 2, 4>>, <<1>>}', '{<<1>>, <<2>>}', '{"ab", "ac"}'],
  q: ['<<>>', '<< <<1>>, <<>>, <<2, 3>> >>', '<<"a", "bc">>'],
  f: ['<<>>', '<<2, 1, 2>>', '(2 :> 3 @@ 3 :> 1)'],
  B: ['<<>>', '(1 :> 2)', '(2 :> 1 @@ 3 :> 2)'],
  C: ['{}', '{1 :> 2, 1 :> 1 @@ 2 :> 1}'],
  v: ['1', '"a"', 'TRUE', '<<1, "b">>', '[a |-> {1}]', '(2 :> 3)'],
  P: ['LAMBDA a : a > 1', 'LAMBDA a : FALSE'],
  F: ['LAMBDA a : a % 2'],
  O: ['LAMBDA a, b : 3 * a + b'],
  L: ['LAMBDA a, b : a < b', 'LAMBDA a, b : a >= b', 'LAMBDA a, b : a % 2 < b % 2'],
  c: [raw`LAMBDA A : CHOOSE a \in A : \A b \in A : a >= b`],
  R: ['a < b', 'a <= b', 'a # b', 'b = (a % 3) + 1'].map(
    (holds) => raw`[a, b \in 1..3 |-> ${holds}]`,
  ),
  N: ['(1..3)'],
  m: ['1', '2', '3'],
  G: [
    '',
    '<<1, 2>>, <<3, 2>>',
    '<<1, 2>>, <<2, 1>>',
    '<<1, 2>>, <<2, 3>>, <<3, 1>>',
    '<<1, 1>>',
  ].map((edges) => `[node |-> 1..3, edge |-> {${edges}}]`),
  U: ['', '{1, 2}', '{1, 2}, {2, 3}', '{1}'].map((edges) => `[node |-> 1..3, edge |-> {${edges}}]`),
  r: ['Zero', 'One', '[num |-> 3, den |-> 4]'],
  l: ['<< <<1, 0>>, <<1, 1>> >>', '<< <<1, 1>>, <<1, 0>> >>', '<< <<1, 0>>, <<0, 1>> >>'],
  i: ['LAMBDA a : a'],
  k: ['{}', '{1, 2}'],
};

const RELATIONS =
  'Reflexive Irreflexive Symmetric AntiSymmetric Asymmetric Transitive StrictlyPartiallyOrdered PartiallyOrdered StrictlyTotallyOrdered TotallyOrdered';

/**
 * For each list of modules, operators with a type code per argument. Omits SVG, and operators
 * that are random, print or read the state of the search.
 */
const SIGNATURES: Readonly<Record<string, string>> = {
  'FiniteSets, Sequences, Bags, Bitwise, Combinatorics, Quorum': raw`
    +:nn -:nn *:nn ^:np %:nn \div:nn <:nn >:nn <=:nn >=:nn ..:nn \cup:SS \cap:SS \:SS \subseteq:SS
    Cardinality:S IsFiniteSet:S IsFiniteSet:I Len:s Len:t \o:ss \o:tt Append:sn Head:s Tail:s Tail:t
    SubSeq:spp SubSeq:tpp SelectSeq:sP :>:nn @@:ff Permutations:S SortSeq:sL ToString:v TLCEval:v
    IsABag:f BagToSet:B SetToBag:S BagIn:pB EmptyBag: CopiesIn:pB (+):BB (-):BB BagUnion:C
    \sqsubseteq:BB SubBag:B BagOfAll:FB BagCardinality:B &:pp |:pp ^^:pp Not:p shiftR:pp choose:pp
    QuorumSystem:k`,
  'SequencesExt, BagsExt': `
    MapThenFoldSet:OpFcS FoldSet:OpS SumSet:S ProductSet:S ReduceSet:OSp MapThenSumSet:FS FlattenSet:T
    SymDiff:SS Quantify:SP kSubset:pS Max:S Min:S Choices:T ChooseUnique:SP Restrict:fS
    RestrictDomain:fP RestrictValues:fP IsRestriction:ff Range:f Pointwise:ffO Inverse:fSS
    AntiFunction:f IsInjective:f Injection:SS Surjection:SS Bijection:SS ExistsInjection:SS
    ExistsSurjection:SS ExistsBijection:SS FoldFunctionOnSet:OpfS FoldFunction:Opf
    SumFunctionOnSet:fS SumFunction:f ToSet:f ToBag:s SetToSeq:S SetToSeqs:S SetToSortSeq:SL
    SetToAllKPermutations:S TupleOf:km SeqOf:km BoundedSeq:km Contains:sp IsSorted:sL Reverse:s
    Remove:sp ReplaceAll:spp SelectInSeq:sP SelectInSubSeq:sppP SelectLastInSeq:sP
    SelectLastInSubSeq:sppP InsertAt:spp ReplaceAt:spp RemoveAt:sp RemoveFirst:sp RemoveFirstMatch:sP
    Cons:ps Snoc:ps Front:s Last:s IsPrefix:ss IsPrefix:tt IsStrictPrefix:ss IsSuffix:ss
    IsStrictSuffix:ss Prefixes:s Prefixes:t CommonPrefixes:Q LongestCommonPrefix:Q Suffixes:s SeqMod:pp
    FoldSeq:Opf FoldLeft:Ops FoldRight:Osp FoldLeftDomain:Ops FoldRightDomain:Osp FlattenSeq:q Zip:ss
    Interleave:ss SubSeqs:s AllSubSeqs:s IndexFirstSubSeq:ss ReplaceSubSeqAt:msss ReplaceFirstSubSeq:sss
    ReplaceFirstSubSeq:ttt ReplaceAllSubSeqs:ttt BagAdd:Bp BagRemove:Bp BagRemoveAll:Bp
    MapThenFoldBag:OpFcB FoldBag:OpB SumBag:B ProductBag:B`,
  Graphs: `
    ${RELATIONS.replace(/\w+/g, 'Is$&:RN Is$&Under:LN')} TransitiveClosure:RN
    ReflexiveTransitiveClosure:RN IsConnected:RN IsDirectedGraph:G DirectedSubgraph:G Transpose:G
    IsUndirectedGraph:G UndirectedSubgraph:G SimplePath:G AreConnectedIn:mpG IsStronglyConnected:G
    ConnectionsIn:G IsTreeWithRoot:Gp GraphUnion:GG IsBipartiteWithPartitions:GSS HasCycle:G IsDag:G
    Successors:Gm AllSuccessors:Gk Predecessors:Gm AllPredecessors:Gk Ancestors:Gm Descendants:Gm
    InDegree:Gm OutDegree:Gm Roots:G Leaves:G EmptyGraph: Graphs:k`,
  'UndirectedGraphs, DyadicRationals, VectorClocks, TLCExt, Json': `
    IsUndirectedGraph:U IsLoopFreeUndirectedGraph:U UndirectedSubgraph:U SimplePath:U AreConnectedIn:mpU
    ConnectedComponents:U IsStronglyConnected:U UndirectedGraphs:k IsDyadicRational:r Add:rr Half:r
    PrettyPrint:r IsCausalOrder:li TLCNoOp:v TLCCache:vk TLCDefer:v ToJson:v ToJsonArray:s ToJsonObject:f`,
};

export interface OperatorCases {
  readonly extendedModules: string;
  readonly expressions: readonly string[];
}

export function operatorCases(): OperatorCases[] {
  return Object.entries(SIGNATURES).map(([modules, signatures]) => ({
    extendedModules: `Integers, TLC, ${modules}`,
    expressions: signatures.trim().split(/\s+/).flatMap(applicationsOf),
  }));
}

function applicationsOf(signature: string): string[] {
  const colon = signature.lastIndexOf(':');
  const name = signature.slice(0, colon);
  const argumentLists = [...signature.slice(colon + 1)].reduce<string[][]>(
    (lists, letter) =>
      lists.flatMap((list) => (SAMPLES[letter] ?? []).map((arg) => [...list, arg])),
    [[]],
  );
  return argumentLists.map((args) => {
    if (args.length === 0) return name;
    return /^\w/.test(name) ? `${name}(${args.join(', ')})` : `(${args.join(` ${name} `)})`;
  });
}
