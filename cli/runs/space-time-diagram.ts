/**
 * Draws a space-time diagram in 80 columns: one lane per node, one line per event, time downwards.
 * A message is drawn as an arrow on the line of its delivery. It uses shapes instead of colours.
 */
import type { TraceLine } from '../../grader/grading/replay.ts';
import { sanitize } from '../../grader/results/sanitize.ts';
import { formatBareSeconds } from '../../grader/results/text.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { formatMethod } from '../../grader/trace/format.ts';

const COLUMNS = 80;
const TIME_COLUMNS = 8;
/** The minimum width of the description beside the lanes. */
const TEXT_COLUMNS_MIN = 24;

const ARROW_KINDS = new Set(['deliver', 'drop', 'discard']);
/** A send is drawn with its delivery, and a state change belongs to the event that caused it. */
const UNDRAWN_KINDS = new Set(['send', 'change']);
const ROUTINE_KINDS = new Set(['timer', 'disk']);

const SYMBOLS: Readonly<Record<string, string>> = {
  boot: '○',
  restart: '○',
  resume: '○',
  crash: '✗',
  pause: '‖',
  state: '★',
  emit: '◆',
};

/** Returns the lines of the diagram. With `full`, timers and disk operations are drawn too. */
export function drawSpaceTimeDiagram(
  trace: readonly TraceLine[],
  nodes: readonly string[],
  { full = false }: { readonly full?: boolean } = {},
): string[] {
  const laneColumns = COLUMNS - TIME_COLUMNS - TEXT_COLUMNS_MIN;
  const width = Math.max(3, Math.min(7, Math.floor(laneColumns / nodes.length)));
  const columnOf = (node: string) => nodes.indexOf(node) * width + 1;
  const emptyLanes = () =>
    Array.from(nodes, () => ' │'.padEnd(width))
      .join('')
      .split('');
  const header = nodes.map((node) => node.padEnd(width)).join('');
  const lines = [`${' '.repeat(TIME_COLUMNS)}  ${header}`.trimEnd()];
  for (const line of trace) {
    if (UNDRAWN_KINDS.has(line.kind) || (!full && ROUTINE_KINDS.has(line.kind))) continue;
    const lanes = emptyLanes();
    if (line.node !== undefined) {
      if (ARROW_KINDS.has(line.kind)) drawArrow(lanes, line, columnOf);
      else lanes[columnOf(line.node)] = SYMBOLS[line.kind] ?? '•';
    }
    const time = formatBareSeconds(line.atMs).padStart(TIME_COLUMNS);
    const prefix = `${time}  ${lanes.join('')}`;
    lines.push(`${prefix} ${truncate(describeEvent(line), COLUMNS - prefix.length - 1)}`.trimEnd());
  }
  return lines;
}

function drawArrow(
  lanes: string[],
  { node = '', kind, details }: TraceLine,
  columnOf: (node: string) => number,
) {
  const from = (details.wire ?? details.header)?.from ?? node;
  const [start, end] = [columnOf(from), columnOf(node)];
  if (start < 0 || start === end) {
    lanes[end] = '•';
    return;
  }
  const direction = end > start ? 1 : -1;
  for (let x = start + direction; x !== end; x += direction) lanes[x] = '─';
  lanes[start] = direction === 1 ? '├' : '┤';
  const arrowhead = direction === 1 ? '▶' : '◀';
  if (kind === 'deliver') lanes[end] = arrowhead;
  else lanes[end - direction] = '✗';
}

/** A message is described by its name and summary, because its body would not fit. */
function describeEvent({ text, node, summary, details }: TraceLine): string {
  const header = details.wire ?? details.header;
  if (header !== undefined) {
    const parts = [formatMethod(header), summary, details.why !== undefined && 'is lost'];
    return sanitize(parts.filter(Boolean).join(' '));
  }
  return node === undefined ? text : `${node} ${text}`;
}
