/** The backend of a static site: the grader in Web Workers, and the browser's storage. */
import { raiseBestPoints } from '../../../results/best-points.ts';
import type { Report, ScenarioResult } from '../../../results/report.ts';
import type { Backend, TestOptions } from '../../backend.ts';
import type { Sources } from '../../site/data.ts';
import { loadGrader } from '../grader/load.ts';
import type { Submission } from '../grader/protocol.ts';
import type { Programs } from './programs.ts';
import { createQuestions } from './questions.ts';
import type { SiteStorage, StoredProgress } from './storage.ts';

export function createBackend(storage: SiteStorage, programs: Programs): Backend {
  /** The results of each build. A replay takes its shrunk plan from there, which took long to find. */
  const resultsOf = new WeakMap<Submission, Map<string, ScenarioResult>>();

  async function grade(sources: Sources, options: TestOptions): Promise<Report> {
    const [built, grader] = await Promise.all([programs.build(sources), loadGrader()]);
    if (built.kind === 'problems') return grader.reportProblems(sources.lab.slug, built.problems);
    const results = resultsOf.get(built.value) ?? new Map<string, ScenarioResult>();
    resultsOf.set(built.value, results);
    return grader.grade(built.value, {
      ...options,
      seeds: { mode: 'test' },
      files: sources.files,
      onProgress(progress) {
        if (progress.type === 'scenario') results.set(progress.result.id, progress.result);
        options.onProgress(progress);
      },
    });
  }

  return {
    command: undefined,
    progress: async () => storage.progress(),

    async followTrack(name) {
      storage.changeProgress((progress) => {
        progress.track = name;
      });
    },

    async start(lab) {
      storage.changeProgress((progress) => {
        progress.started = [...new Set([...progress.started, lab])];
        progress.last = lab;
      });
    },

    async test(lab, options) {
      const report = await grade(await programs.sourcesOf(lab), options);
      storage.changeProgress((progress) => {
        progress.last = lab;
        raiseBestPoints(progressIn(progress, lab).best, report);
      });
      return { report };
    },

    async readHint(lab, { key, stage }) {
      storage.changeProgress((progress) => {
        const { hints } = progressIn(progress, lab);
        hints[key] = Math.max(hints[key] ?? 0, stage);
      });
    },

    async replay(lab, { isShrunk, ...run }) {
      const sources = await programs.sourcesOf(lab);
      const built = await programs.build(sources);
      const tested =
        built.kind === 'built' ? resultsOf.get(built.value)?.get(run.scenario) : undefined;
      const known = tested?.firstBad?.seed === run.seed ? tested.shrunk : undefined;
      return programs.run(sources, async (worker) => {
        const shrunk = isShrunk ? (known ?? (await worker.call('shrink', run))) : undefined;
        return worker.call('replay', { ...run, shrunk });
      });
    },

    questions: createQuestions(storage, programs),
  };
}

function progressIn({ labs }: StoredProgress, lab: string): StoredProgress['labs'][string] {
  labs[lab] ??= { best: { lab: 0, parts: {}, scenarios: {} }, hints: {} };
  return labs[lab];
}
