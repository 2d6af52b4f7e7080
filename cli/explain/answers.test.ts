import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { answersFile, readAnswers } from './answers.ts';

test.each(['null', '[]', '3', '"b"'])('"answers": %s is reported as damage', (answers) => {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-answers-'));
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    stderr.mockRestore();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(answersFile(folder), `{"version":1,"lab":"raft","answers":${answers}}`);
  expect(readAnswers(folder, 'raft').answers).toEqual({});
  expect(stderr.mock.calls.join('')).toContain('has no "answers"');
});
