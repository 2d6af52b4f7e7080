import { beforeEach, describe, expect, test } from 'vitest';
import { partsWithin } from '../results/steps.ts';
import { explanationWith, reportWith } from '../testing/reports.ts';
import { adviceFor } from './next-step.ts';
import type { CourseOutline, LabOutline, PartOutline } from './outline.ts';
import { progressOf, type Task, taskNamed } from './progress.ts';
import { ensureLabState, recordAnswers, recordReport, type State } from './state.ts';
import { formatScore } from './text.ts';

const partOf = (id: string, ...shares: number[]): PartOutline => ({
  id,
  title: id,
  points: Math.round(shares.reduce((a, b) => a + b, 0)),
  scenarios: shares.map((points, i) => ({ id: `${id}${i + 1}`, title: '', points })),
});
const labOf = (slug: string, parts = [partOf('A', 10), partOf('B', 10)]): LabOutline => ({
  slug,
  title: slug,
  summary: '',
  hours: '1',
  hasQuestions: false,
  parts,
});

let course: CourseOutline;
let state: State;
let code: string;
beforeEach(() => {
  course = {
    latePolicy: '',
    labs: ['a', 'b', 'c'].map((slug) => labOf(slug)),
    assignments: [],
    tracks: [],
  };
  state = { version: 1, labs: {} };
  code = 'first';
});

const progress = (nowMs = 0) =>
  progressOf({
    course,
    state,
    started: Object.keys(state.labs),
    code: { a: code, b: code, c: code },
    nowMs,
  });
const task = (name = 'a') => taskNamed(progress(), name) as Task;
const shown = (name = 'a') => `${formatScore(task(name))}; ${task(name).status}`;

function next(slug: string | undefined, nowMs = 0): string {
  const step = adviceFor(progress(nowMs), slug).next;
  return `${step.kind} ${step.kind === 'finished' ? step.what : step.task.name}`;
}

/** Without verdicts, the whole lab is tested and passes. */
function record(slug: string, passed?: Record<string, boolean>, { isWhole = !passed } = {}): void {
  const report = reportWith(task(slug).lab, (id) => (passed ? passed[id] : true));
  recordReport(state, report, { code, countsAsScore: true, isWhole });
}

describe('points', () => {
  test('are 0, and count as tested, when the code does not build', () => {
    record('a');
    code = 'broken';
    const problems = [{ where: 'a.ts:1:1', text: 'Unexpected "}"' }];
    const report = { ...reportWith(task().lab, () => undefined), problems };
    recordReport(state, report, { code, countsAsScore: true, isWhole: false });
    expect(shown()).toBe('0/20, best 20; open');
  });

  test('of the same code add up, and those of other code do not', () => {
    record('a');
    code = 'second';
    expect(shown()).toBe('best 20/20, not retested; retest');
    record('a', { B1: false });
    expect(shown()).toBe('best 20/20, not retested; open');
    record('a', { A1: true });
    expect(shown()).toBe('10/20, best 20; open');
  });

  test('are not earned by a part that a whole test has blocked', () => {
    record('a');
    record('a', { A1: false }, { isWhole: true });
    expect(shown()).toBe('0/20, best 20; open');
  });

  test('of an earlier version, which stored no hash, are not taken for those of the present code', () => {
    ensureLabState(state, 'a').best = { lab: 20, parts: { A: 10, B: 10 }, scenarios: { A7: 10 } };
    expect([shown(), next('a')]).toEqual(['best 20/20, not retested; retest', 'retest a']);
  });

  test.each([15, 5])('follow a lab whose scenarios are now worth %d each', (points) => {
    record('a');
    course = {
      ...course,
      labs: [labOf('a', [partOf('A', points), partOf('B', points)]), labOf('b')],
    };
    expect([shown(), next('a')]).toEqual([`${2 * points}/${2 * points}; done`, 'start b']);
  });

  test('in hundredths add up exactly', () => {
    course = { ...course, labs: [labOf('a', [partOf('A', 0.1, 0.2, 0.41, 0.29)])] };
    record('a', { A1: true, A2: true });
    expect(shown()).toBe('0.3/1; open');
  });
});

describe('questions with points', () => {
  const parts = [partOf('R', 10), { ...partOf('E'), points: 20, explain: { points: 20 } }];
  const answer = (...tries: number[]) =>
    recordAnswers(ensureLabState(state, 'a'), parts, explanationWith(tries), code);
  const testWith = (...tries: number[]) => {
    const report = reportWith(task().lab, () => true, explanationWith(tries));
    recordReport(state, report, { code, countsAsScore: true, isWhole: true });
    return report.verdict;
  };
  beforeEach(() => {
    course = { ...course, labs: [labOf('a', parts), labOf('b')] };
  });

  test('are done once all are right, whatever the tries have cost', () => {
    expect(testWith(0, 0)).toBe('failed');
    answer(2, 0);
    expect([shown(), next('a')]).toEqual(['15/30; open', 'explain a']);
    answer(2, 1);
    expect([shown(), next('a')]).toEqual(['25/30; done', 'start b']);
    expect([testWith(2, 1), shown()]).toEqual(['passed', '25/30; done']);
    code = 'second';
    expect([next('a'), next('b')]).toEqual(['retest a', 'start b']);
  });

  test('are done in a file of 1.0.0 once a test has counted them', () => {
    testWith(0, 0);
    const lab = ensureLabState(state, 'a');
    lab.explain = { asked: 2, right: 2, first: 1, code };
    expect(next('a')).toBe('retest a');
    Object.assign(lab.tested ?? {}, { pointsForAnswers: { E: 15 } });
    expect(shown()).toBe('25/30; done');
  });
});

describe('the next step', () => {
  test('is in the lab at hand, and then in the next lab of the syllabus', () => {
    record('b', { A1: true });
    expect([next(undefined), next('b')]).toEqual(['start a', 'test b']);
    record('b');
    expect(next('b')).toBe('start c');
    record('c');
    expect(next('c')).toBe('start a');
    record('a');
    expect(next('a')).toBe('finished labs');
  });

  test('follows a track, which asks only for its parts', () => {
    const steps = ['c', 'b'].map((lab) => ({ lab, parts: partsOf(lab).slice(0, 1), hours: '1' }));
    course = { ...course, tracks: [{ name: 'short', summary: '', hours: '2', steps }] };
    state.track = 'short';
    record('b', { A1: true });
    expect(next('b')).toBe('start c');
    record('c', { A1: true });
    expect(next('c')).toBe('finished track');
    state.track = 'removed';
    expect(next('c')).toBe('test c');
  });

  test('ends a track with its store, once the scenarios that it names pass', () => {
    const steps = [{ lab: 'a', parts: partsWithin(partsOf('a'), ['A1']), hours: '1' }];
    const ending = { lab: 'a', summary: '' };
    course = { ...course, tracks: [{ name: 'short', summary: '', hours: '1', steps, ending }] };
    state.track = 'short';
    record('a', { A1: true, A2: false });
    expect(next('a')).toBe('up a');
    ensureLabState(state, 'a').wasUp = true;
    expect(next('a')).toBe('finished track');
  });

  test('is the assignment that is due first, unless that is overdue and not at hand', () => {
    const assignments = ['c', 'a'].map((lab, i) => ({
      name: `${lab}-1`,
      lab,
      parts: [partOf('A', 75)],
      due: new Date(1000 * (i + 1)).toISOString(),
      dueText: '',
      gradingPoints: 0,
    }));
    course = { ...course, assignments };
    expect([next('a'), next('a', 1500), next('c', 1500)]).toEqual([
      'start c-1',
      'start a-1',
      'start c-1',
    ]);
    record('c');
    expect([shown('c-1'), next('c')]).toEqual(['75/75; done', 'start a-1']);
    record('a', { A1: true });
    expect(next('a')).toBe('finished assignments');
  });
});

const partsOf = (slug: string) => course.labs.find((lab) => lab.slug === slug)?.parts ?? [];
