/** Every lab has the same layout, which shows what decides a verdict and what only explains it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, isSpecification } from '../../grader/lab/lab.ts';
import { labFolder, ROOT, solutionFolder } from '../../grader/os/paths.ts';

const REQUIRED_ENTRIES = ['README.md', 'CONTRACT.md', 'question.md', 'lab.ts', 'skeleton'];
const OPTIONAL_ENTRIES = [
  'contract.ts',
  'hints.md',
  'mistakes.md',
  'rules.txt',
  'debriefing.md',
  'steps.ts',
  'live.ts',
  'go',
  'python',
  'scenarios',
  'checks',
  'feedback',
  'figures',
  'figures.ts',
  'my.scenarios.ts',
  'hidden.ts',
  'hidden',
  'renamed-steps.ts',
];

const entriesOf = (folder: string) => (existsSync(folder) ? readdirSync(folder) : []);

describe.each(course)('$slug', async ({ slug, load, variants }) => {
  const [lab, folder] = [await load(), labFolder(slug)];

  test('has the usual files and folders, and no others', () => {
    const required = [...REQUIRED_ENTRIES, ...(isSimulated(lab) ? [`${slug}.test.ts`] : [])];
    const allowed = [
      ...required,
      ...OPTIONAL_ENTRIES,
      ...(isSpecification(lab) ? ['modules'] : []),
      // The skeleton imports a lab that it uses as `../raft/raft.ts`, and the compiler needs
      // something there.
      ...(lab.uses ?? []),
      ...lab.given.map((file) => file.split('/')[0]),
    ];
    expect(entriesOf(folder)).toEqual(expect.arrayContaining(required));
    expect(entriesOf(folder).filter((name) => !allowed.includes(name))).toEqual([]);
  });

  test('names each file of scenarios after its part', () => {
    const letters = [...lab.parts.map(({ id }) => id.toLowerCase()), 'h'].join('');
    const pattern = new RegExp(`^[${letters}]-[a-z0-9-]+\\.ts$`);
    expect(entriesOf(join(folder, 'scenarios')).filter((name) => !pattern.test(name))).toEqual([]);
  });

  test('runs each alternative solution as the variant of that name', async () => {
    const names = (await variants()).map(({ name }) => name);
    const alternatives = entriesOf(join(solutionFolder(slug), 'alternatives'));
    expect(alternatives.filter((name) => !names.includes(name))).toEqual([]);
  });
});

test('the syllabus names only labs that exist, each once', () => {
  const { order } = JSON.parse(readFileSync(join(ROOT, 'labs', 'syllabus.json'), 'utf8'));
  expect(order).toEqual(course.map(({ slug }) => slug).filter((slug) => order.includes(slug)));
});
