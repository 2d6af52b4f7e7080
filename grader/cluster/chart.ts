/**
 * Samples metrics over the virtual time of a run, such as goodput, queue lengths or retries. The
 * simulation takes the samples at fixed intervals, so they are the same in every run of a seed.
 * Sampling does not change the trace hash.
 */

import type { Chart } from '../results/report.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { ChartSeries } from './interface.ts';

/** A chart cannot show more than four significant digits. */
const round = (value: number) => Number(value.toPrecision(4));

export class ChartRecorder {
  readonly #simulation: Simulation;
  readonly #intervalMs: number;
  readonly #series: readonly ChartSeries[];
  readonly #values: number[][];
  readonly #marks: { atMs: number; text: string }[] = [];
  /** The previous reading of each counter. */
  readonly #lastCounts: number[];

  constructor(simulation: Simulation, everyMs: number, series: readonly ChartSeries[]) {
    this.#simulation = simulation;
    this.#intervalMs = everyMs;
    this.#series = series;
    this.#values = series.map(() => []);
    this.#lastCounts = series.map(() => 0);
    this.#scheduleSample();
  }

  mark(text: string): void {
    this.#marks.push({ atMs: this.#simulation.nowMs, text });
  }

  get chart(): Chart {
    return {
      everyMs: this.#intervalMs,
      rows: this.#series.map(({ name, unit, scaledAs }, i) => {
        const values = this.#values[i] as number[];
        return { name, unit, values, ...(scaledAs ? { scaledAs } : {}) };
      }),
      marks: this.#marks,
    };
  }

  #scheduleSample(): void {
    this.#simulation.schedule(this.#intervalMs * 1000, () => {
      this.#series.forEach((source, i) => {
        this.#values[i]?.push(round(this.#read(source, i)));
      });
      this.#scheduleSample();
    });
  }

  #read(source: ChartSeries, i: number): number {
    const value = source.read();
    if (source.of === 'level') return value;
    const increase = value - (this.#lastCounts[i] as number);
    this.#lastCounts[i] = value;
    return increase / (this.#intervalMs / 1000);
  }
}
