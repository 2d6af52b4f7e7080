/** The core steps of `raft` demand the paper, and each thing beyond it has its own hardening step. */
import { expect, test } from 'vitest';
import { bundleWithReferences, runUntilFailure } from '../../grader/authoring/first-failure.ts';
import { seedCounts } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import raft from '../../labs/raft/lab.ts';
import mutants from '../../solutions/raft/mutants.ts';
import variants from '../../solutions/raft/variants.ts';
import { DEEP } from '../e2e/shell.ts';

type Edits = Mutant['edit'];

function editsOf(name: string): Edits {
  const program = [...mutants, ...variants].find((candidate) => candidate.name === name);
  if (program === undefined) throw new Error(`raft has no mutant or variant ${name}`);
  return program.edit;
}

/** What the paper does not ask for, and the steps that a Raft without it fails. */
const OMISSIONS: readonly { edits: Edits; steps: readonly string[] }[] = [
  {
    edits: editsOf('entries-wait-for-the-heartbeat'),
    // After its faults, C23 measures the latency of commits again.
    steps: ['Send a command at once, and only once', 'Stop when fsync fails'],
  },
  { edits: editsOf('one-step-back'), steps: ['Step back a term at a time'] },
  { edits: editsOf('unlimited-messages'), steps: ['Limit the size of a message'] },
  { edits: editsOf('one-save-for-each-change'), steps: ['Keep up with a slow disk'] },
  {
    edits: [{ file: 'raft.ts', find: 'this.#onFailure(error);', replace: 'throw error;' }],
    steps: ['Stop when fsync fails', 'Stop when a snapshot cannot be saved'],
  },
];

const WITHOUT_THE_THESIS = [...editsOf('figure-2-only'), ...editsOf('no-no-op')];

/** The titles of the steps of parts A to D that the edited reference fails. */
async function failedStepsOf(edits: Edits, seeds: 'test' | 'grade'): Promise<string[]> {
  const session = await openBundle(raft, await bundleWithReferences(raft, edits));
  const failedSteps = new Set<string>();
  for (const { steps = [], scenarios } of raft.parts.filter(({ id }) => id !== 'E'))
    for (const step of steps)
      for (const scenario of scenarios.filter(({ id }) => step.scenarios.includes(id))) {
        const result = await runUntilFailure(session, scenario, seedCounts(raft, scenario)[seeds]);
        if (result.verdict !== 'passed') failedSteps.add(step.title);
      }
  session.close();
  return [...failedSteps];
}

async function expectOnlyHardeningFailed(seeds: 'test' | 'grade'): Promise<void> {
  const edits = [...WITHOUT_THE_THESIS, ...OMISSIONS.flatMap((omission) => omission.edits)];
  const expectedSteps = [...new Set(OMISSIONS.flatMap(({ steps }) => steps))];
  expect((await failedStepsOf(edits, seeds)).sort()).toEqual(expectedSteps.sort());
}

test('a Raft of Figures 2 and 13 alone passes every core step of parts A to D', DEEP, () =>
  expectOnlyHardeningFailed('test'),
);

test('it passes them with the seeds of a grading, too', DEEP, () =>
  expectOnlyHardeningFailed('grade'),
);

for (const { edits, steps } of OMISSIONS)
  test(`a Raft that skips "${steps[0]}" fails no step about anything else`, DEEP, async () =>
    expect(await failedStepsOf([...WITHOUT_THE_THESIS, ...edits], 'test')).toEqual(steps),
  );
