/**
 * Generates and recognises the strings used as keys and values. Most are only a tag, such as
 * `cart3630` or `jam-4`. Those with special characters or padding begin with a tag, by which they
 * are found in rows and named in evidence.
 */
import type { Rng } from 'faultlab';

const TAG_PATTERN = /^(cart|[a-z]+-)\d+\b/;
const LETTERS = [...'bcdfghjklmnpqstvwxz'];

/** Keys at the start, in the middle and at the end of the range of the given `hash`. */
export const HASH_BOUNDARY_KEYS = ['cart2gvbggf', 'cartf4och87', 'cartiwhfwpo'];

/** Appends every character that a store might use as a separator or forget to escape. */
export const withSpecialChars = (tag: string) => `${tag} a:b/c|d,e;f#g@h.i=J_"k"\\\t\n\0é🛒 `;

/** Returns a function that pads a tag with random letters, which no encoding shortens much. */
export const paddedTo = (length: number, rng: Rng) => (tag: string) =>
  `${tag} ${Array.from({ length: length - tag.length - 1 }, () => rng.pick(LETTERS)).join('')}`;

export const tagOf = (text: string) => TAG_PATTERN.exec(text)?.[0] ?? text;

/** All tags in a text, such as a line of a table. */
export const tagsIn = (text: string): string[] => text.match(/(?:cart|[a-z]+-)\d+/g) ?? [];

/** `jam-4…` for a long text, and `""` for the empty one. */
export function formatText(text: string): string {
  const prefix = tagOf(text).slice(0, 40);
  return text === '' ? '""' : prefix === text ? text : `${prefix}…`;
}

/** Whether a line of a table has this text's tag. `jam-4` does not occur in `jam-41`. */
export function containsTag(line: string, text: string): boolean {
  const [, ...suffixes] = line.split(tagOf(text));
  return text !== '' && suffixes.some((suffix) => !/^\d/.test(suffix));
}

/**
 * Pairs of tokens with equal hashes, for the usual separators between a name and a number. By
 * chance, only one ring in thousands has such a pair.
 */
export const COLLIDING_TOKENS = [
  ['n1194#28', 'n5695#26'],
  ['n9526:29', 'n22392:16'],
  ['n151-18', 'n2186-10'],
  ['n26030/17', 'n28207/20'],
  ['n19909_27', 'n40794_10'],
];
