/** A site replaces and removes its own files, and never one of the learner's. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { writeSite } from './folder.ts';

let root: string;
const at = (name = '') => join(root, 'site', name);
const read = (name: string) => readFileSync(at(name), 'utf8');
const publish = (pages: Record<string, string>) =>
  writeSite(at(), new Map(Object.entries(pages).map(([name, text]) => [name, Buffer.from(text)])));

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-'));
  return () => rmSync(root, { recursive: true });
});

test('a folder with other files and no site is refused', async () => {
  mkdirSync(at());
  writeFileSync(at('raft.ts'), 'mine');
  await expect(publish({ 'index.html': 'a' })).rejects.toThrow('neither empty nor a site');
  expect(readdirSync(at())).toEqual(['raft.ts']);
});

test('a file in the place of the folder is refused', async () => {
  writeFileSync(at(), 'mine');
  await expect(publish({ 'index.html': 'a' })).rejects.toThrow('neither empty nor a site');
});

test('a withdrawn page goes, a deleted one comes back, and an added file stays', async () => {
  await publish({ 'index.html': 'a', 'old.html': 'b', 'same.html': 'c' });
  writeFileSync(at('CNAME'), 'mine');
  rmSync(at('same.html'));
  await publish({ 'index.html': 'new', 'same.html': 'c' });
  const names = readdirSync(at()).filter((name) => !name.startsWith('.'));
  expect(Object.fromEntries(names.map((name) => [name, read(name)]))).toEqual({
    CNAME: 'mine',
    'index.html': 'new',
    'same.html': 'c',
  });
});

test.each([
  ['an edited page', 'index.html'],
  ['an edited page that would be removed', 'old.html'],
  ['a file with the name of a new page', 'new.html'],
])('%s stops the command before it writes', async (_, name) => {
  await publish({ 'index.html': 'a', 'old.html': 'b', 'other.html': 'c' });
  writeFileSync(at(name), 'mine');
  await expect(publish({ 'other.html': 'x', 'index.html': 'y', 'new.html': 'z' })).rejects.toThrow(
    name,
  );
  expect([read(name), read('other.html')]).toEqual(['mine', 'c']);
});

test('a link in the place of a page is not written through', async () => {
  await publish({ 'index.html': 'a' });
  writeFileSync(join(root, 'raft.ts'), 'mine');
  symlinkSync(join(root, 'raft.ts'), at('new.html'));
  await expect(publish({ 'new.html': 'b' })).rejects.toThrow('new.html');
  expect(read('new.html')).toBe('mine');
});

test.each(['{', '{ "../raft.ts": "" }'])(
  'the damaged record %s gives no right to a file',
  async (record) => {
    await publish({ 'index.html': 'a' });
    writeFileSync(join(root, 'raft.ts'), 'mine');
    writeFileSync(at('.faultlab-published'), record);
    await expect(publish({ 'index.html': 'b' })).rejects.toThrow('index.html');
    expect([read('index.html'), read('../raft.ts')]).toEqual(['a', 'mine']);
  },
);
