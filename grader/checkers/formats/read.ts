/**
 * Reads a recorded history in any supported format: Jepsen's EDN or JSON (a vector, or a sequence
 * of maps), Jepsen's logs, or Faultlab's JSON lines. The format is detected from the start of the
 * text. A file that is only partly understood is rejected, because a verdict on half a history
 * would be wrong.
 */
import { canonicalJson } from '../value.ts';
import { readEdnItems } from './edn.ts';
import { HistoryError, type LogEvent, pairEvents, type RawOperation } from './events.ts';
import { ParseError } from './form.ts';
import { readJsonItems } from './json.ts';
import { separateKeys } from './keys.ts';
import { isLog, readLog } from './log.ts';

/** @throws {HistoryError} with the line, what is there, and what was expected */
export function readHistory(text: string): RawOperation[] {
  return [...separateKeys(readOperations(text))];
}

function readOperations(text: string): readonly RawOperation[] {
  const start = text
    .slice(0, 10_000)
    .replace(/^(?:[\s,]+|;.*)+/, '')
    .slice(0, 200);
  if (start === '') throw new HistoryError(1, 'the file is empty; expected one operation per line');
  const isEmptyList = /^[[(][\s,]*[\])]/.test(start);
  if (/^\[?\s*\{\s*"[^"]*"\s*:/.test(start)) return readJson(text);
  if (isEmptyList || /^[[(]?\s*(#[\w./-]+\s*)?\{/.test(start))
    return pairEvents(readJepsenEdn(text));
  if (isLog(text)) return pairEvents(readLog(text));
  const line = (start.split('\n')[0] ?? '').slice(0, 60);
  throw new HistoryError(
    1,
    `"${line}" is not the beginning of a known format; expected JSON lines, Jepsen's EDN or JSON, or its log`,
  );
}

function readJepsenEdn(text: string): LogEvent[] {
  return itemsOf(readEdnItems, text).flatMap(({ value, line }) => eventOf(value, line));
}

/** Runs a parser, and converts its ParseError into a HistoryError. */
function itemsOf<Item>(read: (text: string) => Item[], text: string): Item[] {
  try {
    return read(text);
  } catch (error) {
    if (error instanceof ParseError) throw new HistoryError(error.line, error.message);
    throw error;
  }
}

/** Converts a map into an event. Maps of the nemesis yield none. */
function eventOf(map: unknown, line: number): LogEvent[] {
  if (typeof map !== 'object' || map === null || Array.isArray(map)) {
    throw new HistoryError(line, `${formatValue(map)} is not a map with :type, :f and :value`);
  }
  const { type, process, f = 'txn', value = null, key } = map as Record<string, unknown>;
  if (process === 'nemesis' || process === ':nemesis') return [];
  if (typeof type !== 'string') throw new HistoryError(line, `${formatValue(map)} has no :type`);
  return [
    {
      line,
      type,
      ...(process === undefined || process === null ? {} : { process: `p${process}` }),
      f: String(f),
      value,
      ...(key === undefined ? {} : { key }),
    },
  ];
}

function readJson(text: string): readonly RawOperation[] {
  const items = itemsOf(readJsonItems, text);
  const first = items[0]?.value;
  if (typeof first === 'object' && first !== null && 'callAt' in first) {
    const epoch = typeof first.callAt === 'bigint' ? first.callAt : undefined;
    return items.map(({ value, line }) => nativeOperationOf(value, { line, epoch }));
  }
  return pairEvents(items.flatMap(({ value, line }) => eventOf(value, line)));
}

/**
 * Converts one of Faultlab's JSON lines: `client`, `f`, `key` (optional), `asked`, `answered`,
 * `outcome` (`ok`, `fail` or `unknown`), `callAt`, and `returnAt` (null if unknown). Times that a
 * double cannot hold, such as nanoseconds since 1970, become relative to `epoch`, the first one.
 */
function nativeOperationOf(
  map: unknown,
  { line, epoch }: { readonly line: number; readonly epoch: bigint | undefined },
): RawOperation {
  const fields = (map ?? {}) as Record<string, unknown>;
  const { client, f, key, asked, answered, outcome } = fields;
  const time = (value: unknown) =>
    epoch !== undefined && (typeof value === 'bigint' || Number.isSafeInteger(value))
      ? Number(BigInt(value as bigint | number) - epoch)
      : value;
  const [callAt, returnAt] = [time(fields.callAt), time(fields.returnAt)];
  const expectField = (isValid: boolean, name: string, value: unknown, expected: string) => {
    if (isValid) return;
    throw new HistoryError(line, `"${name}" is ${formatValue(value)}; expected ${expected}`);
  };
  expectField(typeof client === 'string', 'client', client, 'a string');
  expectField(typeof f === 'string', 'f', f, 'what was done, such as "get"');
  const outcomes = ['ok', 'fail', 'unknown'];
  expectField(outcomes.includes(outcome as string), 'outcome', outcome, outcomes.join(', '));
  expectField(typeof callAt === 'number', 'callAt', callAt, 'a number');
  const isIndeterminate = outcome === 'unknown';
  expectField(isIndeterminate || typeof returnAt === 'number', 'returnAt', returnAt, 'a number');
  expectField(
    isIndeterminate || (returnAt as number) >= (callAt as number),
    'returnAt',
    returnAt,
    `a number of at least callAt, ${callAt}`,
  );
  return {
    line,
    client: client as string,
    f: f as string,
    ...(key === undefined ? {} : { key }),
    asked,
    answered,
    outcome: outcome as RawOperation['outcome'],
    callAt: callAt as number,
    returnAt: isIndeterminate ? Number.POSITIVE_INFINITY : (returnAt as number),
    hasTimestamps: true,
  };
}

function formatValue(value: unknown): string {
  const text = typeof value === 'string' ? value : canonicalJson(value);
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
