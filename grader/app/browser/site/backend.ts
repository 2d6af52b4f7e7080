/** The backend of a static site: the grader in Web Workers, and the browser's storage. */
import { updateBestPoints } from '../../../results/best-points.ts';
import type { AppBackend } from '../../backend.ts';
import { createQuestions } from './questions.ts';
import type { SiteServices } from './services.ts';
import type { StoredProgress } from './storage.ts';

export function createBackend({ storage, builder, runner }: SiteServices): AppBackend {
  return {
    command: undefined,
    progress: async () => storage.progress(),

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

    async test(lab, options) {
      const { scenarios } = getOrCreateLabProgress(storage.progress(), lab).best;
      const outcome = await runner.test(lab, options, scenarios);
      storage.updateProgress((progress) => {
        progress.last = lab;
        updateBestPoints(getOrCreateLabProgress(progress, lab).best, outcome.report);
      });
      return outcome;
    },

    async markHintRead(lab, { key, stage }) {
      storage.updateProgress((progress) => {
        const { hints } = getOrCreateLabProgress(progress, lab);
        hints[key] = Math.max(hints[key] ?? 0, stage);
      });
    },

    replay: (lab, run, signal) => runner.replay(lab, run, signal),
    questions: createQuestions(storage, builder),
  };
}

function getOrCreateLabProgress(
  { labs }: StoredProgress,
  lab: string,
): StoredProgress['labs'][string] {
  labs[lab] ??= { best: { lab: 0, parts: {}, scenarios: {} }, hints: {} };
  return labs[lab];
}
