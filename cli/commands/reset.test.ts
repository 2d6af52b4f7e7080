import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { LONG, lab as runLab } from '../../tests/e2e/shell.ts';

test.each([
  ['typescript', /To go back: .*reset raft --language go --yes\n +then: cp -r/],
  ['go', /To go back: cp -r/],
])('the way back to Go after --language %s', LONG, async (language, advice) => {
  const cwd = mkdtempSync(join(tmpdir(), 'faultlab-reset-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'package.json'), '{"name": "faultlab"}');
  mkdirSync(join(cwd, 'work/raft'), { recursive: true });
  writeFileSync(join(cwd, 'work/raft/raft.go'), 'package main');
  expect(await runLab(`reset raft --language ${language} --yes`, { cwd, exitCode: 0 })).toMatch(
    advice,
  );
});
