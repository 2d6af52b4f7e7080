/** Draws a cycle of transactions as a graph: clockwise in two columns, with numbered edges. */
import { appendSvg, createElement } from '../../shared/browser/dom.ts';
import type { Cycle, Timeline } from '../data.ts';
import { CHAR_PX, PADDING_PX } from './layout.ts';

const LINE_PX = 17;
const STEP_CHARS_MAX = 30;
const STEPS_MAX = 9;
const NODE_WIDTH_PX = STEP_CHARS_MAX * CHAR_PX + 2 * PADDING_PX;
const GAP_PX = { x: 120, y: 56 };
const MARGIN_PX = 18;
/** Two edges between the same nodes run this far to either side of the middle. */
const TWO_WAY_OFFSET_PX = 14;

interface Point {
  readonly x: number;
  readonly y: number;
}

export function drawCycle(
  { nodes }: Cycle,
  { operations }: Timeline,
  onSelect: (operation: number) => void,
): HTMLElement {
  const lineCount = Math.min(STEPS_MAX, Math.max(...nodes.map(({ steps }) => steps.length)));
  const size = { x: NODE_WIDTH_PX, y: (lineCount + 1) * LINE_PX + 2 * PADDING_PX };
  const rowCount = Math.ceil(nodes.length / 2);
  const centres = nodes.map((_, i): Point => {
    const [column, row] = i === 0 ? [0, 0] : i <= rowCount ? [1, i - 1] : [0, nodes.length - i];
    return {
      x: MARGIN_PX + column * (size.x + GAP_PX.x) + size.x / 2,
      y: MARGIN_PX + row * (size.y + GAP_PX.y) + size.y / 2,
    };
  });
  const extent = (axis: keyof Point) =>
    Math.max(...centres.map((centre) => centre[axis])) + size[axis] / 2 + MARGIN_PX;
  const element = createElement('div', 'cycle');
  element.tabIndex = 0;
  const label = `a cycle of ${nodes.length} transactions`;
  const svg = appendSvg(element, 'svg', {
    width: extent('x'),
    height: extent('y'),
    viewBox: `0 0 ${extent('x')} ${extent('y')}`,
    role: 'img',
    'aria-label': label,
  });
  const marker = {
    id: 'arrow',
    viewBox: '0 0 8 8',
    refX: 8,
    refY: 4,
    markerWidth: 7,
    markerHeight: 7,
    orient: 'auto',
  };
  appendSvg(appendSvg(svg, 'marker', marker), 'path', { d: 'M0 0L8 4L0 8z' });
  for (const [i, { operation, steps, edge, reason }] of nodes.entries()) {
    const { name, location, client } = operations[operation]!;
    const [x, y] = [centres[i]!.x - size.x / 2, centres[i]!.y - size.y / 2];
    const node = appendSvg(svg, 'g', { class: 'node' });
    appendSvg(node, 'rect', { x, y, width: size.x, height: size.y, rx: 6 });
    // A transaction reads a key first and writes it last, so both ends stay.
    const half = (STEPS_MAX - 1) / 2;
    const visibleSteps =
      steps.length > STEPS_MAX ? steps.toSpliced(half, steps.length - 2 * half, '…') : steps;
    for (const [row, text] of [`${name}  ${client}, ${location}`, ...visibleSteps].entries()) {
      const position = { x: x + PADDING_PX, y: y + PADDING_PX + (row + 0.5) * LINE_PX };
      appendSvg(node, 'text', position, shortenInMiddle(text === '…' ? '… other steps' : text));
    }
    node.addEventListener('click', () => onSelect(operation));
    const offset = nodes.length === 2 ? (2 * i - 1) * TWO_WAY_OFFSET_PX : 0;
    const [from, to] = [centres[i]!, centres[(i + 1) % nodes.length]!];
    const [start, end] = [exitPoint(from, to, size), exitPoint(to, from, size)];
    const arrow = appendSvg(svg, 'g', { class: 'edge', transform: `translate(0 ${offset})` });
    appendSvg(arrow, 'title', {}, reason);
    appendSvg(arrow, 'line', {
      x1: start.x,
      y1: start.y,
      x2: end.x,
      y2: end.y,
      'marker-end': 'url(#arrow)',
    });
    appendSvg(
      arrow,
      'text',
      { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 },
      `${i + 1}.${edge}`,
    );
  }
  return element;
}

/** Keeps both ends: the start names the key, and the tail of a list shows the anomaly. */
function shortenInMiddle(text: string): string {
  const half = STEP_CHARS_MAX / 2;
  return text.length <= STEP_CHARS_MAX ? text : `${text.slice(0, half)}…${text.slice(1 - half)}`;
}

/** Where the line between the centres of two nodes crosses the first node's border. */
function exitPoint(from: Point, to: Point, size: Point): Point {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const fraction = Math.min(size.x / Math.abs(dx), size.y / Math.abs(dy)) / 2;
  return { x: from.x + dx * fraction, y: from.y + dy * fraction };
}
