import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { course } from '../lab/catalog.ts';
import { solutionFolder } from '../os/paths.ts';
import { studentFiles } from './export.ts';
import { gradescopeFiles } from './gradescope.ts';

test('students get all that their labs import, and the hints on rules that labs share', () => {
  const files = studentFiles({ labs: ['raft', 'kv-raft', 'aws-dynamodb-2015'], references: [] });
  const missing = [...files].flatMap(([file, contents]) => {
    if (!/^(labs|outages)\/.*(?<!\.test)\.ts$/.test(file)) return [];
    const imports = [...contents.toString().matchAll(/ from '(\.[^']+)'/g)];
    return imports.map(([, path = '']) => join(dirname(file), path)).filter((f) => !files.has(f));
  });
  expect(missing).toEqual([]);
  expect(files.has('labs/hints.md')).toBe(true);
});

const slugs = course.map(({ slug }) => slug);

test.each([
  ['an export', () => studentFiles({ labs: slugs, references: slugs })],
  [
    'a Gradescope zip',
    () => gradescopeFiles({ lab: 'kv-raft', uses: slugs, references: slugs, detail: 'full' }),
  ],
])('%s with all reference solutions has no alternatives, mutants or variants', (_, filesOf) => {
  expect(slugs.some((slug) => existsSync(join(solutionFolder(slug), 'alternatives')))).toBe(true);
  const solutions = [...filesOf().keys()].filter((file) => /(^|\/)solutions\//.test(file));
  expect(solutions).toContainEqual(expect.stringContaining('solutions/raft/raft.ts'));
  expect(solutions.filter((file) => /\/(alternatives\/|mutants\.|variants\.)/.test(file))).toEqual(
    [],
  );
});
