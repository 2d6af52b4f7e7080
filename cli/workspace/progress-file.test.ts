import { expect, test } from 'vitest';
import { mergeProgress } from './progress-file.ts';
import type { State } from './state.ts';

const labStateOf = (points: number, scenarioPoints: number, startedAt = '2026-01-02') => ({
  startedAt,
  best: { lab: points, parts: { A: points }, scenarios: { A1: scenarioPoints } },
  hints: { A1: scenarioPoints },
});

test('a merge keeps the best results of both machines', () => {
  const localState: State = { version: 1, last: 'raft', labs: { raft: labStateOf(5, 3) } };
  mergeProgress(localState, {
    version: 1,
    last: 'clocks',
    labs: { raft: labStateOf(4, 9, '2026-01-01'), clocks: labStateOf(1, 1) },
  });
  expect(localState).toEqual({
    version: 1,
    last: 'raft',
    labs: {
      raft: {
        startedAt: '2026-01-01',
        best: { lab: 5, parts: { A: 5 }, scenarios: { A1: 9 } },
        hints: { A1: 9 },
      },
      clocks: labStateOf(1, 1),
    },
  });
});
