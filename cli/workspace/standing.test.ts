import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { LabOverview } from '../../grader/lab/lab.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import type { Report } from '../../grader/results/report.ts';
import { formatScore, presentCode, standingOf } from './standing.ts';
import { ensureLabState, recordReport, type State } from './state.ts';

const partOf = (id: string) => ({ id, scenarios: [{ id: `${id}1`, points: 10 }] });
const LAB: LabOverview = {
  slug: 'store',
  title: '',
  summary: '',
  hours: '',
  uses: ['raft'],
  parts: [partOf('A'), partOf('B')],
};

let root: string;
let state: State;
const write = (file: string, text: string) => writeAtomically(join(root, 'work', file), text);
const score = (folder = root) => formatScore(standingOf(folder, LAB, state));

/** Records a test in which the scenario of each given part has passed or failed. */
function record(passedByPart: Record<string, boolean>, { isWhole = false } = {}): void {
  const parts = Object.entries(passedByPart).map(([id, hasPassed]) => {
    const earned = hasPassed ? 10 : 0;
    const verdict = hasPassed ? 'passed' : 'failed';
    return { id, earned, scenarios: [{ id: `${id}1`, earned, verdict, firstBad: { seed: 1 } }] };
  });
  const report = { lab: LAB.slug, earned: 0, parts } as unknown as Report;
  recordReport(state, report, {
    code: presentCode(root, LAB, state),
    countsAsScore: true,
    isWhole,
  });
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-standing-'));
  state = { version: 1, labs: {} };
  write('store/store.ts', 'first');
  write('raft/raft.ts', 'first');
  record({ A: true, B: true });
});
afterEach(() => rmSync(root, { recursive: true }));

test.each(['store/store.ts', 'store/new.ts', 'raft/raft.ts'])(
  'points end with a change of %s',
  (file) => {
    expect(score()).toBe('20/20');
    write(file, 'second');
    expect(score()).toBe('best 20/20, not retested');
  },
);

test('points end when a reference takes the place of a lab underneath', () => {
  ensureLabState(state, LAB.slug).reference = 'raft';
  expect(score()).toBe('best 20/20, not retested');
});

test('points hold in a copy of the workspace', () => {
  cpSync(join(root, 'work'), join(root, 'clone', 'work'), { recursive: true });
  expect(score(join(root, 'clone'))).toBe('20/20');
});

test('tests of the same code add up, and those of other code do not', () => {
  write('store/store.ts', 'second');
  record({ B: false });
  expect(score()).toBe('best 20/20, not retested');
  record({ A: true });
  expect(score()).toBe('10/20, best 20');
});

test('a part that a whole test has blocked earns nothing', () => {
  record({ A: false }, { isWhole: true });
  expect(score()).toBe('0/20, best 20');
});

test('a failure holds only for the code that failed', () => {
  record({ A: false });
  expect(standingOf(root, LAB, state).fails('A1')).toBe(true);
  write('raft/raft.ts', 'second');
  expect(standingOf(root, LAB, state).fails('A1')).toBe(false);
});

test('progress of an earlier version, which has no hash, is not taken for the present code’s', () => {
  delete ensureLabState(state, LAB.slug).tested;
  expect(score()).toBe('best 20/20, not retested');
});
