/**
 * Draws the texts of part C over time: a column per replica and a row per change. Consecutive
 * changes on one replica share a row.
 */
import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { quote } from './format.ts';

/** The text of a replica after a change. */
export interface Frame {
  readonly atMs: number;
  readonly node: NodeId;
  readonly text: string;
}

const COLUMNS = 78;
const ROWS = 14;
/** This many of the last changes are drawn individually; earlier ones are collapsed. */
const DETAILED_FRAMES = 3;

export function drawTexts(nodes: readonly NodeId[], frames: readonly Frame[]): string[] {
  const isDrawn = (frame: Frame, i: number) =>
    frame.node !== frames[i + 1]?.node || i >= frames.length - DETAILED_FRAMES;
  const visibleFrames = frames
    .filter(isDrawn)
    .map((frame) => ({ ...frame, text: quote(frame.text).slice(1, -1) }));
  const maxLength = Math.max(
    ...visibleFrames.slice(-ROWS).map(({ text }) => text.length),
    '(empty)'.length,
  );
  const width = Math.min(maxLength, Math.floor((COLUMNS - 11) / nodes.length) - 2);
  const formatCell = (text: string) =>
    (text.length > width ? `${text.slice(0, width - 1)}…` : text).padEnd(width + 2);
  const timeWidth = formatSeconds(visibleFrames.at(-1)?.atMs ?? 0).length;
  const formatRow = (label: string, cells: readonly string[]) =>
    `${label.padStart(timeWidth)}  ${cells.map(formatCell).join('')}`.trimEnd();
  const rows = visibleFrames.slice(-ROWS).map(({ atMs, node, text }) =>
    formatRow(
      formatSeconds(atMs),
      nodes.map((each) => (each === node ? text || '(empty)' : '')),
    ),
  );
  return [formatRow(visibleFrames.length > ROWS ? '⋮' : '', nodes), ...rows];
}
