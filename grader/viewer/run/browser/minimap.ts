/** An overview of the whole run in one strip: leaders, faults and the violation. */
import { createElement } from '../../shared/browser/dom.ts';
import type { Band, Rows } from './model.ts';
import type { RunModel } from './run.ts';

const WIDTH_PX = 34;

export class Minimap {
  readonly element = createElement('div', 'minimap');
  readonly #canvas = createElement('canvas');
  readonly #viewport = createElement('div', 'window');
  readonly #run: RunModel;
  #rowCount = 1;

  constructor(run: RunModel, goTo: (row: number) => void) {
    this.#run = run;
    this.element.append(this.#canvas, this.#viewport);
    this.element.title = 'the whole run; click to go there';
    const scrollToPointer = (event: PointerEvent) => {
      const { top, height } = this.element.getBoundingClientRect();
      goTo(((event.clientY - top) / height) * this.#rowCount);
    };
    this.element.addEventListener('pointerdown', (event) => {
      this.element.setPointerCapture(event.pointerId);
      scrollToPointer(event);
    });
    this.element.addEventListener('pointermove', (event) => {
      if (event.buttons > 0) scrollToPointer(event);
    });
  }

  draw(rows: Rows, bands: readonly Band[], matches: ReadonlySet<number>): void {
    this.#rowCount = Math.max(1, rows.length);
    const height = this.element.clientHeight;
    const scale = window.devicePixelRatio;
    this.#canvas.width = WIDTH_PX * scale;
    this.#canvas.height = height * scale;
    const context = this.#canvas.getContext('2d');
    if (context === null || height === 0) return;
    context.scale(scale, scale);
    const style = getComputedStyle(document.documentElement);
    const colour = (name: string) => style.getPropertyValue(`--${name}`).trim();
    const y = (row: number) => (row / this.#rowCount) * height;
    const lanePx = (WIDTH_PX - 8) / this.#run.data.nodes.length;
    const fill = (name: string, x: number, top: number, width: number, bottom: number) => {
      context.fillStyle = colour(name);
      context.fillRect(x, top, width, Math.max(1.5, bottom - top));
    };
    for (const { kind, lane, from, to, term = 0 } of bands) {
      const name = { leader: `term${term % 6}`, down: 'red', paused: 'soft' }[kind as string];
      if (name !== undefined)
        fill(name, 4 + lane * lanePx, y(from), Math.max(2, lanePx - 1), y(to));
    }
    for (const [row, i] of rows.events.entries()) {
      const { kind } = this.#run.events[i] ?? {};
      if (kind === 'fault') fill('orange', 0, y(row), 3, 0);
      if (kind === 'fail') fill('red', 0, y(row) - 1, WIDTH_PX, y(row) + 1.5);
      if (matches.has(i)) fill('found', WIDTH_PX - 4, y(row), 4, 0);
    }
  }

  /** Outlines the visible rows. */
  showViewport([first, last]: readonly [number, number]): void {
    this.#viewport.hidden = first <= 0 && last >= this.#rowCount;
    this.#viewport.style.top = `${(100 * first) / this.#rowCount}%`;
    this.#viewport.style.height = `${(100 * Math.min(last - first, this.#rowCount)) / this.#rowCount}%`;
  }
}
