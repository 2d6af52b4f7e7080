import { expect, test } from 'vitest';
import { nodeSource, openSession, scenarioOf } from '../testing/run.ts';
import { type Actions, definePlan, type StepOf } from './plan.ts';
import type { Scenario } from './scenario.ts';

const actions = {
  say: (cluster, { text }: { text: string; loud?: boolean }) => cluster.note(text),
  rest: (cluster) => cluster.run(10),
} satisfies Actions;

type LabStep = StepOf<typeof actions>;

test('the compiler refuses a step that is misspelt, a fault as well as an action of the lab', () => {
  const valid: readonly LabStep[] = [
    { atMs: 0, do: 'crash', node: 'n1' },
    { atMs: 0, do: 'say', text: 'hello' },
    { atMs: 0, do: 'rest' },
  ];
  const invalid: readonly LabStep[] = [
    // @ts-expect-error: no such step
    { atMs: 0, do: 'crahs', node: 'n1' },
    // @ts-expect-error: no such argument of a fault
    { atMs: 0, do: 'network', profile: { dropChanse: 1 } },
    // @ts-expect-error: an argument is missing
    { atMs: 0, do: 'jumpClock', node: 'n1' },
    // @ts-expect-error: an argument of another fault
    { atMs: 0, do: 'crash', node: 'n1', ms: 5 },
    // @ts-expect-error: no such argument of the lab's own
    { atMs: 0, do: 'say', text: 'hello', lowd: true },
    // @ts-expect-error: another type
    { atMs: 0, do: 'say', text: 7 },
    // @ts-expect-error: the time is missing
    { do: 'rest' },
  ];
  expect([valid.length, invalid.length]).toEqual([3, 7]);
  definePlan(actions, (rng) => [
    { atMs: rng.int(0, 9), do: 'say', text: 'hello' },
    // @ts-expect-error: no such step
    { atMs: 0, do: 'sya', text: 'hello' },
  ]);
  // @ts-expect-error: the step belongs to other actions
  definePlan({}, () => [{ atMs: 0, do: 'rest' }]);
});

async function undecidedReasonOf(planFields: Pick<Scenario, 'plan' | 'actions'>) {
  const session = await openSession({ files: nodeSource('') });
  try {
    const scenario = { ...scenarioOf({ run: (cluster) => cluster.run(10) }), ...planFields };
    return (await session.run(scenario, 1)).result.undecided?.split('\n')[0];
  } finally {
    session.close();
  }
}

test('an invalid generated step is reported with its position and the allowed values', async () => {
  const invalid = { atMs: 800, do: 'network', profile: { dropChance: 5 } } as const;
  const valid = { atMs: 900, do: 'rest' } as const;
  expect(
    await undecidedReasonOf(definePlan(actions, () => [valid, invalid])),
  ).toMatchInlineSnapshot(
    `"the grader failed at step 2 of the plan, {"atMs":800,"do":"network","profile":{"dropChance":5}}: Error: network: profile.dropChance is 5; allowed: from 0 to 1"`,
  );
  const unknownStep = { atMs: 0, do: 'crahs', node: 'n1' } as unknown as LabStep;
  expect(await undecidedReasonOf(definePlan(actions, () => [unknownStep]))).toMatchInlineSnapshot(
    `"the grader failed at step 1 of the plan, {"atMs":0,"do":"crahs","node":"n1"}: Error: there is no step "crahs"; there are: say, rest, crash, restart, crashAt, onCrash, wipe, pause, resume, partition, isolate, cut, mend, heal, network, reorder, disk, failNextFsync, failFsyncs, limitDisk, flipBit, jumpClock, clockRate, cpu, absent, off, calm"`,
  );
});
