/** Rare runs in which a correct store must pass, and which the seeds of `npm run ci` do not reach. */
import { expect, test } from 'vitest';
import { findScenario } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import lab from '../../labs/kv-raft/lab.ts';
import variants from '../../solutions/kv-raft/variants.ts';

test('kv-raft: D3 passes when a follower is elected while it is stalled', async () => {
  const edits = variants.find(({ name }) => name === 'on-state-in-one-file')?.edit ?? [];
  const session = await openSession(lab, solutionFolder(lab.slug), { edits });
  const { result, trace } = await session.run(findScenario(lab, 'D3')!, 17, { keepTrace: true });
  session.close();
  const firstCrash = trace.findIndex(({ kind }) => kind === 'crash');
  const elections = trace.slice(0, firstCrash).filter(({ details }) => details.role === 'leader');
  expect(result.verdict).toBe('passed');
  expect(new Set(elections.map(({ node }) => node)).size).toBeGreaterThan(1);
});
