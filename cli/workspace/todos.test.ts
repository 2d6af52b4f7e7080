import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findTodos } from './todos.ts';

test('markers come in the order of the parts, whatever their files are called', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-todos-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.ts'), '// TODO: tidy up\n// TODO(F2): shed load\n');
  writeFileSync(join(folder, 'b.ts'), '// TODO(F1): back off\n// TODO(R): the trigger\n');
  // An outage is reproduced before it is fixed.
  const outage = { slug: 'outage', given: [], parts: [{ id: 'R' }, { id: 'F' }] };
  const locations = findTodos(folder, outage).map(({ file, line }) => `${file}:${line}`);
  expect(locations).toEqual(['b.ts:2', 'a.ts:2', 'b.ts:1', 'a.ts:1']);
  const handout = 'Read `a.ts`.\n## Part F\nBegin with `b.ts`, then `a.ts`.';
  const files = findTodos(folder, outage, handout).map(({ file }) => file);
  expect(files).toEqual(['b.ts', 'b.ts', 'a.ts', 'a.ts']);
  const handoutWithTable = '| `b.ts`, `a.ts` | F |\n## Part F\nRepair it.';
  expect(findTodos(folder, outage, handoutWithTable).map(({ file }) => file)).toEqual(files);
});
