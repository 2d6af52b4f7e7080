/**
 * Places the operations of a timeline. Time runs to the right and is not to scale: only the order
 * of events matters, and each operation is as wide as its label needs.
 */

import { truncate } from '../../../text/truncate.ts';
import type { HistoryPageOperation, Timeline } from '../data.ts';

export const ROW_PX = 34;
export const BOX_PX = 24;
export const PADDING_PX = 8;
/** The width of a character of the labels' monospaced font. */
export const CHAR_PX = 7.3;
const LABEL_CHARS_MAX = 40;
const MARGIN_PX = 16;
const EVENT_GAP_PX = 12;
const POINT_GAP_PX = 4;

export interface Box {
  readonly left: number;
  readonly right: number;
  readonly row: number;
  readonly label: string;
}

export interface HistoryLayout {
  /** One for each operation. */
  readonly boxes: readonly Box[];
  /** A lane has several rows if its client's boxes overlap. */
  readonly lanes: readonly {
    readonly client: string;
    readonly row: number;
    readonly rows: number;
  }[];
  /** column → its distance from the left edge */
  readonly columns: readonly number[];
  readonly rows: number;
  readonly width: number;
}

const labelOf = ({ name, text }: HistoryPageOperation) =>
  truncate(name === undefined ? text : `${name} ${text}`, LABEL_CHARS_MAX);

const widthOf = (operation: HistoryPageOperation) =>
  labelOf(operation).length * CHAR_PX + 2 * PADDING_PX;

export function computeLayout(timeline: Timeline): HistoryLayout {
  const { operations, annotations } = timeline;
  const columns = computeColumnOffsets(timeline);
  const boxes: Box[] = [];
  const lanes: HistoryLayout['lanes'][number][] = [];
  let rows = annotations.length > 0 ? 1 : 0;
  const clients = [...new Set(operations.map(({ client }) => client))];
  for (const client of clients.sort(new Intl.Collator('en', { numeric: true }).compare)) {
    /** For each row of the lane, where its last box ends. */
    const rowEndsPx: number[] = [];
    for (const [i, operation] of operations.entries()) {
      if (operation.client !== client) continue;
      const left = columns[operation.startColumn]!;
      const right = columns[operation.endColumn ?? -1] ?? left + widthOf(operation);
      const freeRow = rowEndsPx.findIndex((end) => end <= left);
      const row = freeRow === -1 ? rowEndsPx.length : freeRow;
      rowEndsPx[row] = right;
      boxes[i] = { left, right, row: rows + row, label: labelOf(operation) };
    }
    lanes.push({ client, row: rows, rows: rowEndsPx.length });
    rows += rowEndsPx.length;
  }
  const width = boxes.reduce((widest, { right }) => Math.max(widest, right), 0) + MARGIN_PX;
  return { boxes, lanes, columns, rows, width };
}

function computeColumnOffsets({ operations, annotations }: Timeline): number[] {
  /** column → the operations whose boxes must have ended by then */
  const operationsByEndColumn: HistoryPageOperation[][] = [];
  const lastIndeterminate = new Map<string, HistoryPageOperation>();
  for (const { column } of annotations) operationsByEndColumn[column] ??= [];
  for (const operation of operations) {
    const { client, startColumn, endColumn } = operation;
    operationsByEndColumn[startColumn] ??= [];
    const previous = lastIndeterminate.get(client);
    if (previous !== undefined && previous.startColumn < startColumn)
      operationsByEndColumn[startColumn].push(previous);
    lastIndeterminate.delete(client);
    if (endColumn === undefined) lastIndeterminate.set(client, operation);
    else
      operationsByEndColumn[endColumn] = [...(operationsByEndColumn[endColumn] ?? []), operation];
  }
  const columns: number[] = [];
  let x = MARGIN_PX - EVENT_GAP_PX;
  // The array is sparse, and `forEach` skips the columns that nothing uses.
  operationsByEndColumn.forEach((endingOperations, column) => {
    x = Math.max(
      x + EVENT_GAP_PX,
      ...endingOperations.map((operation) => columns[operation.startColumn]! + widthOf(operation)),
    );
    columns[column] = x;
  });
  return columns;
}

/** Picks one point per box, as far left as possible while keeping the points in order. */
export function linearizationPoints(
  boxes: readonly Box[],
  isIndeterminate: (i: number) => boolean,
): number[] {
  let x = 0;
  return boxes.map(({ left, right }, i) => {
    const next = Math.max(x, left) + POINT_GAP_PX;
    x = isIndeterminate(i) ? next : Math.max(x, Math.min(next, right));
    return x;
  });
}
