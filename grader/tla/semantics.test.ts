/**
 * Small specifications on which a checker easily goes wrong. Where TLC can check one, the expected
 * verdict and counts are those of TLC.
 */
import { describe, expect, it } from 'vitest';
import { check } from './check.ts';
import { formatResult, resultJson } from './report.ts';
import { dotLinesOf } from './search/graph-data.ts';
import { verdictFor } from './testing/differential.ts';
import { inlineModel } from './testing/models.ts';

const PREAMBLE = 'EXTENDS Integers, Sequences, TLC\nVARIABLE x\n';
const CYCLE = "Next == x' = (x + 1) % 3\nSpec == x = 0 /\\ [][Next]_x /\\ WF_x(Next)\n";
const model = (body: string, config: string) =>
  inlineModel(PREAMBLE + body, `SPECIFICATION Spec ${config}`);
const checkBody = (body: string, config = '') => verdictFor(model(body, config));
const raw = String.raw;

describe('levels are known through names, parameters and LET', () => {
  it.each([
    [raw`Up(f) == \A i \in {0} : f' + i >= f  Grows == Up(x)  P == [][Grows]_x`, 'unsafe'],
    [raw`With(F(_), v) == F(v)  P == [][With(LAMBDA v : v' >= v, x)]_x`, 'unsafe'],
    [
      raw`With(F(_), v) == F(v)  On(G(_)) == With(G, x)  P == [][On(LAMBDA v : v' = v)]_x`,
      'unsafe',
    ],
    ["Can(A) == ENABLED A  P == [](~Can(x' = 7))", 'unsafe'],
    ["Can(n) == ENABLED (Next /\\ x' = n)  P == []Can((x + 1) % 3)", 'holds 3'],
    [
      raw`RECURSIVE Can(_, _) Can(n, k) == IF k = 0 THEN ENABLED (Next /\ x' = n) ELSE Can(n, k - 1)  P == []Can((x + 1) % 3, 1)`,
      'holds 3',
    ],
    [
      raw`Own == {r \in [a : 0..2] : r.a = x}  P == [][[a |-> x] \in Own /\ [a |-> x'] \in Own']_x`,
      'holds 3',
    ],
    ['P == CASE x = 1 -> <>(x = 9) [] x = 0 -> <>(x = 2)', 'holds 3'],
    ["With(F(_), A) == F(A)  P == <>With(LAMBDA A : ENABLED A, x' = 0 /\\ Next)", 'holds 3'],
    ['P == LET start == x = 0 IN <>[]start', 'not live 3'],
    ['Either(F, G) == F \\/ G  P == Either([]<>(x = 1), <>(x = 9))', 'holds 3'],
    [
      raw`All(F(_)) == \A i \in 0..1 : F(i)  P == All(LAMBDA a : All(LAMBDA b : <>(x = 2 * a + b)))`,
      'not live 3',
    ],
    ['P == CASE x = 1 -> <>(x = 9) [] OTHER -> <>(x = 2)', 'holds 3'],
    ["P == [][LET z == x = 0 IN z \\/ ~z => ((ENABLED z)' <=> x' = 0)]_x", 'holds 3'],
  ])('%s', (property, expected) =>
    expect(checkBody(CYCLE + property, 'PROPERTY P')).toBe(expected),
  );

  it.each([
    raw`\A i \in {3} : [](x # i)`,
    raw`LET Stays(n) == [][x' < n]_x IN \A i \in {3} : x = 0 /\ Stays(i)`,
  ])('the safety in %s is checked on the step out of a constraint', (property) => {
    const body = `Spec == x = 0 /\\ [][x' = x + 1]_x\nSmall == x < 3\nP == ${property}`;
    expect(checkBody(body, 'PROPERTY P CONSTRAINT Small')).toBe('unsafe');
  });
});

it.each([
  ["Set(v, e) == v' = e  Next == Set(x, 1 - x)", 2],
  ["New == x'  Next == New = (x + 1) % 3", 3],
  ["Next == LET old == x IN old' \\in 0..3", 4],
  [raw`Next == \A a \in {1}, <<b, c>> \in {<<1, 1>>} : x' = (x + a + b + c) % 5`, 5],
  [raw`Do(A(_)) == A(x)  Next == Do(LAMBDA v : v' = 1)`, 2],
  [raw`Pair(v) == <<v, 0>>  Next == x' = 1 \/ UNCHANGED Pair(x)`, 2],
  [
    raw`Add(i) == LET RECURSIVE F(_) F(n) == IF n = 0 THEN i ELSE F(n - 1) IN x' = F(x)  Next == \E i \in 1..2 : Add(i)`,
    3,
  ],
])('%s gives x its value', (next, states) => {
  expect(checkBody(`${next}\nSpec == x = 0 /\\ [][Next]_x`)).toBe(`holds ${states}`);
});

it('\\subseteq gives a variable its value', () => {
  const result = check(model(raw`Spec == x \subseteq {1} /\ [][x' \subseteq {1, 2}]_x`, ''));
  expect(result).toMatchObject({ distinct: 4, generated: 18 });
});

it.each([
  "Of(n) == x = 0 /\\ [][x' = (x + 1) % n]_x  Spec == Of(3)",
  "Spec == LET N == x' = (x + 1) % 3 IN x = 0 /\\ [][N]_x",
  raw`I(k) == INSTANCE C WITH K <- k  Spec == I(3)!Spec
====
---- MODULE C ---- EXTENDS Integers CONSTANT K VARIABLE x Spec == x = 0 /\ [][x' = (x + 1) % K]_x`,
])('splits %s', (body) => expect(checkBody(body)).toBe('holds 3'));

it.each([
  ['a <- x, b <- x', 'I!Apart'],
  ['a <- 0, b <- x + 1', 'I!Apart'],
  ['a <- x, b <- x', '~ENABLED I!Differ'],
])('ENABLED binds the variables of its own module: %s, %s', (substitutions, invariant) => {
  const body = raw`${CYCLE}I == INSTANCE Two WITH ${substitutions}  Inv == ${invariant}
====
---- MODULE Two ---- VARIABLES a, b  Differ == a' = 0 /\ b' = 1  Apart == ENABLED Differ`;
  expect(checkBody(body, 'INVARIANT Inv')).toBe('holds 3');
});

describe('a VIEW', () => {
  const BODY = raw`VARIABLE h
Up == x = 0 /\ x' = 1 /\ h' = h + 1
Down == x = 1 /\ x' = 0 /\ h' = h + 1
Spec == x = 0 /\ h = 0 /\ [][Up \/ Down]_<<x, h>> /\ WF_<<x, h>>(Up) /\ SF_<<x, h>>(Down)
V == x
Never == <>(x = 2)
Falls == []<><<Down>>_<<x, h>>
Early == h < 2`;

  it('leaves actions to be judged on the step that was taken', () => {
    expect(checkBody(BODY, 'VIEW V PROPERTY Never')).toBe('not live 2');
    expect(checkBody(BODY, 'VIEW V PROPERTY Falls')).toBe('holds 2');
  });

  it('does not hide a state outside the constraints from the invariants', () => {
    expect(checkBody(BODY, 'VIEW V CONSTRAINT Early INVARIANT Early')).toBe('unsafe');
  });

  it.each(['x', '<<x, <<x>>>>', '[up |-> x]'])('%s is reduced by a SYMMETRY', (view) => {
    const body = raw`CONSTANT P VARIABLE h
Spec == x = {} /\ h = 0 /\ [][\E p \in P : x' = x \cup {p} /\ h' = h + 1]_<<x, h>>
V == ${view}  Names == Permutations(P)`;
    const result = check(model(body, 'CONSTANT P = {a, b, c, d, e} VIEW V SYMMETRY Names'));
    expect(result).toMatchObject({ distinct: 6, generated: 31 });
  });
});

it.each([
  [raw`(\A i \in 0..11 : WF_x(Go(i))) => []<>(x = 3)`, 'holds 12'],
  [raw`(\A i \in 0..11 : SF_x(Go(i))) => <>[](x = 3)`, 'not live 12'],
  [raw`(\A i \in 0..10 : []<><<Go(i)>>_x) => (x = 1 ~> x = 0)`, 'holds 12'],
  [raw`(\A i \in 0..10 : WF_x(Go(i))) => (x = 1 ~> x = 0)`, 'not live 12'],
])('many premises of fairness: %s', (property, expected) => {
  const body = raw`Go(i) == x = i /\ x' = (x + 1) % 12  Spec == x = 0 /\ [][\E i \in 0..11 : Go(i)]_x`;
  expect(checkBody(`${body}\nP == ${property}`, 'PROPERTY P')).toBe(expected);
});

describe('TLCGet and TLCSet', () => {
  const BODY = raw`Spec == x = TLCGet("level") /\ [][x' = TLCGet("level")]_x
Right == TLCGet("level") = x + 1
Steps == [][TLCGet("level")' = x + 2]_x
Shallow == TLCGet("level") < 5
Stop == x < 3 \/ TLCSet("exit", TRUE)`;

  it('the level is that of the state in which it is asked for', () => {
    expect(checkBody(BODY, 'INVARIANT Right PROPERTY Steps CONSTRAINT Shallow')).toBe('holds 4');
  });

  it('"exit" ends the search without a verdict', () => {
    expect(check(model(BODY, 'INVARIANT Stop')).outcome).toEqual({
      kind: 'undecided',
      limit: 'exit',
    });
  });
});

it('refuses what SANY or TLC refuses, with the place', () => {
  const errors = [
    ["A == x'' = 1"],
    ["P(v) == v'  A == P(x') = 1"],
    ["A == []<>(x' # x)"],
    ["A == [](x' # x)"],
    ["Box(B) == []B  A == Box(x' # x)", 'PROPERTY A'],
    ["A == x' = 1 /\\ []<>(x = 1)"],
    ['A == LET unused == ENABLED [](x = 1) IN 1'],
    ['A == {[](x = 1)}'],
    ["A == x' = 1", 'PROPERTY A'],
    ["A == x' = 1", 'CONSTRAINT A'],
    [raw`A == \A i \in 0..x : <>(x = i)`, 'PROPERTY A'],
    ['ASSUME x = 0'],
    ['CONSTANT K  A == x', 'CONSTANT K <- A'],
    ['INSTANCE N WITH K <- x\n====\n---- MODULE N ---- CONSTANT K VARIABLE x'],
    ['VARIABLE x'],
    ['Len(s) == 0'],
    [raw`A == \E i \in {1} : \E i \in {2} : TRUE`],
    [raw`A == \E Next \in {1} : TRUE`],
    ['RECURSIVE F(_)'],
    ['INSTANCE Naturals WITH y <- 1'],
    [`A == ${'('.repeat(600)}1${')'.repeat(600)}`],
    ['', 'CHECK_DEADLOCK false'],
  ].map(([body, config]) => checkBody(CYCLE + body, config).split('\n')[0]);
  const withoutNaturals = inlineModel('EXTENDS Sequences\nASSUME 1 + 1 = 2', '');
  expect([...errors, verdictFor(withoutNaturals).split('\n')[0]].join('\n')).toMatchInlineSnapshot(`
    "M.tla:6:6: a prime cannot take an expression with primes
    M.tla:6:20: P primes v, so it cannot take an expression with primes
    M.tla:6:8: an action A can only follow <> as <><<A>>_vars
    M.tla:6:6: an action A can only follow [] as [][A]_vars
    M.tla:6:11: an action A can only follow [] as [][A]_vars
    M.tla:6:9: an action can stand in a temporal formula only as [][A]_v, <><<A>>_v, WF_v(A) or SF_v(A)
    M.tla:6:28: ENABLED cannot take a temporal formula
    M.tla:6:7: an operator on values cannot take a temporal formula
    M.cfg:1:29: A has an action where a temporal formula belongs: write [][A]_vars
    M.cfg:1:31: CONSTRAINT cannot take an expression with primes
    M.tla:6:16: a temporal formula is quantified over a set that is not constant, which cannot be checked
    M.tla:6:10: ASSUME cannot take an expression with variables
    M.cfg:1:29: A depends on variables, so it cannot stand in for the constant K
    M.tla:6:22: the constant K of an instance cannot take an expression with variables
    M.tla:6:10: x is a variable already: choose another name
    M.tla:6:1: Len is a standard operator already: choose another name
    M.tla:6:24: i is bound already: bind another name
    M.tla:6:9: Next is defined in line 4 already: bind another name
    M.tla:6:11: no definition of F with as many parameters follows this RECURSIVE
    M.tla:6:24: Naturals declares no constant or variable y
    M.tla:6:506: this is nested more than 500 deep: give its parts names
    M.cfg:1:35: expected TRUE or FALSE, found “false”
    M.tla:3:10: there is no + here: it is defined by Naturals; add Naturals to EXTENDS"
  `);
});

describe('a configuration', () => {
  it('can give an operator a table or another symbol, and names what it has no use for', () => {
    const body =
      'EXTENDS Naturals\nCONSTANTS Cost(_, _), _ ++ _\nASSUME Cost(1, "a") ++ Cost(2, "a") = 12';
    const config = 'CONSTANTS Cost(1, "a") = 5 (* (* nested *) *) Cost(2, "a") = 7 ++ <- + Old=-3';
    expect(check(inlineModel(body, config))).toMatchObject({
      outcome: { kind: 'holds' },
      notes: ['M.cfg:1 gives a value to Old, which the specification lacks'],
    });
  });

  it('can stand in the specification', () => {
    const { specification, read } = inlineModel(
      `${PREAMBLE}${CYCLE}====\n---- CONFIG M ----\nSPECIFICATION Spec`,
    );
    expect(verdictFor({ specification, config: specification, read })).toBe('holds 3');
  });

  it('can show a trace through an ALIAS', () => {
    const body = `${CYCLE}Low == x < 2\nShown == [double |-> 2 * x, next |-> x']\nBroken == [a |-> 1 \\div x]`;
    const result = check(model(body, 'INVARIANT Low ALIAS Shown'));
    expect(formatResult(result).slice(5, -2).join('\n')).toMatchInlineSnapshot(`
      "   1  begins
              double  0
              next    1
         2  Next   M.tla:4:1
              double  0 → 2
              next    1 → 2
         3  Next   M.tla:4:1
              double  2 → 4"
    `);
    expect(resultJson(result)).toHaveProperty(
      'trace.1',
      expect.objectContaining({ state: { x: '1' }, alias: { double: '2', next: '2' } }),
    );
    expect(check(model(body, 'INVARIANT Low ALIAS Broken')).notes).toEqual([
      'ALIAS Broken is not used: M.tla:8:20: 1 \\div 0 has no value',
    ]);
  });
});

it.each([
  raw`\A S \in {{r \in [a : 0..2] : r.a = x}} : ENABLED (x' = 7 /\ [a |-> x] \in S)`,
  raw`\A f \in {[n \in Nat |-> x]} : ENABLED (x' = 7 /\ f[0] = x)`,
  raw`LET f[n \in Nat] == IF n = 0 THEN x ELSE f[0] IN \A g \in {f} : ENABLED (x' = 7 /\ g[1] = x)`,
])('a lazy value keeps reading the state that made it: %s', (property) => {
  expect(checkBody(`${CYCLE}Inv == ${property}`, 'INVARIANT Inv')).toBe('holds 3');
});

it.each([
  ['TLCGet("diameter") < 3', '', 'unsafe'],
  ['TLCGet("diameter") < 4', '', 'holds 3'],
  ['TLCGet("level") < 4', '', 'holds 3'],
  ['TLCGet("level") < 4', 'CONSTRAINT Inv', 'unsafe'],
])('on a cycle of three states, %s %s is: %s', (property, config, expected) => {
  expect(checkBody(`${CYCLE}Inv == ${property}`, `INVARIANT Inv ${config}`)).toBe(expected);
});

it('ENABLED solves for a primed boolean', () => {
  const property = raw`Inv == (ENABLED x') /\ (ENABLED (~x')) /\ ~ENABLED (x' /\ ~x')`;
  expect(checkBody(CYCLE + property, 'INVARIANT Inv')).toBe('holds 3');
});

it.each([
  '[](Fair(11) => <>(x = Goal))',
  raw`x = 0 => \A k \in {1, Goal} : Fair(11) => <>(x = k)`,
  raw`(\A i, j \in 0..4 : i # j => WF_x(Go(i))) => <>(x = Goal)`,
  raw`(\A i \in 0..19 : IF i < 5 THEN WF_x(Go(i)) ELSE SF_x(Go(i))) => <>(x = Goal)`,
  raw`\A k \in 0..1 : k > 0 /\ Fair(2) => <>(x = <<Goal>>[k])`,
])('fairness stays out of the automaton wherever it stands: %s', (property) => {
  const body = raw`CONSTANT Goal  Go(i) == x = i /\ x' = (i + 1) % 3
    Spec == x = 0 /\ [][Go(x)]_x  Fair(n) == \A i \in 0..n : WF_x(Go(i))  P == ${property}`;
  expect(checkBody(body, 'PROPERTY P CONSTANT Goal = 2')).toBe('holds 3');
  expect(checkBody(body, 'PROPERTY P CONSTANT Goal = 3')).toBe('not live 3');
});

it('locates an error in a constant part of a temporal formula', () => {
  const body = raw`${CYCLE}P == 1 \div 0 = 1 => <>(x = 1)`;
  expect(checkBody(body, 'PROPERTY P')).toContain(raw`M.tla:6:8: 1 \div 0 has no value`);
});

it('splits a Next that is one conjunction into its actions', () => {
  const body = raw`VARIABLE old  Up(n) == x' = (x + n) % 3  Reset == x' = 0
    Next == (Reset \/ \E n \in 1..2 : Up(n)) /\ old' = x
    Spec == x = 0 /\ old = 0 /\ [][Next]_<<x, old>>`;
  expect(check(model(body, ''))).toMatchObject({
    distinct: 7,
    coverage: [
      { name: 'Reset', generated: 7 },
      { name: 'Up', generated: 14 },
    ],
  });
});

describe('across modules', () => {
  const OTHER_MODULES = `====
    ---- MODULE Base ---- CONSTANT K  F == 0  UsesF == F  LOCAL Own == 1 ====
    ---- MODULE Other ---- F == 5`;
  const checkWithModules = (body: string, config = '') =>
    verdictFor(
      inlineModel(
        `EXTENDS Naturals, Base, Other\n${body}\n${OTHER_MODULES}`,
        `CONSTANTS K = 1 ${config}`,
      ),
    );

  it.each([
    ['ASSUME F = 0', ''],
    ['I == INSTANCE Base  ASSUME I!UsesF = 7', 'F = 7'],
    ['I == INSTANCE Base  G == I!F + 7  ASSUME <<F, I!F, I!UsesF>> = <<7, 0, 7>>', 'F <- G'],
    ['I == INSTANCE Base WITH K <- 2  G == K  ASSUME <<UsesF, I!UsesF>> = <<1, 2>>', 'F <- G'],
    ['I(k) == INSTANCE Base WITH K <- k  G == K + I(9)!F  ASSUME I(3)!UsesF = 3', 'F <- G'],
    ['G(a) == a  ASSUME G(1) = 7', 'G = 7'],
  ])('%s holds, given "%s"', (body, config) =>
    expect(checkWithModules(body, config)).toBe('holds 0'),
  );

  it.each([
    ['I == INSTANCE Nowhere', 'there is no module Nowhere'],
    ['I == INSTANCE constructor', 'there is no module constructor'],
    ['I == INSTANCE Base WITH K <- 1, K <- 2', 'K is substituted twice'],
    ['I == INSTANCE Base  A == I!Own', 'Own is LOCAL'],
    ['THEOREM Missing', 'there is no Missing'],
    [raw`A == \A i : Missing`, 'there is no Missing'],
    ['A == -1', 'add Integers to EXTENDS'],
    [raw`A == "\q"`, 'a backslash in a string'],
  ])('%s is refused, though nothing uses it', (body, message) =>
    expect(checkWithModules(body)).toMatch(new RegExp(`^M.tla:3:\\d+: .*${message}`)),
  );
});

it.each(['', '0x10', '1e3'])('atoi refuses "%s"', (text) => {
  const body = `${CYCLE}INSTANCE IOUtils  Inv == atoi("${text}") >= x`;
  expect(checkBody(body, 'INVARIANT Inv')).toContain('atoi needs digits');
});

it('a model value is in no interval', () => {
  const body = `${CYCLE}CONSTANT Nil  Inv == Nil \\notin 0..x`;
  expect(checkBody(body, 'CONSTANT Nil = Nil INVARIANT Inv')).toBe('holds 3');
});

it('says when there is no initial state', () => {
  expect(check(model("Spec == x \\in {} /\\ [][x' = x]_x", '')).notes).toEqual([
    'there is no state at all, as the initial predicate is never true: every property holds vacuously',
  ]);
});

it('writes the state graph for Graphviz', () => {
  const lines: string[] = [];
  const body = raw`Next == x' \in {"a", "b"}  Spec == x = "a" /\ [][Next]_x`;
  check(model(body, ''), { onGraph: (graph) => lines.push(...dotLinesOf(graph)) });
  expect(lines.join('\n')).toMatchInlineSnapshot(`
    "digraph States {
    node [shape=box,style=rounded];
    0 [label="/\\\\ x = \\"a\\"",style=filled];
    0 -> 0 [label="Next"];
    0 -> 1 [label="Next"];
    1 [label="/\\\\ x = \\"b\\""];
    1 -> 0 [label="Next"];
    1 -> 1 [label="Next"];
    }"
  `);
});

it.each([
  ['IF m = 0 THEN x ELSE m.val', /^holds 1$/],
  ['m.val', /^M.tla:4:\d+: /],
])('a field of a number is an error only if it is evaluated: %s', (value, expected) => {
  expect(checkBody(`Recv(m) == x' = ${value}  Spec == x = 0 /\\ [][Recv(0)]_x`)).toMatch(expected);
});

it.each([
  raw`lazy[n \in 1..2] == IF n = 1 THEN Big ELSE lazy[1]`,
  raw`lazy == {r \in [a : 1..2] : r.a \in Big}`,
])('a lazy part of a state may use a cached definition: %s', (definition) => {
  const body = raw`VARIABLE y
Big == {i \in 1..2 : i > y}
${definition}
Spec == x = <<0>> /\ y = 0 /\ [][x' = <<x[1], lazy>> /\ UNCHANGED y]_<<x, y>>`;
  expect(checkBody(body)).toBe('holds 2');
});

describe('counting the ways of a guard keeps its meaning', () => {
  const checkGuard = (definitions: string) =>
    check(model(raw`${definitions}  Spec == x = 0 /\ [][Guard /\ x' = x]_x`, ''));

  it.each([
    [
      raw`f[<<a, b>> \in {<<0, 0>>}, n \in 0..2] == IF n = 0 THEN a = 0 \/ b = 0 ELSE f[<<a, b>>, n - 1]  Guard == f[<<0, 0>>, x]`,
      2,
    ],
    [
      raw`RECURSIVE G(_, _) G(s, h) == IF s = <<>> THEN TRUE ELSE (h = 1 \/ h < 2) /\ G(Tail(s), Head(Tail(s)))  Guard == G(<<x + 1>>, x + 1)`,
      3,
    ],
    [raw`Guard == ENABLED ((x = 0 \/ 1 \div x = 1) /\ x' = 1)`, 2],
  ])('%s', (definitions, generated) =>
    expect(checkGuard(definitions)).toMatchObject({ outcome: { kind: 'holds' }, generated }),
  );

  it('a recursive function has no value outside its domain', () => {
    const result = checkGuard(
      raw`f[n \in 0..2] == IF n = 0 THEN TRUE ELSE n = 9 \/ f[n - 1]  Guard == f[x + 5]`,
    );
    expect(formatResult(result).join('\n')).toContain('the function has no value for 5');
  });
});

it('an argument of an action may lack a value until it is needed', () => {
  const outputOf = (action: string) => {
    const body = raw`A(h) == ${action}  Spec == x = 0 /\ [][A(Head(<<>>))]_x  Zero == x = 0`;
    return formatResult(check(model(body, 'INVARIANT Zero'))).join('\n');
  };
  expect(outputOf("x' = IF x = 0 THEN 1 ELSE h")).toContain('A(?)');
  expect(outputOf("x' = h")).toContain('Head of the empty sequence');
});

it('counts an action that is possible in 2^31 ways', () => {
  const body = raw`VARIABLE y
A == (\A i \in 1..31 : x < 5 \/ x < 6) /\ x' = x /\ y' \in 0..3
Spec == x = 0 /\ y = 0 /\ [][A]_<<x, y>>`;
  expect(check(model(body, ''))).toMatchObject({ generated: 1 + 16 * 2 ** 31, notes: [] });
});

it.each([
  [1, { limit: 'random' }],
  [7, { finding: { kind: 'postcondition' } }],
])('a simulation prints, and checks that its register ends as %i', (last, expected) => {
  const body = raw`Spec == x = 0 /\ [][PrintT(x) /\ TLCSet(1, x) /\ x' = x + 1]_x  Post == TLCGet(1) = ${last}`;
  const printed: string[] = [];
  const { outcome } = check(model(body, 'POSTCONDITION Post'), {
    simulation: { runs: 1, depth: 3, seed: 1 },
    onPrint: (text) => printed.push(text),
  });
  expect(printed).toEqual(['0', '1']);
  expect(outcome).toMatchObject(expected);
});

it('a module without an algorithm may speak of a translation', () => {
  expect(checkBody(raw`${CYCLE}\* BEGIN TRANSLATION of the paper`)).toBe('holds 3');
});
