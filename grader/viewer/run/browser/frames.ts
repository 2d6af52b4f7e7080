/** Rebuilds a state picture from its stored, deduplicated frames. */
import type { Shape } from '../../../trace/state-picture.ts';
import type { PageFrames } from '../data.ts';

/** The state picture after an event. */
export function pictureAt(stored: PageFrames | undefined, event: number): Shape[] {
  if (stored === undefined) return [];
  const frame = stored.frames.findLast((candidate) => candidate.event <= event);
  // Each row was stored with a head of its own kind, which the indices cannot tell the compiler.
  return (frame?.shapes ?? []).map(
    ({ head, rows }) =>
      ({ ...stored.heads[head], rows: rows.map((id) => stored.rows[id]) }) as Shape,
  );
}
