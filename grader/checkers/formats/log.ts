/**
 * Jepsen's text logs. `history.txt` has a process, type, function and value on each line.
 * `jepsen.log` puts a time and a logger name before them. The prefix differs between versions of
 * Jepsen, so only the end of a line is matched.
 */
import { readEdnForm } from './edn.ts';
import { HistoryError, type LogEvent } from './events.ts';
import { ParseError } from './form.ts';

/** Matches `4  :ok  :cas  [1 2]  :an-error` after any logger prefix. */
const EVENT = /(?:^|[\s:])(\d+|:[a-z][\w-]*)\s+:(invoke|ok|fail|info)\s+:?([^\s:]+)(?:\s+(.*))?$/;
/** Matches lines that look like events, so that a damaged event is an error and not skipped. */
const RESEMBLES_EVENT = /:(invoke|ok|fail|info)\s+:|\bjepsen\.util\b[\s:-]*\d+\b/;

export const isLog = (text: string) =>
  text.split(/\r\n|\r|\n/, 1000).some((line) => EVENT.test(line));

/** If lines have logger prefixes, those that are not events are skipped. @throws {HistoryError} */
export function readLog(text: string): LogEvent[] {
  const lines = text.split(/\r\n|\r|\n/);
  const hasLoggers =
    EVENT.exec(lines.find((line) => EVENT.test(line.trim()))?.trim() ?? '')?.index !== 0;
  return lines.flatMap((rawLine, i): LogEvent[] => {
    const line = i + 1;
    const [, process = '', type = '', f = '', value = ''] = EVENT.exec(rawLine.trim()) ?? [];
    if (type === '' || RESEMBLES_EVENT.test(value)) {
      if (rawLine.trim() === '' || (hasLoggers && !RESEMBLES_EVENT.test(rawLine))) return [];
      throw new HistoryError(
        line,
        `"${rawLine.trim().slice(0, 60)}" is not understood as an event`,
      );
    }
    // Skip processes that are not clients, such as the nemesis.
    if (process.startsWith(':')) return [];
    return [{ line, type, process: `p${process}`, f, value: parseValue(value, line) }];
  });
}

function parseValue(text: string, line: number): unknown {
  try {
    return text === '' ? null : readEdnForm(text);
  } catch (error) {
    if (error instanceof ParseError) throw new HistoryError(line, error.message);
    throw error;
  }
}
