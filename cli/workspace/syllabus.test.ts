import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { LabLoadError } from '../../grader/lab/load-error.ts';
import { ensureLabState, updateState } from './state.ts';
import { formatProgressMarkdown } from './syllabus.ts';

test('the Markdown table skips labs that fail to load, with a warning', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  for (const entry of course)
    vi.spyOn(entry, 'load').mockRejectedValue(new LabLoadError('lab.ts:1: syntax error'));
  const writeStderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const root = mkdtempSync(join(tmpdir(), 'faultlab-syllabus-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  updateState(root, (state) => void ensureLabState(state, 'raft'));
  expect(await formatProgressMarkdown(root)).toContain('| nothing yet | | | |');
  expect(writeStderr).toHaveBeenCalledWith('lab: raft is left out: lab.ts:1: syntax error\n');
});
