/**
 * The symbols of TLA+ and their precedence. Precedences are ranges, as in table 6 of Lamport's
 * “Specifying Systems”: adjacent operators whose ranges overlap need parentheses.
 */

export interface Precedence {
  readonly low: number;
  readonly high: number;
  /** Left-associative: `a + b + c` needs no parentheses. */
  readonly isLeftAssociative: boolean;
  /** `SUBSET S \ T` is `(SUBSET S) \ T`, although both bind equally. */
  readonly prefix?: boolean;
}

const infix = (
  range: string,
  isLeftAssociative: boolean,
  symbols: string,
): [string, Precedence][] => {
  const [low = 0, high = low] = range.split('-').map(Number);
  return symbols.split(' ').map((symbol) => [symbol, { low, high, isLeftAssociative }]);
};

export const INFIX: ReadonlyMap<string, Precedence> = new Map([
  ...infix('1', false, '=>'),
  ...infix('2', false, '<=> ~> -+->'),
  ...infix('3', true, '/\\ \\/'),
  ...infix('5', false, '= # < > <= >= \\in \\notin \\subseteq \\subset \\supseteq \\supset'),
  ...infix('5', false, '\\prec \\preceq \\succ \\succeq \\sqsubset \\sqsubseteq \\sqsupset'),
  ...infix('5', false, '\\sqsupseteq \\ll \\gg \\sim \\simeq \\approx \\cong \\doteq \\propto'),
  ...infix('5', false, '\\asymp |- -| |= =| ::= :='),
  ...infix('5-14', true, '\\cdot'),
  ...infix('6', true, '@@'),
  ...infix('7', false, ':> <:'),
  ...infix('8', false, '\\'),
  ...infix('8', true, '\\cap \\cup'),
  ...infix('9', false, '.. ...'),
  ...infix('9-13', false, '!!'),
  ...infix('9-13', true, '## $ $$ ?? \\sqcap \\sqcup \\uplus'),
  ...infix('9-14', false, '\\wr'),
  ...infix('10', true, '+ ++ (+)'),
  ...infix('10-11', true, '% %% | ||'),
  ...infix('10-13', true, '\\X'),
  ...infix('11', true, '- -- (-)'),
  ...infix('13', true, '& && (.) (\\X) * ** \\bigcirc \\bullet \\o \\star'),
  ...infix('13', false, '/ // (/) \\div'),
  ...infix('14', false, '^ ^^'),
]);

export const PREFIX: ReadonlyMap<string, Precedence> = new Map(
  [
    ...infix('4', true, '~'),
    ...infix('4-15', true, 'ENABLED UNCHANGED [] <>'),
    ...infix('8', true, 'SUBSET UNION'),
    ...infix('9', true, 'DOMAIN'),
    ...infix('12', true, '-'),
  ].map(([symbol, precedence]) => [symbol, { ...precedence, prefix: true }]),
);

export const POSTFIX: ReadonlySet<string> = new Set(["'", '^+', '^*', '^#']);

/** Other spellings of one symbol. */
export const ALIASES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '/=': '#',
    '=<': '<=',
    '\\leq': '<=',
    '\\geq': '>=',
    '\\land': '/\\',
    '\\lor': '\\/',
    '\\lnot': '~',
    '\\neg': '~',
    '\\equiv': '<=>',
    '\\union': '\\cup',
    '\\intersect': '\\cap',
    '\\times': '\\X',
    '\\circ': '\\o',
    '\\oplus': '(+)',
    '\\ominus': '(-)',
    '\\odot': '(.)',
    '\\oslash': '(/)',
    '\\otimes': '(\\X)',
    '\\neq': '#',
    '\\exists': '\\E',
    '\\forall': '\\A',
  }),
);

/** The Unicode spellings. */
export const UNICODE: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '∈': '\\in',
    '∉': '\\notin',
    '∀': '\\A',
    '∃': '\\E',
    '∧': '/\\',
    '∨': '\\/',
    '≜': '==',
    '∪': '\\cup',
    '∩': '\\cap',
    '⊆': '\\subseteq',
    '¬': '~',
    '⇒': '=>',
    '⇔': '<=>',
    '≡': '<=>',
    '≠': '#',
    '≤': '<=',
    '≥': '>=',
    '′': "'",
    '→': '->',
    '←': '<-',
    '↦': '|->',
    '⟨': '<<',
    '⟩': '>>',
    '×': '\\X',
    '□': '[]',
    '◇': '<>',
    '↝': '~>',
    '∘': '\\o',
    '‥': '..',
    '≔': ':=',
    '‖': '||',
    '⊂': '\\subset',
    '⊃': '\\supset',
    '⊇': '\\supseteq',
    '⊏': '\\sqsubset',
    '⊐': '\\sqsupset',
    '⊑': '\\sqsubseteq',
    '⊒': '\\sqsupseteq',
    '⊓': '\\sqcap',
    '⊔': '\\sqcup',
    '⊎': '\\uplus',
    '≺': '\\prec',
    '≻': '\\succ',
    '⪯': '\\preceq',
    '⪰': '\\succeq',
    '≪': '\\ll',
    '≫': '\\gg',
    '∼': '\\sim',
    '≃': '\\simeq',
    '≈': '\\approx',
    '≅': '\\cong',
    '≐': '\\doteq',
    '∝': '\\propto',
    '≍': '\\asymp',
    '⊢': '|-',
    '⊣': '-|',
    '⊨': '|=',
    '⫤': '=|',
    '⩴': '::=',
    '∷': '::',
    '⋅': '\\cdot',
    '÷': '\\div',
    '⊕': '(+)',
    '⊖': '(-)',
    '⊙': '(.)',
    '⊘': '(/)',
    '⊗': '(\\X)',
    '≀': '\\wr',
    '◯': '\\bigcirc',
    '●': '\\bullet',
    '⋆': '\\star',
    '‼': '!!',
    '⁇': '??',
    '…': '...',
    '⁺': '^+',
    '⇸': '-+->',
    '⟹': '=>',
    '⟺': '<=>',
    '⟶': '->',
    '⟵': '<-',
    '⟼': '|->',
    '〈': '<<',
    '〉': '>>',
    '⋄': '<>',
    '⇝': '~>',
  }),
);

/** Symbols without letters, longest first for each first character. */
const PUNCTUATION =
  '-+-> ... ::= <=> |-> (+) (-) (.) (/) (\\X) == => =< =| <= >= << >>_ >> ]_ <> <- <: -> -| -. -- ~> ' +
  '/\\ /= // \\/ .. || |- |= && ++ ** ^^ ^+ ^* ^# ## $$ ?? !! %% @@ :> := :: [] ' +
  "= # < > \\ + - * / ^ | & % $ ? @ [ ] ( ) { } , : ; . ' ! ~ _";

export const SYMBOLS_BY_FIRST_CHARACTER: ReadonlyMap<string, readonly string[]> = (() => {
  const groups = new Map<string, string[]>();
  for (const symbol of PUNCTUATION.split(' ')) {
    const first = symbol.slice(0, 1);
    const group = groups.getOrInsert(first, []);
    group.push(symbol);
  }
  for (const group of groups.values()) group.sort((a, b) => b.length - a.length);
  return groups;
})();

/** Symbols that are a backslash and a word. */
export const BACKSLASH_WORDS: ReadonlySet<string> = new Set([
  ...[...INFIX.keys(), ...ALIASES.keys()].filter((symbol) => /^\\[a-zA-Z]/.test(symbol)),
  '\\A',
  '\\E',
  '\\AA',
  '\\EE',
]);
