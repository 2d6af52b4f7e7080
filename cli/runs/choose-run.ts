/**
 * Resolves command-line arguments to one run: the student's code, the reference or a mutant; the
 * seed; and the full or shrunk plan.
 */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { grade, gradeSeed } from '../../grader/grading/grade.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import {
  type Replay,
  type ReplayOptions,
  replay,
  type SubmissionSessionOptions,
} from '../../grader/grading/replay.ts';
import { type CatalogEntry, course, isMutantInstalled } from '../../grader/lab/catalog.ts';
import {
  findScenario as findSimulatedScenario,
  type Lab,
  type SimulatedLab,
} from '../../grader/lab/lab.ts';
import { entryFilesOf, languageOf } from '../../grader/lab/language.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { AnyScenario, Scenario } from '../../grader/lab/scenario.ts';
import { describeShrinking } from '../../grader/report/terminal.ts';
import type { Step } from '../../grader/results/report.ts';
import { GRADER_FAILED } from '../../grader/results/report.ts';
import { isShorter } from '../../grader/runners/simulation/shrink.ts';
import type { ValuesOf } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import {
  PROGRAM_OPTION,
  programFlag,
  programOptions,
  requireOffered,
} from '../workspace/language.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { requireSolution } from '../workspace/root.ts';
import {
  findLab,
  isScenarioId,
  referenceFoldersOf,
  requireScenario,
  requireSimulation,
  resolveLab,
  resolveReferences,
  scenarioOrHunt,
} from '../workspace/select.ts';
import { readState } from '../workspace/state.ts';
import { findWorkspace, requireWorkFolder } from '../workspace/workspace.ts';
import {
  loadSavedFailure,
  readSavedFailure,
  resolvePlan,
  type SavedFailure,
} from './failure-files.ts';
import { ObsoleteFailureError } from './obsolete-failure.ts';

/** The options that select a run. */
export const RUN_OPTIONS = {
  seed: {
    type: 'count',
    value: 'seed',
    min: 0,
    help: 'the seed of the run (default: the one that failed last)',
  },
  solution: { type: 'flag', help: 'run the reference solution instead of your work' },
  submission: {
    type: 'text',
    value: 'folder',
    help: 'run the code in this folder instead of your work',
  },
  mutant: {
    type: 'text',
    value: 'name',
    help: 'run the reference solution with this planted bug',
  },
  program: PROGRAM_OPTION,
} as const;

export interface RunChoice extends ValuesOf<typeof RUN_OPTIONS> {
  readonly shrunk?: boolean;
  /** Replays this saved failure. */
  readonly savedFailure?: SavedFailure | undefined;
}

type RunOptions = ReplayOptions & Pick<GradeOptions, 'edits'>;

export interface ChosenRun {
  readonly lab: SimulatedLab;
  readonly scenario: Scenario;
  readonly options: RunOptions;
  /** The plan to run instead of the generated one, and a description of what it leaves out. */
  readonly shrunk?: { readonly plan: readonly Step[]; readonly description: string };
  /** The file that the plan comes from. */
  readonly savedFailure?: SavedFailure | undefined;
  /** The program is the one in the student's work folder. */
  readonly isOwnWork: boolean;
  /** The command that replays this run. */
  readonly command: string;
}

/** @throws {UsageError} for a lab, scenario or mutant that does not exist */
export async function chooseRun(slug: string, id: string, choice: RunChoice): Promise<ChosenRun> {
  if (choice.savedFailure && !course.some((entry) => entry.slug === slug))
    throw new ObsoleteFailureError(choice.savedFailure, undefined);
  const entry = findLab(slug);
  const root = findWorkspace();
  const { lab: anyLab, ownScenarios } = await addOwnScenarios(root, await entry.load());
  const { id: scenarioId } = requireRunnable(root, anyLab, id, choice.savedFailure);
  const lab = requireSimulation(anyLab, () => notReplayableError(anyLab, scenarioId, choice.seed));
  const scenario = findSimulatedScenario(lab, scenarioId) as Scenario;
  const program = { ...(await chooseProgram(root, lab, choice)), ownScenarios };
  const isOwnWork =
    (choice.mutant ?? choice.submission ?? choice.program) === undefined && !choice.solution;
  if (isOwnWork) requireOffered(root, lab, [scenarioId]);
  const seed =
    choice.savedFailure?.seed ??
    choice.seed ??
    scenario.script?.seed ??
    (choice.mutant
      ? await firstFailingSeed(program, scenario.id)
      : lastFailingSeed(root, slug, scenario.id));
  const options: RunOptions = { ...program, scenario: scenario.id, seed };
  const flags = [
    ...(choice.shrunk ? ['--shrunk'] : []),
    ...(choice.solution ? ['--solution'] : []),
    ...(choice.submission === undefined ? [] : ['--submission', JSON.stringify(choice.submission)]),
    ...(choice.mutant === undefined ? [] : ['--mutant', choice.mutant]),
    ...(choice.program === undefined ? [] : [programFlag(choice.program)]),
  ];
  const command = ['replay', slug, scenario.id, '--seed', options.seed, ...flags].join(' ');
  const storedFailure =
    choice.savedFailure ??
    (choice.shrunk && isOwnWork ? loadSavedFailure(root, slug, scenario.id) : undefined);
  const savedFailure = storedFailure?.seed === options.seed ? storedFailure : undefined;
  const shrunk = savedFailure
    ? {
        plan: resolvePlan(savedFailure, lab),
        description: `the saved run that broke this rule: ${savedFailure.rule}`,
      }
    : choice.shrunk
      ? await shrink(lab, scenario, options)
      : undefined;
  return { lab, scenario, options, command, shrunk, savedFailure, isOwnWork };
}

/**
 * Finds a scenario or a hunt by an id that may come from a saved failure.
 * @throws {ObsoleteFailureError} if it is gone, but a failure of it is known
 */
export function requireRunnable(
  root: string,
  lab: Lab,
  id: string,
  file?: SavedFailure,
): AnyScenario {
  const scenario = id.toUpperCase();
  if (scenarioOrHunt(lab, scenario) === undefined) {
    const failing = readState(root).labs[lab.slug]?.failing?.[scenario];
    const failure =
      file ??
      loadSavedFailure(root, lab.slug, scenario) ??
      (failing && { lab: lab.slug, scenario, ruleId: '', ...failing });
    if (failure) throw new ObsoleteFailureError(failure, lab);
  }
  return requireScenario(lab, id);
}

/** The student's code, the reference or a mutant. @throws {UsageError} if it does not exist */
export async function chooseProgram(
  root: string,
  lab: SimulatedLab,
  choice: Pick<RunChoice, 'solution' | 'mutant' | 'submission' | 'program'>,
): Promise<Omit<SubmissionSessionOptions, 'debugging'>> {
  const { slug } = lab;
  if (choice.program !== undefined) return { lab: slug, ...programOptions(lab, choice.program) };
  const mutant =
    choice.mutant === undefined ? undefined : await requireMutant(findLab(slug), choice.mutant);
  const isReference = mutant !== undefined || choice.solution === true;
  const overrideFolder = isReference
    ? requireSolution(slug)
    : submissionFolder(lab, choice.submission);
  return {
    lab: slug,
    submission: overrideFolder ?? requireWorkFolder(root, lab),
    uses: overrideFolder ? referenceFoldersOf(lab) : resolveReferences(root, lab),
    ...(mutant === undefined ? {} : { edits: mutant.edit }),
  };
}

/** @throws {UsageError} if the folder of `--submission` does not hold this lab */
function submissionFolder(lab: SimulatedLab, path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  if (languageOf(lab, path) !== undefined) return resolve(path);
  const problem = `--submission ${JSON.stringify(path)} has no ${entryFilesOf(lab).join(' or ')}`;
  throw new UsageError({ problem, advice: 'give the folder with the files of the lab' });
}

/**
 * Resolves the arguments of `lab replay` or `lab view`. The lab defaults to the one that was worked
 * on last, and the scenario to the one that failed last. A file of a saved failure names both.
 */
export async function resolveLabAndScenario(
  firstArg?: string,
  secondArg?: string,
): Promise<{ slug: string; id: string; savedFailure?: SavedFailure }> {
  if (firstArg !== undefined && /\.json$/i.test(firstArg)) {
    const savedFailure = readSavedFailure(firstArg);
    return { slug: savedFailure.lab, id: savedFailure.scenario, savedFailure };
  }
  const isScenario = secondArg === undefined && isScenarioId(firstArg);
  const root = findWorkspace();
  const { slug } = await resolveLab(root, isScenario ? undefined : firstArg);
  const id =
    (isScenario ? firstArg : secondArg) ?? readState(root).labs[slug]?.lastFailure?.scenario;
  if (id !== undefined) return { slug, id };
  const problem = `no scenario of ${slug} failed in the last test, so it is not clear which run you mean`;
  throw new UsageError({ problem, advice: `add a scenario, such as A1, or run: lab test ${slug}` });
}

/**
 * @throws {SubmissionBuildError} when it does not build
 * @throws {ObsoleteFailureError} when a saved plan has a step or a node that is no longer known
 */
export async function replayChosenRun(
  run: Pick<ChosenRun, 'lab' | 'options' | 'shrunk' | 'savedFailure'>,
): Promise<Replay> {
  const { lab, options, shrunk, savedFailure } = run;
  const replayed = await replay({ ...options, ...(shrunk ? { plan: shrunk.plan } : {}) });
  const { undecided } = replayed.result;
  if (savedFailure === undefined || !undecided?.startsWith(GRADER_FAILED)) return replayed;
  const [, cause = undecided] = /Error: (.*?)(?:; there are.*)?$/m.exec(undecided) ?? [];
  const reason = `${savedFailure.scenario} has changed, and its plan no longer fits (${cause})`;
  throw new ObsoleteFailureError(savedFailure, lab, reason);
}

/** Runs on real servers are not deterministic, so they cannot be replayed. */
function notReplayableError(
  { slug }: Pick<SimulatedLab, 'slug'>,
  scenario: string,
  seed = 1,
): UsageError {
  const recordPath = join('.lab', 'servers', `${slug}-${scenario}-${seed}`);
  const recordNote = existsSync(recordPath) ? `; its record is in ${recordPath}` : '';
  return new UsageError({
    problem: `${slug} runs on real servers, and a run on them cannot be replayed${recordNote}`,
    advice: `lab up ${slug} ${scenario} --seed ${seed}   boots the same broken cluster, to work on by hand`,
  });
}

/** The seed with which this scenario failed last, or else seed 1. */
function lastFailingSeed(root: string, slug: string, scenario: string): number {
  return readState(root).labs[slug]?.failing?.[scenario]?.seed ?? 1;
}

/** The first seed of `lab test` with which a program fails, or else seed 1. */
async function firstFailingSeed(
  program: SubmissionSessionOptions,
  scenario: string,
): Promise<number> {
  const report = await grade({
    ...program,
    only: [scenario],
    seeds: { mode: 'test' },
    shrinkBudget: 0,
  });
  return report.parts[0]?.scenarios[0]?.firstBad?.seed ?? 1;
}

async function requireMutant(entry: CatalogEntry, name: string): Promise<Mutant> {
  const mutants = await entry.mutants();
  const mutant = mutants.find((m) => m.name === name);
  if (mutant && !isMutantInstalled(entry.slug, mutant)) {
    const problem = `${name} is a bug in an alternative solution, which is not installed`;
    throw new UsageError({ problem, advice: 'run this in a clone of the repository' });
  }
  if (mutant) return mutant;
  const problem = `${entry.slug} has no mutant ${JSON.stringify(name)}`;
  const allowed = mutants.map((m) => m.name);
  throw new UsageError({ problem, value: name, allowed, advice: 'give one of these names' });
}

/**
 * Shrinks a run that has no saved failure. Shrinking is deterministic, so the plan is
 * reproducible.
 */
async function shrink(
  lab: SimulatedLab,
  scenario: Scenario,
  options: RunOptions,
): Promise<ChosenRun['shrunk']> {
  const shrunk = (await gradeSeed(lab, { scenario, seed: options.seed }, options))?.shrunk;
  if (shrunk === undefined || !isShorter(shrunk)) return undefined;
  return { plan: shrunk.plan, description: describeShrinking(shrunk) };
}

/** The files of a replayed program, without those of a reference that stands in for another lab. */
export function shownSourcesOf(run: ChosenRun, { sources = {} }: Replay): Record<string, string> {
  const references = Object.keys(run.options.uses ?? {}).map((slug) => `../${slug}/`);
  const isShown = (file: string) => !references.some((folder) => file.startsWith(folder));
  return Object.fromEntries(Object.entries(sources).filter(([file]) => isShown(file)));
}
