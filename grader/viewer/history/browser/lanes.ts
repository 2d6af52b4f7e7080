/** Draws a timeline: a lane for each client, a box for each operation, and the order as a line. */

import { truncate } from '../../../text/truncate.ts';
import { appendSvg, createElement } from '../../shared/browser/dom.ts';
import type { PageOrder, Timeline } from '../data.ts';
import {
  BOX_PX,
  CHAR_PX,
  computeLayout,
  type HistoryLayout,
  linearizationPoints,
  PADDING_PX,
  ROW_PX,
} from './layout.ts';

const topOf = (row: number) => row * ROW_PX + (ROW_PX - BOX_PX) / 2;

export interface Lanes {
  readonly element: HTMLElement;
  /** Highlights an operation and scrolls to it. */
  highlight(operation: number): void;
}

export function drawLanes(timeline: Timeline, onSelect: (operation: number) => void): Lanes {
  const layout = computeLayout(timeline);
  const height = layout.rows * ROW_PX + PADDING_PX;
  const clientLabels = createElement('div', 'clients');
  const element = createElement('div', 'lanes', clientLabels);
  const svg = appendSvg(element, 'svg', { width: layout.width, height, 'aria-hidden': 'true' });
  for (const [i, { client, row, rows }] of layout.lanes.entries()) {
    const name = createElement('div', 'client', client);
    name.title = client;
    name.style.cssText = `height: ${rows * ROW_PX}px; margin-top: ${i === 0 ? row * ROW_PX : 0}px`;
    clientLabels.append(name);
    const band = { class: 'band', y: row * ROW_PX, width: '100%', height: rows * ROW_PX };
    if (i % 2 === 0) appendSvg(svg, 'rect', band);
  }
  drawAnnotations(svg, timeline, layout, height);
  const orderedOperations = new Set(timeline.order?.steps.map(({ operation }) => operation));
  const boxes = timeline.operations.map(({ outcome, role = '', text }, i) => {
    const { left, right, row, label } = layout.boxes[i]!;
    const isOutsideOrder = timeline.order?.type === 'longest' && !orderedOperations.has(i);
    const box = appendSvg(svg, 'g', {
      class: `operation ${outcome} ${role} ${isOutsideOrder ? 'beyond' : ''}`,
    });
    appendSvg(box, 'title', {}, text);
    appendSvg(box, 'rect', { x: left, y: topOf(row), width: right - left, height: BOX_PX, rx: 4 });
    appendSvg(box, 'text', { x: left + PADDING_PX, y: topOf(row) + BOX_PX / 2 }, label);
    box.addEventListener('click', () => onSelect(i));
    return box;
  });
  if (timeline.order && timeline.order.type !== 'sequential')
    drawOrder(svg, timeline, timeline.order, layout);
  return {
    element,
    highlight(operation) {
      svg.querySelector('.chosen')?.classList.remove('chosen');
      boxes[operation]?.classList.add('chosen');
      const { left, right, row } = layout.boxes[operation]!;
      const { scrollLeft, scrollTop, clientHeight } = element;
      const visibleWidth = element.clientWidth - clientLabels.offsetWidth;
      // Place the operation right of centre, so that earlier operations stay visible.
      if (left < scrollLeft || right > scrollLeft + visibleWidth)
        element.scrollLeft = Math.min(left - PADDING_PX, right - 0.85 * visibleWidth);
      if (topOf(row) < scrollTop || topOf(row + 1) > scrollTop + clientHeight)
        element.scrollTop = topOf(row) - clientHeight / 2;
    },
  };
}

function drawAnnotations(
  svg: Element,
  { annotations }: Timeline,
  layout: HistoryLayout,
  height: number,
) {
  for (const [i, { column, text }] of annotations.entries()) {
    const x = layout.columns[column]!;
    const availablePx =
      (layout.columns[annotations[i + 1]?.column ?? -1] ?? Infinity) - x - PADDING_PX;
    const mark = appendSvg(svg, 'g', { class: 'annotation' });
    appendSvg(mark, 'title', {}, text);
    appendSvg(mark, 'line', { x1: x, x2: x, y1: PADDING_PX, y2: height });
    const label = truncate(text, Math.max(1, Math.floor(availablePx / CHAR_PX)));
    appendSvg(mark, 'text', { x: x + 4, y: ROW_PX / 2 }, label);
  }
}

/** The points sit on the lower edge of their boxes, so that the line leaves the labels readable. */
function drawOrder(
  svg: Element,
  { operations }: Timeline,
  { steps }: PageOrder,
  layout: HistoryLayout,
) {
  const boxes = steps.map(({ operation }) => layout.boxes[operation]!);
  const xs = linearizationPoints(boxes, (i) => operations[steps[i]!.operation]!.outcome !== 'ok');
  const group = appendSvg(svg, 'g', { class: 'order' });
  const pathCommands = boxes.map(({ row, right }, i) => {
    const [x, y] = [xs[i]!, topOf(row) + BOX_PX];
    if (x > right) appendSvg(group, 'line', { class: 'late', x1: right, x2: x, y1: y, y2: y });
    appendSvg(group, 'circle', { cx: x, cy: y, r: 3 });
    // The line breaks where operations are left out.
    return `${steps[i - 1]?.position === steps[i]!.position - 1 ? 'L' : 'M'}${x} ${y}`;
  });
  appendSvg(group, 'path', { d: pathCommands.join('') });
}
