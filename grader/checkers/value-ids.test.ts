import { expect, test } from 'vitest';
import { contentKey, structuralKey } from './structural-equality.ts';
import { ValueIds } from './value-ids.ts';

const ITEMS = [
  0,
  -0,
  1,
  1.5,
  2 ** 32,
  Number.NaN,
  1n,
  '',
  '1',
  'x'.repeat(100),
  true,
  false,
  null,
  undefined,
  [],
  {},
];
const VALUES = [
  ...ITEMS,
  ...ITEMS.flatMap((a) => [{ a }, { b: a }, Object.assign(Object.create(null), { a })]),
  ...ITEMS.flatMap((a) =>
    ITEMS.flatMap((b) => [
      { a, b },
      { b, a },
    ]),
  ),
];

test.each([
  ['ordered', structuralKey],
  ['unordered', contentKey],
] as const)('%s values share an id exactly if they share a key', (order, keyOf) => {
  const ids = new ValueIds(order);
  const keys = [...new Set(VALUES.map(keyOf))];
  expect(VALUES.map((value) => ids.idOf(value))).toEqual(
    VALUES.map((value) => keys.indexOf(keyOf(value))),
  );
});
