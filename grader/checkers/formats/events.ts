/**
 * Histories as logs of events, as Jepsen and Porcupine record them: an `invoke`, and later an `ok`,
 * `fail` or `info` of the same process. This module pairs the events into operations, independently
 * of any model. An event's time is its index among the client events.
 */

import { truncate } from '../../text/truncate.ts';
import { partitionPoint } from '../lists.ts';
import { canonicalJson, formatTruncated } from '../value.ts';
import { EventOrder, type EventPosition, requireProcessOrder } from './event-order.ts';
import { HistoryError } from './parser.ts';
import type { Annotation, RawOperation, Recording } from './recording.ts';

export interface LogEvent extends EventPosition {
  readonly type: string;
  /** Undefined if the file names no process. */
  readonly process?: unknown;
  readonly f: string;
  readonly value: unknown;
  readonly key?: unknown;
}

interface Process {
  readonly client: string;
  pending: RawOperation | undefined;
  /** See `EventOrder.invoke`. */
  notBefore: number;
}

/** The line of each event. Most events are on the line after the last, so only jumps are stored. */
class EventLines {
  count = 0;
  hasSharedLine = false;
  #lastLine = -1;
  readonly #eventsAfterJumps: number[] = [];
  readonly #linesAfterJumps: number[] = [];

  /** Returns the index of the event. */
  add(line: number): number {
    if (line !== this.#lastLine + 1) {
      this.hasSharedLine ||= line === this.#lastLine;
      this.#eventsAfterJumps.push(this.count);
      this.#linesAfterJumps.push(line);
    }
    this.#lastLine = line;
    return this.count++;
  }

  lineOf(event: number): number {
    const jump = partitionPoint(this.#eventsAfterJumps, (other) => other <= event) - 1;
    return this.#linesAfterJumps[jump]! + event - this.#eventsAfterJumps[jump]!;
  }
}

export class EventPairer {
  readonly #onCompleted: ((operation: RawOperation) => void) | undefined;
  readonly #operations: RawOperation[] = [];
  readonly #annotations: Annotation[] = [];
  readonly #lines = new EventLines();
  readonly #processes = new Map<unknown, Process>();
  readonly #order = new EventOrder();
  /** The events before the first invocation. If none follows, they are the history. */
  #eventsBeforeFirstInvoke: LogEvent[] | undefined = [];

  /** @param onCompleted gets each operation that has ended with `ok` */
  constructor(onCompleted?: (operation: RawOperation) => void) {
    this.#onCompleted = onCompleted;
  }

  /** Adds a map with `:type`, `:f` and `:value`. @throws {HistoryError} */
  addMap(map: unknown, line: number): void {
    if (typeof map !== 'object' || map === null || Array.isArray(map))
      throw new HistoryError(
        line,
        `${formatTruncated(map)} is not a map with :type, :f and :value`,
      );
    const fields: Record<string, unknown> = Object(map);
    const { type, process, f = 'txn', value = null, key, index, time } = fields;
    if (process === 'nemesis' || process === ':nemesis') {
      this.annotate(`${f} ${value === null ? '' : formatTruncated(value)}`);
      return;
    }
    if (typeof type !== 'string')
      throw new HistoryError(line, `${formatTruncated(map)} has no :type`);
    this.add({ line, type, process: process ?? undefined, f: `${f}`, value, key, index, time });
  }

  /** @throws {HistoryError} */
  add(event: LogEvent): void {
    const { type, line } = event;
    if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info')
      throw new HistoryError(line, `the type is "${type}"; expected invoke, ok, fail, info`);
    const at = this.#lines.add(line);
    if (this.#eventsBeforeFirstInvoke !== undefined) {
      if (type !== 'invoke') {
        this.#eventsBeforeFirstInvoke.push(event);
        return;
      }
      for (const [i, earlier] of this.#eventsBeforeFirstInvoke.entries())
        this.#complete(earlier, i);
      this.#eventsBeforeFirstInvoke = undefined;
    }
    if (type === 'invoke') this.#invoke(event, at);
    else this.#complete(event, at);
  }

  /** Adds an event of the nemesis, between those of the clients. */
  annotate(text: string): void {
    this.#annotations.push({ at: this.#lines.count - 0.5, text: truncate(text.trim(), 200) });
  }

  /** An operation that has ended with `info`, or not at all, is indeterminate. */
  finish(): Recording {
    this.#order.finish();
    const [lines, annotations] = [this.#lines, this.#annotations];
    const operations = this.#eventsBeforeFirstInvoke
      ? fromCompletionsOnly(this.#eventsBeforeFirstInvoke)
      : this.#operations;
    for (const { pending } of this.#processes.values())
      if (pending !== undefined) pending.returnAt = Number.POSITIVE_INFINITY;
    // Fractional times come from operations that were split, such as a drain.
    const eventAt = (time: number) => Math.max(0, Math.round(time));
    if (!lines.hasSharedLine) {
      const showTime = (time: number) => `line ${lines.lineOf(eventAt(time))}`;
      return { operations, annotations, times: 'lines', showTime };
    }
    const showTime = (time: number) =>
      `#${eventAt(time) + 1 + partitionPoint(annotations, ({ at }) => at < time)}`;
    return { operations, annotations, times: 'events', showTime };
  }

  /** In a file without processes, a completion belongs to the invocation of the same function. */
  #processOf({ process, f }: LogEvent): Process {
    const id = process === undefined ? `:${f}` : normalizeProcessId(process);
    let state = this.#processes.get(id);
    if (state === undefined) {
      state = { client: `p${process === undefined ? 0 : id}`, pending: undefined, notBefore: 0 };
      this.#processes.set(id, state);
    }
    return state;
  }

  #invoke(event: LogEvent, at: number): void {
    const { line, f, key, value: argument } = event;
    const process = this.#processOf(event);
    const { client, pending } = process;
    if (pending !== undefined) {
      const invocationLine = `line ${pending.line}`;
      throw new HistoryError(
        line,
        `process ${client} begins, but has been busy since ${invocationLine}`,
      );
    }
    process.notBefore = this.#order.invoke(event);
    process.pending = {
      line,
      client,
      f,
      key,
      argument,
      result: undefined,
      outcome: 'unknown',
      callAt: at,
      // Infinity would make V8 box this field in all operations, so it is set only on those
      // that turn out to be indeterminate.
      returnAt: at,
    };
    this.#operations.push(process.pending);
  }

  #complete(event: LogEvent, at: number): void {
    const { line, type, f, key } = event;
    const process = this.#processOf(event);
    const { client, pending: operation } = process;
    if (operation === undefined) {
      // Without an invocation, this is a log message of the test.
      if (type === 'info') return;
      const problem = `process ${client} ends (${type}) an operation that it never began`;
      throw new HistoryError(line, problem);
    }
    process.pending = undefined;
    if (f !== operation.f) {
      const invocationText = `"${operation.f}" in line ${operation.line}`;
      throw new HistoryError(line, `process ${client} ends "${f}", but began ${invocationText}`);
    }
    if (key !== undefined && key !== operation.key) {
      if (operation.key !== undefined && canonicalJson(key) !== canonicalJson(operation.key)) {
        const invocationText = `${formatTruncated(operation.key)} in line ${operation.line}`;
        throw new HistoryError(
          line,
          `:key is ${formatTruncated(key)}, but the operation began on ${invocationText}`,
        );
      }
      operation.key = key;
    }
    if (type === 'info') {
      operation.returnAt = Number.POSITIVE_INFINITY;
      return;
    }
    this.#order.complete(event, process.notBefore);
    operation.outcome = type === 'ok' ? 'ok' : 'fail';
    operation.result = event.value;
    operation.returnAt = at;
    if (type === 'ok') this.#onCompleted?.(operation);
  }
}

/** Treats 7 and "7" as the same process. */
function normalizeProcessId(process: unknown): unknown {
  if (typeof process === 'number') return process;
  const name = typeof process === 'string' ? process : canonicalJson(process);
  return `${Number(name)}` === name ? Number(name) : name;
}

/**
 * Handles a file without invocations. An operation was called after the previous completion of its
 * process; if the file names no processes, nothing is known about calls.
 */
function fromCompletionsOnly(events: readonly LogEvent[]): RawOperation[] {
  const lastEventByClient = new Map<string, number>();
  return events.map((event, at): RawOperation => {
    const { line, type, process, f, key, value } = event;
    const client = process === undefined ? `unnamed ${at + 1}` : `p${normalizeProcessId(process)}`;
    const callAt = lastEventByClient.get(client) ?? -1;
    if (callAt !== -1) requireProcessOrder(events[callAt]!, event);
    lastEventByClient.set(client, at);
    const outcome = type === 'ok' || type === 'fail' ? type : 'unknown';
    const operation = {
      line,
      client,
      f,
      key,
      argument: value,
      result: outcome === 'unknown' ? undefined : value,
      outcome,
      callAt,
      returnAt: outcome === 'unknown' ? Number.POSITIVE_INFINITY : at,
      lacksInvocation: true,
    } as const;
    return process === undefined ? { ...operation, lacksProcess: true } : operation;
  });
}
