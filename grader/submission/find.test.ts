import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { course } from '../lab/catalog.ts';
import type { Lab } from '../lab/lab.ts';
import { skeletonFolder } from '../lab/language.ts';
import { labFolder, ROOT } from '../os/paths.ts';
import { findSubmissions } from './find.ts';
import { editableFiles } from './skeleton.ts';

const labs = await Promise.all(course.map((entry) => entry.load()));
const labOf = (slug: string) => labs.find((lab) => lab.slug === slug) as Lab;

let tempDir: string;
beforeEach(() => {
  tempDir = mkdtempSync(join(tmpdir(), 'find-'));
});
afterEach(() => rmSync(tempDir, { recursive: true, force: true }));

const studentPath = (name: string) => join(tempDir, 'ada', name);
function writeFile(name: string, text = ''): void {
  mkdirSync(dirname(studentPath(name)), { recursive: true });
  writeFileSync(studentPath(name), text);
}
const copySkeleton = (slug: string, name: string) =>
  cpSync(join(labFolder(slug), 'skeleton'), studentPath(name), { recursive: true });

/** Copies the reference solution's version of the files that a student writes. */
function copySolution(slug: string, name: string): void {
  const skeleton = join(labFolder(slug), 'skeleton');
  const { given } = labOf(slug);
  cpSync(join(ROOT, 'solutions', slug), studentPath(name), {
    recursive: true,
    filter: (from) => {
      const file = from.slice(join(ROOT, 'solutions', slug).length + 1);
      return file === '' || (existsSync(join(skeleton, file)) && !given.includes(file));
    },
  });
}

/** Summarises the result of a search. */
function searchSummary(requestedLab?: string): string {
  const search = findSubmissions(
    join(tempDir, 'ada'),
    labs,
    requestedLab ? labOf(requestedLab) : undefined,
  );
  if (search.type !== 'found') return JSON.stringify(search);
  const toRelativePath = (folder: string) => folder.slice(join(tempDir, 'ada').length + 1) || '.';
  return search.submissions
    .map(({ lab, folder }) => `${lab.slug} in ${toRelativePath(folder)}`)
    .join(', ');
}

describe('a lab is recognised by its files, whatever its folder is called', () => {
  test.each(labs.map(({ slug }) => slug))('%s', (slug) => {
    copySkeleton(slug, 'Submission 3/final');
    expect(searchSummary()).toBe(`${slug} in Submission 3/final`);
    rmSync(studentPath('Submission 3'), { recursive: true });
    copySolution(slug, 'Abgabe/ö');
    // Once they are completely rewritten, these two labs have the same files and exports.
    if (slug === 'postgres-wal-gap' || slug === 'postgres-split-brain') {
      expect(searchSummary()).toContain(slug);
    } else expect(searchSummary()).toBe(`${slug} in Abgabe/ö`);
  });
});

test('several labs below one another are all found, in the order of the course', () => {
  copySkeleton('raft', 'repo-main/work/raft');
  copySkeleton('kv-server', 'repo-main/work/kv-server');
  writeFile('repo-main/.git/raft/raft.ts');
  writeFile('repo-main/node_modules/raft/raft.ts');
  expect(searchSummary()).toBe(
    'kv-server in repo-main/work/kv-server, raft in repo-main/work/raft',
  );
});

test("in a copy of the whole course, only work/ is the student's", () => {
  copySkeleton('raft', 'labs/raft/skeleton');
  copySkeleton('kv-raft', 'solutions/kv-raft');
  writeFile('grader/index.ts');
  copySkeleton('raft', 'work/raft');
  expect(searchSummary()).toBe('raft in work/raft');
});

test('of two folders with the same lab, none is chosen', () => {
  copySkeleton('raft', 'raft');
  copySkeleton('raft', 'raft (copy)');
  expect(searchSummary()).toBe(
    '{"type":"duplicate","lab":"raft","folders":["raft","raft (copy)"]}',
  );
});

test('an entry file that several labs share is ambiguous until the lab is named', () => {
  writeFile('final/server.ts', 'export default class {}');
  expect(searchSummary()).toContain('{"type":"ambiguous","folder":"final","labs":["kv-server",');
  expect(searchSummary('kv-raft')).toBe('kv-raft in final');
});

test('the wanted lab is not taken for another one beside it', () => {
  copySkeleton('kv-server', 'work/kv-server');
  expect(searchSummary('kv-raft')).toBe(
    '{"type":"wrong-lab","folder":"work/kv-server","labs":["kv-server"]}',
  );
  copySkeleton('kv-raft', 'work/kv-raft');
  expect(searchSummary('kv-raft')).toBe('kv-raft in work/kv-raft');
});

test('links are not followed; one named after a lab is left for collect to reject', () => {
  mkdirSync(join(tempDir, 'ada'));
  cpSync(join(labFolder('raft'), 'skeleton'), join(tempDir, 'bob/work/raft'), { recursive: true });
  symlinkSync(join(tempDir, 'bob/work'), studentPath('work'));
  expect(searchSummary()).toBe('{"type":"none","files":[],"links":["work"]}');
  symlinkSync(join(tempDir, 'bob/work/raft'), studentPath('raft'));
  expect(searchSummary()).toBe('raft in raft');
});

test('the folder that somebody names may be a link', () => {
  copySkeleton('raft', 'raft');
  symlinkSync(join(tempDir, 'ada'), join(tempDir, 'latest'));
  const search = findSubmissions(join(tempDir, 'latest'), labs);
  expect(search).toMatchObject({ submissions: [{ folder: join(tempDir, 'ada/raft') }] });
});

test.each(labs.map(({ slug }) => slug))('any one file to edit is enough in a folder %s', (slug) => {
  for (const name of editableFiles(labOf(slug))) {
    writeFile(`${slug}/${name}`);
    expect(searchSummary(slug), name).toBe(`${slug} in ${slug}`);
    expect(searchSummary(), name).toBe(`${slug} in ${slug}`);
    rmSync(studentPath(slug), { recursive: true });
  }
});

test.each([
  ['raft.ts', 'raft'],
  ['server.ts', undefined],
  ['work/raft.ts', 'raft'],
  ['work/server.ts', undefined],
])('a stray %s does not hide work/raft, and a note names it', (name, slug) => {
  writeFile('work/raft/raft.ts');
  writeFile(name);
  expect(findSubmissions(studentPath('.'), labs, slug ? labOf(slug) : undefined)).toMatchObject({
    submissions: [
      { folder: studentPath('work/raft'), notes: [`work/raft was graded, not ${name}.`] },
    ],
  });
});

test('a work/ that is empty, a link or inside work/raft does not displace the lab beside it', () => {
  writeFile('raft.ts');
  mkdirSync(studentPath('work/raft'), { recursive: true });
  expect(searchSummary('raft')).toBe('raft in .');
  writeFile('work/raft/raft.ts');
  writeFile('work/raft/work/raft/raft.ts');
  expect(searchSummary()).toBe('raft in work/raft');
  rmSync(studentPath('work'), { recursive: true });
  writeFile('../bob/raft/raft.ts');
  symlinkSync(join(tempDir, 'bob'), studentPath('work'));
  expect(searchSummary('raft')).toBe('raft in .');
});

test.each(['.', 'work'])('a lab in %s is graded with another lab in work/', (folder) => {
  copySkeleton('raft', folder);
  writeFile('work/clocks/lamport.ts');
  expect(searchSummary()).toBe(`clocks in work/clocks, raft in ${folder}`);
});

test.each(['.', 'work'])('a folder among stray files in %s is no duplicate', (folder) => {
  for (const name of [folder, `${folder}/old`, 'work/raft']) copySkeleton('raft', name);
  expect(searchSummary()).toBe('raft in work/raft');
  expect(searchSummary('raft')).toBe('raft in work/raft');
});

test.each([
  ['kv-server', 'python'],
  ['kv-raft', 'python'],
  ['kv-server', 'go'],
  ['kv-raft', 'go'],
] as const)('%s in %s is known by its contents', (slug, language) => {
  cpSync(skeletonFolder(slug, language), studentPath('upload'), { recursive: true });
  expect(searchSummary()).toBe(`${slug} in upload`);
});
