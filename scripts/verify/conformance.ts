/**
 * Checks `lab conform` for false positives: exits with 1 if it rejects the solution of `raft` or a
 * variant in any scenario or hunt. With `--every 5`, each variant gets every fifth scenario.
 * `--mutants` lists instead which planted bugs it catches in the first failing run of their
 * scenarios.
 *
 *     npm run ts -- scripts/verify/conformance.ts [--variant NAME --seed 1 --every 1 --mutants]
 */

import { checkConformance } from '../../cli/runs/conformance.ts';
import { withSession } from '../../grader/grading/replay.ts';
import { runnableScenariosOf } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { planOf } from '../../grader/runners/simulation/run.ts';
import { conformance as raft } from '../../labs/raft/checks/conformance.ts';
import mutants from '../../solutions/raft/mutants.ts';
import variants from '../../solutions/raft/variants.ts';
import { parseArguments, parsePositiveInteger, selectItems } from '../options.ts';

const SOLUTION = { lab: 'raft', submission: solutionFolder('raft') };
/** As many seeds as `lab test` runs. */
const MUTANT_SEEDS = 5;

const { values: options } = parseArguments('ts -- scripts/verify/conformance.ts', {
  variant: { type: 'string' },
  seed: { type: 'string', default: '1' },
  every: { type: 'string', default: '1' },
  mutants: { type: 'boolean' },
});

async function checkCorrectPrograms(): Promise<void> {
  const programs = [{ name: 'reference', edit: [] }, ...variants];
  const selected = selectItems('variant', programs, 'name', options.variant);
  const stride = parsePositiveInteger('every', options.every);
  const total = { runs: 0, steps: 0, falsePositives: 0 };
  for (const [i, { name, edit }] of programs.entries()) {
    if (!selected.some((program) => program.name === name)) continue;
    const seed = parsePositiveInteger('seed', options.seed) + i;
    await withSession({ ...SOLUTION, edits: edit }, async (session, lab) => {
      for (const scenario of runnableScenariosOf(lab).filter(
        (_, index) => (index + seed) % stride === 0,
      )) {
        const plan = planOf(lab, scenario, seed);
        const { steps, deviation } = checkConformance(
          raft,
          await session.run(scenario, seed, { plan, keepTrace: true }),
        );
        total.runs++;
        total.steps += steps;
        if (deviation === undefined) continue;
        total.falsePositives++;
        console.log(`✗ ${name} ${scenario.id} seed ${seed}: ${deviation.evidence}`);
      }
    });
  }
  console.log(`${total.runs} runs, ${total.steps} steps, ${total.falsePositives} false positives`);
  if (total.falsePositives > 0 || total.steps === 0) process.exitCode = 1;
}

async function checkMutants(): Promise<void> {
  let caughtCount = 0;
  for (const { name, edit, killedBy } of mutants) {
    const deviationText = await withSession({ ...SOLUTION, edits: edit }, async (session, lab) => {
      const scenario = runnableScenariosOf(lab).find(({ id }) => id === killedBy);
      for (let seed = 1; scenario !== undefined && seed <= MUTANT_SEEDS; seed++) {
        const run = await session.run(scenario, seed, { keepTrace: true });
        const { deviation } = checkConformance(raft, run);
        if (deviation !== undefined) return `seed ${seed}: ${deviation.evidence}`;
        if (run.result.verdict === 'failed') break;
      }
      return undefined;
    });
    if (deviationText !== undefined) caughtCount++;
    console.log(
      `${deviationText === undefined ? '·' : '✓'} ${name} ${killedBy} ${deviationText ?? ''}`.trimEnd(),
    );
  }
  console.log(`${caughtCount} of ${mutants.length} caught`);
}

await (options.mutants ? checkMutants() : checkCorrectPrograms());
