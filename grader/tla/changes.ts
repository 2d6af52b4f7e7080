/** A compact diff of two states, down to single entries of functions and elements of sets. */

import { StringValue } from './values/atoms.ts';
import { format, formatUntruncated } from './values/format.ts';
import { FunctionValue, SetValue, type Value } from './values/value.ts';

export interface StateChange {
  /** `rmState[r1]` or `msg.type` */
  readonly path: string;
  readonly text: string;
}

/** Beyond this depth, a path is less clear than the whole value. */
const DEPTH_MAX = 4;
/** With more changes than this, the whole value is shown instead. */
const CHANGES_MAX = 6;

/** The changes between two states. For an initial state, lists all variables. */
export function changesBetween(
  variables: readonly string[],
  before: readonly Value[] | undefined,
  after: readonly Value[],
): StateChange[] {
  if (before === undefined) return variables.map((path, i) => ({ path, text: format(after[i]) }));
  return variables.flatMap((name, i) => changesOf(name, before[i] as Value, after[i] as Value));
}

function changesOf(name: string, before: Value, after: Value, depth = 0): StateChange[] {
  if (isSame(before, after)) return [];
  const wholeValueChange = [{ path: name, text: `${format(before)} → ${format(after)}` }];
  if (before instanceof SetValue && after instanceof SetValue) {
    const added = after.items.filter((item) => !before.items.some((other) => isSame(item, other)));
    const removed = before.items.filter(
      (item) => !after.items.some((other) => isSame(item, other)),
    );
    if (added.length + removed.length > CHANGES_MAX) return wholeValueChange;
    const diffLines = [
      ...removed.map((item) => `− ${format(item)}`),
      ...added.map((item) => `+ ${format(item)}`),
    ];
    return diffLines.map((text) => ({ path: name, text }));
  }
  if (!(before instanceof FunctionValue && after instanceof FunctionValue)) return wholeValueChange;
  const { domain } = after;
  if (depth >= DEPTH_MAX || before.domain.size !== domain.size || domain.size === 0)
    return wholeValueChange;
  if (domain.keys.some((key, i) => !isSame(key, before.domain.keys[i] as Value)))
    return wholeValueChange;
  const entryChanges = domain.keys.flatMap((key, i) => {
    const accessor =
      domain.isRecord && key instanceof StringValue ? `.${key.text}` : `[${format(key)}]`;
    return changesOf(
      `${name}${accessor}`,
      before.values[i] as Value,
      after.values[i] as Value,
      depth + 1,
    );
  });
  return entryChanges.length <= CHANGES_MAX ? entryChanges : wholeValueChange;
}

/** Values of two states may be of different kinds, which `equal` refuses to compare. */
function isSame(a: Value, b: Value): boolean {
  return (
    a === b ||
    (typeof a === 'object' &&
      typeof b === 'object' &&
      formatUntruncated(a) === formatUntruncated(b))
  );
}
