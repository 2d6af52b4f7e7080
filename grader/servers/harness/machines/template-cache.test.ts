import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterFolders } from './registry.ts';
import { ensureTemplate, templateFolderOf } from './template-cache.ts';

let state: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'faultlab-templates-'));
  vi.stubEnv('FAULTLAB_STATE', state);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true });
});

test('a template is built once for the same inputs', async () => {
  const folder = templateFolderOf('db', ['1.0']);
  const build = vi.fn(async (into: string) => writeFileSync(join(into, 'data'), ''));
  await Promise.all([ensureTemplate(folder, build), ensureTemplate(folder, build)]);
  await ensureTemplate(folder, build);
  expect(build).toHaveBeenCalledOnce();
  expect(readdirSync(folder)).toEqual(['data']);
  expect(templateFolderOf('db', ['1.1'])).not.toBe(folder);
});

test('a failed build leaves nothing, and the next caller tries again', async () => {
  const folder = templateFolderOf('db', []);
  await expect(ensureTemplate(folder, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect(existsSync(folder)).toBe(false);
  expect(clusterFolders()).toEqual([]);
  await ensureTemplate(folder, async () => {});
  expect(existsSync(folder)).toBe(true);
});
