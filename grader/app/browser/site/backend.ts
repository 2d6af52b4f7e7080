/** The backend of a static site: the grader in Web Workers, and the browser's storage. */

import type { GradingProgress } from '../../../grading/options.ts';
import { offerFor, rememberTest } from '../../../notes/bugs.ts';
import type { CourseOutline } from '../../../progress/outline.ts';
import { ensureLabState, recordReport, recordScenarios } from '../../../progress/state.ts';
import { ANSWERS_FILE } from '../../../questions/answers.ts';
import type { ScenarioResult } from '../../../results/report.ts';
import type { AppBackend } from '../../backend.ts';
import { hashCode, SITE_PATHS } from '../../site/data.ts';
import { loadGrader } from '../grader/load.ts';
import { fetchContent } from '../loading.tsx';
import { createNotes, sourcesIn } from './notes.ts';
import { createQuestions } from './questions.ts';
import type { SiteServices } from './services.ts';

export function createBackend(services: SiteServices): AppBackend {
  const { storage, builder, runner } = services;
  const codeOf = (lab: string) => builder.sourcesOf(lab).then(hashCode);
  return {
    command: undefined,

    async work() {
      const course = await fetchContent<CourseOutline>(SITE_PATHS.outline);
      const { labs } = storage.progress();
      const hashes = course.labs
        .filter(({ slug }) => labs[slug]?.tested ?? labs[slug]?.explain)
        // If the files of a lab cannot be fetched, its results count as not retested.
        .map(async ({ slug }) => [slug, await codeOf(slug).catch(() => undefined)]);
      const code = Object.fromEntries(await Promise.all(hashes));
      const { started, ...state } = storage.progress();
      return { course, state, started, code, nowMs: Date.now() };
    },

    async followTrack(name) {
      storage.updateProgress((progress) => {
        progress.track = name;
      });
    },

    async start(lab) {
      storage.updateProgress((progress) => {
        progress.started = [...new Set([...progress.started, lab])];
        progress.last = lab;
      });
    },

    // The text of the answers stands for its own hash.
    sources: async (lab) => ({
      code: await codeOf(lab),
      answers: storage.edits(lab)[ANSWERS_FILE] ?? '',
    }),

    async test(lab, options) {
      const { scenarios } = ensureLabState(storage.progress(), lab).best;
      const finished: ScenarioResult[] = [];
      const onProgress = (progress: GradingProgress) => {
        if (progress.type === 'scenario') finished.push(progress.result);
        options.onProgress(progress);
      };
      const work = await builder.sourcesOf(lab);
      const code = hashCode(work);
      const conditions = { code, countsAsScore: true, isWhole: options.only === undefined };
      try {
        const outcome = await runner.test(lab, { ...options, onProgress }, scenarios);
        storage.updateProgress((state) => recordReport(state, outcome.report, conditions));
        rememberTest(storage.noteFiles, {
          ...conditions,
          ...sourcesIn(work),
          report: outcome.report,
        });
        return { ...outcome, offer: offerFor(storage.noteFiles, lab, code) };
      } catch (error) {
        if (finished.length > 0)
          storage.updateProgress((state) =>
            recordScenarios(ensureLabState(state, lab), finished, code),
          );
        throw error;
      }
    },

    async markHintRead(lab, { key, stage }) {
      storage.updateProgress((progress) => {
        const { hints } = ensureLabState(progress, lab);
        hints[key] = Math.max(hints[key] ?? 0, stage);
      });
    },

    async checkModel(lab, file, options) {
      const [{ files }, grader] = await Promise.all([builder.sourcesOf(lab), loadGrader()]);
      return grader.checkModel({ files, file }, options);
    },

    replay: (lab, run, signal) => runner.replay(lab, run, signal),
    leads: (lab, run, signal) => runner.leads(lab, run, signal),
    notes: createNotes(services),
    questions: createQuestions(storage, builder),
  };
}
