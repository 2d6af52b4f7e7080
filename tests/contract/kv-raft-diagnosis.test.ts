/** A diagnosis must not blame a correct step, and one bug must get one cause in every scenario. */
import { expect, test } from 'vitest';
import { replay } from '../../grader/grading/replay.ts';
import { findScenario } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import { firstWrongStep } from '../../labs/kit/store-causes.ts';
import { storeTraceOf } from '../../labs/kv-raft/feedback/diagnosis.ts';
import lab from '../../labs/kv-raft/lab.ts';
import mutants from '../../solutions/kv-raft/mutants.ts';
import variants from '../../solutions/kv-raft/variants.ts';
import { LONG } from './options.ts';

/** Runs the first seed of each scenario on the reference with the edits of these programs. */
async function runScenarios(names: readonly string[], ids: readonly string[]) {
  const programs = [...variants, ...mutants];
  const edits = names.flatMap(
    (name) => programs.find((program) => program.name === name)?.edit ?? [],
  );
  const session = await openSession(lab, solutionFolder(lab.slug), { edits });
  const runs = [];
  for (const scenario of ids.flatMap((id) => findScenario(lab, id) ?? []))
    runs.push(await session.run(scenario, 1, { keepTrace: true }));
  session.close();
  expect(runs).toHaveLength(ids.length);
  return runs;
}

const STORE_VARIANTS = variants.map(({ name }) => name).filter((name) => !name.startsWith('on-'));

test.for(STORE_VARIANTS)('kv-raft: %s takes no wrong step', LONG, async (name) => {
  for (const run of await runScenarios([name], ['A8', 'A9', 'B7', 'B12', 'B13', 'B16', 'C7'])) {
    const store = storeTraceOf(run);
    expect(store.entries.length).toBeGreaterThan(0);
    expect(firstWrongStep(store, store.calls)?.hint).toBeUndefined();
  }
});

test.for([
  [['no-dedup'], ['B1', 'B2', 'B5', 'B6', 'C7'], 'recognise repetitions at all'],
  [
    ['no-dedup', 'commands-as-lists'],
    ['B1', 'B2', 'B5', 'B6', 'C7'],
    'recognise repetitions at all',
  ],
  [['leader-reads-alone'], ['A5', 'A9', 'D4', 'D7'], 'no majority had confirmed'],
  [['waits-for-index-only'], ['B4', 'B13'], 'said ok when it applied other entries'],
] as const)('kv-raft: %s gets one cause in %s', LONG, async ([names, ids, cause]) => {
  for (const { result } of await runScenarios(names, ids))
    expect(result.finding?.lookAt).toContain(cause);
});

test('kv-raft: a get that resolves to undefined breaks the contract', LONG, async () => {
  const edits = [{ file: 'client.ts', find: ".value ?? ''", replace: '.missing' }];
  const options = { lab: lab.slug, submission: solutionFolder(lab.slug), edits };
  const { result } = await replay({ ...options, scenario: 'A1', seed: 1 });
  expect(result.finding).toMatchObject({ kind: 'contract', ruleId: 'unknown-result' });
});
