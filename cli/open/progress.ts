/** Changes `.lab/state.json` for the application. */
import { hintsOf } from '../../grader/lab/hints.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { tracks } from '../../grader/lab/tracks.ts';
import { ensureLabState } from '../../grader/progress/state.ts';
import { UsageError } from '../terminal/errors.ts';
import { updateStateOrThrow } from '../workspace/state.ts';

export function followTrack(root: string, name: string | undefined): void {
  const allowed = tracks.map((track) => track.name);
  if (name !== undefined && !allowed.includes(name)) {
    const problem = `there is no track ${JSON.stringify(name)}`;
    throw new UsageError({ problem, allowed, advice: 'choose one of these' });
  }
  updateStateOrThrow(root, (state) => {
    state.track = name;
  });
}

export function markHintRead(
  root: string,
  lab: Lab,
  { key, stage }: { key: string; stage: number },
): void {
  if (stage > (hintsOf(lab).get(key)?.length ?? 0)) {
    const problem = `${lab.slug} has no hint ${stage} for ${JSON.stringify(key)}`;
    throw new UsageError({ problem, advice: 'run lab open again, if its hints have changed' });
  }
  updateStateOrThrow(root, (state) => {
    const { hints } = ensureLabState(state, lab.slug);
    hints[key] = Math.max(hints[key] ?? 0, stage);
  });
}
