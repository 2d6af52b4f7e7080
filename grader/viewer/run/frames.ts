/** Draws a lab's state diagram after each event that changes it. Equal parts are stored once. */

import type { Replay, TraceLine } from '../../grading/replay.ts';
import type { Subject } from '../../results/failure.ts';
import type { Finding } from '../../results/report.ts';
import { sanitize } from '../../results/sanitize.ts';
import {
  type GridCell,
  type Shape,
  type StateDiagram,
  shapesOf,
} from '../../trace/state-diagram.ts';
import type { Aside } from '../../trace/trace.ts';
import { lastChangeOf, type PageFrames, type PageRow } from './data.ts';

/** The frame limit for long runs. Those that lead up to the violation, and cited ones, have priority. */
const FRAMES_MAX = 3000;
const TEXT_CHARS_MAX = 80;

interface DrawnFrame {
  readonly event: number;
  /** Undefined if it is left out. The page must not go on showing the frame before as current. */
  readonly shapes?: readonly Shape[];
}

export interface ViolationMarker {
  readonly finding: Finding;
  readonly about: Subject;
  /** The index at which the page inserts it into the trace. */
  readonly index: number;
  /** The events of the trace that the finding links to. */
  readonly citedEvents: readonly number[];
}

export function framesOf(
  diagram: StateDiagram,
  replay: Replay,
  violation?: ViolationMarker,
): PageFrames | undefined {
  const drawnFrames = drawFrames(diagram, replay, violation);
  if (drawnFrames.every(({ shapes }) => !shapes?.length)) return undefined;
  const [heads, rows] = [new Interner<Shape>(), new Interner<PageRow>()];
  const cells = new Interner<GridCell | null>();
  // A diagram with long rows reuses its cells, which saves comparing them.
  const cellIds = new Map<GridCell | null, number>();
  const cellIdOf = (cell: GridCell | null = null) => {
    return cellIds.getOrInsertComputed(cell, () => cells.idOf(cell));
  };
  const frames = drawnFrames.map(({ event, shapes }) => ({
    event: violation !== undefined && event >= violation.index ? event + 1 : event,
    shapes: shapes?.map((shape) => ({
      head: heads.idOf({ ...shape, rows: [] }),
      rows: shape.rows.map((row) =>
        rows.idOf('cells' in row ? { ...row, cells: row.cells.map(cellIdOf) } : row),
      ),
    })),
  }));
  return { frames, heads: heads.values, rows: rows.values, cells: cells.values };
}

function drawFrames(
  diagram: StateDiagram,
  { trace, asides }: Replay,
  violation: ViolationMarker | undefined,
): DrawnFrame[] {
  const frames: DrawnFrame[] = [];
  /** What is kept of the frames that have made room for later ones. */
  const earlier: DrawnFrame[] = [];
  const cited = violation?.citedEvents.map((event) => lastChangeOf(trace, event)) ?? [];
  let shadow: string | undefined;
  try {
    if (violation !== undefined) diagram.focusOn?.(violation.finding, violation.about);
    for (const [event, record] of trace.entries()) {
      if (violation !== undefined && event >= violation.index && frames.length >= FRAMES_MAX) {
        frames.push({ event });
        break;
      }
      shadow ??= record.details.shadowOf;
      const seen = shadow === undefined || record.node === shadow ? record : blankOf(record);
      if (advance(diagram, seen, asides?.get(event)) || record.details.shadowOf)
        frames.push({
          event,
          shapes: shapesOf(diagram.draw()).map((shape) => captioned(shape, shadow)),
        });
      if (frames.length <= FRAMES_MAX) continue;
      const [oldest, next] = [frames.shift(), frames[0]] as [DrawnFrame, DrawnFrame];
      if (cited.some((i) => oldest.event <= i && i < next.event)) earlier.push(oldest);
      else if (earlier.length === 0 || earlier.at(-1)?.shapes)
        earlier.push({ event: oldest.event });
    }
    return [...earlier, ...frames];
  } catch {
    return [];
  }
}

/** What the grader does in the name of a node says nothing about the state of that node. */
function blankOf({ atMs }: TraceLine): TraceLine {
  return { atMs, node: undefined, kind: 'note', details: { kind: 'note', words: '' }, text: '' };
}

function captioned(shape: Shape, shadow: string | undefined): Shape {
  if (shadow === undefined) return shape;
  return {
    ...shape,
    caption: `${shape.caption}. The others as they were when ${shadow} lost power`,
  };
}

/** Gives a diagram an event and the polls after it. Returns whether it may have changed. */
export function advance(
  diagram: StateDiagram,
  record: TraceLine,
  asides: readonly Aside[] = [],
): boolean {
  let hasChanged = diagram.update(record);
  for (const aside of asides)
    if (aside.kind === 'poll' && diagram.onPoll?.(aside.node, aside.method, aside.result))
      hasChanged = true;
  return hasChanged;
}

class Interner<Value> {
  readonly values: Value[] = [];
  readonly #ids = new Map<string, number>();

  /** Stores a copy whose strings are safe and short. */
  idOf(value: Value): number {
    const key = JSON.stringify(value);
    const existingId = this.#ids.get(key);
    if (existingId !== undefined) return existingId;
    const sanitizeField = (name: string, item: unknown) =>
      typeof item === 'string' && name !== 'caption' && name !== 'omitted'
        ? sanitize(item, TEXT_CHARS_MAX)
        : item;
    this.#ids.set(key, this.values.length);
    return this.values.push(JSON.parse(key, sanitizeField)) - 1;
  }
}
