/** Puts the stored frames of a state picture together again. */
import type { Grid } from '../../../trace/state-picture.ts';
import type { PageFrames } from '../data.ts';

/** The state picture after an event. */
export function pictureAt(stored: PageFrames | undefined, event: number): Grid | undefined {
  const frame = stored?.frames.findLast((candidate) => candidate.event <= event);
  const head = stored?.heads[frame?.head ?? -1];
  return frame && head && { ...head, rows: frame.rows.flatMap((id) => stored?.rows[id] ?? []) };
}
