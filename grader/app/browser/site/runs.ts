/** Tests and replays a student's work in Web Workers, as `lab test` and `lab view` do. */
import { type Memory, recall, recallLeads, recallShrunk } from '../../../grading/memory.ts';
import { isRunaway, type Report, type ShrinkResult, scenariosIn } from '../../../results/report.ts';
import type { RunPageData } from '../../../viewer/run/data.ts';
import type { BuildResult, RunSelector, TestOptions, TestOutcome } from '../../backend.ts';
import type { SubmissionSources, TextFiles } from '../../site/data.ts';
import { loadGrader } from '../grader/load.ts';
import type { BundledSubmission } from '../grader/protocol.ts';
import { memoryOf } from './memory.ts';
import { isSkeleton, type ProgramBuilder, runBuilt, runInWorker } from './programs.ts';

export class SiteRunner {
  readonly #programs: ProgramBuilder;

  constructor(programs: ProgramBuilder) {
    this.#programs = programs;
  }

  /** `earnedByScenario` has the student's best points so far. */
  async test(
    lab: string,
    options: TestOptions,
    earnedByScenario: Readonly<Record<string, number>>,
  ): Promise<TestOutcome> {
    const sources = await this.#programs.sourcesOf(lab);
    if (sources.lab.specification !== undefined) {
      const submission = { ...sources.lab.specification, submittedFiles: sources.files };
      const { gradeSpecification } = await loadGrader();
      const memory = memoryOf(lab, sources.files);
      return {
        report: await gradeSpecification(submission, {
          ...options,
          memory,
          seeds: { mode: 'test' },
        }),
      };
    }
    const [buildResult, grader] = await Promise.all([
      this.#programs.buildCurrent(lab),
      loadGrader(),
    ]);
    if (buildResult.kind === 'problems')
      return { report: await grader.reportProblems(lab, buildResult.problems) };
    const memory = memoryOf(lab, buildResult.value);
    const report = await grader.grade(buildResult.value, {
      ...options,
      seeds: { mode: 'test' },
      files: sources.files,
      memory,
    });
    return {
      report,
      stubs: await this.#findReachedStubs(report, sources, memory, earnedByScenario),
    };
  }

  async replay(
    lab: string,
    run: RunSelector,
    signal: AbortSignal,
  ): Promise<BuildResult<RunPageData>> {
    const buildResult = await this.#programs.buildCurrent(lab);
    const shrunk = await this.getShrinkResult(buildResult, run, signal);
    return runInWorker(buildResult, (worker) => worker.call('replay', { ...run, shrunk }), signal);
  }

  async leads(lab: string, run: RunSelector, signal: AbortSignal): Promise<BuildResult<string[]>> {
    const buildResult = await this.#programs.buildCurrent(lab);
    const shrunk = await this.getShrinkResult(buildResult, run, signal);
    const request = { ...run, ...(shrunk && { plan: shrunk.plan }) };
    if (buildResult.kind === 'problems') return buildResult;
    const value = await recallLeads(memoryOf(lab, buildResult.value), request, () =>
      runBuilt(buildResult.value, (worker) => worker.call('leads', request), signal),
    );
    return { kind: 'built', value };
  }

  /** Undefined if the whole run is asked for, or if it passes. */
  async getShrinkResult(
    buildResult: BuildResult<BundledSubmission>,
    run: RunSelector,
    signal?: AbortSignal,
  ): Promise<ShrinkResult | undefined> {
    if (!run.isShrunk || buildResult.kind === 'problems') return undefined;
    return recallShrunk(memoryOf(buildResult.value.lab, buildResult.value), run, () =>
      runBuilt(buildResult.value, (worker) => worker.call('shrink', run), signal),
    );
  }

  /** Skips an unedited skeleton, where everything is a stub, to avoid loading the compiler. */
  async #findReachedStubs(
    report: Report,
    sources: SubmissionSources,
    memory: Memory,
    previousPoints: Readonly<Record<string, number>>,
  ): Promise<TestOutcome['stubs']> {
    const results = scenariosIn(report);
    const { id: scenario = '', firstBad } =
      results.find(({ verdict }) => verdict === 'failed') ?? {};
    if (firstBad === undefined || isRunaway(firstBad) || isSkeleton(sources)) return undefined;
    const { describeNeededStubs } = await import('../../../submission/needed-stubs.ts');
    const { lab, files } = sources;
    const pointEntries = results
      .filter(({ earned }) => earned > 0)
      .map(({ id, earned }) => [id, earned]);
    const text = await describeNeededStubs({
      scenario,
      scenarioIds: lab.scenarioIds,
      earnedByScenario: { ...previousPoints, ...Object.fromEntries(pointEntries) },
      files: Object.entries(lab.skeleton)
        .filter(([file]) => file.endsWith('.ts') && !lab.layout.given.includes(file))
        .map(([file, skeleton]) => ({ file, skeleton, source: files[file] ?? skeleton })),
      runProbed: (texts: TextFiles) =>
        recall(memory, ['stubs', scenario, firstBad.seed, texts], async () => {
          const buildResult = await this.#programs.build({
            ...sources,
            files: { ...files, ...texts },
          });
          const run = { scenario, seed: firstBad.seed };
          const probes = await runInWorker(buildResult, (worker) => worker.call('probes', run));
          return probes.kind === 'built' ? probes.value : [];
        }),
    });
    return text === undefined ? undefined : { scenario, text };
  }
}
