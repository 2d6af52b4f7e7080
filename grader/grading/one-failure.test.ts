/** A grading that examines one failure, and one on kept workers, against an ordinary grading. */
import { expect, test } from 'vitest';
import { labFolder, solutionFolder } from '../os/paths.ts';
import { scenariosIn } from '../results/report.ts';
import { failuresIn } from '../results/steps.ts';
import { keepWorkersReady } from '../runners/simulation/process-host.ts';
import { grade } from './grade.ts';

const OPTIONS = { lab: 'payments', seeds: { count: 12 }, only: ['A2', 'A5'], jobs: 1 } as const;
const SKELETON = { ...OPTIONS, submission: `${labFolder('payments')}/skeleton` };

test('the first failure is as in a whole grading, and later ones end at their first seed', async () => {
  const whole = await grade(SKELETON);
  const quick = await grade({ ...SKELETON, examinesOneFailure: true });
  const [first, later] = failuresIn(quick);
  expect(first?.shrunk).toBeDefined();
  expect(first).toEqual(failuresIn(whole)[0]);
  expect(later).toMatchObject({
    firstBad: failuresIn(whole)[1]?.firstBad,
    seedsRun: later?.firstBad?.seed,
  });
  expect(later?.shrunk).toBeUndefined();
  expect(quick.earned).toBe(whole.earned);
});

test('a kept worker judges the next submission as a new one does', async () => {
  const reference = { ...OPTIONS, submission: solutionFolder('payments') };
  const expected = scenariosIn(await grade(reference));
  using _workers = keepWorkersReady(1);
  expect((await grade(SKELETON)).verdict).toBe('failed');
  expect(scenariosIn(await grade(reference))).toEqual(expected);
});
