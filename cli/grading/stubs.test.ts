import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { loadLab } from '../../grader/lab/load.ts';
import { DRILL_FILE } from '../../grader/os/workspace.ts';
import { skeletonFolder } from '../workspace/root.ts';
import { describeStubs } from './stubs.ts';

test('a stub is named, except in a drill, where that would give its bug away', async () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-stubs-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const run = { submission: join(root, 'work', 'kv-server'), scenario: 'A1', seed: 1 };
  cpSync(skeletonFolder('kv-server'), run.submission, { recursive: true });
  const lab = await loadLab('kv-server');
  expect(await describeStubs(root, lab, run)).toContain("is still the skeleton's");
  writeFileSync(join(root, DRILL_FILE), '');
  expect(await describeStubs(root, lab, run)).toBeUndefined();
});
