/**
 * Backward compatibility: a lab written against commit 6739a97 still compiles, and its solution
 * passes.
 */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ROOT } from '../os/paths.ts';
import { openSession } from '../runners/simulation/open.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import lab from '../testdata/kv-server-6739a97/lab.ts';
import { scenariosOf } from './lab.ts';
import type { Scenario } from './scenario.ts';

async function openSolution(
  edits: readonly { file: string; find: string; replace: string }[] = [],
) {
  const folder = join(ROOT, 'grader', 'testdata', 'kv-server-6739a97', 'solution');
  return openSession(lab, folder, { edits });
}

let session: SimulationSession | undefined;
beforeAll(async () => {
  session = await openSolution();
});
afterAll(() => session?.close());

test.each(scenariosOf<Scenario>(lab))('its solution passes $id: $title', async (scenario) => {
  expect((await session?.run(scenario, 1))?.result.verdict).toBe('passed');
});

test('its random scenario finds a bug, under the same rule id as before', async () => {
  const find =
    "if (entry !== undefined && entry.version !== version) return { ok: false, error: 'version' };";
  const mutantSession = await openSolution([{ file: 'server.ts', find, replace: '' }]);
  const [, , randomScenario] = scenariosOf<Scenario>(lab);
  const { finding } = (await mutantSession.run(randomScenario as Scenario, 1)).result;
  mutantSession.close();
  expect(finding?.ruleId).toBe('linearizability');
});
