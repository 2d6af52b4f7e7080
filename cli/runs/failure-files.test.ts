import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import type { Report, ScenarioResult } from '../../grader/results/report.ts';
import {
  loadSavedFailure,
  readSavedFailure,
  savedFailureFile,
  updateSavedFailures,
} from './failure-files.ts';

const root = mkdtempSync(join(tmpdir(), 'faultlab-failures-'));
afterEach(() => rmSync(join(root, '.lab'), { recursive: true, force: true }));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const plan = [{ atMs: 5, do: 'crash', node: 'n1' }];
const finding = { kind: 'safety', ruleId: 'r', rule: 'R', evidence: 'e', atMs: 9 } as const;
const run = { seed: 7, traceHash: '0', virtualMs: 9, events: 90 };
const failedResult: ScenarioResult = {
  id: 'C2',
  title: 't',
  points: 1,
  earned: 0,
  verdict: 'failed',
  seedsRun: 1,
  seedsPassed: 0,
  firstBad: { ...run, verdict: 'failed', finding },
  shrunk: {
    plan,
    stepsBefore: 4,
    stepsAfter: 1,
    eventsBefore: 90,
    eventsAfter: 9,
    runs: 3,
    finding,
    traceHash: '1',
  },
  virtualMs: 9,
  events: 90,
};
const reportOf = (result: ScenarioResult) =>
  ({ lab: 'raft', parts: [{ scenarios: [result] }] }) as unknown as Report;

it.each([0, 7])('a saved failure is kept until its seed, %i, passes', (seed) => {
  const { firstBad, shrunk, ...rest } = failedResult;
  const failedRun = { ...run, seed, verdict: 'failed', finding } as const;
  updateSavedFailures(root, reportOf({ ...failedResult, firstBad: failedRun }), { list: [seed] });
  expect(loadSavedFailure(root, 'raft', 'C2')).toMatchObject({ seed, plan, ruleId: 'r' });
  const passedReport = reportOf({ ...rest, verdict: 'passed', seedsRun: 5 });
  updateSavedFailures(root, passedReport, { count: 5 });
  expect(loadSavedFailure(root, 'raft', 'C2'), 'its seed has not run').toBeDefined();
  updateSavedFailures(root, passedReport, { list: [seed] });
  expect(loadSavedFailure(root, 'raft', 'C2')).toBeUndefined();
});

it('a saved failure is deleted when its seed fails without a shorter run', () => {
  updateSavedFailures(root, reportOf(failedResult), { list: [7] });
  const { shrunk, ...unshrunk } = failedResult;
  const firstBad = { ...run, seed: 1, verdict: 'failed', finding } as const;
  updateSavedFailures(root, reportOf({ ...unshrunk, firstBad }), { list: [1] });
  expect(loadSavedFailure(root, 'raft', 'C2'), 'another seed has failed').toBeDefined();
  updateSavedFailures(root, reportOf(unshrunk), { list: [7] });
  expect(loadSavedFailure(root, 'raft', 'C2')).toBeUndefined();
});

it.each([
  ['no JSON', 'line 1, column 1: invalid symbol'],
  ['{"version": 2, "lab": "raft", "plan": [null]}', 'scenario is missing; allowed: text'],
  [
    '{"version": 2, "lab": "raft", "scenario": "C2", "seed": 1, "plan": [{"atMs": "5"}]}',
    'plan.0.atMs is "5"; allowed: a time in ms',
  ],
  ['{"version": 4}', 'it has version 4; this lab reads version 3'],
])('rejects %s', (text, message) => {
  const file = savedFailureFile(root, 'raft', 'C2');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  expect(() => readSavedFailure(file)).toThrow(`is not a saved failure: ${message}`);
  // The user did not name this file, so it is ignored with a warning and the run is shrunk again.
  const stderrSpy = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(loadSavedFailure(root, 'raft', 'C2')).toBeUndefined();
  stderrSpy.mockRestore();
});

it('reports a missing file', () => {
  expect(() => readSavedFailure(join(root, 'none.json'))).toThrow('ENOENT: no such file');
});
