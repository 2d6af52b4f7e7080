import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Verdict } from '../results/report.ts';
import type { Runner } from '../runners/runner.ts';
import { emptyLab, scenarioOf } from '../testing/run.ts';
import { gradeParts } from './parts.ts';

const partOf = (id: string, scenarios: readonly string[], needs: readonly string[] = []) => ({
  id,
  title: id,
  needs,
  scenarios: scenarios.map((one) => ({ ...scenarioOf({ run() {} }), id: one })),
});

/** Grades A, and B that needs it, with scenarios that end when the test says so. */
function grading() {
  const lab = { ...emptyLab(), parts: [partOf('A', ['A1', 'A2']), partOf('B', ['B1'], ['A'])] };
  const ends = new Map<string, (verdict: Verdict) => void>();
  const told: string[] = [];
  const runner: Runner = {
    runSeeds: (id) =>
      new Promise((resolve) => {
        ends.set(id, (verdict) =>
          resolve([{ seed: 1, verdict, traceHash: '', virtualMs: 0, events: 0 }]),
        );
      }),
    close() {},
  };
  const parts = gradeParts(
    lab,
    runner,
    {
      lab: lab.slug,
      submission: '',
      seeds: { list: [1] },
      onProgress: (step) => step.type === 'scenario' && told.push(step.result.id),
    },
    Promise.resolve(undefined),
  );
  /** Gives the scenarios that have begun by then. */
  async function end(id: string, verdict: Verdict): Promise<string[]> {
    await nextTurn();
    ends.get(id)?.(verdict);
    await nextTurn();
    return [...ends.keys()];
  }
  return { parts, end, told };
}

test('a part begins with the first point of the one that it needs, and is told after it', async () => {
  const { parts, end, told } = grading();
  expect(await end('A1', 'passed')).toEqual(['A1', 'A2', 'B1']);
  await end('B1', 'passed');
  await end('A2', 'failed');
  expect((await parts).map(({ earned }) => earned)).toEqual([1, 1]);
  expect(told).toEqual(['A1', 'A2', 'B1']);
});

test('a part is blocked, and never begins, when the one that it needs has no point', async () => {
  const { parts, end } = grading();
  expect(await end('A1', 'failed')).toEqual(['A1', 'A2']);
  expect(await end('A2', 'undecided')).toEqual(['A1', 'A2']);
  expect((await parts)[1]).toMatchObject({ verdict: 'blocked', blockedBy: 'A', earned: 0 });
});
