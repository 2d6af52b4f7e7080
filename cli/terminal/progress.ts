/**
 * Progress output: one line that is redrawn on a terminal, or an occasional line in a pipe or log.
 * It always goes to stderr, so that results can be piped.
 */
import { fstatSync } from 'node:fs';
import type { GradingProgress } from '../../grader/grading/options.ts';

const BAR_CELLS = 24;
const REDRAW_INTERVAL_MS = 60;
/** The minimum interval between lines in a log. A shorter task logs nothing. */
const LOG_INTERVAL_MS = 10_000;

export interface ProgressTarget {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Output into a pipe may reach the same terminal at any moment, so no line may be left open there. */
const standardError = (): ProgressTarget =>
  fstatSync(1).isFIFO() ? { write: (text) => process.stderr.write(text) } : process.stderr;

/** A rate-limited status line with arbitrary text. */
export class StatusLine {
  readonly #target: ProgressTarget;
  readonly #nowMs: () => number;
  #lastDrawnMs: number;
  #isDrawn = false;

  constructor(target = standardError(), nowMs = () => performance.now()) {
    this.#target = target;
    this.#nowMs = nowMs;
    this.#lastDrawnMs = target.isTTY ? Number.NEGATIVE_INFINITY : nowMs();
  }

  /**
   * Shows the text, unless the line was drawn too recently. `logText` is the text for a target that
   * is not a terminal.
   */
  show(text: () => string, { immediate = false, logText = text } = {}): void {
    const nowMs = this.#nowMs();
    const { isTTY } = this.#target;
    const waitMs = isTTY ? (immediate ? 0 : REDRAW_INTERVAL_MS) : LOG_INTERVAL_MS;
    if (nowMs - this.#lastDrawnMs < waitMs) return;
    this.#lastDrawnMs = nowMs;
    if (!isTTY) {
      this.#target.write(`lab: ${logText()}\n`);
      return;
    }
    // A terminal without a size reports 0.
    const columns = this.#target.columns || 80;
    this.#target.write(`\r\u001b[2K${text().slice(0, Math.min(columns, 80) - 1)}`);
    this.#isDrawn = true;
  }

  /**
   * Removes the line, so that something else can be printed. It comes back when it is next shown.
   */
  clear(): void {
    if (this.#isDrawn) this.#target.write('\r\u001b[2K');
    this.#isDrawn = false;
    if (this.#target.isTTY) this.#lastDrawnMs = Number.NEGATIVE_INFINITY;
  }
}

/** A progress bar for a grading. */
export class ProgressLine {
  readonly #line: StatusLine;
  #doneRuns = 0;
  #totalRuns = 0;
  #activity = '';

  constructor(target?: ProgressTarget, nowMs?: () => number) {
    this.#line = new StatusLine(target, nowMs);
  }

  update(event: GradingProgress): void {
    if (event.type === 'planned') this.#totalRuns = event.seeds;
    else if (event.type === 'seeds') {
      this.#doneRuns = event.done;
      this.#totalRuns = event.total;
    } else if (event.type === 'shrinking') {
      this.#activity = `shrinking the failure of ${event.scenario}`;
    } else this.#activity = '';
    const counts = `${this.#doneRuns}/${this.#totalRuns} runs`;
    this.#line.show(() => `${this.#formatBar()} ${counts}  ${this.#activity}`.trimEnd(), {
      immediate: event.type === 'planned' || event.type === 'shrinking',
      logText: () => `${counts}${this.#activity ? `, ${this.#activity}` : ''}`,
    });
  }

  clear(): void {
    this.#line.clear();
  }

  #formatBar(): string {
    const fraction = this.#totalRuns === 0 ? 0 : this.#doneRuns / this.#totalRuns;
    const filledCells = Math.round(fraction * BAR_CELLS);
    return `[${'#'.repeat(filledCells)}${'.'.repeat(BAR_CELLS - filledCells)}]`;
  }
}
