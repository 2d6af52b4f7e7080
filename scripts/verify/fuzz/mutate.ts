/** Makes an input for a parser by damaging a sample. The same seed gives the same input. */
import type { Rng } from '../../../grader/sim/prng.ts';

/** Long enough that quadratic work takes seconds. */
const INPUT_CHARS_MAX = 250_000;

/** A construct that can be nested or repeated: where it fits, and what it makes of that match. */
export type Shape = readonly [at: RegExp, expand: (match: string, count: number) => string];

/** What the mutations know of a language. */
export interface Grammar {
  readonly shapes: readonly Shape[];
  /** Tokens that the samples may lack. */
  readonly words: readonly string[];
}

const TOKEN = /"[^"\n]*"|\\?\w+|[ \t]+|\r\n|[-=<>|/\\:~*]+|./gsu;
const NUMBERS = `0 -1 1.5 00 1e999 -0 2147483648 4294967296 9007199254740993 ${'9'.repeat(400)}`;
const BUILT_IN_NAMES = '__proto__ constructor toString hasOwnProperty length';
const ODD_CHARACTERS = [
  ...'\0\t\v\f\r\n\x1b\x7f\x85\xa0\xff\u0301\u200b\u2028\u202e\ufeff\uffff“İ٣∧😀',
  '\ud800',
];

/** Small counts are as likely as large ones, by their number of digits. */
const countUpTo = (random: Rng, max: number) => Math.floor(Math.max(1, max) ** random.real(0, 1));

/** Copies of a text, in which `§` is the number of the copy, and `¶` that of the one before. */
export const numbered = (text: string, count: number) =>
  Array.from({ length: count }, (_, i) =>
    text.replaceAll('§', `${i + 1}`).replaceAll('¶', `${i}`),
  ).join('');

export function mutate(
  sample: string,
  samples: readonly string[],
  { shapes, words }: Grammar,
  random: Rng,
): string {
  let text = sample;
  /** Replaces up to `lengthMax` neighbouring parts. */
  const edit = (parts: readonly string[], lengthMax: number, change: (old: string) => string) => {
    const start = random.int(0, parts.length);
    const end = start + countUpTo(random, lengthMax + 1);
    const join = (from: number, to?: number) => parts.slice(from, to).join('');
    return join(0, start) + change(join(start, end)) + join(end);
  };
  const tokensOf = (whole: string) => whole.match(TOKEN) ?? [''];
  const linesOf = (whole: string) => whole.split(/(?<=\n)/);
  const someOf = (parts: readonly string[], lengthMax: number) => {
    const start = random.int(0, parts.length - 1);
    return parts.slice(start, start + countUpTo(random, lengthMax + 1)).join('');
  };
  const editAt = (pattern: RegExp, change: (old: string) => string) => {
    const matches = [...text.matchAll(new RegExp(pattern, 'gm'))];
    if (matches.length === 0) return text;
    const { 0: old, index } = random.pick(matches);
    return text.slice(0, index) + change(old) + text.slice(index + old.length);
  };
  const insertOrReplace = (addition: string) => (old: string) =>
    random.pick([addition, addition + old, ` ${addition} ${old}`]);
  const copiesOf = (copyChars: number) => {
    const fitting = (INPUT_CHARS_MAX - text.length) / (copyChars + 2);
    return random.chance(0.1) ? Math.max(1, Math.floor(fitting)) : countUpTo(random, fitting);
  };
  const repeat = (piece: string) => {
    const pattern = random.chance(0.5) ? piece : piece.replace(/[a-z]\b/i, '$&§');
    return piece && numbered(pattern, copiesOf(pattern.length));
  };
  const addShape = (countOf: (copyChars: number) => number) => {
    const [at, expand] = random.pick(shapes);
    const count = countOf(expand('', 10).length - expand('', 9).length);
    return editAt(at, (old) => expand(old, count));
  };
  const donor = () => (random.chance(0.5) ? sample : random.pick(samples));
  const small = [
    () => edit(tokensOf(text), 8, () => ''),
    () => edit(tokensOf(text), 2, insertOrReplace(someOf(tokensOf(donor()), 12))),
    () => edit(tokensOf(text), 1, insertOrReplace(random.pick(words))),
    () => edit(linesOf(text), 4, () => ''),
    () => edit(linesOf(text), 2, insertOrReplace(someOf(linesOf(donor()), 8))),
    () => edit(text.split(''), 2, insertOrReplace(random.pick(ODD_CHARACTERS))),
    () => edit(text.split(''), 2, insertOrReplace(String.fromCharCode(random.int(0, 255)))),
    () => editAt(/\b\d+\b/, () => random.pick(NUMBERS.split(' '))),
    () => editAt(/\b\w+\b/, () => random.pick(sample.match(/\w+/g) ?? [''])),
    () => editAt(/\b\w+\b/, () => random.pick(words)),
    () => {
      const name = random.pick(text.match(/\b[a-z]\w*/gi) ?? ['a']);
      return text.replace(/\w+/g, (word) => (word === name ? builtInName : word));
    },
    () => text.slice(0, random.int(0, text.length)),
    () => addShape(() => random.int(1, 3)),
    () => addShape(() => 1),
  ];
  const large = [
    () => edit(tokensOf(text), 6, repeat),
    () => edit(linesOf(text), 3, repeat),
    () =>
      edit(tokensOf(text), 1, insertOrReplace(repeat(random.pick([...words, ' ', '\t', '\n'])))),
    () => addShape(copiesOf),
    () => addShape(copiesOf),
  ];
  const builtInName = random.pick(BUILT_IN_NAMES.split(' '));
  const isLarge = random.chance(0.1);
  for (let i = countUpTo(random, 5) - Number(isLarge); i > 0; i--) text = random.pick(small)();
  return isLarge ? random.pick(large)() : text;
}
