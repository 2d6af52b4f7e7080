import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { bundleProgram } from '../testing/program.ts';
import { decodeText, readExactText, writeAtomically } from './files.ts';

const root = mkdtempSync(join(tmpdir(), 'faultlab-files-'));
const file = join(root, 'a', 'b', 'r.json');
beforeEach(() => rmSync(join(root, 'a'), { recursive: true, force: true }));
afterAll(() => rmSync(root, { recursive: true, force: true }));

it('makes the folder, replaces the text, and leaves nothing else behind', () => {
  writeAtomically(file, 'one, which is longer');
  writeAtomically(file, 'two');
  expect(readFileSync(file, 'utf8')).toBe('two');
  expect(readdirSync(join(root, 'a', 'b'))).toEqual(['r.json']);
});

it('leftovers of an earlier crash do not interfere', () => {
  writeAtomically(file, 'one');
  mkdirSync(`${file}.${process.pid}`);
  writeFileSync(`${file}.1`, 'half');
  writeAtomically(file, 'two');
  expect(readFileSync(file, 'utf8')).toBe('two');
});

it('permissions and links stay as they are', () => {
  writeAtomically(file, 'one');
  chmodSync(file, 0o600);
  const link = join(root, 'a', 'link.json');
  symlinkSync(file, link);
  writeAtomically(link, 'two');
  expect(readFileSync(file, 'utf8')).toBe('two');
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

it('a device is written to, not replaced', () => {
  writeAtomically('/dev/null', 'text');
  expect(statSync('/dev/null').isCharacterDevice()).toBe(true);
});

it('a failure names the file, and leaves no part of it', () => {
  mkdirSync(join(root, 'a'));
  writeFileSync(join(root, 'a', 'b'), 'a file, not a folder');
  expect(() => writeAtomically(file, 'text')).toThrow(
    `${file} cannot be written: ${join(root, 'a', 'b')} is not a folder`,
  );
  expect(() => writeAtomically(join(root, 'a'), 'text')).toThrow(/a cannot be written: EISDIR/);
  expect(readdirSync(join(root, 'a'))).toEqual(['b']);
});

it('a process that is killed while it writes leaves the old text or the new one', async () => {
  const program = bundleProgram(
    'writes-whole',
    `import { writeAtomically } from './grader/os/files.ts';
    for (let i = 0; ; i++) writeAtomically(process.argv[2], String(i % 10).repeat(1_000_000));`,
  );
  for (const ms of [1, 20]) {
    writeAtomically(file, 'x'.repeat(1_000_000));
    const writer = spawn(process.execPath, [program, file], { stdio: 'ignore' });
    while (readFileSync(file, 'latin1').startsWith('x')) await sleep(1);
    await sleep(ms);
    writer.kill('SIGKILL');
    await once(writer, 'exit');
    const text = readFileSync(file, 'latin1');
    expect(text.length).toBe(1_000_000);
    expect(text.replaceAll(text[0] as string, '')).toBe('');
  }
  writeAtomically(file, 'after');
  expect(readFileSync(file, 'utf8')).toBe('after');
});

it('the next write removes what a signal has left, and nothing else', () => {
  const program = bundleProgram(
    'writes-half',
    `import { writeAtomically } from './grader/os/files.ts';
    writeAtomically(process.argv[2], (function* () { yield 'half'; process.kill(process.pid, 'SIGTERM'); for (;;); })());`,
  );
  const folder = join(root, 'a', 'b');
  spawnSync(process.execPath, [program, file], { timeout: 30_000 });
  expect(readdirSync(folder)).toHaveLength(1);
  writeFileSync(join(folder, '.mine.part'), 'of the user');
  function* whileAnotherIsWritten() {
    writeAtomically(join(folder, 'other.json'), 'other');
    yield 'whole';
  }
  writeAtomically(file, whileAnotherIsWritten());
  expect(readdirSync(folder).sort()).toEqual(['.mine.part', 'other.json', 'r.json']);
});

it.each([
  ['UTF-8 with a mark', Buffer.from('\ufeff{"a": "ä"}\n')],
  ['CRLF line ends', Buffer.from('{"a": "ä"}\r\n')],
  ['CR line ends', Buffer.from('{"a": "ä"}\r')],
])('reads %s', (_, bytes) => {
  expect(decodeText(bytes)).toBe('{"a": "ä"}\n');
  expect(readExactText('a.json', bytes)).toBe('{"a": "ä"}\n');
});

it('a stray byte is let through in a source, and refused where each character counts', () => {
  const bytes = Buffer.from('// caf\xe9\nrun();', 'latin1');
  expect(decodeText(bytes)).toBe('// caf\ufffd\nrun();');
  expect(() => readExactText('a.yml', bytes)).toThrow(
    'a.yml: it is not text in UTF-8\n  do: save it as UTF-8',
  );
});

it.skipIf(process.platform === 'win32')(
  'a folder that refuses children is an error, and no endless loop',
  () => {
    const program = bundleProgram(
      'makes-folders',
      `import { rmdirSync } from 'node:fs';
    import { makeFolders } from './grader/os/files.ts';
    rmdirSync(process.cwd());
    makeFolders('./a/b');`,
    );
    const cwd = mkdtempSync(join(root, 'deleted-'));
    const { stderr } = spawnSync(process.execPath, [program], { cwd, timeout: 30_000 });
    expect(String(stderr)).toMatch(/ENOENT.*mkdir/);
  },
);
