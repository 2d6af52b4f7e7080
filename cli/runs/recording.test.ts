import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TraceRecord } from '../../grader/trace/trace.ts';
import { describeDivergence, saveRecording } from './recording.ts';

test('the first event that an edit has changed is named', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-'));
  const trace = (words: string) => [
    new TraceRecord(0, 'n1', { kind: 'boot' }),
    new TraceRecord(5, 'n1', { kind: 'log', words }),
  ];
  try {
    expect(describeDivergence(root, 'raft-A1-1', trace('one'))).toBeUndefined();
    saveRecording(root, 'raft-A1-1', trace('one'));
    expect(describeDivergence(root, 'raft-A1-1', trace('one'))).toBeUndefined();
    expect(describeDivergence(root, 'raft-A1-1', trace('two'))).toEqual([
      'Since the last replay the run has changed, first at 0.005 s:',
      '  was  0.005  n1  log      one',
      '  is   0.005  n1  log      two',
    ]);
    expect(describeDivergence(root, 'raft-A1-1', trace('one').slice(0, 1))).toEqual([
      'Since the last replay the run has changed, first where it ends now, after 1 event:',
      '  was  0.005  n1  log      one',
      '  is   over',
    ]);
  } finally {
    rmSync(root, { recursive: true });
  }
});
