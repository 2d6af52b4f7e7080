/**
 * Validates the order of a log's events. Line order is taken as real-time order. If its `:index` or
 * `:time` says otherwise, as in the joined logs of two clients, either reading could give a wrong
 * verdict, so the file is refused.
 *
 * Jepsen takes the time of an invocation before it logs it, so real files have slight disorder.
 * Only disorder that logging delays cannot explain is rejected.
 */
import { HistoryError } from './parser.ts';

export interface EventPosition {
  readonly line: number;
  readonly index?: unknown;
  readonly time?: unknown;
}

/**
 * A completion may be logged late by at most this fraction of the clock's reading, and of the log's
 * duration. The second bound is for clocks that do not begin with the test.
 */
const LATENESS_MAX = 0.1;

/**
 * The delay that even the shortest log may have, as a fraction of the clock's reading: about 20 ms
 * for epoch times in any unit, and next to nothing for other clocks.
 */
const EPOCH_TOLERANCE = 1e-11;

/** The highest value of a field so far. */
class RunningMax {
  value = Number.NEGATIVE_INFINITY;
  line = 0;

  add(value: number, line: number): void {
    if (!(value > this.value)) return;
    this.value = value;
    this.line = line;
  }
}

/** NaN, which fails every comparison, stands for a field that is missing. */
function numberOf(value: unknown): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  if (typeof value !== 'string' || value.trim() === '') return Number.NaN;
  return Number.isNaN(Number(value)) ? Date.parse(value) : Number(value);
}

export class EventOrder {
  readonly #maxIndex = new RunningMax();
  readonly #latestInvocation = new RunningMax();
  readonly #latestCompletion = new RunningMax();
  #startTime = Number.POSITIVE_INFINITY;
  /** The completion that was logged with the longest delay. */
  #mostDelayed: { event: EventPosition; lateness: number; laterLine: number } | undefined;

  /** Returns the time before which the operation cannot have completed. @throws {HistoryError} */
  invoke(event: EventPosition): number {
    this.#checkIndex(event);
    const time = numberOf(event.time);
    if (time < this.#startTime) this.#startTime = time;
    this.#latestInvocation.add(time, event.line);
    return Math.max(time, this.#latestCompletion.value);
  }

  /** @throws {HistoryError} */
  complete(event: EventPosition, notBefore: number): void {
    this.#checkIndex(event);
    const time = numberOf(event.time);
    const lateness = this.#latestInvocation.value - time;
    if (time < notBefore || lateness > LATENESS_MAX * Math.abs(this.#latestInvocation.value)) {
      const laterEvent =
        this.#latestCompletion.value > time ? this.#latestCompletion : this.#latestInvocation;
      throw outOfOrderError('time', event, laterEvent.line);
    }
    if (lateness > (this.#mostDelayed?.lateness ?? 0))
      this.#mostDelayed = { event, lateness, laterLine: this.#latestInvocation.line };
    this.#latestCompletion.add(time, event.line);
  }

  /** @throws {HistoryError} */
  finish(): void {
    if (this.#mostDelayed === undefined) return;
    const { event, lateness, laterLine } = this.#mostDelayed;
    const endTime = Math.max(this.#latestInvocation.value, this.#latestCompletion.value);
    if (lateness > Math.max(LATENESS_MAX * (endTime - this.#startTime), EPOCH_TOLERANCE * endTime))
      throw outOfOrderError('time', event, laterLine);
  }

  #checkIndex(event: EventPosition): void {
    const index = numberOf(event.index);
    if (index < this.#maxIndex.value) throw outOfOrderError('index', event, this.#maxIndex.line);
    this.#maxIndex.add(index, event.line);
  }
}

/**
 * Checks the order within one process, which is all that matters in a file without invocations.
 * @throws {HistoryError}
 */
export function requireProcessOrder(previous: EventPosition, event: EventPosition): void {
  for (const field of ['index', 'time'] as const)
    if (numberOf(event[field]) < numberOf(previous[field]))
      throw outOfOrderError(field, event, previous.line);
}

function outOfOrderError(
  field: 'index' | 'time',
  event: EventPosition,
  laterLine: number,
): HistoryError {
  return new HistoryError(
    event.line,
    `:${field} ${event[field]} is before that of line ${laterLine}; expected the events in the order in which they happened`,
    `sort the events by :${field}, if it comes from one clock`,
  );
}
