import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { withFileLock } from './lock.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-lock-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

it('is released when the action returns or throws', () => {
  const file = join(root, 'new', 'state.json');
  expect(withFileLock(file, () => readdirSync(join(root, 'new')))).toEqual(['state.json.lock']);
  expect(() =>
    withFileLock(file, () => {
      throw new Error('no');
    }),
  ).toThrow('no');
  expect(readdirSync(join(root, 'new'))).toEqual([]);
});

it('a stale lock is broken, even if an earlier process died while breaking it', () => {
  const file = join(root, 'state.json');
  mkdirSync(`${file}.lock`);
  mkdirSync(`${file}.lock.lock`);
  const startedMs = performance.now();
  expect(withFileLock(file, () => 'done', 50)).toBe('done');
  expect(performance.now() - startedMs).toBeGreaterThan(50);
  expect(readdirSync(root)).toEqual([]);
});
