import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { course } from '../lab/catalog.ts';
import { loadLab } from '../lab/load.ts';
import { isGraderFixture, ROOT, solutionFolder } from '../os/paths.ts';
import { deadLinks } from '../testing/links.ts';
import { type CourseExportOptions, leftOutFiles, studentFiles } from './export.ts';
import { listFiles } from './export-sources.ts';
import { gradescopeFiles, whyNotOnGradescope } from './gradescope.ts';

test('students get all that their labs import, and the hints on rules that labs share', async () => {
  const files = await studentFiles({
    labs: ['raft', 'kv-raft', 'aws-dynamodb-2015'],
    references: [],
  });
  const missingImports = [...files].flatMap(([file, contents]) => {
    if (!/^(labs|outages)\/.*(?<!\.test)\.ts$/.test(file)) return [];
    const imports = [...contents.toString().matchAll(/ from '(\.[^']+)'/g)];
    return imports.map(([, path = '']) => join(dirname(file), path)).filter((f) => !files.has(f));
  });
  expect(missingImports).toEqual([]);
  expect(files.has('labs/hints.md')).toBe(true);
});

const slugs = course.map(({ slug }) => slug);

test.each([
  ['all labs', slugs],
  ['some labs', ['kv-raft', 'kafka-once', 'gitlab-2017']],
])('an export of %s has no dead link', async (_, labs) => {
  const files = await studentFiles({ labs, references: [] });
  expect(deadLinks([...files.keys()], (file) => String(files.get(file)))).toEqual([]);
});

test('an export of all labs has all that handouts link to, so it changes none of them', async () => {
  const files = await studentFiles({ labs: slugs, references: [] });
  const handouts = [...files].filter(([file]) => /^(labs|outages)\/.*\.md$/.test(file));
  expect(handouts.length).toBeGreaterThan(slugs.length);
  const changedHandouts = handouts.filter(
    ([file, text]) => !text.equals(readFileSync(join(ROOT, file))),
  );
  expect(changedHandouts.map(([file]) => file)).toEqual([]);
});

test('the lists of an export miss no file of a lab, a reference, the kit or the grader', async () => {
  const files = await studentFiles({ labs: slugs, references: slugs });
  const isForTests = (name: string) =>
    /\.test\.ts$|\/(testdata|testing|__snapshots__)\//.test(name) ||
    (name.startsWith('solutions/') && isGraderFixture(name.split('/').slice(2).join('/')));
  const others = ['bin', 'cli', 'grader', 'labs/kit', ...slugs.map((slug) => `solutions/${slug}`)]
    .flatMap((name) => listFiles(name))
    .filter((name) => !files.has(name) && !isForTests(name));
  expect([...leftOutFiles(slugs, files), ...others]).toEqual([]);
});

test('an export has the pages for students, and not those for instructors and authors', async () => {
  const files = [...(await studentFiles({ labs: ['payments'], references: [] })).keys()];
  expect(files).toContain('docs/students/getting-started.md');
  expect(files.filter((file) => /^docs\/(instructors|authors|templates)\//.test(file))).toEqual([]);
});

test.each([
  ['an export', () => studentFiles({ labs: slugs, references: slugs })],
  [
    'a Gradescope zip',
    () => gradescopeFiles({ lab: 'kv-raft', uses: slugs, references: slugs, detail: 'full' }),
  ],
])(
  '%s with all reference solutions has no alternatives, mutants, variants or limits',
  async (_, filesOf) => {
    expect(slugs.some((slug) => existsSync(join(solutionFolder(slug), 'alternatives')))).toBe(true);
    const solutions = [...(await filesOf()).keys()].filter((file) =>
      /(^|\/)solutions\//.test(file),
    );
    expect(solutions).toContainEqual(expect.stringContaining('solutions/raft/raft.ts'));
    expect(
      solutions.filter((file) => /\/(alternatives\/|mutants\.|variants\.|LIMITS\.)/.test(file)),
    ).toEqual([]);
  },
);

test('the packages of a system come with its labs, and grading needs no development package', async () => {
  const manifestOf = async (systems: CourseExportOptions['systems']) =>
    JSON.parse(
      String((await studentFiles({ labs: [], references: [], systems })).get('package.json')),
    );
  const [baseManifest, manifestWithSystems] = [
    await manifestOf({}),
    await manifestOf({ a: 'kafka', b: 'postgres' }),
  ];
  const addedPackages = (kind: string) =>
    Object.keys(manifestWithSystems[kind]).filter((name) => !(name in baseManifest[kind]));
  expect(Object.keys(baseManifest.devDependencies)).toEqual(['typescript']);
  expect(addedPackages('dependencies')).toEqual(['kafka-ts']);
  expect(addedPackages('devDependencies')).toEqual([
    '@testcontainers/postgresql',
    'testcontainers',
  ]);
});

test('a copy without labs on servers can start programs, as Go and lab up must', async () => {
  const files = await studentFiles({ labs: ['raft', 'kv-server'], references: [] });
  expect(JSON.parse(String(files.get('package.json'))).dependencies).toHaveProperty('execa');
  expect(String(files.get('package-lock.json'))).toContain('"node_modules/execa"');
});

test.each([
  ['raft', undefined],
  ['postgres-lag', undefined],
  ['postgres-disk-full', 'an autograder may not mount the small disks that this lab fills'],
  ['etcd-lock', 'its Ubuntu has an etcd that is too old'],
  ['kafka-once', 'a cluster of Kafka needs more memory than an autograder has'],
])('what keeps %s from Gradescope: %s', async (slug, reason) => {
  expect(whyNotOnGradescope(await loadLab(slug))).toBe(reason);
});
