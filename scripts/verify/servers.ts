/**
 * The deep checks of a lab on real servers: the reference and its variants pass, the skeleton and
 * no-op programs earn nothing, and every wrong runbook is killed by the scenario that it names.
 * Here a seed selects one of a few cases, so the seeds are those of `lab grade`, not fresh ones.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { clauseProblemsOf, type Kill } from '../../grader/authoring/clause-coverage.ts';
import { REFERENCE } from '../../grader/authoring/soundness.ts';
import { grade } from '../../grader/grading/grade.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import type { CatalogEntry } from '../../grader/lab/catalog.ts';
import { type ServerLab, scenariosOf } from '../../grader/lab/lab.ts';
import type { Mutant, Variant } from '../../grader/lab/mutant.ts';
import { labFolder, ROOT, solutionFolder, solutionFoldersBySlug } from '../../grader/os/paths.ts';
import { Semaphore } from '../../grader/os/semaphore.ts';
import { failureLines } from '../../grader/report/terminal.ts';
import {
  type Report,
  scenariosIn,
  type Verdict,
  worstVerdict,
} from '../../grader/results/report.ts';
import { concurrentClustersOf } from '../../grader/runners/servers/runner.ts';
import { provideBackend, requirementsOf } from '../../grader/servers/backend.ts';
import { clusterFolders, thisProcess } from '../../grader/servers/harness/machines/registry.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import type { Lane } from '../jobs/job.ts';
import { selectItems } from '../options.ts';
import { type Check, type CheckOptions, commandCheck, npmRun } from './check.ts';
import { withNoOpSubmissions } from './no-op.ts';
import { runWithStalls } from './stalls.ts';

/** As many as `lab grade` runs on servers, unless the scenario asks for more. */
const GRADED_SEEDS = 3;
const STYLE = { colours: NO_COLOURS, command: 'lab' };

export const startsSlowly = ({ on }: ServerLab): boolean => on === 'kafka' || on === 'cassandra';

/** These labs fill both cores and have tight deadlines, so other jobs would leave them undecided. */
export const laneOf = (lab: ServerLab): Lane =>
  startsSlowly(lab) || lab.store !== undefined ? 'exclusive' : 'servers';

export function serverChecks(lab: ServerLab, entry: CatalogEntry): Check[] {
  const { slug } = lab;
  const check = (
    name: string,
    claim: string,
    takes: NonNullable<Check['takes']>,
    run: (verifier: Verifier) => Promise<void>,
  ): Check => ({
    name: `${slug}:${name}`,
    claim,
    takes,
    lane: laneOf(lab),
    run: (options) => new Verifier(lab, options).verdictOf(run),
  });
  const strict = commandCheck(
    `${slug}:strict`,
    'the scenarios keep the promises of the handout',
    npmRun('ts', `tests/strict/verify.ts ${slug}`),
    laneOf(lab),
  );
  return [
    check('mutants', 'each wrong runbook is killed', ['program', 'show'], async (verifier) =>
      verifier.killMutants(await entry.mutants()),
    ),
    check('variants', 'each variant passes', ['seeds', 'scenario', 'program'], async (verifier) =>
      verifier.passAll(await entry.variants()),
    ),
    check('reference', 'the reference passes', ['seeds', 'scenario'], (verifier) =>
      verifier.passAll([REFERENCE]),
    ),
    check('skeleton', 'the skeleton and no-op programs earn nothing', ['show'], (verifier) =>
      verifier.failIdlePrograms(),
    ),
    commandCheck(
      `${slug}:containers`,
      'the reference passes in containers',
      `bash scripts/verify/backends.sh containers ${slug} ${lab.on} ${scenariosOf(lab)[0]?.id}`,
      laneOf(lab),
    ),
    commandCheck(
      `${slug}:docker-alone`,
      'lab grade gives the reference full marks where no server is installed',
      `bash scripts/verify/backends.sh docker-alone ${slug} ${lab.on}`,
      'exclusive',
    ),
    ...(existsSync(join(ROOT, 'tests/strict/solutions', `${slug}.ts`)) ? [strict] : []),
    {
      name: `${slug}:stalls`,
      claim: 'the reference does not fail on a machine that stalls',
      lane: 'exclusive',
      isOnRequest: true,
      takes: ['scenario'],
      run: ({ scenario }) => runWithStalls(slug, scenario),
    },
  ];
}

const firstFindingOf = (report: Report) => scenariosIn(report)[0]?.firstBad?.finding;

/** Grades programs of one lab, and prints a line for each claim about them. */
class Verifier {
  readonly #lab: ServerLab;
  readonly #options: CheckOptions;
  readonly #verdicts: Verdict[] = [];
  /** Printed again at the end, as a run prints more than a summary keeps. */
  readonly #problems: string[] = [];

  constructor(lab: ServerLab, options: CheckOptions) {
    this.#lab = lab;
    this.#options = options;
  }

  async verdictOf(run: (verifier: Verifier) => Promise<void>): Promise<Verdict> {
    const required = requirementsOf(scenariosOf(this.#lab));
    const backend = await provideBackend(this.#lab.on, required, console.log).catch(
      (error: Error) => error,
    );
    if (backend instanceof Error) {
      console.log(`${backend.message}\n.ci/with-tools installs all servers, and runs a command.`);
      return 'undecided';
    }
    console.log(backend.description);
    await run(this);
    const leftovers = clusterFolders().filter(({ owner }) => owner?.pid === thisProcess().pid);
    for (const { folder } of leftovers) this.#assert(false, `${folder} is left behind`);
    if (this.#problems.length > 0) console.log(`\nWhat went wrong:\n${this.#problems.join('\n')}`);
    return worstVerdict(this.#verdicts);
  }

  async passAll(programs: readonly Variant[]): Promise<void> {
    const { program, scenario, seeds } = this.#options;
    const only = selectItems('scenario', scenariosOf(this.#lab), 'id', scenario).map(
      ({ id }) => id,
    );
    for (const { name, edit } of selectItems('program', programs, 'name', program)) {
      const startMs = performance.now();
      const report = await this.#grade({
        edits: edit,
        only,
        seeds: seeds === undefined ? { mode: 'grade' } : { count: seeds },
        recordsDir: join(ROOT, '.lab', 'servers'),
      });
      const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
      const claim = `${name} scores ${report.earned}/${report.points}, ${seconds} s`;
      this.#record(report.verdict, claim, [report]);
    }
  }

  /** A program that does no work earns nothing, not even where there is little to do. */
  async failIdlePrograms(): Promise<void> {
    const seeds = { list: [1] };
    const submission = join(labFolder(this.#lab.slug), 'skeleton');
    const skeleton = await this.#grade({ submission, seeds });
    const exceptions = scenariosIn(skeleton).flatMap(({ id, verdict, firstBad }) => {
      const kind = firstBad?.finding?.kind;
      const failsCleanly = verdict === 'failed' && kind !== 'crash' && kind !== 'runaway';
      return failsCleanly ? [] : `, but for ${id} (${kind ?? verdict})`;
    });
    this.#assert(
      exceptions.length === 0 && skeleton.problems.length === 0,
      `the skeleton fails each scenario without a crash${exceptions.join('')}`,
      [skeleton],
    );
    await withNoOpSubmissions(this.#lab, async (submission, behaviour) => {
      const report = await this.#grade({ submission, shouldRunBlockedParts: true, seeds });
      const passed = scenariosIn(report).filter(({ verdict }) => verdict === 'passed');
      const where = passed.map(({ id }) => `, in ${id}`).join('');
      this.#assert(
        report.earned === 0 && report.problems.length === 0,
        `a program that ${behaviour} earns ${report.earned}/${report.points}${where}`,
        [report],
      );
    });
  }

  async killMutants(mutants: readonly Mutant[]): Promise<void> {
    const killable = mutants.filter(({ equivalent }) => equivalent === undefined);
    const selected = selectItems('program', killable, 'name', this.#options.program);
    // A mutant needs one cluster, so as many run at a time as a grading has clusters.
    const clusters = new Semaphore(concurrentClustersOf(this.#lab));
    const kills = await Promise.all(selected.map((m) => clusters.run(() => this.#kill(m))));
    if (selected.length < killable.length || this.#lab.clauses === undefined) return;
    const problems = clauseProblemsOf(this.#lab, kills.flat());
    const claim = 'each clause catches a mutant, and each broken rule is in a clause';
    this.#assert(problems.length === 0, [claim, ...problems].join('\n    '));
  }

  /** Tries one seed after another, because most kills wait for a deadline. */
  async #kill({ name, edit, killedBy }: Mutant): Promise<Kill[]> {
    const scenario = scenariosOf(this.#lab).find(({ id }) => id === killedBy);
    const reports: Report[] = [];
    for (let seed = 1; seed <= Math.max(GRADED_SEEDS, scenario?.seeds?.grade ?? 0); seed++) {
      const report = await this.#grade({ edits: edit, only: [killedBy], seeds: { list: [seed] } });
      reports.push(report);
      const finding = firstFindingOf(report);
      if (finding === undefined) continue;
      const hasQuestion = finding.lookAt?.includes('?') ?? false;
      const flaw = hasQuestion ? '' : ', but asks no question';
      this.#assert(hasQuestion, `${killedBy} kills ${name} (${finding.ruleId})${flaw}`, [report]);
      return [{ mutant: name, finding }];
    }
    const outcomes = reports.map(({ verdict }, i) => `seed ${i + 1} ${verdict}`).join(', ');
    this.#assert(false, `${killedBy} does not kill ${name} (${outcomes})`, reports);
    return [];
  }

  /** Grades the reference solution, unless `options` name another submission. */
  #grade(options: Partial<GradeOptions> & Pick<GradeOptions, 'seeds'>): Promise<Report> {
    const { slug, uses } = this.#lab;
    const reference = { submission: solutionFolder(slug), uses: solutionFoldersBySlug(uses) };
    return grade({ lab: slug, ...reference, ...options });
  }

  #assert(holds: boolean, claim: string, reports: readonly Report[] = []): void {
    this.#record(holds ? 'passed' : 'failed', claim, reports);
  }

  #record(verdict: Verdict, claim: string, reports: readonly Report[]): void {
    const holds = verdict === 'passed';
    const details = holds && !this.#options.show ? [] : reports.flatMap(failuresIn);
    const text = [`${MARKS[verdict]} ${claim}`, ...details].join('\n    ');
    console.log(text);
    this.#verdicts.push(verdict);
    if (!holds) this.#problems.push(text);
  }
}

const MARKS: Readonly<Record<Verdict, string>> = { passed: '✓', failed: '✗', undecided: '?' };

const failuresIn = (report: Report): string[] => [
  ...report.problems.map(({ where, text }) => `${where}: ${text}`),
  ...scenariosIn(report).flatMap((result) =>
    result.verdict === 'passed' ? [] : failureLines(report.lab, result, STYLE),
  ),
];
