import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { filesIn, finishUpdates, updateFolder } from './output-folder.ts';

let out: string;
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'output-'));
  writeFileSync(join(out, 'a'), 'old');
});
afterEach(() => rmSync(out, { recursive: true }));

const update = (files: Record<string, string | undefined>) =>
  updateFolder(out, new Map(Object.entries(files)));
const contents = () =>
  Object.fromEntries(filesIn(out).map((name) => [name, readFileSync(join(out, name), 'utf8')]));

test('no file changes if one cannot be written', async () => {
  writeFileSync(join(out, 'b'), 'in the way');
  await expect(update({ a: 'new', 'b/c': 'new' })).rejects.toThrow();
  expect(contents().a).toBe('old');
});

test('every version that is replaced or removed is kept', async () => {
  await update({ a: 'new' });
  await update({ a: undefined });
  finishUpdates(out);
  expect(contents()).toEqual({ [join('replaced/1/a')]: 'old', [join('replaced/1/a.2')]: 'new' });
});

test('a folder goes with its last file', async () => {
  await update({ 'b/c/d': 'new', 'b/e': 'new' });
  await update({ 'b/c/d': undefined });
  expect([existsSync(join(out, 'b/c')), existsSync(join(out, 'b'))]).toEqual([false, true]);
});
