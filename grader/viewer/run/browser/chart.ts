/**
 * Draws the measurements of a run over time: one curve each, and a vertical line for each mark.
 * Only the curves stretch with the page. Labels are HTML, so they keep their size and do not
 * overlap the curves.
 */
import type { Chart } from '../../../results/report.ts';
import { appendSvg, createElement } from '../../shared/browser/dom.ts';

/** Marks closer than this fraction of the width get one label. That is 30 px on a phone. */
const LABEL_GAP_FRACTION = 0.1;
const TICKS_MAX = 5;

type Row = Chart['rows'][number];

/** Returns a figure with a legend of its marks below it. */
export function renderChart(chart: Chart): HTMLElement {
  const { rows, everyMs, marks } = chart;
  const durationMs = Math.max(1, (rows[0]?.values.length ?? 0) * everyMs);
  const renderAxis = (labels: readonly { atMs: number; text: string }[]) => {
    const views = labels.map(({ atMs, text }) => {
      const view = createElement('span', '', text);
      view.style.left = `${100 * Math.min(1, atMs / durationMs)}%`;
      return view;
    });
    return createElement('div', 'measured-axis', ...views);
  };
  const legend = marks.map(({ atMs, text }, i) => {
    const time = createElement('span', '', `${(atMs / 1000).toFixed(1)} s`);
    return createElement('li', '', createElement('b', '', letterAt(i)), time, text);
  });
  const letters = renderAxis(markLabelsOf(marks, durationMs));
  letters.classList.add('measured-marks');
  return createElement(
    'figure',
    'measured',
    ...rows.flatMap((row) => renderCurve(row, chart, durationMs)),
    ...(marks.length > 0 ? [letters] : []),
    renderAxis(ticksOf(durationMs)),
    createElement('ul', '', ...legend),
  );
}

function renderCurve(row: Row, { rows, everyMs, marks }: Chart, durationMs: number): HTMLElement[] {
  const max = axisMaxOf(rows, row);
  const scale = createElement('span', '', `0 – ${formatValue(max)} ${row.unit}`);
  const plot = createElement('div');
  const svg = appendSvg(plot, 'svg', {
    viewBox: '0 0 100 100',
    preserveAspectRatio: 'none',
    role: 'img',
    'aria-label': `${row.name} over time, ending at ${formatValue(row.values.at(-1) ?? 0)} ${row.unit}`,
  });
  const x = (ms: number) => (100 * Math.min(1, ms / durationMs)).toFixed(2);
  const points = row.values
    .map(
      (value, i) => `${x((i + 1) * everyMs)},${(100 * (1 - Math.min(1, value / max))).toFixed(1)}`,
    )
    .join(' ');
  appendSvg(svg, 'polygon', { points: `${x(everyMs)},100 ${points} 100,100` });
  for (const { atMs } of marks)
    appendSvg(svg, 'line', { x1: x(atMs), x2: x(atMs), y1: 0, y2: 100 });
  appendSvg(svg, 'polyline', { points });
  return [createElement('div', 'measured-name', row.name, scale), plot];
}

/** Labels the marks with letters, merging nearby marks into a range such as `b–d`. */
function markLabelsOf(marks: Chart['marks'], durationMs: number) {
  const labels: { atMs: number; first: number; last: number }[] = [];
  for (const [i, { atMs }] of marks.entries()) {
    const previous = labels.at(-1);
    const clampedMs = Math.min(atMs, durationMs);
    if (previous && clampedMs - previous.atMs < LABEL_GAP_FRACTION * durationMs) previous.last = i;
    else labels.push({ atMs: clampedMs, first: i, last: i });
  }
  return labels.map(({ atMs, first, last }) => ({
    atMs,
    text: first === last ? letterAt(first) : `${letterAt(first)}–${letterAt(last)}`,
  }));
}

/** Round times: multiples of 1, 2 or 5 times a power of ten. */
function ticksOf(durationMs: number) {
  const power = 10 ** Math.floor(Math.log10(durationMs / TICKS_MAX));
  const stepMs =
    power * ([1, 2, 5].find((factor) => durationMs / (factor * power) <= TICKS_MAX) ?? 10);
  return Array.from({ length: Math.floor(durationMs / stepMs) + 1 }, (_, i) => ({
    atMs: i * stepMs,
    text: `${(i * stepMs) / 1000} s`,
  }));
}

const letterAt = (i: number) => String.fromCharCode('a'.charCodeAt(0) + (i % 26));

function axisMaxOf(rows: readonly Row[], row: Row): number {
  const scaleRow = rows.find(({ name }) => name === row.scaledAs);
  if (scaleRow !== undefined) return axisMaxOf(rows, scaleRow);
  return row.unit === '%' ? 100 : Math.max(...row.values, Number.MIN_VALUE);
}

const formatValue = (value: number) => (value >= 10 ? String(Math.round(value)) : value.toFixed(1));
