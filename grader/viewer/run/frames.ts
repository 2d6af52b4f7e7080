/** Draws a lab's state picture after each event that changes it. Equal rows are stored once. */
import type { TraceLine } from '../../grading/replay.ts';
import { sanitize } from '../../results/sanitize.ts';
import type { Grid, GridRow, StatePicture } from '../../trace/state-picture.ts';
import type { PageFrames } from './data.ts';

/** A long run keeps only so many frames, those up to the violation first. */
const FRAMES_MAX = 3000;
const TEXT_MAX = 80;

interface DrawnFrame {
  readonly event: number;
  readonly grid: Grid;
}

/** `violation` is the index at which the page inserts the violation into the trace. */
export function framesOf(
  picture: StatePicture,
  trace: readonly TraceLine[],
  violation = trace.length,
): PageFrames | undefined {
  const drawn = drawFrames(picture, trace, violation);
  if (drawn.every(({ grid }) => grid.rows.length === 0)) return undefined;
  const [heads, rows] = [new Interned<Omit<Grid, 'rows'>>(), new Interned<GridRow>()];
  const frames = drawn.map(({ event, grid: { rows: gridRows, ...head } }) => ({
    event: event < violation ? event : event + 1,
    head: heads.idOf(head),
    rows: gridRows.map((row) => rows.idOf(row)),
  }));
  return { frames, heads: heads.values, rows: rows.values };
}

function drawFrames(
  picture: StatePicture,
  trace: readonly TraceLine[],
  violation: number,
): DrawnFrame[] {
  const frames: DrawnFrame[] = [];
  try {
    for (const [event, record] of trace.entries()) {
      if (event >= violation && frames.length >= FRAMES_MAX) {
        // The page must not go on showing the last frame as if it were current.
        frames.push({ event, grid: { title: '', caption: '', columns: [], rows: [] } });
        break;
      }
      if (picture.update(record)) frames.push({ event, grid: picture.draw() });
      if (frames.length > FRAMES_MAX) frames.shift();
    }
    return frames;
  } catch {
    return [];
  }
}

class Interned<Value> {
  readonly values: Value[] = [];
  readonly #ids = new Map<string, number>();

  /** Stores a copy whose strings are safe and short. */
  idOf(value: Value): number {
    const key = JSON.stringify(value);
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const clean = (name: string, item: unknown) =>
      typeof item === 'string' && name !== 'caption' ? sanitize(item, TEXT_MAX) : item;
    this.#ids.set(key, this.values.length);
    return this.values.push(JSON.parse(key, clean)) - 1;
  }
}
