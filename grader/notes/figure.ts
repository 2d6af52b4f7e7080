/** Draws a run of a note without an author's help: its chart, or else the events that matter most. */
import type { Chart } from '../results/report.ts';
import { seconds } from '../results/text.ts';
import { truncate } from '../text/truncate.ts';
import { FigureError } from '../viewer/figure/error.ts';
import { FROM_RUN_START } from '../viewer/figure/files.ts';
import { drawLanes } from '../viewer/figure/lanes.ts';
import { EventLines } from '../viewer/figure/patterns.ts';
import { MARGIN_PX, SvgElement, svgFileOf } from '../viewer/figure/svg.ts';
import type { PageEvent, RunPageData } from '../viewer/run/data.ts';
import { numberOfEvent } from '../viewer/run/event-numbers.ts';

const ROWS_MAX = 14;
const LANES_MAX = 4;
const KINDS_BY_RANK = ['fail', 'crash restart pause resume fault', 'state emit call return'];
/** The mark of a suspect step, and references to files, which a reader of the note does not have. */
const ASIDES = /^> | \([^()]*\.(md|\w+:\d+)\)/g;

/** The failing run comes first in `pair`. Both get the same nodes or scales, for comparison. */
export function drawRun(run: RunPageData, pair: readonly RunPageData[]): string {
  const [failing = run] = pair;
  const { rows = [], everyMs = 0, marks = [] } = failing.chart ?? {};
  // A rule that breaks right after the first fault leaves no trace in a chart.
  const isInChart = (rows[0]?.values.length ?? 0) > (marks[0]?.atMs ?? 0) / everyMs + 3;
  const charts = pair.flatMap(({ chart }) => chart ?? []);
  const svg =
    run.chart && isInChart ? drawChart(run.chart, charts) : drawEvents(run, failing, ROWS_MAX);
  return svg.replace('<svg ', FROM_RUN_START);
}

function drawEvents(data: RunPageData, failing: RunPageData, rowCount: number): string {
  const { run, texts } = new EventLines(data);
  const { evidenceLanes = [], nodes: storyLanes = [], steps } = failing.finding ?? {};
  const named = [...evidenceLanes, ...storyLanes].flatMap((lane) => failing.nodes[lane] ?? []);
  const wanted = [...new Set(named.length > 0 ? named : data.nodes)].slice(0, LANES_MAX);
  const nodes = data.nodes.filter((node) => wanted.includes(node));
  const { story = [], markedCalls = [], judgedEvent } = data.finding ?? {};
  const told = new Map(data.finding?.steps?.entries.map(({ event, text }) => [event, text]));
  const cited = [...story.map(({ event }) => event), ...markedCalls.map(({ call }) => call)];
  const fromMs = steps?.entries[0]?.atMs ?? 0;
  const rankOf = (i: number) => {
    const { kind, atMs } = run.events[i] as PageEvent;
    if (told.has(i) || i === judgedEvent) return 0;
    if (cited.includes(i)) return 1;
    const rank = [...KINDS_BY_RANK, 'send timeout'].findIndex((kinds) => kinds.includes(kind));
    const isLost = kind === 'send' && run.events[run.relatedEvents(i)[0] ?? i]?.kind !== 'deliver';
    return rank < 0 ? Infinity : rank + (atMs < fromMs ? 2 : 0) + Number(isLost);
  };
  const isOnLanes = ({ lane }: PageEvent, i: number) =>
    [run.headerOf(i)?.from, run.headerOf(i)?.to, data.nodes[lane ?? -1]].every(
      (node) => node === undefined || nodes.includes(node),
    );
  const chosen = [...run.events.entries()]
    .filter(([i, event]) => rankOf(i) < Infinity && (told.has(i) || isOnLanes(event, i)))
    .filter(([, { lane }]) => lane === undefined || nodes.includes(data.nodes[lane] ?? ''))
    .sort(([a], [b]) => rankOf(a) - rankOf(b) || b - a)
    .slice(0, rowCount);
  const shown = new Map<number, { text: string }>();
  for (const [i, event] of chosen) {
    // An arrow needs both of its ends.
    if (isOnLanes(event, i))
      for (const end of run.relatedEvents(i).slice(0, 1)) shown.getOrInsert(end, { text: '' });
    const text = told.get(i) ?? (event.kind === 'drop' ? `${texts[i]} is lost` : texts[i]) ?? '';
    const words = truncate(text.replace(ASIDES, ''), 130).split(' ');
    const number = numberOfEvent(run.events, i);
    const label = [number && `#${number}`, ...words.map((word) => truncate(word, 20))];
    shown.set(i, { text: label.join(' ') });
  }
  try {
    return drawLanes({ data, nodes, shown, spans: [] });
  } catch (error) {
    if (!(error instanceof FigureError) || rowCount <= 1) throw error;
    return drawEvents(data, failing, rowCount - 1);
  }
}

function drawChart({ rows, everyMs, marks }: Chart, charts: readonly Chart[]): string {
  const [widthPx, rowPx, plotPx] = [640, 72, 44];
  const svg = new SvgElement();
  const durationMs = Math.max(1, (rows[0]?.values.length ?? 0) * everyMs);
  const x = (ms: number) => Math.round(MARGIN_PX + widthPx * Math.min(1, ms / durationMs));
  for (const [i, { name, unit, values, scaledAs = name }] of rows.entries()) {
    const peers = charts.flatMap((chart) => chart.rows).filter((row) => row.name === scaledAs);
    const max = unit === '%' ? 100 : Math.max(1, ...values, ...peers.flatMap((row) => row.values));
    const y = (value: number) => (i + 1) * rowPx + 8 - Math.round((plotPx * value) / max);
    const label = `${name}, from 0 to ${Math.round(max)} ${unit}`;
    svg.add('text', { x: x(0), y: y(max) - 7 }, label);
    svg.add('line', { class: 'lane', x1: x(0), x2: x(durationMs), y1: y(0), y2: y(0) });
    for (const { atMs } of marks)
      svg.add('line', { class: 'guide', x1: x(atMs), x2: x(atMs), y1: y(max), y2: y(0) });
    const points = values.map((value, n) => `${x((n + 1) * everyMs)},${y(value)}`).join(' ');
    svg.add('polyline', { class: 'curve', points });
  }
  const legend = [...marks, { atMs: durationMs, text: 'the run ends' }];
  const lineY = (n: number) => rows.length * rowPx + 30 + 17 * n;
  for (const [n, { atMs, text }] of legend.entries())
    svg.add(
      'text',
      { class: 'muted', x: x(0), y: lineY(n) },
      truncate(`${seconds(atMs)}: ${text}`, 90),
    );
  return svgFileOf(svg, widthPx + 2 * MARGIN_PX, lineY(legend.length) - 4);
}
