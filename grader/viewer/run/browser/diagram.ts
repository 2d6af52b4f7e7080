/**
 * The space-time diagram (Lamport 1978): one lane per node, one row per event, time downwards, and
 * messages as arrows. Only the visible rows are in the DOM, so 100,000 events scroll as smoothly as
 * 100. A row is as high as its text needs, and is labelled with its time.
 */
import { formatBareSeconds } from '../../../results/text.ts';
import { appendSvg, canvasOf, createElement } from '../../shared/browser/dom.ts';
import type { Attributes } from '../../shared/canvas.ts';
import { lastChangeOf, type PageEvent } from '../data.ts';
import type { LaneControls } from './controls.ts';
import type { RunLayout } from './filters.ts';
import {
  type Coordinates,
  definePatterns,
  drawArrow,
  drawBand,
  drawBandLabel,
  drawOperation,
  drawSymbol,
  FULL_WIDTH_KINDS,
  LABEL_PX,
  labelOf,
  ROW_PX,
  SIDE_BANDS,
} from './marks.ts';
import type { Arrow, Band } from './model.ts';
import { createMeasure, INDENT_PX, LINE_PX, type Measure, RowLines } from './row-lines.ts';
import type { RunModel } from './run.ts';

const NAMES_PX = 32;
const TIME_CHAR_PX = 6.7;
const LANE_MIN_PX = 36;
const TEXT_MIN_PX = 170;
const OVERSCAN_ROWS = 30;
/** A time gap of at least this length between two rows is marked. */
const GAP_MS = 100;

export interface DiagramState extends RunLayout {
  /** By event index: 1 for the events that happened before the selected one. */
  readonly causalPast: Uint8Array | undefined;
  readonly selected: number;
}

/** Routine events, which are drawn in a muted colour. */
const ROUTINE_KINDS = new Set(['timer', 'disk', 'send', 'deliver', 'change', 'boot']);

export class Diagram {
  readonly element: HTMLElement;
  readonly #run: RunModel;
  readonly #svg: SVGElement;
  readonly #spacer = createElement('div', 'spacer');
  readonly #laneControls: LaneControls;
  /** Below the name of each lane: what holds for its node at the selected event. */
  readonly #statuses: readonly HTMLElement[];
  readonly #header: HTMLElement;
  readonly #measure: Measure;
  readonly #timePx: number;
  #headerPx = NAMES_PX;
  #lines: RowLines | undefined;
  #state: DiagramState | undefined;
  #laneCentresPx: readonly number[] = [];
  #rightPx = 0;

  constructor(
    run: RunModel,
    laneControls: LaneControls,
    listeners: { select: (event: number) => void; scroll?: () => void },
  ) {
    this.#run = run;
    this.#laneControls = laneControls;
    const { headers, list } = laneControls;
    this.#statuses = headers.map(() => createElement('div', 'status'));
    this.#header = createElement('div', 'lanes', ...headers, ...this.#statuses, list);
    this.element = createElement('section', 'diagram', this.#header, this.#spacer);
    const lastTime = formatBareSeconds(run.events.at(-1)?.atMs ?? 0);
    this.#timePx = 22 + Math.ceil(TIME_CHAR_PX * lastTime.length);
    this.#measure = createMeasure(document.documentElement);
    this.element.tabIndex = 0;
    this.element.setAttribute('aria-label', 'events of the run, one per row; arrow keys step');
    this.#svg = appendSvg(this.element, 'svg', { 'aria-hidden': 'true' });
    this.element.addEventListener('scroll', () =>
      requestAnimationFrame(() => {
        this.#draw();
        listeners.scroll?.();
      }),
    );
    new ResizeObserver(() => this.#draw()).observe(this.element);
    this.#svg.addEventListener('click', (event) => {
      const row = (event.target as Element).closest('.row');
      if (row !== null) listeners.select(Number(row.getAttribute('data-event')));
    });
  }

  show(state: DiagramState): void {
    this.#state = state;
    this.#draw();
  }

  /**
   * Scrolls the row of an event to `fraction` of the viewport height, unless it is clearly visible.
   */
  scrollIntoView(event: number, fraction = 0.5): void {
    if (this.#lines === undefined) return;
    const y = this.#lines.topOf(this.#lines.rows.rowOf(event));
    const { scrollTop, clientHeight } = this.element;
    const heightPx = clientHeight - this.#headerPx;
    if (y < scrollTop + 3 * ROW_PX || y > scrollTop + heightPx - 4 * ROW_PX) {
      this.element.scrollTop = y - heightPx * fraction;
      this.#draw();
    }
  }

  /** The first and last visible rows. */
  get visibleRows(): readonly [number, number] {
    const { scrollTop, clientHeight } = this.element;
    const rowAt = (y: number) => this.#lines?.rowAt(y) ?? 0;
    return [rowAt(scrollTop), rowAt(scrollTop + clientHeight - this.#headerPx)];
  }

  scrollTo(row: number): void {
    this.element.scrollTop =
      (this.#lines?.topOf(Math.floor(row)) ?? 0) - this.element.clientHeight / 2;
  }

  /** Lanes take about two fifths of the width, and get narrow before the texts do. */
  #lanePx(): number {
    const [count, { clientWidth }] = [this.#state?.nodes.size || 1, this.element];
    const preferredPx = Math.max(54, Math.min(98, (clientWidth * 0.42) / count));
    const availablePx = (clientWidth - this.#timePx - TEXT_MIN_PX - 60) / count;
    return Math.max(LANE_MIN_PX, Math.min(preferredPx, availablePx));
  }

  /** Computes the x position of each lane. */
  #layOutLanes(): void {
    let left = this.#timePx + 6;
    this.#laneCentresPx = this.#run.data.nodes.map((_, lane) => {
      const width = this.#state?.nodes.has(lane) ? this.#lanePx() : 0;
      left += width;
      return left - width / 2;
    });
    this.#rightPx = left;
    this.#laneControls.list.style.left = `${left + 14}px`;
    for (const [lane, header] of this.#laneControls.headers.entries()) {
      header.style.left = `${this.#laneX(lane)}px`;
      this.#statuses[lane]?.style.setProperty('left', header.style.left);
    }
  }

  #laneX(lane: number): number {
    return this.#laneCentresPx[lane] ?? 0;
  }

  #draw(): void {
    if (this.#state === undefined) return;
    const { rows, bands, arrows, operations, nodes } = this.#state;
    const { scrollTop, clientHeight, clientWidth } = this.element;
    this.#layOutLanes();
    const textX = this.#rightPx + 14;
    const width = Math.max(clientWidth - 2, textX + TEXT_MIN_PX);
    const textPx = width - textX - 8;
    if (this.#lines?.rows !== rows || this.#lines.widthPx !== textPx) {
      this.#lines = new RowLines(this.#run, rows, textPx, this.#measure);
      this.#headerPx = NAMES_PX + LABEL_PX * labelCountOf(bands);
    }
    const lines = this.#lines;
    this.#header.style.height = `${this.#headerPx}px`;
    this.#spacer.style.height = `${lines.topOf(rows.length) + 2 * ROW_PX}px`;
    this.#spacer.style.width = `${width}px`;
    const firstRow = Math.max(0, lines.rowAt(scrollTop) - OVERSCAN_ROWS);
    const lastRow = Math.min(rows.length, lines.rowAt(scrollTop + clientHeight) + OVERSCAN_ROWS);
    const topPx = lines.topOf(firstRow);
    const height = lines.topOf(lastRow) - topPx + ROW_PX;
    this.#svg.replaceChildren();
    this.#svg.setAttribute('width', String(width));
    this.#svg.setAttribute('height', String(height));
    this.#svg.style.top = `${this.#headerPx + topPx}px`;
    const canvas = canvasOf(this.#svg);
    definePatterns(canvas);
    const y = (row: number) => lines.topOf(row) - topPx + ROW_PX / 2;
    const grid = { x: (lane: number) => this.#laneX(lane), y };
    const isNearViewport = ({ from, to }: { from: number; to: number }) =>
      from <= lastRow && to >= firstRow;

    for (const lane of nodes) {
      const x = this.#laneX(lane);
      appendSvg(this.#svg, 'line', { class: 'lane', x1: x, x2: x, y1: 0, y2: height });
    }
    const nearbyBands = bands.filter((band) => isNearViewport(band) && nodes.has(band.lane));
    for (const band of nearbyBands) drawBand(canvas, band, grid);
    for (const operation of operations)
      if (isNearViewport(operation)) drawOperation(canvas, operation, grid);
    for (let row = firstRow; row < lastRow; row++) this.#drawRow(row, y(row), { textX, width });
    for (const arrow of arrows) if (isNearViewport(arrow)) this.#drawArrow(arrow, grid);
    this.#drawBandLabels(nearbyBands, y, scrollTop - topPx);
    this.#drawStatuses(this.#state);
  }

  /** A label goes at the start of its band, or at the top of what is visible of it. */
  #drawBandLabels(bands: readonly Band[], y: (row: number) => number, visibleTopPx: number): void {
    const widthPx = this.#lanePx() + 2;
    const nextYByLane = new Map<number, number>();
    for (const band of bands) {
      const { lane, from, to, kind, label } = band;
      const startY = y(from) - (SIDE_BANDS.has(kind) ? 0 : ROW_PX / 2 - 2);
      const isAbove = startY - LABEL_PX / 2 < visibleTopPx;
      // The heading of the lane has the label of a band that lasts to the selected event.
      if (label === '' || (isAbove && (y(to) - 2 * ROW_PX < visibleTopPx || this.#isCurrent(band))))
        continue;
      const labelY = Math.max(
        isAbove ? visibleTopPx + LABEL_PX : startY,
        nextYByLane.get(lane) ?? 0,
      );
      nextYByLane.set(lane, labelY + LABEL_PX);
      const place = { x: this.#laneX(lane), y: labelY, widthPx };
      drawBandLabel(canvasOf(this.#svg), band, place).add('title', {}, label);
    }
  }

  /** Whether a band lasts at the selected event. */
  #isCurrent({ events: [first, end] }: Band): boolean {
    const selected = lastChangeOf(this.#run.events, this.#state?.selected ?? 0);
    return first <= selected && selected < end;
  }

  #drawStatuses({ bands, nodes }: DiagramState): void {
    for (const status of this.#statuses) status.replaceChildren();
    for (const band of bands) {
      if (band.label === '' || !nodes.has(band.lane) || !this.#isCurrent(band)) continue;
      const view = createElement('div', band.kind, labelOf(band, this.#lanePx() + 2));
      view.title = `at the selected event: ${band.label}`;
      this.#statuses[band.lane]?.append(view);
    }
  }

  #drawRow(row: number, y: number, { textX, width }: { textX: number; width: number }): void {
    const { rows, matches, selected, causalPast } = this.#state as DiagramState;
    const i = rows.events[row] as number;
    const event = this.#run.events[i] as PageEvent;
    const { kind, lane, atMs } = event;
    const isCulprit = this.#run.isCulpritByEvent.get(i);
    const classes = [
      'row',
      kind,
      ROUTINE_KINDS.has(kind) ? 'quiet' : '',
      matches.has(i) ? 'found' : '',
      i === selected ? 'chosen' : '',
      causalPast !== undefined && causalPast[i] !== 1 && i !== selected ? 'dim' : '',
      isCulprit === undefined ? '' : isCulprit ? 'culprit' : 'core',
    ];
    const group = appendSvg(this.#svg, 'g', { class: classes.join(' '), 'data-event': i });
    const lines = this.#lines?.linesOf(i) ?? [];
    const height = ROW_PX + LINE_PX * (lines.length - 1);
    appendSvg(group, 'rect', { class: 'hit', x: 0, y: y - ROW_PX / 2, width, height });
    if (FULL_WIDTH_KINDS.has(kind)) {
      const [x1, x2] = [this.#timePx + 4, textX - 8];
      appendSvg(group, 'line', { class: 'across', x1, x2, y1: y, y2: y });
    }
    this.#drawTime(group, row, atMs, y);
    if (lane !== undefined) drawSymbol(canvasOf(group), kind, this.#laneX(lane), y);
    const text = appendSvg(group, 'text', { class: 'what', x: textX, y: y + 4 });
    for (const [number, line] of lines.entries()) {
      const position: Attributes = number === 0 ? {} : { x: textX + INDENT_PX, dy: LINE_PX };
      const lineView = appendSvg(text, 'tspan', position);
      for (const piece of line) appendSvg(lineView, 'tspan', { class: piece.part }, piece.text);
    }
  }

  /** Labels only the first row of each instant, and marks a long gap with a line. */
  #drawTime(group: SVGElement, row: number, atMs: number, y: number): void {
    const { rows } = this.#state as DiagramState;
    const previousMs = this.#run.events[rows.events[row - 1] ?? -1]?.atMs;
    if (previousMs !== undefined && formatBareSeconds(previousMs) === formatBareSeconds(atMs))
      return;
    appendSvg(
      group,
      'text',
      { class: 'time', x: this.#timePx - 8, y: y + 4 },
      formatBareSeconds(atMs),
    );
    if (previousMs === undefined || atMs - previousMs < GAP_MS) return;
    const top = y - ROW_PX / 2;
    appendSvg(group, 'line', { class: 'gap', x1: 14, x2: this.#timePx - 8, y1: top, y2: top });
  }

  #drawArrow(arrow: Arrow, grid: Coordinates): void {
    const { send, end } = arrow;
    const { selected, causalPast } = this.#state as DiagramState;
    const isSelected = send === selected || end === selected;
    const isDim =
      causalPast !== undefined && !isSelected && (causalPast[send] !== 1 || causalPast[end] !== 1);
    drawArrow(canvasOf(this.#svg), arrow, grid, isSelected ? 'chosen' : isDim ? 'dim' : '');
  }
}

/** The most labels that any lane has at once. `bands` are in the order of their first rows. */
function labelCountOf(bands: readonly Band[]): number {
  const endsByLane = new Map<number, number[]>();
  let count = 0;
  for (const { lane, from, to, label } of bands) {
    if (label === '') continue;
    const ends = [...(endsByLane.get(lane) ?? []).filter((end) => end > from), to];
    endsByLane.set(lane, ends);
    count = Math.max(count, ends.length);
  }
  return count;
}
