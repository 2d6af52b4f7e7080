/** Describes operations for an explanation: in a sentence, and as a timeline in text. */
import { type History, knownOutput, type Operation } from '../history.ts';

/** A timeline shows at most this many operations, the last ones. */
export const OPERATIONS_DRAWN_MAX = 9;
const DIAGRAM_WIDTH = 78;

export interface OperationFormat<Input, Output> {
  readonly model: { describe(input: Input, output: Output | undefined): string };
  readonly formatTime: (time: number) => string;
}

/**
 * Shortens the description of an operation in its middle. The verb and the key identify it, and the
 * end of a value is where appends differ.
 */
export function shortenOperation(description: string, length: number): string {
  if (description.length <= length) return description;
  const head = /^\S{1,16}(?: [^\s=]{1,12})?/.exec(description)?.[0] ?? '';
  return `${head} …${description.slice(head.length + 2 - length)}`;
}

/** Formats an operation as in `c1's get x → 3 at 1.204 s`. */
export function describeOperation<I, O>(
  { model, formatTime }: OperationFormat<I, O>,
  operation: Operation<I, O>,
): string {
  const { client, input, output, outcome, returnAt, callAt } = operation;
  const description = model.describe(input, outcome === 'ok' ? output : undefined);
  return `${client}'s ${shortenOperation(description, 64)} at ${formatTime(Number.isFinite(returnAt) ? returnAt : callAt)}`;
}

/** Draws one lane for each client, with time from left to right, and a numbered legend. */
export function drawTimeline<I, O>(
  { model, formatTime }: OperationFormat<I, O>,
  core: { readonly operations: History<I, O>; readonly culprit: Operation<I, O> },
): string[] {
  const visibleOps = core.operations.slice(-OPERATIONS_DRAWN_MAX);
  const times = [...new Set(visibleOps.flatMap((op) => [op.callAt, op.returnAt]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const clients = [...new Set(visibleOps.map((op) => op.client))];
  const margin = Math.max(...clients.map((c) => c.length)) + 2;
  // The drawing is not to scale: consecutive events are equally far apart.
  const step = Math.max(3, Math.min(12, Math.floor((DIAGRAM_WIDTH - margin - 3) / times.length)));
  const column = (time: number) => margin + step * times.indexOf(time);
  const lanes = clients.map((client) => {
    const lane = client.padEnd(DIAGRAM_WIDTH + margin).split('');
    for (const [i, op] of visibleOps.entries()) {
      if (op.client !== client) continue;
      const from = column(op.callAt);
      const isOpen = !Number.isFinite(op.returnAt);
      const to = isOpen
        ? Math.min(DIAGRAM_WIDTH - 2, column(times.at(-1) as number) + 2)
        : column(op.returnAt);
      for (let x = from; x <= to; x++) lane[x] = '─';
      lane[from] = '├';
      lane[to] = isOpen ? '…' : '┤';
      const middle = Math.floor((from + to) / 2);
      lane[middle === from ? from + 1 : middle] = String(i + 1);
    }
    return lane.join('').trimEnd().slice(0, DIAGRAM_WIDTH);
  });
  const legend = visibleOps.map((op, i) => {
    const description = model.describe(op.input, knownOutput(op));
    const end = Number.isFinite(op.returnAt) ? formatTime(op.returnAt) : 'never answered';
    const mark = op === core.culprit ? '  <' : '';
    return `${i + 1}  ${op.client.padEnd(margin - 2)}  ${shortenOperation(description, 44)}  ${formatTime(op.callAt)} – ${end}${mark}`;
  });
  return [...lanes.slice(0, 12), '', ...legend];
}
