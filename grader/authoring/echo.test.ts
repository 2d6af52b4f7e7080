/** The example of docs/authors/first-lab.md does what the page says. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../os/paths.ts';
import { openSession } from '../runners/simulation/open.ts';
import lab from '../testdata/echo/lab.ts';
import mutants from '../testdata/echo/solution/mutants.ts';

const folder = join(ROOT, 'grader', 'testdata', 'echo');

test.each([
  ['the solution passes', 'solution', [], 'passed'],
  ['the skeleton fails', 'skeleton', [], 'failed'],
  ['the mutant fails', 'solution', mutants[0]?.edit, 'failed'],
] as const)('%s', async (_, submission, edits, verdict) => {
  const session = await openSession(lab, join(folder, submission), { edits });
  const scenario = lab.parts[0]?.scenarios[0];
  if (scenario === undefined) throw new Error('the example has no scenario');
  expect((await session.run(scenario, 1)).result.verdict).toBe(verdict);
  session.close();
});
