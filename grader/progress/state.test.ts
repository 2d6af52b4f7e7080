import { expect, test } from 'vitest';
import type { Report, ScenarioResult, Verdict } from '../results/report.ts';
import { mergeProgress, recordReport, type State } from './state.ts';

const TEST = { code: 'c0de', countsAsScore: true, isWhole: false };

function reportOf(id: string, verdict: Verdict, earned: number): Report {
  const seed = { seed: 7, verdict, traceHash: '', virtualMs: 0, events: 0 };
  const scenario: ScenarioResult = {
    id,
    title: id,
    points: 5,
    earned,
    verdict,
    seedsRun: 1,
    seedsPassed: 0,
    ...(verdict === 'passed' ? {} : { firstBad: seed }),
    virtualMs: 0,
    events: 0,
  };
  const part = { id: 'A', title: 'A', verdict, points: 5, earned, scenarios: [scenario] };
  return {
    version: 1,
    lab: 'toy',
    labTitle: 'Toy',
    submission: '',
    problems: [],
    parts: [part],
    points: 5,
    earned,
    verdict,
  };
}

test('keeps the best score and the last failure', () => {
  const state: State = { version: 1, labs: {} };
  recordReport(state, reportOf('A1', 'passed', 5), TEST);
  recordReport(state, reportOf('A1', 'failed', 0), TEST);
  expect(state.labs.toy?.best).toEqual({ lab: 5, parts: { A: 5 }, scenarios: { A1: 5 } });
  expect(state.labs.toy?.lastFailure).toEqual({ scenario: 'A1', seed: 7 });
  expect(state.last).toBe('toy');
});

test('a failure is forgotten when its scenario passes, not when another one does', () => {
  const state: State = { version: 1, labs: {} };
  recordReport(state, reportOf('A1', 'failed', 0), TEST);
  recordReport(state, reportOf('A2', 'passed', 5), TEST);
  expect(state.labs.toy?.lastFailure).toEqual({ scenario: 'A1', seed: 7 });
  recordReport(state, reportOf('A1', 'passed', 5), TEST);
  expect(state.labs.toy?.lastFailure).toBeUndefined();
});

test('each failing scenario keeps its seed, for a replay, until it passes', () => {
  const state: State = { version: 1, labs: {} };
  recordReport(state, reportOf('A1', 'failed', 0), TEST);
  recordReport(state, reportOf('A2', 'failed', 0), TEST);
  expect(state.labs.toy?.failing).toEqual({ A1: { seed: 7 }, A2: { seed: 7 } });
  recordReport(state, reportOf('A1', 'passed', 5), TEST);
  expect(state.labs.toy?.failing).toEqual({ A2: { seed: 7 } });
});

test('a run with chosen seeds is no score', () => {
  const state: State = { version: 1, labs: {} };
  recordReport(state, reportOf('A1', 'passed', 5), { ...TEST, countsAsScore: false });
  expect(state.labs.toy?.best.lab).toBe(0);
});

const labStateOf = (points: number, scenarioPoints: number, startedAt = '2026-01-02') => ({
  startedAt,
  best: { lab: points, parts: { A: points }, scenarios: { A1: scenarioPoints } },
  hints: { A1: scenarioPoints },
});

test('a merge keeps the best results of both machines', () => {
  const localState: State = { version: 1, last: 'raft', labs: { raft: labStateOf(5, 3) } };
  mergeProgress(localState, {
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
