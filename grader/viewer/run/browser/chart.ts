/** Draws the measurements of a run over time: one curve each, and a vertical line for each mark. */
import type { Chart } from '../../../results/report.ts';
import { appendSvg, createElement } from '../../shared/browser/dom.ts';

const WIDTH_PX = 440;
const LEFT_PX = 118;
const ROW_PX = 30;
const GAP_PX = 8;
const AXIS_PX = 16;

type Row = Chart['rows'][number];

/** Returns a figure with a legend of its marks below it. */
export function chartOf(chart: Chart): HTMLElement {
  const { rows, everyMs, marks } = chart;
  const count = rows[0]?.values.length ?? 0;
  const untilMs = Math.max(1, count * everyMs);
  const height = rows.length * (ROW_PX + GAP_PX) + AXIS_PX;
  const container = createElement('div');
  const svg = appendSvg(container, 'svg', {
    viewBox: `0 0 ${WIDTH_PX} ${height}`,
    width: '100%',
    role: 'img',
    'aria-label': `measured: ${rows.map(({ name }) => name).join(', ')}`,
  });
  const x = (ms: number) => LEFT_PX + ((WIDTH_PX - LEFT_PX - 8) * ms) / untilMs;
  for (const { atMs } of marks) {
    appendSvg(svg, 'line', {
      x1: x(atMs),
      x2: x(atMs),
      y1: 0,
      y2: height - AXIS_PX,
      class: 'mark',
    });
  }
  rows.forEach((row, i) => {
    const top = i * (ROW_PX + GAP_PX);
    const max = axisMaxOf(rows, row);
    appendSvg(svg, 'text', { x: 0, y: top + 12 }, row.name);
    appendSvg(
      svg,
      'text',
      { x: 0, y: top + 26, class: 'soft' },
      `0 … ${formatValue(max)} ${row.unit}`,
    );
    const y = (value: number) => top + ROW_PX * (1 - Math.min(1, value / max));
    const points = row.values.map(
      (value, index) => `${x((index + 1) * everyMs)},${y(value).toFixed(1)}`,
    );
    appendSvg(svg, 'line', {
      x1: LEFT_PX,
      x2: WIDTH_PX - 8,
      y1: top + ROW_PX,
      y2: top + ROW_PX,
      class: 'base',
    });
    appendSvg(svg, 'polyline', { points: points.join(' '), class: 'curve' });
  });
  marks.forEach(({ atMs }, i) => {
    appendSvg(svg, 'text', { x: x(atMs), y: height - 4, 'text-anchor': 'middle' }, letter(i));
  });
  appendSvg(
    svg,
    'text',
    { x: WIDTH_PX - 8, y: height - 4, 'text-anchor': 'end', class: 'soft' },
    `${Math.round(untilMs / 1000)} s`,
  );
  const list = createElement('ul');
  for (const [i, { atMs, text }] of marks.entries())
    list.append(createElement('li', '', `${letter(i)}  ${(atMs / 1000).toFixed(1)} s  ${text}`));
  return createElement('figure', 'measured', container, list);
}

const letter = (i: number) => String.fromCharCode('a'.charCodeAt(0) + (i % 26));

function axisMaxOf(rows: readonly Row[], row: Row): number {
  const other = rows.find(({ name }) => name === row.scaledAs);
  if (other !== undefined) return axisMaxOf(rows, other);
  return row.unit === '%' ? 100 : Math.max(...row.values, Number.MIN_VALUE);
}

const formatValue = (value: number) => (value >= 10 ? String(Math.round(value)) : value.toFixed(1));
