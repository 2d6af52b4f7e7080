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
  scenarios: scenarios.map((scenarioId) => ({ ...scenarioOf({ run() {} }), id: scenarioId })),
});

/** Grades A, and B that needs it, with scenarios that end when the test says so. */
function startGrading() {
  const lab = { ...emptyLab(), parts: [partOf('A', ['A1', 'A2']), partOf('B', ['B1'], ['A'])] };
  const resolvers = new Map<string, (verdict: Verdict) => void>();
  const reportedIds: string[] = [];
  const runner: Runner = {
    runSeeds: (id) =>
      new Promise((resolve) => {
        resolvers.set(id, (verdict) =>
          resolve([{ seed: 1, verdict, traceHash: '', virtualMs: 0, events: 0 }]),
        );
      }),
    close() {},
  };
  const parts = gradeParts(
    lab,
    runner,
    {
      seeds: { list: [1] },
      onProgress: (step) => step.type === 'scenario' && reportedIds.push(step.result.id),
    },
    Promise.resolve(undefined),
  );
  /** Finishes a scenario, and returns the ids of all that have started by then. */
  async function finishScenario(id: string, verdict: Verdict): Promise<string[]> {
    await nextTurn();
    resolvers.get(id)?.(verdict);
    await nextTurn();
    return [...resolvers.keys()];
  }
  return { parts, finishScenario, reportedIds };
}

test('a part starts once its prerequisite has a point, and is reported after it', async () => {
  const { parts, finishScenario, reportedIds } = startGrading();
  expect(await finishScenario('A1', 'passed')).toEqual(['A1', 'A2', 'B1']);
  await finishScenario('B1', 'passed');
  await finishScenario('A2', 'failed');
  expect((await parts).map(({ earned }) => earned)).toEqual([1, 1]);
  expect(reportedIds).toEqual(['A1', 'A2', 'B1']);
});

test('a part is blocked, and never starts, if its prerequisite earns no point', async () => {
  const { parts, finishScenario } = startGrading();
  expect(await finishScenario('A1', 'failed')).toEqual(['A1', 'A2']);
  expect(await finishScenario('A2', 'undecided')).toEqual(['A1', 'A2']);
  expect((await parts)[1]).toMatchObject({ verdict: 'blocked', blockedBy: 'A', earned: 0 });
});
