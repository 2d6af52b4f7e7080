/**
 * Checks whether a lab is ready for students: the solution passes, the skeleton fails without
 * crashing, each mutant is killed by the scenario that it names, and runs are deterministic.
 * Each problem is reported with what to do about it.
 */

import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { grade } from '../grading/grade.ts';
import type { GradeOptions } from '../grading/options.ts';
import { replay, withSession } from '../grading/replay.ts';
import { seedsOf } from '../grading/scenario.ts';
import { QUESTION_FILE } from '../lab/closing-question.ts';
import { withoutHiddenParts } from '../lab/hidden.ts';
import { parseHints, ruleKey } from '../lab/hints.ts';
import {
  findScenario,
  huntsOf,
  isSimulated,
  type Lab,
  pointsOfPart,
  runnableScenariosOf,
  scenariosOf,
  seedCounts,
} from '../lab/lab.ts';
import type { Mutant, Variant } from '../lab/mutant.ts';
import { hasManyRunsPerSeed } from '../lab/scenario.ts';
import { readText } from '../os/files.ts';
import { courseRootOf, labFolder, solutionFolder, solutionFoldersBySlug } from '../os/paths.ts';
import type { Report, ScenarioResult } from '../results/report.ts';
import { plural } from '../results/text.ts';
import { clauseProblemsOf, envelopeProblemsOf, type Kill } from './clause-coverage.ts';
import { CONTRACT_MARKERS } from './contract-text.ts';
import { handoutProblemsOf } from './handout-form.ts';
import { questionProblemsOf } from './question-form.ts';
import { scaffoldLab } from './scaffold.ts';
import { checkSoundness, describeFailure, REFERENCE } from './soundness.ts';

export interface LabCheckOptions {
  readonly lab: Lab;
  readonly mutants: readonly Mutant[];
  /** Whether `mutants` is complete, which the coverage checks require. @default true */
  readonly hasAllMutants?: boolean;
  readonly variants: readonly Variant[];
  /** The number of seeds per scenario that the solution must pass, if `lab grade` runs fewer. */
  readonly seeds: number;
  readonly onProgress?: (runs: { done: number; total: number }) => void;
  readonly onRequirement?: (requirement: Requirement) => void;
}

/** A requirement on a lab, with the problems that violate it. */
export interface Requirement {
  readonly description: string;
  /** Empty if the lab meets the requirement. */
  readonly problems: readonly string[];
}

/**
 * Runs the checks in sequence, cheap ones first.
 * @throws {SubmissionBuildError} after reporting that the solution of a simulated lab does not
 * build
 */
export async function checkLab(options: LabCheckOptions): Promise<readonly Requirement[]> {
  const requirements: Requirement[] = [];
  const state = { ...options, kills: [] };
  for (const { description, check } of checksOf(options)) {
    const result = { description, problems: await check(state) };
    requirements.push(result);
    options.onRequirement?.(result);
  }
  return requirements;
}

/** The checks that have something to try in this lab. Each description says what is tried. */
export function checksOf(options: LabCheckOptions): { description: string; check: Check }[] {
  const { lab, mutants, variants, hasAllMutants = true } = options;
  const simulatedLab = isSimulated(lab) ? lab : undefined;
  const seedsText = (divisor: number) => plural(Math.ceil(options.seeds / divisor), 'seed');
  const checks: readonly [isDue: unknown, description: string, check: Check][] = [
    [true, 'all files of a lab are there', checkFiles],
    [true, 'points are whole, and sum to 100', checkPoints],
    [existsSync(hintsPathOf(lab)), 'the hints are about scenarios that exist', checkHints],
    [true, 'the handout has a contract, and a section for each part and step', checkHandout],
    [
      existsSync(questionPathOf(lab)),
      'each point of the closing question leads somewhere',
      checkQuestion,
    ],
    [true, describeSolutionSeeds(options), checkSolutionPasses],
    [true, 'the skeleton fails seed 1 of every scenario, with a finding', checkSkeletonFails],
    [simulatedLab, 'seed 1 of each scenario gives the same run twice', checkDeterminism],
    [mutants.length, 'each planted bug is found by the scenario that it names', checkMutantsKilled],
    [hasAllMutants, 'each scenario with faults finds some planted bug', checkScenariosKillMutants],
    [
      simulatedLab?.hunts?.length,
      `no hunt fails the solution in ${seedsText(SEED_DIVISOR.hunts)}`,
      checkHuntsPass,
    ],
    [
      variants.length,
      `no correct variant fails in ${seedsText(SEED_DIVISOR.variants)}`,
      checkVariantsPass,
    ],
    [
      lab.clauses?.length && hasAllMutants,
      'each clause catches a planted bug',
      ({ kills }) => clauseProblemsOf(lab, kills),
    ],
    [lab.clauses, 'the handout states the contract as it is declared', checkContractMarkers],
    [
      simulatedLab?.envelope,
      `each size, fault and input of the envelope is given to a ${simulatedLab?.hunts ? 'hunt' : 'swarm'}`,
      () => envelopeProblemsOf(lab),
    ],
  ];
  return checks.flatMap(([isDue, description, check]) => (isDue ? { description, check } : []));
}

/**
 * The files that still contain placeholder sentences from `lab new`, each with one such sentence.
 */
export function findTemplatePlaceholders({ slug }: Lab): readonly string[] {
  return [...scaffoldLab(slug, { isInCourse: true })].flatMap(([name, example]) => {
    if (!/\/lab\.ts$|\.md$/.test(name)) return [];
    const text = readOrEmpty(join(courseRootOf(slug), name));
    const sentences = example.split('\n').filter((line) => /^[/A-Z].*[.?]( \*\/)?$/.test(line));
    const placeholder = sentences.find((line) => text.includes(line));
    return placeholder === undefined ? [] : [`${name}: ${placeholder}`];
  });
}

/**
 * CPU time of all scenarios of the solution with the seeds of `lab test`; undefined unless the lab
 * is simulated.
 */
export async function measureTestCpuMs(lab: Lab): Promise<number | undefined> {
  if (!isSimulated(lab)) return undefined;
  return withSession(solutionSessionOf(lab), async (session, { parts }) => {
    const startUsage = process.cpuUsage();
    for (const scenario of parts.flatMap(({ scenarios }) => scenarios)) {
      const count = seedCounts(lab, scenario).test;
      for (let seed = 1; seed <= count; seed++) await session.run(scenario, seed);
    }
    const { user, system } = process.cpuUsage(startUsage);
    return (user + system) / 1000;
  });
}

/** `kills` is filled while the mutants run. */
type CheckState = LabCheckOptions & { readonly kills: Kill[] };

type Check = (state: CheckState) => readonly string[] | Promise<readonly string[]>;

/**
 * Hunts are long and there are many variants, so their seed counts are divided by these factors.
 */
const SEED_DIVISOR = { hunts: 4, variants: 20 };

const hintsPathOf = ({ slug }: Lab) => join(labFolder(slug), 'hints.md');
const handoutPathOf = ({ slug }: Lab) => join(labFolder(slug), 'README.md');
const questionPathOf = ({ slug }: Lab) => join(labFolder(slug), QUESTION_FILE);
const solutionFolderOf = ({ slug }: Lab) => solutionFolder(slug);
const solutionSessionOf = (lab: Lab) => ({
  lab: lab.slug,
  submission: solutionFolderOf(lab),
  uses: solutionFoldersBySlug(lab.uses),
});
const skeletonFolderOf = ({ slug }: Lab) => join(labFolder(slug), 'skeleton');

function checkFiles({ lab, mutants }: LabCheckOptions): string[] {
  const requiredFiles = [
    handoutPathOf(lab),
    join(skeletonFolderOf(lab), lab.entry),
    join(solutionFolderOf(lab), lab.entry),
    // An installed package has the mutants of the built-in labs only in compiled form.
    ...(mutants.length > 0 ? [] : [join(solutionFolderOf(lab), 'mutants.ts')]),
  ];
  return requiredFiles
    .filter((path) => !existsSync(path))
    .map((path) => `there is no ${relative(courseRootOf(lab.slug), path)}`);
}

function checkPoints({ lab }: LabCheckOptions): string[] {
  const scenarios = scenariosOf(lab);
  const totalPoints = lab.parts.reduce((total, part) => total + pointsOfPart(part), 0);
  const ids = scenarios.map(({ id }) => id);
  return [
    ...scenarios
      .filter((s) => !Number.isInteger(s.points))
      .map((s) => `${s.id} has ${s.points} points`),
    ...(totalPoints === 100 ? [] : [`they sum to ${totalPoints}`]),
    ...ids.filter((id, i) => ids.indexOf(id) < i).map((id) => `there are two scenarios ${id}`),
  ];
}

function checkHints({ lab }: LabCheckOptions): string[] {
  const ids = (isSimulated(lab) ? runnableScenariosOf(lab) : scenariosOf(lab)).map(({ id }) => id);
  return [...parseHints(readText(hintsPathOf(lab))).keys()]
    .filter((key) => !key.startsWith(ruleKey('')) && !ids.includes(key))
    .map((id) => `hints.md has a section for ${id}, but there is no such scenario`);
}

/** The page that states the contract: CONTRACT.md, or else the handout's section of that name. */
function contractPageOf(lab: Lab): string | undefined {
  const appendix = join(labFolder(lab.slug), 'CONTRACT.md');
  if (existsSync(appendix)) return readOrEmpty(appendix);
  const handout = readOrEmpty(handoutPathOf(lab));
  return /^## The contract/m.test(handout) ? handout : undefined;
}

function checkHandout({ lab }: LabCheckOptions): string[] {
  return [
    ...(contractPageOf(lab) === undefined ? ['there is no CONTRACT.md beside it'] : []),
    ...handoutProblemsOf(withoutHiddenParts(lab), readOrEmpty(handoutPathOf(lab))),
  ];
}

function checkQuestion({ lab }: LabCheckOptions): string[] {
  return questionProblemsOf(lab, readText(questionPathOf(lab)), readOrEmpty(handoutPathOf(lab)));
}

function checkContractMarkers({ lab }: LabCheckOptions): string[] {
  if (contractPageOf(lab)?.includes(CONTRACT_MARKERS[0])) return [];
  return [`put the lines ${CONTRACT_MARKERS.join(' and ')} into CONTRACT.md`];
}

/** Each scenario gets the seeds that were asked for, and at least those of `lab grade`. */
function solutionSeedsOf({ lab, seeds }: LabCheckOptions) {
  return scenariosOf(lab).map((scenario) => {
    const count = Math.max(seeds, seedCounts(lab, scenario).grade);
    return { id: scenario.id, count, triedCount: seedsOf(lab, scenario, { count }).length };
  });
}

function describeSolutionSeeds(options: LabCheckOptions): string {
  const counts = solutionSeedsOf(options).map(({ triedCount }) => triedCount);
  const [min, max] = [Math.min(...counts), Math.max(...counts)];
  return `the solution passes ${min < max ? `${min} to ` : ''}${plural(max, 'seed')} of each scenario`;
}

async function checkSolutionPasses(options: LabCheckOptions): Promise<string[]> {
  const { lab } = options;
  const plan = solutionSeedsOf(options);
  const problems: string[] = [];
  for (const count of new Set(plan.map((entry) => entry.count))) {
    const only = plan.filter((entry) => entry.count === count).map(({ id }) => id);
    const report = await gradeAllParts(lab, solutionFolderOf(lab), { count }, { only });
    if (report.problems.length > 0) return buildProblemsOf(report);
    problems.push(...unpassedScenariosOf(report).map(describeResult));
  }
  return problems;
}

async function checkHuntsPass({ lab, seeds, onProgress }: LabCheckOptions): Promise<string[]> {
  if (!isSimulated(lab)) return [];
  const programs = [{ program: REFERENCE, seeds: Math.ceil(seeds / SEED_DIVISOR.hunts) }];
  const result = await checkSoundness({ lab, scenarios: huntsOf(lab), programs, onProgress });
  return result.falsePositives.map(describeFailure);
}

async function checkVariantsPass(options: LabCheckOptions): Promise<string[]> {
  const { lab, variants, onProgress } = options;
  const seeds = Math.ceil(options.seeds / SEED_DIVISOR.variants);
  const buildProblems = await checkVariantsBuild(lab, variants);
  if (buildProblems.length > 0) return buildProblems;
  if (isSimulated(lab)) {
    const programs = variants.map((program) => ({ program, seeds }));
    const result = await checkSoundness({
      lab,
      scenarios: runnableScenariosOf(lab),
      programs,
      onProgress,
    });
    return result.falsePositives.map(describeFailure);
  }
  const problems: string[] = [];
  for (const { name, edit, mayFail = {} } of variants) {
    const report = await gradeAllParts(
      lab,
      solutionFolderOf(lab),
      { count: seeds },
      { edits: edit },
    );
    const failedScenarios = unpassedScenariosOf(report).filter(
      ({ id }) => mayFail[id] === undefined,
    );
    problems.push(...failedScenarios.map((result) => `${name}: ${describeResult(result)}`));
  }
  return problems;
}

/** A sentence for each variant or mutant whose edits do not apply or do not compile. */
export async function checkVariantsBuild(
  lab: Lab,
  variants: readonly Pick<Variant, 'name' | 'edit'>[],
): Promise<string[]> {
  const problems: string[] = [];
  for (const { name, edit } of variants) {
    const report = await gradeAllParts(
      lab,
      solutionFolderOf(lab),
      { list: [1] },
      { only: [], edits: edit },
    );
    if (report.problems.length > 0)
      problems.push(`${name} does not build: ${report.problems[0]?.text}`);
  }
  return problems;
}

async function checkSkeletonFails({ lab }: LabCheckOptions): Promise<string[]> {
  const report = await gradeAllParts(lab, skeletonFolderOf(lab), { list: [1] });
  if (report.problems.length > 0) return buildProblemsOf(report);
  return report.parts
    .flatMap((part) => part.scenarios)
    .flatMap((result) => {
      const kind = result.firstBad?.finding?.kind;
      if (result.verdict === 'passed') return [`${result.id} passes: points for nothing`];
      return kind === 'crash' || kind === undefined ? [describeResult(result)] : [];
    });
}

async function checkDeterminism({ lab }: LabCheckOptions): Promise<string[]> {
  const problems: string[] = [];
  for (const { id } of scenariosOf(lab)) {
    const request = { ...solutionSessionOf(lab), scenario: id, seed: 1 };
    const first = (await replay(request)).result.traceHash;
    const second = (await replay(request)).result.traceHash;
    if (first !== second) problems.push(`${id}: seed 1 gave ${first}, then ${second}`);
  }
  return problems;
}

async function checkMutantsKilled({ lab, mutants, kills }: CheckState): Promise<string[]> {
  const killableMutants = mutants.filter(({ equivalent }) => equivalent === undefined);
  const ids = scenariosOf(lab).map(({ id }) => id);
  return collectInParallel(killableMutants, async ({ name, killedBy, edit }) => {
    if (!ids.includes(killedBy)) return [`${name}: there is no scenario ${killedBy}`];
    const options = { only: [killedBy], edits: edit, jobs: 1 };
    const report = await gradeAllParts(lab, solutionFolderOf(lab), { mode: 'test' }, options);
    if (report.problems.length > 0) return [`${name} does not build: ${report.problems[0]?.text}`];
    const finding = unpassedScenariosOf(report)[0]?.firstBad?.finding;
    if (finding !== undefined) kills.push({ mutant: name, finding });
    return report.verdict === 'failed' ? [] : [`${name} survives ${killedBy}`];
  });
}

/** A scenario that no mutant names is tried against all mutants, as it may kill some anyway. */
async function checkScenariosKillMutants({ lab, mutants }: LabCheckOptions): Promise<string[]> {
  const targetedIds = new Set(mutants.map(({ killedBy }) => killedBy));
  const untargetedScenarios = scenariosOf(lab).filter(({ id }) => !targetedIds.has(id));
  return collectInParallel(untargetedScenarios, async ({ id, title }) => {
    if (!(await hasFaults(lab, id))) return [];
    for (const { edit, equivalent } of mutants) {
      if (equivalent !== undefined) continue;
      const options = { only: [id], edits: edit, jobs: 1 };
      const report = await gradeAllParts(lab, solutionFolderOf(lab), { mode: 'test' }, options);
      if (report.verdict === 'failed') return [];
    }
    return [`${id} (${title}) finds no planted bug: what is it for?`];
  });
}

/** A scenario without faults needs no planted bug: it is enough that the skeleton fails it. */
async function hasFaults(lab: Lab, id: string): Promise<boolean> {
  const scenario = isSimulated(lab) ? findScenario(lab, id) : undefined;
  if (scenario === undefined || scenario.plan || hasManyRunsPerSeed(scenario)) return true;
  const { trace } = await withSession(solutionSessionOf(lab), (session) =>
    session.run(scenario, 1, { keepTrace: true }),
  );
  return trace.some(({ kind }) => ['fault', 'crash', 'pause', 'drop'].includes(kind));
}

/** Grades without shrinking, and runs even the parts that a failing part would block. */
function gradeAllParts(
  lab: Lab,
  submission: string,
  seeds: GradeOptions['seeds'],
  options: Pick<GradeOptions, 'only' | 'edits' | 'jobs'> = {},
): Promise<Report> {
  return grade({
    lab: lab.slug,
    submission,
    seeds,
    uses: solutionFoldersBySlug(lab.uses),
    shrinkBudget: 0,
    shouldRunBlockedParts: true,
    only: scenariosOf(lab).map(({ id }) => id),
    ...options,
  });
}

const buildProblemsOf = ({ problems }: Report) =>
  problems.map(({ where, text }) => `${where} ${text}`);

const unpassedScenariosOf = (report: Report) =>
  report.parts.flatMap((part) => part.scenarios).filter(({ verdict }) => verdict !== 'passed');

function describeResult({ id, verdict, firstBad, seedsPassed, seedsRun }: ScenarioResult): string {
  const reason = firstBad?.finding?.evidence ?? firstBad?.undecided ?? '';
  return `${id} ${verdict} with seed ${firstBad?.seed} (${seedsPassed}/${seedsRun} passed): ${reason}`;
}

async function collectInParallel<T>(
  items: readonly T[],
  problemsOf: (item: T) => Promise<string[]>,
): Promise<string[]> {
  const results: string[][] = items.map(() => []);
  let nextIndex = 0;
  const drainQueue = async () => {
    for (let i = nextIndex++; i < items.length; i = nextIndex++)
      results[i] = await problemsOf(items[i] as T);
  };
  await Promise.all(Array.from({ length: availableParallelism() }, drainQueue));
  return results.flat();
}

const readOrEmpty = (path: string) => (existsSync(path) ? readText(path) : '');
