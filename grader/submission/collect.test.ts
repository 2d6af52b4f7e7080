import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FILE_NAME_RULE } from '../bundler/file-names.ts';
import { collectFiles, LIMITS, LINK_REASON } from './collect.ts';
import { readUntrusted } from './read.ts';

let tempDir: string;
beforeEach(() => {
  tempDir = mkdtempSync(join(tmpdir(), 'collect-'));
  mkdirSync(join(tempDir, 'to'));
  writeSource('raft.ts', 'export default class {}');
});
afterEach(() => rmSync(tempDir, { recursive: true, force: true }));

const sourcePath = (name: string) => join(tempDir, 'from', name);
function writeSource(name: string, text = ''): void {
  mkdirSync(dirname(sourcePath(name)), { recursive: true });
  writeFileSync(sourcePath(name), text);
}
const runCollect = () =>
  collectFiles(join(tempDir, 'from'), join(tempDir, 'to'), ['raft.ts', 'storage.ts']);
/** Returns the problems of a rejected submission, and checks that nothing was copied. */
function rejectionText(): string {
  const { problems, files } = runCollect();
  expect([files, readdirSync(join(tempDir, 'to'))]).toEqual([[], []]);
  return problems.map(({ where, text }) => `${where}: ${text}`).join('\n');
}

const describeSkippedFiles = () =>
  runCollect().skippedFiles.map(({ name, reason }) => `${name}: ${reason}`);

test('copies sources and documents, and nothing else', () => {
  for (const name of ['log/wal.ts', 'explain.json', 'notes.md']) writeSource(name, name);
  const toolFiles = ['.git/hooks/pre-commit', 'node_modules/faultlab/node.ts', 'package.json'];
  for (const name of [...toolFiles, '__MACOSX/._raft.ts', '.DS_Store', 'Thumbs.db'])
    writeSource(name);
  expect(runCollect()).toMatchObject({
    files: ['explain.json', 'log/wal.ts', 'notes.md', 'raft.ts'],
    skippedFiles: [],
  });
});

test('what no lab can use is left out, and listed', () => {
  writeSource('My notes – final.docx');
  writeSource('report.pdf', ' '.repeat(LIMITS.fileBytes + 1));
  writeSource('old versions/raft.ts');
  writeSource('größe.ts');
  writeSource('data.json', ' '.repeat(LIMITS.fileBytes + 1));
  writeSource('bild\u202egpj.exe');
  expect(describeSkippedFiles()).toEqual([
    'My notes – final.docx: No lab uses such files.',
    'bildgpj.exe: No lab uses such files.',
    `größe.ts: ${FILE_NAME_RULE}`,
    `old versions: ${FILE_NAME_RULE}`,
    'report.pdf: No lab uses such files.',
    'data.json: more than the 1048576 bytes that a file may have',
  ]);
});

test('sources have priority over documents within the limits', () => {
  for (let i = 0; i < LIMITS.files; i++) writeSource(`a${i}.md`);
  const { files, problems } = runCollect();
  expect(problems).toEqual([]);
  expect(files).toHaveLength(LIMITS.files);
  expect(files).toContain('raft.ts');
});

test('equal submissions have equal hashes, and one more letter makes another hash', () => {
  const first = runCollect().hash;
  rmSync(join(tempDir, 'to'), { recursive: true });
  mkdirSync(join(tempDir, 'to'));
  expect(runCollect().hash).toBe(first);
  writeSource('raft.ts', 'export default class { }');
  rmSync(join(tempDir, 'to'), { recursive: true });
  mkdirSync(join(tempDir, 'to'));
  expect(runCollect().hash).not.toBe(first);
});

test('links to files and folders are not followed, and cost nothing', () => {
  writeSource('../bob/log.ts', 'not mine');
  symlinkSync('../bob/log.ts', sourcePath('log.ts'));
  symlinkSync('../bob', sourcePath('bob'));
  symlinkSync('.', sourcePath('loop'));
  expect(runCollect()).toMatchObject({
    problems: [],
    files: ['raft.ts'],
    skippedFiles: ['bob', 'log.ts', 'loop'].map((name) => ({ name, reason: LINK_REASON })),
  });
});
test('a link in the place of a file of the lab is refused', () => {
  symlinkSync('raft.ts', sourcePath('storage.ts'));
  expect(rejectionText()).toBe('storage.ts: the submission holds a link');
});
test.each([
  ['that everybody can read is copied', 0o644, 0o777, true],
  ['that only the owner of the folder can have made is copied', 0o600, 0o700, true],
  ['to a private file, in a folder that others can write to, is not read', 0o600, 0o777, false],
])('a hard link %s', (_, fileMode, folderMode, isCopied) => {
  writeSource('../backup.ts');
  linkSync(join(tempDir, 'backup.ts'), sourcePath('log.ts'));
  chmodSync(sourcePath('log.ts'), fileMode);
  chmodSync(sourcePath('.'), folderMode);
  expect(runCollect().files.includes('log.ts')).toBe(isCopied);
});
test('a pipe, which would never end', () => {
  execFileSync('mkfifo', [sourcePath('log.ts')]);
  expect(rejectionText()).toBe('log.ts: the submission holds something that is not a regular file');
});
test('a large file', () => {
  writeSource('log.ts', ' '.repeat(LIMITS.fileBytes + 1));
  expect(rejectionText()).toBe(
    'log.ts: the submission holds more than the 1048576 bytes that a file may have',
  );
});
test('many large files', () => {
  for (let i = 0; i < 9; i++) writeSource(`f${i}.ts`, ' '.repeat(LIMITS.fileBytes));
  expect(rejectionText()).toContain(`more than ${LIMITS.totalBytes} bytes in all`);
});
test('many files', () => {
  for (let i = 0; i < LIMITS.files; i++) writeSource(`f${i}.ts`);
  expect(rejectionText()).toContain('more than 200 files');
});
test('deep folders', () => {
  writeSource(`${'d/'.repeat(LIMITS.depth + 1)}log.ts`);
  expect(rejectionText()).toContain('folders deeper than 8');
});
test.each(['a\nb.ts', '\u202egpj.ts', '-rf', 'a b.ts', `${'x'.repeat(120)}.ts`])(
  'the name %j is left out',
  (name) => {
    writeSource(name);
    expect(runCollect()).toMatchObject({ problems: [], files: ['raft.ts'], skippedFiles: [{}] });
  },
);
test('the folder is a link, or lies behind one', () => {
  writeSource('raft/raft.ts');
  symlinkSync(join(tempDir, 'from'), join(tempDir, 'link'));
  for (const folder of ['link', 'link/raft']) {
    expect(collectFiles(join(tempDir, folder), join(tempDir, 'to'))).toMatchObject({
      files: [],
      problems: [{ where: 'link', text: 'the submission holds a link' }],
    });
  }
});
test('a folder that becomes a link after it was listed', () => {
  writeSource('log/wal.ts', 'mine');
  writeSource('../bob/wal.ts', 'not mine');
  expect(readUntrusted(join(tempDir, 'from'), 'log/wal.ts', 100)).toEqual({
    contents: Buffer.from('mine'),
  });
  rmSync(sourcePath('log'), { recursive: true });
  symlinkSync(join(tempDir, 'bob'), sourcePath('log'));
  expect(readUntrusted(join(tempDir, 'from'), 'log/wal.ts', 100)).toEqual({ error: 'a link' });
});
test('names that differ in case only', () => {
  writeSource('Raft.ts');
  expect(rejectionText()).toMatch(/in case only/);
});

test('names that begin with _ neither reject a submission nor displace its files', {
  tags: ['long'],
}, () => {
  for (let i = 0; i < LIMITS.files; i++) writeSource(`_old/x${i}.ts`);
  writeSource('_old/big.ts', ' '.repeat(LIMITS.fileBytes + 1));
  symlinkSync('../raft.ts', sourcePath('_old/link.ts'));
  const needed = ['_util.ts', '_lib/a.ts', 'explain.json', 'raft.ts'];
  for (const name of needed) writeSource(name);
  const { files, problems, skippedFiles } = runCollect();
  expect(problems).toEqual([]);
  expect(files).toEqual(expect.arrayContaining(needed));
  expect(files).toHaveLength(LIMITS.files);
  expect(files).not.toContain('_old/link.ts');
  expect(skippedFiles).toContainEqual({ name: '_old/link.ts', reason: LINK_REASON });
});
