/**
 * Histories as logs of events, as Jepsen and Porcupine record them: an `invoke`, and later an `ok`,
 * `fail` or `info` of the same process. This module pairs the events into operations, independently
 * of any model.
 */
import type { Outcome } from '../history.ts';

export interface LogEvent {
  /** The line in the file, counted from 1. */
  readonly line: number;
  readonly type: string;
  /** Undefined if the file names no process. */
  readonly process?: string;
  /** The function, as in Jepsen: `read`, `append`, `txn` … */
  readonly f: string;
  readonly value: unknown;
  readonly key?: unknown;
}

/** An operation as it was recorded, before a model interprets its values. */
export interface RawOperation {
  readonly line: number;
  readonly client: string;
  readonly f: string;
  /** The key of the object. It may be any value. */
  readonly key?: unknown;
  /** The value of the invocation. */
  readonly asked: unknown;
  /** The value of the completion; meaningful for `ok` only. */
  readonly answered: unknown;
  readonly outcome: Outcome;
  readonly callAt: number;
  readonly returnAt: number;
  /** The times are clock readings, not indices of events in the file. */
  readonly hasTimestamps?: true;
  /** The file has only completions, so `callAt` is just a lower bound of the call time. */
  readonly lacksInvocation?: true;
  /** The file names no process, so `client` is a name made up for this operation. */
  readonly lacksProcess?: true;
}

/** A history that cannot be read. The message says what was found and what was expected. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const TYPES = ['invoke', 'ok', 'fail', 'info'];

/**
 * Pairs events by process, using the index of an event as its time. An operation that ends with
 * `info`, or has no completion, is indeterminate.
 *
 * @throws {HistoryError}
 */
export function pairEvents(events: readonly LogEvent[]): RawOperation[] {
  const open = new Map<string, Invocation>();
  const done: RawOperation[] = [];
  for (const { type, line } of events)
    if (!TYPES.includes(type))
      throw new HistoryError(line, `the type is "${type}"; expected ${TYPES.join(', ')}`);
  if (!events.some(({ type }) => type === 'invoke')) return fromCompletionsOnly(events);
  for (const [at, event] of events.entries()) {
    const { type, process = 'p0', line } = event;
    const call = open.get(process);
    if (type === 'invoke') {
      if (call !== undefined) {
        const since = `line ${call.event.line}`;
        throw new HistoryError(line, `process ${process} begins, but has been busy since ${since}`);
      }
      open.set(process, { event, client: process, callAt: at });
      continue;
    }
    if (call === undefined) {
      if (type === 'info') continue; // a log message of the test, not an operation
      throw new HistoryError(
        line,
        `process ${process} ends (${type}) an operation that it never began`,
      );
    }
    open.delete(process);
    if (event.f !== call.event.f) {
      const began = `"${call.event.f}" in line ${call.event.line}`;
      throw new HistoryError(line, `process ${process} ends "${event.f}", but began ${began}`);
    }
    done.push(operationOf(call, { event, at }));
  }
  for (const call of open.values()) done.push(operationOf(call));
  return done.sort((a, b) => a.callAt - b.callAt);
}

interface Invocation {
  readonly event: LogEvent;
  readonly client: string;
  readonly callAt: number;
}

function operationOf(
  { event, client, callAt }: Invocation,
  end?: { readonly event: LogEvent; readonly at: number },
): RawOperation {
  const type = end?.event.type;
  const outcome = type === 'ok' ? 'ok' : type === 'fail' ? 'fail' : 'unknown';
  return {
    line: event.line,
    client,
    f: event.f,
    ...(event.key === undefined ? {} : { key: event.key }),
    asked: event.value,
    answered: outcome === 'unknown' ? undefined : end?.event.value,
    outcome,
    callAt,
    returnAt: outcome === 'unknown' ? Number.POSITIVE_INFINITY : (end?.at ?? callAt),
  };
}

/**
 * Handles a file without invocations. An operation was called after the previous completion of its
 * process; if the file names no processes, nothing is known about calls.
 */
function fromCompletionsOnly(events: readonly LogEvent[]): RawOperation[] {
  const latest = new Map<string, number>();
  return events.map((event, at) => {
    const client = event.process ?? `unnamed ${at + 1}`;
    const callAt = latest.get(client) ?? -1;
    latest.set(client, at);
    const operation = operationOf({ event, client, callAt }, { event, at });
    const isNamed = event.process !== undefined;
    return { ...operation, lacksInvocation: true, ...(isNamed ? {} : { lacksProcess: true }) };
  });
}
