/** Turns a student's stored work into a submission that the grader can run. */
import { OWN_SCENARIOS_FILE } from '../../../lab/own-scenario.ts';
import type { BuildProblem } from '../../../results/report.ts';
import { sanitizeProblem } from '../../../results/sanitize.ts';
import type { BuildResult } from '../../backend.ts';
import {
  hashCode,
  type LabWork,
  SITE_PATHS,
  type SiteLab,
  type SubmissionSources,
} from '../../site/data.ts';
import type { GraderConnection } from '../grader/client.ts';
import { loadGrader } from '../grader/load.ts';
import type { BundledSubmission } from '../grader/protocol.ts';
import { fetchContent } from '../loading.tsx';
import type { CompileOutcome } from './compiler-worker.ts';
import type { SiteStorage } from './storage.ts';
import { WorkerRpcClient } from './worker-rpc.ts';

export class ProgramBuilder {
  readonly #storage: SiteStorage;
  readonly #compiler = new WorkerRpcClient<SubmissionSources, CompileOutcome>({
    path: SITE_PATHS.compilerWorker,
    name: 'The compiler',
  });
  #cachedBuild:
    | { readonly key: string; readonly buildResult: BuildResult<BundledSubmission> }
    | undefined;

  constructor(storage: SiteStorage) {
    this.#storage = storage;
  }

  /** The first build takes seconds, so it is made while the student is still typing. */
  warmUp(sources: SubmissionSources): void {
    // Ignore errors: the next test hits them again and reports them.
    if (!this.#compiler.isRunning && !sources.lab.specification)
      this.#compiler.run(sources).catch(() => {});
  }

  async sourcesOf(slug: string): Promise<SubmissionSources> {
    const work = await this.#loadWork(slug);
    return {
      ...work,
      dependencies: await Promise.all(work.lab.uses.map((name) => this.#loadWork(name))),
    };
  }

  /** Builds a lab's stored work. The last result is cached until the code changes. */
  async buildCurrent(slug: string): Promise<BuildResult<BundledSubmission>> {
    const sources = await this.sourcesOf(slug);
    const key = hashCode(sources);
    if (this.#cachedBuild?.key === key) return this.#cachedBuild.buildResult;
    const buildResult = await this.build(sources);
    this.#cachedBuild = { key, buildResult };
    return buildResult;
  }

  async build(sources: SubmissionSources): Promise<BuildResult<BundledSubmission>> {
    const outcome = await this.#compile(sources);
    return 'problems' in outcome
      ? { kind: 'problems', problems: outcome.problems.map(sanitizeProblem) }
      : { kind: 'built', value: { lab: sources.lab.slug, ...outcome } };
  }

  async #loadWork(slug: string): Promise<LabWork> {
    const lab = await fetchContent<SiteLab>(SITE_PATHS.lab(slug));
    // Ignore edits to files that have become given files in a later version of the course.
    const edits = Object.entries(this.#storage.edits(slug)).filter(
      ([name]) => !lab.layout.given.includes(name),
    );
    return { lab, files: { ...lab.skeleton, ...Object.fromEntries(edits) } };
  }

  async #compile(sources: SubmissionSources): Promise<CompileOutcome> {
    const { lab, dependencies, files } = sources;
    const unimplementedLabs = dependencies.filter(isSkeleton);
    if (unimplementedLabs.length > 0)
      return {
        problems: unimplementedLabs.map((dependency) =>
          unimplementedLabProblem(lab, dependency.lab),
        ),
      };
    const isPrebuilt =
      dependencies.length === 0 && isSkeleton(sources) && !files[OWN_SCENARIOS_FILE];
    return isPrebuilt ? fetchContent(SITE_PATHS.skeleton(lab.slug)) : this.#compiler.run(sources);
  }
}

/** Opens a build in a worker for the duration of `action`, or until `signal` aborts. */
export async function runInWorker<Value>(
  buildResult: BuildResult<BundledSubmission>,
  action: (worker: GraderConnection) => Promise<Value>,
  signal?: AbortSignal,
): Promise<BuildResult<Value>> {
  if (buildResult.kind === 'problems') return buildResult;
  return { kind: 'built', value: await runBuilt(buildResult.value, action, signal) };
}

/** As {@link runInWorker}, for work that is known to build. */
export async function runBuilt<Value>(
  submission: BundledSubmission,
  action: (worker: GraderConnection) => Promise<Value>,
  signal?: AbortSignal,
): Promise<Value> {
  const { connect } = await loadGrader();
  signal?.throwIfAborted();
  const worker = connect(submission);
  signal?.addEventListener('abort', worker.close);
  return action(worker).finally(worker.close);
}

export const isSkeleton = ({ lab, files }: LabWork) =>
  Object.entries(lab.skeleton).every(([name, text]) => files[name] === text);

const unimplementedLabProblem = (lab: SiteLab, dependency: SiteLab): BuildProblem => ({
  where: `../${dependency.slug}/${dependency.layout.entry}`,
  text: `${lab.slug} is built on your ${dependency.slug}, which is still the skeleton`,
  advice: 'Do that lab first.',
});
