/** For each language, the constructs that the fuzzer nests and repeats, and its rarer words. */
import { type Grammar, numbered, type Shape } from './mutate.ts';

const wordsOf = (text: string) => text.trim().split(/\s+/);

/** Each pattern has `…` for the match, as in `(…)`. */
const around = (at: RegExp, ...patterns: readonly string[]) =>
  patterns.map((pattern): Shape => {
    const [before = '', after = ''] = pattern.split('…');
    return [at, (match, count) => numbered(before, count) + match + numbered(after, count)];
  });

const NUMBER = /(?<![\w"])\d+(?![\w"])/;
const TLA_VALUES = around(
  NUMBER,
  ...wordsOf(String.raw`(…) {…} <<…>> ~… -… …+1 …' …[1] ….a …^+ [a|->…] [a:…] {1,…} …\X{1} …@@1`),
  'SUBSET …',
  'IF TRUE THEN 1 ELSE …',
  'LET d§ == 1 IN …',
  '(LET d§ == … IN d§ + d§)',
  '[i§ \\in {1} |-> …]',
  '{… : i§ \\in {1}}',
  'CHOOSE i§ \\in {1} : …',
  'l§:: …',
  '[… EXCEPT ![1] = @]',
  '(CASE TRUE -> …)',
  '… +\n                    1',
  '… (* *)',
);
const TLA_FORMULAS = around(
  /(?<=^(?:Init|Next|Spec|Type\w*|Inv\w*) ==) /,
  ' TRUE /\\…',
  ' FALSE \\/…',
  ' /\\…',
  ' \\E i§ \\in {1} :…',
  ' \\A i§ \\in {1} :…',
  ' []…',
  ' <>…',
  ' ENABLED…',
  ' IF TRUE THEN FALSE ELSE…',
  ' LET d§ == 1 IN…',
  ' (TRUE \\/ TRUE) /\\…',
  ' WF_…',
  ' [TRUE]_…',
  ' TRUE =>…',
  '\n  /\\ TRUE…',
  '\n  /\\ 1 \\in {§}…',
);
const TLA_UNITS = around(
  /^(?=Init ==|====)/,
  'D§ == 1\n',
  'VARIABLE v§\n',
  'ASSUME TRUE\n',
  'RECURSIVE R§(_)\nR§(n) == R§(n)\n',
  'I§ == INSTANCE Naturals\n',
  'INSTANCE Sequences\n',
  '---- MODULE S§ ----\n…====\n',
  '---- MODULE S§ ----\n====\n',
  'THEOREM TRUE\n<1>§. a(\n',
  'THEOREM (\n',
  'USE a[\n',
);

/** A definition is renamed to `C0`, and its name goes to the end of a chain that leads there. */
const TLA_CHAINS = [
  'C§ == C¶',
  'C§ == C¶ /\\ C¶',
  'C§ == C¶ \\/ C¶',
  'C§ == IF C¶ THEN C¶ ELSE C¶',
  'F§(a) == F¶(a)\nC§ == F§(C0)',
  'F§(a) == F¶(F¶(a))\nC§ == F§(C0)',
  'F§(a) == F¶(a \\/ a)\nC§ == F§(C0)',
].map(
  (link): Shape => [
    /^(?:Init|Next|Spec|Type\w*) ==.*\n(?: .*\n)*/,
    (definition, count) => {
      const [name = ''] = /\w*/.exec(definition) ?? [];
      const first = `F0(a) == a\n${'C0'.padEnd(name.length)}${definition.slice(name.length)}`;
      return `${first}${numbered(`${link}\n`, count)}${name} == C${count}\n`;
    },
  ],
);

/** Modules, each of which uses the one before it. */
const MODULE_CHAINS = ['EXTENDS S¶\nE§ == 1', 'INSTANCE S¶\nINSTANCE S¶'].map(
  (body): Shape => [
    /^(?=Init ==)/,
    (_, count) => {
      const modules = numbered(`---- MODULE S§ ----\n${body}\n====\n`, count);
      return `---- MODULE S0 ----\n====\n${modules}INSTANCE S${count}\n`;
    },
  ],
);

/** Macros, each of which calls the one before it. */
const MACRO_CHAINS = ['m¶(a)', 'm¶(a); m¶(a)', 'm¶(a + a)', 'if (a) m¶(a)'].map(
  (body): Shape => [
    /(?=\bmacro .*\{)/,
    (_, count) => `macro m0(a) { print a }\n${numbered(`macro m§(a) { ${body} }\n`, count)}`,
  ],
);

export const TLA: Grammar = {
  shapes: [
    ...TLA_VALUES,
    ...TLA_FORMULAS,
    ...TLA_UNITS,
    ...TLA_CHAINS,
    ...MODULE_CHAINS,
    ...around(/(?<=EXCEPT )/, '![1] = 1, '),
    ...around(/(?<=EXCEPT !)/, '[1]'),
    ...around(/(?<=\\[EA] )/, 'i§, ', 'i§ \\in {1}, '),
    ...around(/(?<=\[)(?=\w+ \|->)/, 'f§ |-> 1, '),
    ...around(/(?<=<<|\{)/, '§, '),
    ...around(/(?<=\w\()/, 'p§, '),
    ...around(/(?<=WITH )/, 'p§ <- 1, '),
    ...around(/(?<=CASE )/, 'FALSE -> § [] '),
    ...around(/(?<=LET )/, 'd§ == 1 '),
    ...around(/$(?!\n)/, '\n---- MODULE S§ ----\n====', '\n---- MODULE S§ ----\nEXTENDS S¶\n===='),
  ],
  words: wordsOf(String.raw`
    LAMBDA RECURSIVE LOCAL INSTANCE WITH ENABLED UNCHANGED CHOOSE CASE OTHER THEOREM ASSUME PROVE QED
    BY MODULE EXTENDS CONSTANT VARIABLE BOOLEAN STRING Nat TLC Bags Reals WF_ SF_ \AA \EE \cdot -+-> ~>
    [] <> ]_ >>_ ! !1 !: :: @ ' _ -. ^+ (* *) \* ---- ==== - = <1>1. \hFF \b2 "\q" " ( [ { << ∀ ≜ ⟨ ⟩_
    --algorithm --fair BEGIN TRANSLATION`),
};

export const PLUSCAL: Grammar = {
  shapes: [
    ...TLA_VALUES,
    ...around(
      /(?<=;\s+)(?:\w+ := [^;\n]*|skip);/,
      '{ … };',
      'if (TRUE) { … };',
      'if (TRUE) skip; else …',
      'w§: while (TRUE) { … };',
      'either { … } or skip;',
      'with (w§ = 1) { … };',
      'if TRUE then … end if;',
      'skip; …',
      'either … or skip; end either;',
      'with w§ = 1 do … end with;',
      'l§: skip;\n…',
      'l: skip; …',
      'w§: while TRUE do … end while;',
      'if (TRUE) skip;\n…',
      'l§: goto l§;\n…',
      'print 1;\n…',
    ),
    ...MACRO_CHAINS,
    ...around(/(?<=\bvariables? )/, 'v§ = 1, ', 'v§,\n'),
    ...around(/(?<=\bwith \(?)/, 'w§ = 1, '),
    ...around(/(?<=\bthen)/, ' skip; elsif TRUE then'),
    ...around(/(?<=\beither)/, ' skip; or'),
    ...around(/\b\w+\[\w+\] :=/, 'v§ := 1 || …'),
    ...around(
      /(?=\bmacro )/,
      'macro m§(a) { print a }\n',
      'macro m§(a) begin print a end macro;\n',
    ),
    ...around(
      /(?=\bprocedure )/,
      'procedure p§() { q§: call p¶(); return }\n',
      'procedure p§(a) { q: return }\n',
      'procedure p§(a) begin q: return end procedure;\n',
    ),
    ...around(
      /^ *(?=(?:fair\+? )?process )/,
      'process (P§ = §) { q: skip }\n',
      'process P§ = § begin q§: skip end process;\n',
    ),
  ],
  words: wordsOf(String.raw`
    begin end algorithm define macro procedure process fair + - variables if then elsif else either or
    while do with when await call return goto print assert skip Done Error self pc stack := || ; : { }
    ( ) (* *) \* \A " --algorithm --fair BEGIN END TRANSLATION defaultInitValue IF LET '`).concat(
    '\n\\* PlusCal options (-termination, -lineWidth 60, -label)\n',
    'PlusCal options (',
  ),
};

export const CONFIG: Grammar = {
  shapes: [
    ...around(NUMBER, '{…}', '{§, …}', '-…', '(* *)…', '(*…*)'),
    ...around(/(?<=\{)/, 'm§, ', '"§", ', '{§}, '),
    ...around(/^/, 'CONSTANT c§ = §\n', 'CONSTANT c§ <- c¶\n', 'CONSTANT F(§) = 1\n'),
    ...around(/^/, '---- CONFIG M ----\n', 'CONSTRAINT Init\n', 'PROPERTY Init\n'),
    ...around(/(?<=INVARIANTS? )/, 'Init '),
  ],
  words: wordsOf(String.raw`
    CONSTANT INVARIANT PROPERTY CONSTRAINT ACTION_CONSTRAINT ACTION-CONSTRAINT SPECIFICATION INIT NEXT
    SYMMETRY VIEW ALIAS POSTCONDITION CHECK_DEADLOCK TRUE FALSE Init Next Spec vars Nat Seq Len <- = -
    + \o { } ( ) [Naturals] [M] (1) , " "a" "\q" \" (* *) \* I!J ! ==== ----`),
};

export const EDN: Grammar = {
  shapes: [
    ...around(NUMBER, ...wordsOf('[…] (…) #{…} #{1,…} {:a,…} {…,1} #a,… #_… #_1,… …1')),
    ...around(/(?<=\[)/, '§ ', '[:r § nil] '),
    ...around(/(?<=\{)/, ':k§ 1 '),
    ...around(/^/, '; a\n', '#_1 ', '{:process §, :type :invoke, :f :read}\n', '§ :invoke :read\n'),
  ],
  words: wordsOf(String.raw`
    nil true :nemesis :info :fail :ok :invoke :index :time :key #{ #_ # #inst #"a" #'a ##Inf \] \ \u12
    "\u12" "\ud800" " ; { } [ ] ( ) 1N 1.5M 1/2 0x1 +1 1e : jepsen.util {} [] 9`),
};

export const LINE_PROTOCOL: Grammar = {
  shapes: [
    ...around(NUMBER, '[…]', '{"a":…}', '…0'),
    ...around(/(?<=\{)/, '"k§":1,'),
    ...around(/(?<=:")/, 'AAAA', '\\u0000', '../'),
    ...around(
      /^/,
      '{"type":"setTimer","id":§,"delayMs":0}\n',
      '{"type":"call","id":§,"to":"n2","method":"m","timeoutMs":1}\n',
      '{"type":"disk","id":§,"operation":"append","file":"f§","data":"AA=="}\n',
    ),
  ],
  words: wordsOf(String.raw`
    null true [] {} "" " \ \ud800 = n1 n9 read write append truncate fsync fsyncDirectory rename remove
    list unserved return state done to file data sizeBytes`),
};

export const REDIS: Grammar = {
  shapes: [
    ...around(/^(?=\*)/, '*1\r\n$4\r\nping\r\n', '\r\n', '*1024\r\n'),
    ...around(/^(?=\$)/, '$0\r\n\r\n'),
    ...around(NUMBER, '0…', '…0'),
  ],
  words: [...wordsOf('* $ : + - *0 $-1 *1024 $65536 quit ping config get cas'), '\r\n'],
};
