/**
 * Reads a recorded history in any supported format: Jepsen's EDN or JSON (a vector, or a sequence
 * of maps), Jepsen's logs, or Faultlab's JSON lines. The text is streamed in chunks and never held
 * in memory whole. A file that is only partly understood is rejected, because a verdict on half a
 * history would be wrong.
 */
import { EdnParser } from './edn.ts';
import { EventPairer } from './events.ts';
import { JsonParser } from './json.ts';
import { isJsonLine, JsonLines } from './json-lines.ts';
import { extractKeys } from './keys.ts';
import { LogParser } from './log.ts';
import { HistoryError, type Parser } from './parser.ts';
import type { RawOperation, Recording } from './recording.ts';

/** The maximum length of an operation, and of the text before the first one. */
const OPERATION_CHARS_MAX = 32_000_000;
/** The number of leading characters used to detect the format. */
const SAMPLE_CHARS = 2000;

/** Reads a whole text. @throws {HistoryError} with the line, and what was found and expected */
export function readHistory(text: string): RawOperation[] {
  const reader = new HistoryReader();
  reader.push(text);
  return reader.end().operations;
}

export class HistoryReader {
  readonly #events: EventPairer;
  #sink: EventPairer | JsonLines | undefined;
  #parser: Parser | undefined;
  /** The start of the text, after its comments. */
  #sample = '';
  #pending = '';
  /** An incomplete form is retried only once the buffer has doubled, which keeps parsing linear. */
  #retryAtChars = 0;
  #charsRead = 0;

  /** @param onCompleted gets each operation of a log that has ended with `ok` */
  constructor(onCompleted?: (operation: RawOperation) => void) {
    this.#events = new EventPairer(onCompleted);
  }

  /** Whether this is one of Jepsen's etcd logs of 2014, where a failed cas saw another value. */
  get isEtcdLog(): boolean {
    return /^INFO\s+jepsen\.util - /m.test(this.#sample);
  }

  /** @throws {HistoryError} */
  push(text: string): void {
    this.#pending += text;
    this.#charsRead += text.length;
    // A final CR may be half of a CRLF.
    if (this.#pending.length < this.#retryAtChars || text.endsWith('\r')) return;
    this.#parse({ isLast: false });
    this.#retryAtChars = Math.min(2 * this.#pending.length, OPERATION_CHARS_MAX);
    if (this.#charsRead > OPERATION_CHARS_MAX) this.#requireKnownFormat();
    if (this.#pending.length > OPERATION_CHARS_MAX) {
      const message = `the operation that begins here has more than ${OPERATION_CHARS_MAX} characters`;
      throw new HistoryError(
        this.#parser?.line ?? 1,
        message,
        'look for a missing quote or bracket',
      );
    }
  }

  /** @throws {HistoryError} */
  end(): Recording {
    this.#parse({ isLast: true });
    this.#requireKnownFormat();
    const recording = (this.#sink ?? this.#events).finish();
    extractKeys(recording.operations);
    return recording;
  }

  #parse(options: { readonly isLast: boolean }): void {
    this.#parser ??= this.#detectFormat(options);
    this.#pending = this.#pending.slice(this.#parser?.parse(this.#pending, options) ?? 0);
  }

  #detectFormat({ isLast }: { readonly isLast: boolean }): Parser | undefined {
    const start = skipLeadingComments(this.#pending);
    const bracket = /^[[(]?/.exec(start)?.[0] ?? '';
    const first = skipLeadingComments(start.slice(bracket.length));
    if (first.length < SAMPLE_CHARS && !isLast) return undefined;
    if (start === '')
      throw new HistoryError(1, 'the file is empty; expected one operation per line');
    this.#sample = start.slice(0, SAMPLE_CHARS);
    if (bracket !== '(' && /^\{\s*"[^"]*"\s*:/.test(first)) {
      return new JsonParser((map, line) => {
        this.#sink ??= isJsonLine(map) ? new JsonLines() : this.#events;
        this.#sink.addMap(map, line);
      });
    }
    const isEdn = /^(#_|(#[\w./-]+\s*)?\{)/.test(first) || (bracket !== '' && /^[\])]/.test(first));
    return isEdn
      ? new EdnParser((map, line) => this.#events.addMap(map, line))
      : new LogParser(this.#events);
  }

  /** A log may begin with anything, so only the lack of events shows that a text is not a log. */
  #requireKnownFormat(): void {
    if (!(this.#parser instanceof LogParser) || this.#parser.hasEvents) return;
    const [line = ''] = this.#sample.slice(0, 60).split(/[\r\n]/);
    throw new HistoryError(
      1,
      `"${line}" is not the beginning of a known format; expected JSON lines, Jepsen's EDN or JSON, or its log`,
    );
  }
}

function skipLeadingComments(text: string): string {
  const blank = /[\s,]+|;.*/y;
  let start = 0;
  while (blank.test(text)) start = blank.lastIndex;
  return text.slice(start);
}
