/**
 * Verifies the labs on real servers: the reference and its variants pass, the skeleton and no-op
 * programs earn nothing, every mutant is killed by the scenario that it names, every clause catches
 * a mutant, and no cluster is left behind.
 *
 *     npm run servers [-- --lab SLUG --system NAME]
 *                     [--only reference,variants,skeleton,no-op,mutants]
 *
 * `--mutant NAME` runs only that mutant or variant. `--repeat 20` and `--scenario A1` alone run
 * only the reference. `--seeds 1` limits the seeds of correct programs. `--jobs` is the number of
 * clusters at a time, and `--show` prints the failures that are expected, too.
 *
 * Like `lab grade`, it exits with 3 if a correct program was undecided, and nothing else went
 * wrong.
 */
import { join } from 'node:path';
import { createColors } from 'picocolors';
import { clauseProblemsOf, type Kill } from '../../grader/authoring/clause-coverage.ts';
import { grade } from '../../grader/grading/grade.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import { type CatalogEntry, course } from '../../grader/lab/catalog.ts';
import { isServerLab, type ServerLab, scenariosOf } from '../../grader/lab/lab.ts';
import type { Mutant, Variant } from '../../grader/lab/mutant.ts';
import { labFolder, ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { failureLines } from '../../grader/report/terminal.ts';
import {
  exitCodeOf,
  type Report,
  type Verdict,
  worstVerdict,
} from '../../grader/results/report.ts';
import { findBackend } from '../../grader/servers/backend.ts';
import { describeCapabilities } from '../../grader/servers/harness/machines/machine.ts';
import { clusterFolders, thisProcess } from '../../grader/servers/harness/machines/registry.ts';
import { SYSTEM_NAMES } from '../../grader/servers/systems.ts';
import { parseOptions, parseWholeNumber, selectNames } from '../options.ts';
import { withNoOpSubmissions } from './no-op.ts';

const CHECKS = ['reference', 'variants', 'skeleton', 'no-op', 'mutants'];
/** As many as `lab grade` runs on servers, unless the scenario asks for more. */
const GRADED_SEEDS = 3;
const STYLE = { colours: createColors(false), command: 'lab' };

const options = parseOptions('servers', {
  system: { type: 'string' },
  lab: { type: 'string' },
  only: { type: 'string' },
  mutant: { type: 'string' },
  scenario: { type: 'string' },
  repeat: { type: 'string' },
  seeds: { type: 'string' },
  jobs: { type: 'string' },
  show: { type: 'boolean', default: false },
});
const jobs = options.jobs === undefined ? {} : { jobs: parseWholeNumber('jobs', options.jobs) };
const seeds =
  options.seeds === undefined ? {} : { seeds: { count: parseWholeNumber('seeds', options.seeds) } };
const checks = selectNames('check', CHECKS, options.only ?? impliedChecks());

function impliedChecks(): string | undefined {
  if (options.mutant !== undefined) return 'variants,mutants';
  return (options.repeat ?? options.scenario) === undefined ? undefined : 'reference';
}

/** Printed again at the end, as a run prints more than a CI page keeps. */
const problems: string[] = [];
const verdicts: Verdict[] = [];

function recordVerdict(verdict: Verdict, claim: string): void {
  console.log(`${verdict === 'passed' ? '✓' : '✗'} ${claim}`);
  verdicts.push(verdict);
  if (verdict !== 'passed') problems.push(claim);
}

const assertThat = (holds: boolean, claim: string) =>
  recordVerdict(holds ? 'passed' : 'failed', claim);

const resultsOf = (report: Report) => report.parts.flatMap((part) => part.scenarios);
const firstFindingOf = (report: Report) => resultsOf(report)[0]?.firstBad?.finding;

function printFailures(report: Report): void {
  for (const { where, text } of report.problems) console.log(`    ${where}: ${text}`);
  for (const result of resultsOf(report)) {
    if (result.verdict === 'passed') continue;
    const lines = failureLines(report.lab, result, STYLE);
    for (const line of lines) console.log(`    ${line}`);
    if (!options.show) problems.push(...lines);
  }
}

/** Grades the reference solution, unless `overrides` say otherwise. */
function gradeLab(
  { slug, uses = [] }: ServerLab,
  overrides: Partial<GradeOptions>,
): Promise<Report> {
  return grade({
    lab: slug,
    submission: solutionFolder(slug),
    uses: Object.fromEntries(uses.map((used) => [used, solutionFolder(used)])),
    recordsDir: join(ROOT, '.lab', 'servers'),
    seeds: { mode: 'grade' },
    ...jobs,
    ...overrides,
  });
}

async function checkCorrect(
  lab: ServerLab,
  { name, edit }: Pick<Variant, 'name' | 'edit'>,
): Promise<void> {
  const ids = scenariosOf(lab).map(({ id }) => id);
  const only = options.scenario
    ? { only: [...selectNames('scenario', ids, options.scenario)] }
    : {};
  const startMs = performance.now();
  const report = await gradeLab(lab, { edits: edit, ...only, ...seeds });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  recordVerdict(
    report.verdict,
    `${lab.slug}: ${name} scores ${report.earned}/${report.points}, ${seconds} s`,
  );
  if (report.verdict !== 'passed') printFailures(report);
}

async function checkSkeleton(lab: ServerLab): Promise<void> {
  const submission = join(labFolder(lab.slug), 'skeleton');
  const report = await gradeLab(lab, { submission, seeds: { list: [1] } });
  for (const { id, verdict, firstBad } of resultsOf(report)) {
    const kind = firstBad?.finding?.kind ?? firstBad?.undecided ?? '';
    const failsCleanly = verdict === 'failed' && kind !== 'crash' && kind !== 'runaway';
    assertThat(failsCleanly, `${lab.slug} ${id}: the skeleton fails it (${kind})`);
  }
  if (options.show) printFailures(report);
}

/**
 * A program that does no work earns nothing, not even in a scenario in which there is little to do.
 */
async function checkNoOps(lab: ServerLab): Promise<void> {
  await withNoOpSubmissions(lab, async (submission, behaviour) => {
    const report = await gradeLab(lab, {
      submission,
      shouldRunBlockedParts: true,
      seeds: { list: [1] },
    });
    const passed = resultsOf(report).filter(({ verdict }) => verdict === 'passed');
    const where = passed.length > 0 ? `, for ${passed.map(({ id }) => id).join(', ')}` : '';
    assertThat(
      report.earned === 0 && report.problems.length === 0,
      `${lab.slug}: a program that ${behaviour} earns ${report.earned}/${report.points}${where}`,
    );
    if (options.show) printFailures(report);
  });
}

/** One report for each seed. Stops at the first finding, because most kills wait for a deadline. */
async function gradeUntilKilled(lab: ServerLab, { edit, killedBy }: Mutant): Promise<Report[]> {
  const scenario = scenariosOf(lab).find(({ id }) => id === killedBy);
  const lastSeed = Math.max(GRADED_SEEDS, scenario?.seeds?.grade ?? 0);
  const reports: Report[] = [];
  for (let seed = 1; ; seed++) {
    const report = await gradeLab(lab, { edits: edit, only: [killedBy], seeds: { list: [seed] } });
    reports.push(report);
    if (seed === lastSeed || firstFindingOf(report)) return reports;
  }
}

async function checkMutant(lab: ServerLab, mutant: Mutant): Promise<Kill | undefined> {
  const { name, killedBy } = mutant;
  const reports = await gradeUntilKilled(lab, mutant);
  const finding = reports.map(firstFindingOf).at(-1);
  const seedOutcomes = reports.map(
    (report, i) => `seed ${i + 1} ${report.problems.length > 0 ? 'not run' : report.verdict}`,
  );
  const outcome = finding
    ? `kills ${name} (${finding.ruleId})`
    : `does not kill ${name} (${seedOutcomes.join(', ')})`;
  assertThat(finding !== undefined, `${lab.slug} ${killedBy} ${outcome}`);
  if (finding && !finding.lookAt?.includes('?'))
    assertThat(false, `${name}: its finding asks a question`);
  if (options.show || finding === undefined) reports.forEach(printFailures);
  return finding && { mutant: name, finding };
}

function checkClauses(lab: ServerLab, kills: readonly Kill[]): void {
  if (lab.clauses === undefined) return;
  const clauseProblems = clauseProblemsOf(lab, kills);
  for (const problem of clauseProblems) assertThat(false, `${lab.slug}: ${problem}`);
  if (clauseProblems.length === 0)
    assertThat(
      true,
      `${lab.slug}: each clause catches a mutant, and each broken rule is in a clause`,
    );
}

async function checkLab(lab: ServerLab, entry: CatalogEntry): Promise<void> {
  const [variants, mutants] = [await entry.variants(), await entry.mutants()];
  const all = [...variants, ...mutants].map(({ name }) => name);
  const names = selectNames('mutant or variant', all, options.mutant);
  const repeats = checks.has('reference') ? parseWholeNumber('repeat', options.repeat ?? '1') : 0;
  for (let i = 0; i < repeats; i++) await checkCorrect(lab, { name: 'the reference', edit: [] });
  for (const variant of checks.has('variants') ? variants : [])
    if (names.has(variant.name)) await checkCorrect(lab, variant);
  if (checks.has('skeleton')) await checkSkeleton(lab);
  if (checks.has('no-op')) await checkNoOps(lab);
  if (!checks.has('mutants')) return;
  const killable = mutants.filter(({ equivalent }) => equivalent === undefined);
  const selected = killable.filter(({ name }) => names.has(name));
  const kills: Kill[] = [];
  for (const mutant of selected) {
    const kill = await checkMutant(lab, mutant);
    if (kill) kills.push(kill);
  }
  if (selected.length === killable.length) checkClauses(lab, kills);
}

const announcedSystems = new Set<string>();

/**
 * Prints which backend runs the lab, or why none can. A skipped lab is a failure only if it was
 * explicitly selected.
 */
async function canRun(lab: ServerLab): Promise<boolean> {
  const skip = (reason: string, isRequired: boolean) => {
    if (isRequired) assertThat(false, reason);
    else console.log(reason);
    return false;
  };
  const backend = await findBackend(lab.on).catch((error: Error) => error);
  if (backend instanceof Error)
    return skip(
      `not on this machine: ${lab.slug}: ${backend.message}`,
      (options.lab ?? options.system) !== undefined,
    );
  if (!announcedSystems.has(lab.on)) console.log(backend.description);
  announcedSystems.add(lab.on);
  const required = new Set(scenariosOf(lab).flatMap(({ requires = [] }) => requires));
  const missing = describeCapabilities(
    [...required].filter((capability) => !backend.capabilities.has(capability)),
  );
  return (
    missing === '' ||
    skip(`not on this backend: ${lab.slug} needs ${missing}`, options.lab !== undefined)
  );
}

const labs = (await Promise.all(course.map((entry) => entry.load()))).filter(isServerLab);
const slugs = selectNames(
  'lab on servers',
  labs.map(({ slug }) => slug),
  options.lab,
);
const systems = selectNames('system', SYSTEM_NAMES, options.system);
for (const entry of course) {
  const lab = labs.find(({ slug }) => slug === entry.slug);
  if (lab === undefined || !slugs.has(lab.slug) || !systems.has(lab.on)) continue;
  if (await canRun(lab)) await checkLab(lab, entry);
}
if (announcedSystems.size === 0) assertThat(false, 'no lab was run');
const leftovers = clusterFolders().filter(({ owner }) => owner?.pid === thisProcess().pid);
assertThat(
  leftovers.length === 0,
  `no cluster is left behind (${leftovers.map(({ folder }) => folder).join(', ')})`,
);
if (problems.length > 0) console.log(`\nWhat went wrong:\n${problems.join('\n')}`);
process.exit(exitCodeOf({ verdict: worstVerdict(verdicts) }));
