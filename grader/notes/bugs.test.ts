import { expect, test } from 'vitest';
import { reportWith } from '../testing/reports.ts';
import { chooseBug, type FinishedTest, offerFor, readBugs, rememberTest } from './bugs.ts';
import type { NoteFiles } from './files.ts';

const partOf = (id: string, count: number) => ({
  id,
  title: id,
  scenarios: Array.from({ length: count }, (_, i) => ({ id: id + (i + 1), title: '', points: 1 })),
});

function learner(parts = [partOf('A', 12)], conditions: Partial<FinishedTest> = {}) {
  const texts = new Map<string, string>();
  const files: NoteFiles = {
    list: () => [...texts.keys()],
    read: (path) => texts.get(path),
    write: (path, text) => void texts.set(path, text),
  };
  /** Tests the code, which fails these scenarios, and returns the offer that follows. */
  function run(code: string, failing: string, more: Partial<FinishedTest> = {}) {
    const lab = { slug: 'lab', parts } as unknown as Parameters<typeof reportWith>[0];
    const report = reportWith(lab, (id) => !failing.split(' ').includes(id));
    const usual = { sources: { 'lab/a.ts': code }, code, countsAsScore: true, isWhole: true };
    rememberTest(files, { report, ...usual, ...conditions, ...more });
    return offerFor(files, 'lab', code)?.text;
  }
  const fail = (times: number, failing: string) => {
    for (let i = 1; i <= times; i++) run(`${failing} try ${i}`, failing);
  };
  return { files, run, fail, bugs: () => readBugs(files, 'lab') };
}

test('a bug keeps the last code that failed and the first that passed', () => {
  const { run, fail, bugs } = learner();
  fail(3, 'A1');
  expect(run('mended', '')).toBe('A1 passes after 3 failed tests.');
  expect(run('tidied', '')).toBeUndefined();
  expect(bugs()).toMatchObject([
    { failing: { 'lab/a.ts': 'A1 try 3' }, mended: { 'lab/a.ts': 'mended' } },
  ]);
});

test('an easy bug is remembered, but not offered', () => {
  const { run, fail, bugs } = learner();
  fail(2, 'A1');
  expect(run('mended', '')).toBeUndefined();
  expect(chooseBug(bugs())?.scenario).toBe('A1');
});

test('a scenario that waited behind another failure was no hard bug', () => {
  const { run, fail } = learner();
  fail(3, 'A1 A2');
  run('half', 'A2');
  expect(run('whole', '')).toBeUndefined();
});

test('an offer that is passed over doubles the failed tests before the next', () => {
  const { run, fail } = learner();
  const offers = [3, 5, 6].map((times, i) => {
    fail(times, `A${i + 1}`);
    return run(`mended ${i}`, '') !== undefined;
  });
  expect(offers).toEqual([true, false, true]);
});

test('a lucky test, or one of the same code, mends nothing', () => {
  const { run, bugs } = learner();
  run('wrong', 'A1');
  run('edited', '', { countsAsScore: false });
  run('wrong', '');
  expect(chooseBug(bugs())).toBeUndefined();
});

test('easy bugs do not push out a hard one', () => {
  const { run, fail, bugs } = learner();
  fail(3, 'A1');
  for (let n = 2; n <= 12; n++) run(`step ${n}`, `A${n}`);
  expect([bugs().length, chooseBug(bugs())?.scenario]).toEqual([8, 'A1']);
});

test('a drill is about the planted bug, and is offered however fast it is solved', () => {
  const { run, bugs } = learner(undefined, { isDrill: true });
  run('planted', 'A2');
  run('with logging', 'A2');
  expect(run('repaired', '')).toBe('The drill is solved.');
  expect(chooseBug(bugs())?.failing).toEqual({ 'lab/a.ts': 'planted' });
});

test('an outage is offered once, when all of it passes, and starts from the shipped files', () => {
  const shipped = { 'lab/a.ts': 'shipped' };
  const { run, bugs } = learner([partOf('R', 1), partOf('F', 2)], { shipped });
  const offers = [run('a', 'R1'), run('b', '', { isWhole: false }), run('c', ''), run('d', '')];
  expect(offers).toEqual([undefined, undefined, 'The outage is solved.', undefined]);
  expect(bugs()).toMatchObject([{ scenario: 'F1', failing: shipped }]);
});

test.each(['', '{', 'null', '{"version":1,"bugs":[null]}'])(
  'a memory of %j is begun anew',
  (text) => {
    const { files, run, bugs } = learner();
    files.write('.lab/bugs/lab.json', text);
    run('wrong', 'A1');
    expect(bugs()).toHaveLength(1);
  },
);
