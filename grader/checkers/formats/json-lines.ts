/**
 * Faultlab's own format: one JSON object for each operation, with `client`, `outcome`, `callAt` and
 * `returnAt`. What was done is in `f`, `key`, `asked` and `answered`, or in `input` and `output`,
 * as the recorder writes it. An object with `annotation` and `at` marks a fault.
 */
import { TimestampParser } from '../timestamp-parser.ts';
import { invalidFieldMessage, spanOf } from '../validate.ts';
import { FieldTypoChecker } from './field-names.ts';
import { HistoryError } from './parser.ts';
import {
  type Annotation,
  NULLARY_FUNCTIONS,
  type RawOperation,
  type Recording,
} from './recording.ts';

/** Whether the first object of a file is in this format, and not one of Jepsen's events. */
export function isJsonLine(first: unknown): boolean {
  const fields = Object(first);
  return (
    'callAt' in fields || (!('type' in fields) && ('outcome' in fields || 'annotation' in fields))
  );
}

export class JsonLines {
  readonly #clock = new TimestampParser();
  readonly #typoCheckers = {
    structuredInput: new FieldTypoChecker(['key', 'output']),
    withArgument: new FieldTypoChecker(['key', 'asked', 'answered']),
    withoutArgument: new FieldTypoChecker(['key', 'answered']),
  };
  readonly #operations: RawOperation[] = [];
  readonly #annotations: Annotation[] = [];

  /** @throws {HistoryError} */
  addMap(map: unknown, line: number): void {
    const fields: Record<string, unknown> = Object(map);
    const { f, key, input, asked: argument = input, annotation } = fields;
    // Accept both `answered` and `output`, so that a refusal under either name is not ignored.
    const { answered: result = fields.output, output = fields.answered } = fields;
    if (typeof annotation === 'string' && f === undefined && input === undefined) {
      const at = this.#clock.read(fields.at);
      if (at === undefined)
        throw new HistoryError(
          line,
          invalidFieldMessage('at', fields.at, this.#clock.expectedFormat),
        );
      this.#annotations.push({ at, text: annotation });
      return;
    }
    const span = spanOf(fields, this.#clock);
    if (typeof span === 'string') throw new HistoryError(line, span);
    const { client, outcome, callAt, returnAt } = span;
    if (f === undefined && input !== undefined) {
      this.#typoCheckers.structuredInput.check(fields, line);
      if (key !== undefined && Object(input).key === undefined)
        throw new HistoryError(
          line,
          '"key" would be ignored beside "input"',
          'move it into "input"',
        );
      this.#operations.push({
        line,
        ...span,
        f: '',
        argument: input,
        result: output,
        hasStructuredInput: true,
      });
    } else if (typeof f === 'string') {
      const form = NULLARY_FUNCTIONS.includes(f) ? 'withoutArgument' : 'withArgument';
      this.#typoCheckers[form].check(fields, line);
      this.#operations.push({ line, client, f, key, argument, result, outcome, callAt, returnAt });
    } else
      throw new HistoryError(line, invalidFieldMessage('f', f, 'what was done, such as "get"'));
  }

  finish(): Recording {
    const { format: showTime } = this.#clock;
    return {
      operations: this.#operations,
      annotations: this.#annotations,
      times: 'clock',
      showTime,
    };
  }
}
