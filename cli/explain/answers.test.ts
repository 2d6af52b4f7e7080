import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { answersFile, readAnswers } from './answers.ts';

function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-answers-'));
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    stderr.mockRestore();
    rmSync(folder, { recursive: true });
  });
  return { folder, stderr };
}

test.each(['null', '[]', '3', '"b"'])('"answers": %s is reported as damage', (answers) => {
  const { folder, stderr } = setUp();
  writeFileSync(answersFile(folder), `{"version":1,"lab":"raft","answers":${answers}}`);
  expect(readAnswers(folder, 'raft').answers).toEqual({});
  expect(stderr.mock.calls.join('')).toContain('has no "answers"');
});

test.each(['', ',}', '} x'])('a file that ends in %j is backed up and repaired', (end) => {
  const { folder } = setUp();
  const stored = { version: 1, lab: 'raft', answers: { q: { fingerprint: '0', tries: ['b'] } } };
  const text = JSON.stringify(stored).slice(0, -1) + end;
  writeFileSync(answersFile(folder), text);
  expect(readAnswers(folder, 'raft')).toEqual(stored);
  const [repaired = '', backup] = readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name), 'utf8'));
  expect(JSON.parse(repaired)).toEqual(stored);
  expect(backup).toBe(text);
});
