/**
 * Draws chosen events as the viewer does: a lane for each node, a row for each event, and its text
 * on the right. A row is as high as its texts need, so that they cannot overlap.
 */
import {
  BAND_PX,
  type Coordinates,
  drawArrow,
  drawBand,
  drawBandLabel,
  drawOperation,
  drawSymbol,
  FULL_WIDTH_KINDS,
  LABEL_PX,
  ROW_PX,
} from '../run/browser/marks.ts';
import {
  arrowsOf,
  type Band,
  bandsOf,
  FILTER_GROUPS,
  type FilterGroup,
  operationsOf,
  Rows,
} from '../run/browser/model.ts';
import { RunModel } from '../run/browser/run.ts';
import type { PageEvent, RunPageData } from '../run/data.ts';
import { FigureError } from './error.ts';
import {
  LINE_PX,
  MARGIN_PX,
  SvgElement,
  svgFileOf,
  WIDTH_MAX_PX,
  widthOf,
  wrapToWidth,
} from './svg.ts';

const HEIGHT_MAX_PX = 900;
const LANES_MAX = 6;
/** The height of a row without text, such as the arrival of a message. */
const BARE_ROW_PX = 9;

/** A part of a run, and what to say about it. Events are named by their index. */
export interface Excerpt {
  readonly data: RunPageData;
  /** The nodes to draw, from left to right. */
  readonly nodes: readonly string[];
  readonly roles?: Readonly<Record<string, string>> | undefined;
  readonly shown: ReadonlyMap<
    number,
    { readonly text: string; readonly note?: string | undefined }
  >;
  /** Work that takes time, such as an fsync. Without `to` it outlasts the figure. */
  readonly spans: readonly { readonly from: number; readonly to: number | undefined }[];
}

interface TextLine {
  readonly text: string;
  readonly style: '' | 'heading' | 'alarm' | 'remark';
}

export function drawLanes(excerpt: Excerpt): string {
  const { data, nodes, roles = {}, shown, spans } = excerpt;
  if (nodes.length > LANES_MAX)
    throw new FigureError(`it has ${nodes.length} lanes: choose up to ${LANES_MAX} with "nodes"`);
  const lanes = nodes.map((node) => data.nodes.indexOf(node));
  if (shown.size === 0) throw new FigureError('it shows no event');
  // The viewer's rows always include a broken rule. In a figure the author chooses.
  const events = data.events
    .slice(0, Math.max(...shown.keys()) + 1)
    .map(
      (event, i): PageEvent =>
        event.kind === 'fail' && !shown.has(i) ? { ...event, kind: 'note' } : event,
    );
  const run = new RunModel({ ...data, finding: undefined, events });
  const groups = new Set(Object.keys(FILTER_GROUPS) as FilterGroup[]);
  const allowedEvents = new Set(shown.keys());
  const rows = new Rows(run, { groups, nodes: new Set(lanes), method: '', allowedEvents });
  // A skewed clock, or the larger side of a partition, is marked only beside the fault's row.
  const shows = (field: 'clock' | 'cuts') => rows.events.some((i) => events[i]?.[field]);
  const hiddenKinds = [shows('clock') ? '' : 'clock', shows('cuts') ? '' : 'side'];
  const bands = bandsOf(run, rows)
    .filter(
      ({ lane, kind, from }) =>
        lanes.includes(lane) && from < rows.length && !hiddenKinds.includes(kind),
    )
    // That a node has not booted yet is no part of any figure's point.
    .filter(({ kind, events: [first] }) => kind !== 'down' || events[first]?.kind === 'crash')
    // The label would hide what the crash cuts short, and its row says it anyway.
    .map((band) =>
      events[rows.events[band.from] ?? -1]?.kind === 'crash' && band.kind === 'down'
        ? { ...band, label: '' }
        : band,
    );

  const lanePx = Math.max(
    [120, 120, 120, 100, 88][nodes.length] ?? 80,
    ...nodes.flatMap((node) => [widthOf(node, true) + 8, widthOf(roles[node] ?? '') + 8]),
  );
  const x = (lane: number) => MARGIN_PX + (lanes.indexOf(lane) + 0.5) * lanePx;
  const textX = MARGIN_PX + nodes.length * lanePx + 6;
  const texts = textsOf(run, rows, excerpt, WIDTH_MAX_PX - MARGIN_PX - textX);
  const topPx = MARGIN_PX + LINE_PX * (Object.keys(roles).length > 0 ? 2 : 1) + 4;
  const { centres, bottomPx } = layOutRows(texts, bands, topPx);
  if (bottomPx > HEIGHT_MAX_PX)
    throw new FigureError(
      `its ${rows.length} events are ${bottomPx} px high, and ${HEIGHT_MAX_PX} fit: narrow "from", "to" or "show"`,
    );
  const y = (row: number) => centres[row] ?? bottomPx + ROW_PX / 4;
  const coordinates: Coordinates = { x, y };

  const svg = new SvgElement();
  for (const [i, node] of nodes.entries()) {
    const at = { x: x(lanes[i] as number), y: MARGIN_PX + 11 };
    svg.add('text', { class: 'heading centred', ...at }, node);
    if (roles[node]) svg.add('text', { class: 'muted centred', ...at, y: at.y + 16 }, roles[node]);
    svg.add('line', { class: 'lane', x1: at.x, x2: at.x, y1: topPx, y2: bottomPx });
  }
  for (const [row, i] of rows.events.entries()) {
    const { kind, lane } = events[i] as PageEvent;
    if (texts[row]?.length === 0) continue;
    const isAcross = FULL_WIDTH_KINDS.has(kind) || lane === undefined;
    const line = { x1: isAcross ? MARGIN_PX : x(lane), x2: textX - 6, y1: y(row), y2: y(row) };
    svg.add('line', { class: isAcross ? 'across' : 'guide', ...line });
  }
  for (const band of bands) drawBand(svg, band, coordinates);
  for (const operation of operationsOf(run, rows)) drawOperation(svg, operation, coordinates);
  for (const { from, to = events.length } of spans) {
    const [top, left] = [y(rows.rowOf(from)), x(events[from]?.lane as number) - BAND_PX / 4];
    const height = Math.min(y(rows.rowOf(to)), bottomPx) - top;
    svg.add('rect', { class: 'span', x: left, y: top, width: BAND_PX / 2, height, rx: 2 });
  }
  for (const arrow of arrowsOf(run, rows)) drawArrow(svg, arrow, coordinates);
  for (const [row, i] of rows.events.entries()) {
    const { kind, lane } = events[i] as PageEvent;
    const lines = texts[row] ?? [];
    if (lane !== undefined && lines.length > 0 && !['drop', 'discard', 'deliver'].includes(kind))
      drawSymbol(svg, kind, x(lane), y(row));
    for (const [n, { text, style }] of lines.entries())
      svg.add('text', { class: style, x: textX, y: y(row) + 4 + n * LINE_PX }, text);
  }
  for (const band of bands.filter(({ label }) => label !== '')) {
    const level = labelsAt(bands, band.from, band.lane).indexOf(band);
    const place = { x: x(band.lane), y: y(band.from) - 11 - level * LABEL_PX, widthPx: lanePx };
    drawBandLabel(svg, band, place);
  }
  const textPx = texts.flat().map(({ text, style }) => widthOf(text, isBold(style)));
  return svgFileOf(svg, textX + Math.max(0, ...textPx) + MARGIN_PX, bottomPx + MARGIN_PX);
}

const isBold = (style: TextLine['style']) => style === 'heading' || style === 'alarm';

const labelsAt = (bands: readonly Band[], row: number, lane: number) =>
  bands.filter((band) => band.from === row && band.lane === lane && band.label !== '');

/** The lines of each row. The copies of a broadcast have none, and share the row of the first. */
function textsOf(run: RunModel, rows: Rows, { shown }: Excerpt, widthPx: number) {
  let broadcast = '';
  return rows.events.map((i): TextLine[] & { isCopy?: true } => {
    const { text = '', note = '' } = shown.get(i) ?? {};
    const { kind, lane, atMs, header } = run.events[i] as PageEvent;
    const key = header?.kind === 'request' ? `${lane} ${atMs} ${text}` : '';
    const isCopy = key !== '' && key === broadcast && note === '';
    if (kind !== 'drop') broadcast = key;
    if (isCopy) return Object.assign([], { isCopy });
    const isAlarm = kind === 'fail' || kind === 'crash';
    const mainStyle = isAlarm ? 'alarm' : FULL_WIDTH_KINDS.has(kind) ? 'heading' : '';
    const linesOf = (words: string, style: TextLine['style']) =>
      wrapToWidth(words, widthPx, isBold(style)).map((line) => ({ text: line, style }));
    return [...linesOf(text, mainStyle), ...linesOf(note, 'remark')];
  });
}

function layOutRows(texts: ReturnType<typeof textsOf>, bands: readonly Band[], topPx: number) {
  let bottomPx = topPx;
  let lastTextY = topPx;
  const centres = texts.map(({ length, isCopy }, row) => {
    if (isCopy) return lastTextY;
    const labelCount = Math.max(0, ...bands.map(({ lane }) => labelsAt(bands, row, lane).length));
    const isBare = length === 0 && labelCount === 0;
    const centre = bottomPx + labelCount * LABEL_PX + (isBare ? 4 : 10);
    bottomPx = centre + (isBare ? BARE_ROW_PX - 4 : 11 + Math.max(0, length - 1) * LINE_PX);
    if (length > 0) lastTextY = centre;
    return centre;
  });
  return { centres, bottomPx: bottomPx + 6 };
}
