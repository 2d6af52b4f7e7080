/** Turns a student's stored work into a submission that the grader can run. */
import type { BundleResult } from '../../../bundler/loaded-bundle.ts';
import type { BuildProblem } from '../../../results/report.ts';
import { sanitizeProblem } from '../../../results/sanitize.ts';
import type { Built } from '../../backend.ts';
import { SITE_PATHS, type SiteLab, type Sources, type Work } from '../../site/data.ts';
import type { Connection } from '../grader/client.ts';
import { loadGrader } from '../grader/load.ts';
import type { Submission } from '../grader/protocol.ts';
import { fetchContent } from '../loading.tsx';
import type { SiteStorage } from './storage.ts';
import { ToolWorker } from './tool-worker.ts';

export class Programs {
  readonly #storage: SiteStorage;
  readonly #compiler = new ToolWorker<Sources, BundleResult>({
    path: SITE_PATHS.compilerWorker,
    name: 'The compiler',
  });
  /** The last build, so that a test, its replays and its questions share one. */
  #last: { readonly key: string; readonly built: Built<Submission> } | undefined;

  constructor(storage: SiteStorage) {
    this.#storage = storage;
  }

  /** Begins to download the compiler, while the student is still typing. */
  prepare(): void {
    this.#compiler.start();
  }

  async sourcesOf(slug: string): Promise<Sources> {
    const work = await this.#workOn(slug);
    return { ...work, used: await Promise.all(work.lab.uses.map((used) => this.#workOn(used))) };
  }

  /** The result is the same object for as long as the code is the same. */
  async build(sources: Sources): Promise<Built<Submission>> {
    const key = JSON.stringify([sources.lab.slug, [sources, ...sources.used].map(codeOf)]);
    if (this.#last?.key === key) return this.#last.built;
    const result = await this.#bundle(sources);
    const built: Built<Submission> =
      'problems' in result
        ? { kind: 'problems', problems: result.problems.map(sanitizeProblem) }
        : { kind: 'built', value: { lab: sources.lab.slug, loaded: result.loaded } };
    this.#last = { key, built };
    return built;
  }

  /** Opens the code in a worker for the time of `use`. */
  async run<Value>(
    sources: Sources,
    use: (connection: Connection) => Promise<Value>,
  ): Promise<Built<Value>> {
    const [built, grader] = await Promise.all([this.build(sources), loadGrader()]);
    if (built.kind === 'problems') return built;
    const connection = grader.connect(built.value);
    return { kind: 'built', value: await use(connection).finally(() => connection.close()) };
  }

  async #workOn(slug: string): Promise<Work> {
    const lab = await fetchContent<SiteLab>(SITE_PATHS.lab(slug));
    // A later version of the course may have made a file a given one.
    const edits = Object.entries(this.#storage.edits(slug)).filter(
      ([name]) => !lab.layout.given.includes(name),
    );
    return { lab, files: { ...lab.skeleton, ...Object.fromEntries(edits) } };
  }

  async #bundle(sources: Sources): Promise<BundleResult> {
    const { lab, used } = sources;
    const unwritten = used.filter(isSkeleton);
    if (unwritten.length > 0)
      return { problems: unwritten.map((other) => unwrittenLabProblem(lab, other.lab)) };
    if (used.length === 0 && isSkeleton(sources))
      return fetchContent(SITE_PATHS.skeleton(lab.slug));
    return this.#compiler.run(sources);
  }
}

const codeOf = ({ files }: Work) => Object.entries(files).filter(([name]) => name.endsWith('.ts'));

export const isSkeleton = (work: Work) =>
  codeOf(work).every(([name, text]) => text === work.lab.skeleton[name]);

const unwrittenLabProblem = (lab: SiteLab, other: SiteLab): BuildProblem => ({
  where: `../${other.slug}/${other.layout.entry}`,
  text: `${lab.slug} is built on your ${other.slug}, which is still the skeleton`,
  advice: 'Do that lab first.',
});
