/** Parses the output of TLC's `-tool` mode: coded messages between markers, and plain lines. */

export type TlcMessage =
  | { readonly kind: 'error' | 'info'; readonly code: number; readonly text: string }
  /** A plain line: parser or JVM output before the check starts, `Print` output afterwards. */
  | { readonly kind: 'printed' | 'preamble'; readonly code?: undefined; readonly text: string };

export const CODES = {
  nestedExpression: 2103,
  assumption: 2104,
  initialInvariant: 2107,
  initialProperty: 2108,
  invariant: 2110,
  step: 2112,
  deadlock: 2114,
  temporal: 2116,
  behaviour: 2121,
  backToState: 2122,
  starting: 2185,
  finished: 2186,
  success: 2193,
  depth: 2194,
  counts: 2199,
  progress: 2200,
  state: 2217,
  stuttering: 2218,
  postcondition: 2404,
} as const;

/** TLC's message classes for errors and for internal bugs. */
const ERROR_CLASSES = ['1', '2'];

export class MessageReader {
  /** A stack, because a message can quote another one including its markers. */
  readonly #openMessages: { kind: 'error' | 'info'; code: number }[] = [];
  #lines: string[] = [];
  #hasStarted = false;

  /** @returns the message that this line completes */
  read(line: string): TlcMessage | undefined {
    const [, leadingText = line, marker, code, severity = ''] =
      /^(.*)@!@!@(START|END)MSG (\d+)(?::(\d))? @!@!@/.exec(line) ?? [];
    if (marker === undefined && this.#openMessages.length === 0)
      return { kind: this.#hasStarted ? 'printed' : 'preamble', text: line };
    if (leadingText !== '') this.#lines.push(leadingText);
    if (marker === 'START')
      this.#openMessages.push({
        kind: ERROR_CLASSES.includes(severity) ? 'error' : 'info',
        code: Number(code),
      });
    const completedMessage = marker === 'END' ? this.#openMessages.pop() : undefined;
    if (completedMessage === undefined || this.#openMessages.length > 0) return undefined;
    const text = this.#lines.join('\n').trim();
    this.#lines = [];
    this.#hasStarted ||= completedMessage.code === CODES.starting;
    return { ...completedMessage, text };
  }
}

export function parseMessages(output: string): TlcMessage[] {
  const reader = new MessageReader();
  return output.split('\n').flatMap((line) => reader.read(line) ?? []);
}
