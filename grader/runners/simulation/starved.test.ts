/** A run that is starved of CPU must not be reported as an endless loop. */
import { expect, test } from 'vitest';
import { emptyLab, scenarioOf } from '../../testing/run.ts';
import { runScenario } from './run.ts';

const TIMEOUT_MS = 1000;

/** Runs a scenario with this script and no nodes. */
const runOf = (run: () => void) =>
  runScenario({
    lab: emptyLab(),
    scenario: scenarioOf({ run, nodes: 0 }),
    seed: 1,
    realms: [],
    locate: () => undefined,
    timeoutMs: TIMEOUT_MS,
  }).result;

test('a run that is starved of CPU is undecided', () => {
  const never = new Int32Array(new SharedArrayBuffer(4));
  const { verdict, undecided } = runOf(() => {
    Atomics.wait(never, 0, 0, 3 * TIMEOUT_MS);
  });
  expect([verdict, undecided]).toEqual(['undecided', expect.stringContaining('too busy')]);
});

test('a run that is busy until the limit fails, once it has had enough CPU time', () => {
  const busy = () =>
    runOf(() => {
      for (;;);
    });
  let result = busy();
  while (result.verdict === 'undecided') result = busy();
  expect([result.verdict, result.finding?.ruleId]).toEqual(['failed', 'endless-loop']);
}, 60_000);
