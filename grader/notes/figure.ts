/** Draws a run of a note without an author's help: its chart, or else the events that matter most. */
import type { Chart } from '../results/report.ts';
import { seconds } from '../results/text.ts';
import { truncate } from '../text/truncate.ts';
import { FigureError } from '../viewer/figure/error.ts';
import { FROM_RUN_START } from '../viewer/figure/files.ts';
import { drawLanes } from '../viewer/figure/lanes.ts';
import { EventLines } from '../viewer/figure/patterns.ts';
import { MARGIN_PX, SvgElement, svgFileOf } from '../viewer/figure/svg.ts';
import { RunModel } from '../viewer/run/browser/run.ts';
import type { PageEvent, RunPageData } from '../viewer/run/data.ts';
import { numberOfEvent } from '../viewer/run/event-numbers.ts';

const ROWS_MAX = 14;
const LANES_MAX = 4;
const FAULTS_MAX = 3;
/** The lower, the sooner an event is chosen. Other kinds are shown only if the finding cites them. */
const RANKS: Record<string, number> = {
  crash: 1,
  restart: 1,
  pause: 1,
  fault: 1,
  emit: 1,
  state: 2,
  call: 2,
  return: 1,
  send: 2,
  timeout: 3,
};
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
  const {
    markedCalls = [],
    evidenceLanes = [],
    nodes: lanes = [],
    steps,
    story = [],
  } = failing.finding ?? {};
  const callers = markedCalls
    .filter(({ isCulprit }) => isCulprit)
    .map(({ call }) => failing.events[call]?.lane);
  const named = [...callers, ...evidenceLanes, ...lanes].flatMap(
    (lane) => failing.nodes[lane ?? -1] ?? [],
  );
  const wanted = [...new Set(named.length > 0 ? named : data.nodes)].slice(0, LANES_MAX);
  const nodes = data.nodes.filter((node) => wanted.includes(node));
  const told = new Map(data.finding?.steps?.entries.map(({ event, text }) => [event, text]));
  const marked = new RunModel(data).isCulpritByEvent;
  // Until the change takes effect, the mended run has its events at the same times.
  const times = [...(steps?.entries ?? []), ...story].map(({ atMs }) => atMs);
  const fromMs = steps?.entries[0]?.atMs ?? 0;
  const keyOf = (event?: PageEvent) => `${event?.kind} ${event?.atMs} ${event?.summary}`;
  const firstChange = data.events.findIndex(
    (event, i) => keyOf(event) !== keyOf(failing.events[i]),
  );
  const rankOf = ({ kind, atMs }: PageEvent, i: number) => {
    if (kind === 'fail' || told.has(i) || marked.has(i)) return 0;
    const isLost = kind === 'send' && run.events[run.relatedEvents(i)[0] ?? i]?.kind !== 'deliver';
    const isCited = times.some((ms) => Math.abs(ms - atMs) < 0.01);
    const isNew = firstChange >= 0 && i >= firstChange && i < firstChange + 2 * ROWS_MAX;
    const distance = isNew ? -1 : isCited ? 0 : atMs < fromMs ? 4 : 2;
    return (RANKS[kind] ?? Infinity) + 2 * Number(isLost) + distance;
  };
  const isShown = (node: string | undefined) => node === undefined || nodes.includes(node);
  const hasBothEnds = (i: number) => isShown(run.headerOf(i)?.from) && isShown(run.headerOf(i)?.to);
  let faultCount = 0;
  const chosen = run.events
    .map((event, i) => ({ ...event, i, rank: rankOf(event, i) }))
    .filter(
      ({ i, rank, lane = -1 }) =>
        rank < Infinity && isShown(data.nodes[lane]) && (told.has(i) || hasBothEnds(i)),
    )
    .sort((a, b) => a.rank - b.rank || b.i - a.i)
    .filter(({ kind }) => kind !== 'fault' || ++faultCount <= FAULTS_MAX)
    .slice(0, rowCount);
  const shown = new Map<number, { text: string }>();
  for (const { i } of chosen) {
    // An arrow needs both of its ends.
    if (hasBothEnds(i))
      for (const end of run.relatedEvents(i).slice(0, 1)) shown.getOrInsert(end, { text: '' });
    const text = told.get(i) ?? texts[i] ?? '';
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
