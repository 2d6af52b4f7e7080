/**
 * Jepsen's text logs. `history.txt` has a process, type, function and value on each line.
 * `jepsen.log` puts a time and a logger name before them. The prefix differs between versions of
 * Jepsen, so only the end of a line is matched.
 */
import { readEdnForm } from './edn.ts';
import type { EventPairer } from './events.ts';
import { HistoryError, type Parser } from './parser.ts';

/** Matches `4  :ok  :cas  [1 2]  :an-error` after any logger prefix. */
const EVENT = /(?:^|[\s:])(\d+|:[a-z][\w-]*)\s+:(invoke|ok|fail|info)\s+:?([^\s:]+)(?:\s+(.*))?$/s;
/** Matches lines that look like events, so that a damaged event is an error and not skipped. */
const RESEMBLES_EVENT = /:(invoke|ok|fail|info)\s+:|\bjepsen\.util\b[\s:-]*\d+\b/;
/** Matches the start of a damaged event in `history.txt`. */
const RESEMBLES_BARE_EVENT = /^\d+\s+:|^\d+\t|:(invoke|ok|fail|info)\b/;

const invalidEventError = (line: number, text: string) =>
  new HistoryError(line, `"${text.slice(0, 60)}" is not understood as an event`);

export class LogParser implements Parser {
  readonly #events: EventPairer;
  /** Whether events have a logger's prefix, so that other lines are messages. */
  #hasLoggerPrefix: boolean | undefined;
  /**
   * Deferred errors for the first non-blank line and the first malformed event before any valid
   * event.
   */
  #firstNonEventError: HistoryError | undefined;
  #firstMalformedEventError: HistoryError | undefined;
  /** Jepsen prints errors verbatim, so one may span several lines. */
  #isInErrorMessage = false;
  line = 1;

  constructor(events: EventPairer) {
    this.#events = events;
  }

  get hasEvents(): boolean {
    return this.#hasLoggerPrefix !== undefined;
  }

  parse(text: string, { isLast }: { readonly isLast: boolean }): number {
    const lines = text.split(/\r\n|\r|\n/);
    const rest = isLast ? '' : (lines.pop() ?? '');
    for (const line of lines) {
      this.#read(line.trim());
      this.line++;
    }
    return text.length - rest.length;
  }

  #read(text: string): void {
    if (text === '') return;
    const { line } = this;
    const match = EVENT.exec(text);
    const [, process = '', type = '', f = '', source = ''] = match ?? [];
    if (match === null || RESEMBLES_EVENT.test(source)) {
      this.#skip(text);
      return;
    }
    if (this.#hasLoggerPrefix === undefined) {
      this.#hasLoggerPrefix = match.index !== 0;
      const problem = this.#hasLoggerPrefix
        ? this.#firstMalformedEventError
        : this.#firstNonEventError;
      if (problem !== undefined) throw problem;
    }
    // A named process, such as the nemesis, is not a client.
    if (process.startsWith(':')) {
      this.#events.annotate(`${f} ${source === 'nil' ? '' : source}`);
      this.#isInErrorMessage = true;
      return;
    }
    const { value, rest } = source === '' ? { value: null, rest: '' } : readEdnForm(source, line);
    this.#isInErrorMessage = rest !== '' && type !== 'invoke';
    this.#events.add({ line, type, process: Number(process), f, value });
  }

  #skip(text: string): void {
    const isMalformed = RESEMBLES_EVENT.test(text);
    if (this.#hasLoggerPrefix === undefined) {
      this.#firstNonEventError ??= invalidEventError(this.line, text);
      if (isMalformed) this.#firstMalformedEventError ??= invalidEventError(this.line, text);
      return;
    }
    const isLogMessage =
      this.#hasLoggerPrefix || (this.#isInErrorMessage && !RESEMBLES_BARE_EVENT.test(text));
    if (isMalformed || !isLogMessage) throw invalidEventError(this.line, text);
  }
}
