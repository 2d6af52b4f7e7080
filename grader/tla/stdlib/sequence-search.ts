/** The operators of SequencesExt that search in a sequence, and that TLC also runs on strings. */
import { fail } from '../errors.ts';
import type { Primitive } from '../semantic/core.ts';
import { StringValue, string } from '../values/atoms.ts';
import { equal, tuple, type Value } from '../values/value.ts';
import { sequence } from './collections.ts';
import { items, primitive } from './language.ts';

/** The elements of a sequence, or the characters of a string. */
function elementsOf(value: Value, operator: string): readonly Value[] {
  return value instanceof StringValue
    ? value.text.split('').map(string)
    : sequence(value, operator);
}

/** A string if `original` is one, and otherwise a sequence. */
function sameKindAs(original: Value, elements: readonly Value[]): Value {
  if (!(original instanceof StringValue)) return tuple(elements);
  return string(elements.map((part) => (part instanceof StringValue ? part.text : '')).join(''));
}

function occursAt(part: readonly Value[], whole: readonly Value[], at: number): boolean {
  return (
    at + part.length <= whole.length && part.every((item, i) => equal(item, whole[at + i] as Value))
  );
}

/**
 * Replaces occurrences from the left, without overlap. The empty sequence occurs before each
 * element.
 */
const replacer = (name: string, countMax: number) =>
  primitive(name, [0, 0, 0], 'any', (by: Value, wanted: Value, within: Value) => {
    const [replacement, part, whole] = [
      elementsOf(by, name),
      elementsOf(wanted, name),
      elementsOf(within, name),
    ];
    if (part.length + whole.length === 0) return by;
    const result: Value[] = [];
    let count = 0;
    for (let at = 0; at < whole.length; ) {
      const isMatch = count < countMax && occursAt(part, whole, at);
      if (isMatch) {
        count++;
        result.push(...replacement);
        at += part.length;
      }
      if (!isMatch || part.length === 0) result.push(whole[at++] as Value);
    }
    return sameKindAs(within, result);
  });

function longestCommonPrefix(set: Value): Value {
  const name = 'LongestCommonPrefix';
  const [first = fail(`${name} of the empty set has no value`), ...others] = items(set);
  const prefix = [...elementsOf(first, name)];
  for (const other of others) while (!occursAt(prefix, elementsOf(other, name), 0)) prefix.pop();
  return sameKindAs(first, prefix);
}

export const SEQUENCE_SEARCH: readonly Primitive[] = [
  primitive('IsPrefix', [0, 0], 'boolean', (part: Value, whole: Value) =>
    occursAt(elementsOf(part, 'IsPrefix'), elementsOf(whole, 'IsPrefix'), 0),
  ),
  primitive('LongestCommonPrefix', [0], 'any', longestCommonPrefix),
  replacer('ReplaceFirstSubSeq', 1),
  replacer('ReplaceAllSubSeqs', Number.POSITIVE_INFINITY),
];
