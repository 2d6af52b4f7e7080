/**
 * Finds the test files that have long tests, and the inputs of each. Such a test may run any
 * command, so every file of the repository is an input unless it is excluded here: above all, the
 * labs that the test does not name. This keeps CI short after a change to one lab.
 */
import { posix } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import type { Repository } from '../repository.ts';

export interface LongTest {
  readonly file: string;
  readonly inputs: readonly string[];
}

type LabSummary = Pick<Lab, 'slug' | 'uses'>;

export const LONG_TAG = 'long';

/** Matches the tag, or a use of the `LONG` test options, but not the line that defines them. */
const LONG_TEST_PATTERN = new RegExp(
  String.raw`^(?!export const LONG\b).*(\['${LONG_TAG}'\]|\bLONG\b)`,
  'm',
);
const CATALOG_IMPORT_PATTERN = /import \{[^}]*\bcourse\b[^}]*\} from '[^']*\/catalog\.ts'/;
const HELPER_PATTERN = /(^|\/)(scripts\/docs|tests|testing|testdata)\//;
/**
 * Not inputs: two documents that most changes edit, and folders whose programs no test outside them
 * runs.
 */
const IGNORED_FILE_PATTERN =
  /^(CHANGELOG\.md|docs\/reference\/measurements\.md|(\.ci|bench|scripts\/ci|tests\/strict)\/)/;

export function findLongTests(repository: Repository, labs: readonly LabSummary[]): LongTest[] {
  const { files, read } = repository;
  const dependenciesByLab = dependenciesOfLabs(repository, labs);
  const slugs = [...dependenciesByLab.keys()];
  const helpersOf = (file: string) =>
    importsOf(repository, file).filter((path) => HELPER_PATTERN.test(path) && files.includes(path));

  return files.flatMap((test) => {
    if (!test.endsWith('.test.ts')) return [];
    const text = [...transitiveClosure([test], helpersOf)].map(read).join('\n');
    if (!LONG_TEST_PATTERN.test(text)) return [];
    const words = new Set(text.match(/[\w-]+/g));
    const usesAllLabs = CATALOG_IMPORT_PATTERN.test(text);
    const usedLabs = transitiveClosure(
      slugs.filter((slug) => usesAllLabs || words.has(slug)),
      (slug) => dependenciesByLab.get(slug) ?? [],
    );
    const isInput = (file: string) => {
      const slug = labFolderOf(file);
      if (dependenciesByLab.has(slug)) return usedLabs.has(slug);
      const owner = testThatOwns(file);
      return owner === undefined ? !IGNORED_FILE_PATTERN.test(file) : owner === test;
    };
    return [{ file: test, inputs: files.filter(isInput) }];
  });
}

/** For each lab, the labs that it `uses` or whose files it imports. */
function dependenciesOfLabs(repository: Repository, labs: readonly LabSummary[]) {
  const dependenciesByLab = new Map(labs.map(({ slug, uses = [] }) => [slug, new Set(uses)]));
  for (const file of repository.files.filter((file) => file.endsWith('.ts'))) {
    const dependencies = dependenciesByLab.get(labFolderOf(file));
    if (dependencies === undefined) continue;
    for (const path of importsOf(repository, file)) dependencies.add(labFolderOf(path));
  }
  return dependenciesByLab;
}

/** `raft` for `solutions/raft/raft.ts`; empty outside the folders of labs. */
const labFolderOf = (file: string) =>
  /^(?:labs|outages|solutions)\/([^/]+)\//.exec(file)?.[1] ?? '';

/** A test file owns itself and its snapshot. */
function testThatOwns(file: string): string | undefined {
  const test = file.replace(/__snapshots__\/(.+)\.snap$/, '$1');
  return test.endsWith('.test.ts') ? test : undefined;
}

const importsOf = ({ read }: Repository, file: string) =>
  [...read(file).matchAll(/from '(\.[^']*)'/g)].map(([, path = '']) =>
    posix.join(posix.dirname(file), path),
  );

function transitiveClosure<T>(roots: readonly T[], successorsOf: (item: T) => Iterable<T>): Set<T> {
  const items = new Set(roots);
  for (const item of items) for (const successor of successorsOf(item)) items.add(successor);
  return items;
}
