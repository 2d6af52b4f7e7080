/** The deep checks of a simulated lab: no correct program fails, and no wrong one passes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ProgressLine } from '../../cli/terminal/progress.ts';
import { alternativesOf } from '../../grader/authoring/alternatives.ts';
import { runTasks } from '../../grader/authoring/bulk-runs.ts';
import { checkSoundness, describeFailure, REFERENCE } from '../../grader/authoring/soundness.ts';
import { huntInPrograms } from '../../grader/authoring/soundness-hunt.ts';
import type { CatalogEntry } from '../../grader/lab/catalog.ts';
import {
  runnableScenariosOf,
  type SimulatedLab,
  scenariosOf,
  seedCounts,
} from '../../grader/lab/lab.ts';
import type { Mutant, Variant } from '../../grader/lab/mutant.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { hasQuestions } from '../../grader/questions/sheet.ts';
import type { Verdict } from '../../grader/results/report.ts';
import { plural } from '../../grader/results/text.ts';
import { selectItems } from '../options.ts';
import { type Check, type CheckOptions, commandCheck } from './check.ts';
import { quizCheck } from './quiz.ts';

const FRESH_SEEDS = { reference: 10, variant: 2 };
const HUNT_CPU_MS = 30_000;
const SEED_SETS = 20;
const KILL_RATE_MIN = 0.95;

export function simulatedChecks(lab: SimulatedLab, entry: CatalogEntry): Check[] {
  const { slug } = lab;
  const alternatives = async () => alternativesOf(slug, await entry.variants());
  const mutation = commandCheck(
    `${slug}:mutation`,
    'each mechanical mutant is killed or explained',
    `node bin/lab.mjs check ${slug} --mutate`,
  );
  const hunts: Check = {
    name: `${slug}:hunts`,
    claim: 'the hunts find nothing in a whole solution',
    lane: 'cpu',
    takes: ['first-seed', 'program'],
    run: async (options) => hunt(lab, [REFERENCE, ...(await alternatives())], options),
  };
  return [
    ...(existsSync(join(solutionFolder(slug), 'survivors.txt')) ? [mutation] : []),
    {
      name: `${slug}:variants`,
      claim: 'no correct program fails on fresh seeds',
      lane: 'cpu',
      takes: ['first-seed', 'seeds', 'scenario', 'program'],
      run: async (options) => runCorrect(lab, [REFERENCE, ...(await entry.variants())], options),
    },
    ...(lab.hunts === undefined ? [] : [hunts]),
    ...(hasQuestions(lab) ? [quizCheck(lab)] : []),
    {
      name: `${slug}:independent`,
      claim: 'the independent solutions pass seed 1',
      lane: 'cpu',
      isOnRequest: true,
      run: async () => runCorrect(lab, await alternatives(), { 'first-seed': 1, seeds: 1 }),
    },
    {
      name: `${slug}:seed-sets`,
      claim: 'other sets of seeds kill each planted bug, too',
      lane: 'cpu',
      isOnRequest: true,
      takes: ['first-seed', 'program'],
      run: async (options) => killWithSeedSets(lab, await entry.mutants(), options),
    },
  ];
}

/** Runs correct programs in every scenario and hunt. Only an exemption excuses a failure. */
async function runCorrect(
  lab: SimulatedLab,
  correctPrograms: readonly Variant[],
  options: CheckOptions,
): Promise<Verdict> {
  const programs = selectItems('program', correctPrograms, 'name', options.program);
  const progress = new ProgressLine();
  const { runs, falsePositives } = await checkSoundness({
    lab,
    scenarios: selectItems('scenario', runnableScenariosOf(lab), 'id', options.scenario),
    programs: programs.map((program) => ({
      program,
      seeds: options.seeds ?? FRESH_SEEDS[program === REFERENCE ? 'reference' : 'variant'],
    })),
    firstSeed: options['first-seed'],
    onProgress: (counts) => progress.update({ type: 'seeds', ...counts }),
    onFailure(failure) {
      progress.clear();
      console.log(`${failure.exemption === undefined ? '✗' : '·'} ${describeFailure(failure)}`);
    },
  });
  progress.clear();
  const counts = [plural(programs.length, 'correct program'), plural(runs, 'run')];
  console.log([...counts, plural(falsePositives.length, 'false alarm')].join(', '));
  return runs > 0 && falsePositives.length === 0 ? 'passed' : 'failed';
}

async function hunt(
  lab: SimulatedLab,
  programs: readonly Variant[],
  options: CheckOptions,
): Promise<Verdict> {
  let verdict: Verdict = 'passed';
  await huntInPrograms({
    lab,
    programs: selectItems('program', programs, 'name', options.program),
    cpuMs: HUNT_CPU_MS,
    firstSeed: options['first-seed'],
    onProgramDone({ program, seeds, falsePositives }) {
      if (falsePositives.length === 0) console.log(`✓ ${program} passes ${plural(seeds, 'run')}`);
      for (const failure of falsePositives) {
        verdict = 'failed';
        const [{ seed }] = failure.failedSeeds;
        const run = `--program ${program} --scenario ${failure.scenario} --first-seed ${seed}`;
        console.log(`✗ ${describeFailure(failure)}`);
        console.log(`  npm run verify -- ${lab.slug}:variants ${run} --seeds 1`);
      }
    },
  });
  return verdict;
}

/** Grades each mutant on the scenario that it names, with disjoint sets of `lab grade`'s size. */
async function killWithSeedSets(
  lab: SimulatedLab,
  allMutants: readonly Mutant[],
  options: CheckOptions,
): Promise<Verdict> {
  const killable = allMutants.filter(({ equivalent }) => equivalent === undefined);
  const mutants = selectItems('program', killable, 'name', options.program);
  const tasks = mutants.flatMap((mutant) =>
    selectItems('scenario', scenariosOf(lab), 'id', mutant.killedBy).flatMap((scenario) => {
      const seeds = seedCounts(lab, scenario).grade;
      return Array.from({ length: SEED_SETS }, (_, set) => ({
        lab: lab.slug,
        edit: mutant.edit,
        scenarios: [{ id: scenario.id, seeds, firstSeed: options['first-seed'] + set * seeds }],
        stopAtFailure: true,
        mutant,
      }));
    }),
  );
  const killed: Mutant[] = [];
  const progress = new ProgressLine();
  let done = 0;
  await runTasks(tasks, ({ mutant }, [outcome]) => {
    if (outcome?.failures[0]?.verdict === 'failed') killed.push(mutant);
    progress.update({ type: 'seeds', done: ++done, total: tasks.length });
  });
  progress.clear();
  let verdict: Verdict = 'passed';
  for (const mutant of mutants) {
    const kills = killed.filter((other) => other === mutant).length;
    const isReliable = kills >= KILL_RATE_MIN * SEED_SETS;
    const outcome = `${mutant.killedBy} kills ${mutant.name} with ${kills} of ${SEED_SETS} sets`;
    console.log(`${isReliable ? '✓' : '✗'} ${outcome}`);
    if (!isReliable) verdict = 'failed';
  }
  return verdict;
}
