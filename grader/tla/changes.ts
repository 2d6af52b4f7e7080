/** What a step changed, in as few words as will do: one entry of a function, one element of a set. */

import { StringValue } from './values/atoms.ts';
import { format, formatWhole } from './values/format.ts';
import { FunctionValue, SetValue, type Value } from './values/value.ts';

export interface Change {
  /** `rmState[r1]` or `msg.type` */
  readonly what: string;
  readonly text: string;
}

/** Deeper, the path says less than the whole value. */
const DEPTH_MAX = 4;
/** Of a list of changes, for it to be clearer than the whole value. */
const PARTS_MAX = 6;

/** Of a whole state. Without one before it, all variables are told. */
export function changesBetween(
  variables: readonly string[],
  before: readonly Value[] | undefined,
  after: readonly Value[],
): Change[] {
  if (before === undefined) return variables.map((what, i) => ({ what, text: format(after[i]) }));
  return variables.flatMap((name, i) => changesOf(name, before[i] as Value, after[i] as Value));
}

function changesOf(name: string, before: Value, after: Value, depth = 0): Change[] {
  if (same(before, after)) return [];
  const whole = [{ what: name, text: `${format(before)} → ${format(after)}` }];
  if (before instanceof SetValue && after instanceof SetValue) {
    const added = after.items.filter((item) => !before.items.some((other) => same(item, other)));
    const removed = before.items.filter((item) => !after.items.some((other) => same(item, other)));
    if (added.length + removed.length > PARTS_MAX) return whole;
    const signs = [
      ...removed.map((item) => `− ${format(item)}`),
      ...added.map((item) => `+ ${format(item)}`),
    ];
    return signs.map((text) => ({ what: name, text }));
  }
  if (!(before instanceof FunctionValue && after instanceof FunctionValue)) return whole;
  const { domain } = after;
  if (depth >= DEPTH_MAX || before.domain.size !== domain.size || domain.size === 0) return whole;
  if (domain.keys.some((key, i) => !same(key, before.domain.keys[i] as Value))) return whole;
  const parts = domain.keys.flatMap((key, i) => {
    const step =
      domain.isRecord && key instanceof StringValue ? `.${key.text}` : `[${format(key)}]`;
    return changesOf(
      `${name}${step}`,
      before.values[i] as Value,
      after.values[i] as Value,
      depth + 1,
    );
  });
  return parts.length <= PARTS_MAX ? parts : whole;
}

/** Values of two states may be of different kinds, which `equal` refuses to compare. */
function same(a: Value, b: Value): boolean {
  return (
    a === b || (typeof a === 'object' && typeof b === 'object' && formatWhole(a) === formatWhole(b))
  );
}
