/**
 * Tests `lab steer` on the course's labs: it finds the bug of Raft's Figure 8, and fails no correct
 * program.
 */
import { describe, expect, onTestFinished, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { asSimulated, isSimulated, type SimulatedLab } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { SteeringScript } from '../../grader/lab/steering-script.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import { SeededRandom } from '../../grader/sim/prng.ts';
import { historyOf } from '../../grader/steering/history.ts';
import { replayToPosition, takeStep } from '../../grader/steering/navigation.ts';
import { savedScenario } from '../../grader/steering/saved-scenario.ts';
import { setupsOf } from '../../grader/steering/setups.ts';
import { steer } from '../../grader/steering/steer.ts';
import { drawStep, FIGURE_8 } from '../../grader/testing/steering.ts';

const LONG = { tags: ['long'], timeout: 600_000 };
const WALK_STEPS = 12;

type Edits = Mutant['edit'];

function openReference(lab: SimulatedLab, edits: Edits = []) {
  const uses = Object.fromEntries((lab.uses ?? []).map((slug) => [slug, solutionFolder(slug)]));
  return openSession(lab, solutionFolder(lab.slug), { uses, edits });
}

describe('Figure 8, saved as a scenario', LONG, () => {
  const raft = course.find(({ slug }) => slug === 'raft');

  async function runFigure8(edits: Edits, seed = 1) {
    const lab = asSimulated(await loadLab('raft'));
    const basedOn = setupsOf(lab).find(({ part }) => part === 'C')?.scenario.id ?? '';
    const scenario = savedScenario(lab, basedOn, { title: '', basedOn, nodes: 5, steps: FIGURE_8 });
    const session = await openReference(lab, edits);
    return (await session.run(scenario, seed).finally(() => session.close())).result;
  }

  test.each([1, 2, 3])(
    'passes on the reference, and catches the bug, with seed %i',
    async (seed) => {
      expect(FIGURE_8.length).toBeLessThanOrEqual(25);
      expect((await runFigure8([], seed)).verdict).toBe('passed');
      const mutant = (await raft?.mutants())?.find(
        ({ name }) => name === 'commits-old-term-entries',
      );
      const { finding } = await runFigure8(mutant?.edit ?? [], seed);
      expect(finding?.ruleId).toBe('old-term-committed');
    },
  );

  test('accuses no variant, and is undecided only where a step is impossible', async () => {
    const undecidedReasons: Record<string, string | undefined> = {};
    for (const { name, edit } of (await raft?.variants()) ?? []) {
      const { verdict, finding, undecided } = await runFigure8(edit);
      expect(finding, name).toBeUndefined();
      if (verdict !== 'passed') undecidedReasons[name] = undecided;
    }
    expect(undecidedReasons).toMatchInlineSnapshot(`
      {
        "batches-for-5-ms": "step 15 (n5 is elected by n2, n4) cannot be done: it has not happened after 10.000 s of trying",
        "one-call-at-a-time": "step 12 (n1 exchanges only a heartbeat with n2) cannot be done: it has not happened after 10.000 s of trying",
        "one-call-no-pre-vote": "step 12 (n1 exchanges only a heartbeat with n2) cannot be done: it has not happened after 10.000 s of trying",
      }
    `);
  });
});

const steerableLabs = (await Promise.all(course.map(({ load }) => load())))
  .filter(isSimulated)
  .filter((lab) => setupsOf(lab).length > 0);

describe('random steps never accuse the reference', LONG, () => {
  test.for(steerableLabs)('$slug', async (lab) => {
    const session = await openReference(lab);
    onTestFinished(() => session.close());
    const play = (script: SteeringScript) => steer(session, script, [lab]);
    const scripts: SteeringScript[] = setupsOf(lab).map(({ scenario, sizes }) => ({
      basedOn: scenario.id,
      nodes: sizes[0],
      steps: [],
    }));
    const midRunScript = { basedOn: scripts.at(-1)?.basedOn ?? '', from: { atMs: 300 }, steps: [] };
    for (const [i, script] of [...scripts, midRunScript].entries()) {
      const rng = new SeededRandom(i);
      let state = await replayToPosition(play, script, historyOf([]));
      for (let count = 0; count < WALK_STEPS; count++)
        state = await takeStep(play, state, drawStep(state.frame.view, rng));
      const { view } = (await takeStep(play, state, { do: 'finish' })).frame;
      expect(view.outcome, JSON.stringify(view.script)).toEqual({ kind: 'passed' });
      expect(view.startedStepCount).toBeGreaterThan(2);
    }
  });
});
