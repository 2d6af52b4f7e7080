/** Reads and changes `.lab/state.json` for the application. */
import { existsSync } from 'node:fs';
import type { Progress } from '../../grader/app/backend.ts';
import { course } from '../../grader/lab/catalog.ts';
import { hintsOf } from '../../grader/lab/hints.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { tracks } from '../../grader/lab/tracks.ts';
import { UsageError } from '../terminal/errors.ts';
import { labState, readState, saveState } from '../workspace/state.ts';
import { workFolder } from '../workspace/workspace.ts';

export function progressOf(root: string): Progress {
  const { track, last, labs } = readState(root);
  const started = course
    .map(({ slug }) => slug)
    .filter((slug) => existsSync(workFolder(root, slug)));
  return { track, last, labs, started };
}

export function followTrack(root: string, name: string | undefined): void {
  const allowed = tracks.map((track) => track.name);
  if (name !== undefined && !allowed.includes(name)) {
    const what = `there is no track ${JSON.stringify(name)}`;
    throw new UsageError({ what, allowed, todo: 'choose one of these' });
  }
  saveState(root, (state) => {
    state.track = name;
  });
}

export function markHintRead(
  root: string,
  lab: Lab,
  { key, stage }: { key: string; stage: number },
): void {
  if (stage > (hintsOf(lab.slug).get(key)?.length ?? 0)) {
    const what = `${lab.slug} has no hint ${stage} for ${JSON.stringify(key)}`;
    throw new UsageError({ what, todo: 'run lab open again, if its hints have changed' });
  }
  saveState(root, (state) => {
    const { hints } = labState(state, lab.slug);
    hints[key] = Math.max(hints[key] ?? 0, stage);
  });
}
