/** Round-trip tests of the row table and the interner. */
import { expect, it } from 'vitest';
import { evaluate } from '../evaluate.ts';
import { modelValue } from '../values/atoms.ts';
import { serializeValue } from '../values/serialize.ts';
import { tuple } from '../values/value.ts';
import { createSharedValues, Interner } from './interner.ts';
import { createRowTableMemory, RowTable, splitRows } from './row-table.ts';

it('a reader finds what another has added, once it has caught up', () => {
  const rows = Array.from({ length: 3000 }, (_, i) =>
    Int32Array.of(i >> 2, (i >> 2) * 7_000_001, -1, 0).slice(0, 1 + (i % 4)),
  );
  const writer = new RowTable(createRowTableMemory(true));
  const reader = new RowTable(writer.memory);
  const findAll = () => rows.map((row) => reader.find(row, row.length));
  for (const row of rows) if (writer.find(row, row.length) < 0) writer.add(row, row.length);
  expect(new Set(findAll())).toEqual(new Set([-1]));
  reader.catchUp();
  expect(findAll()).toEqual([...rows.keys()]);
  expect(splitRows(reader.sliceFrom(5)).join(' ')).toBe(rows.slice(5).join(' '));
});

it('interners that share their values agree on the ids', () => {
  const numbers = [0, -1, 2048, -2048, 2 ** 31, -(2 ** 31) - 1, 2 ** 53 - 1, 1 - 2 ** 53];
  const texts = [
    '""',
    '"a"',
    '"é😀"',
    '{}',
    '<<>>',
    '1..300',
    '[a |-> {1}]',
    '[s \\in SUBSET {1} |-> s]',
  ];
  const values = [false, true, ...numbers, modelValue('a'), ...texts.map((text) => evaluate(text))];
  const shared = createSharedValues();
  const [first, second] = [new Interner(shared), new Interner(shared)];
  const ids = values.map(first.id);
  expect(values.map(second.id)).toEqual(ids);
  expect(ids.map(second.value).map(serializeValue)).toEqual(values.map(serializeValue));
  expect(second.id(evaluate('[k \\in {"a"} |-> 1..1]'))).toBe(ids.at(-2));
});

it('a value that was evicted from the object cache is rebuilt', () => {
  const { id, value } = new Interner();
  const ids = Array.from({ length: 45_000 }, (_, i) => id(tuple([i])));
  for (const valueId of ids) value(valueId);
  expect(serializeValue(value(ids[9000] as number))).toEqual(['tuple', [9000]]);
});
