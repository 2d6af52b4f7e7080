/** Events and effects as lines of JSON; see docs/reference/line-protocol.md. */
import { StringDecoder } from 'node:string_decoder';
import * as z from 'zod';
import { sanitizeLine } from '../../results/sanitize.ts';
import {
  type Clocks,
  DISK_OPERATIONS,
  type Effect,
  type NodeEvent,
  NodeFailure,
} from '../protocol.ts';

const PROTOCOL_VERSION = 1;

export function formatEvent(event: NodeEvent, clocks: Clocks): string {
  const line: Record<string, unknown> = { ...event, ...clocks };
  if (event.type === 'boot') line.protocol = PROTOCOL_VERSION;
  if (event.type === 'disk' && event.data !== null) line.data = btoa(event.data);
  return `${JSON.stringify(line)}\n`;
}

const id = z.int32().nonnegative();
const name = z.string().min(1);
const value = z.unknown().default(null);
const DELAY_MS_MAX = 2 ** 31;
const lineSchema = <Type extends string, Fields extends z.ZodRawShape>(
  type: Type,
  fields: Fields,
) => z.strictObject({ type: z.literal(type), ...fields });

const LINE_SCHEMA = z.discriminatedUnion('type', [
  lineSchema('setTimer', { id, delayMs: z.number().nonnegative().max(DELAY_MS_MAX) }),
  lineSchema('work', { id, costMs: z.number().nonnegative().max(DELAY_MS_MAX) }),
  lineSchema('clearTimer', { id }),
  lineSchema('call', {
    id,
    to: name,
    method: name,
    body: value,
    timeoutMs: z.number().positive().max(DELAY_MS_MAX),
  }),
  lineSchema('reply', { id, body: value }),
  lineSchema('unserved', { id }),
  lineSchema('disk', {
    id,
    operation: z.enum(DISK_OPERATIONS),
    file: name.default('.'),
    to: name.optional(),
    data: z.base64().default(''),
    sizeBytes: z.int().nonnegative().default(0),
  }).refine(({ operation, to }) => (operation === 'rename') === (to !== undefined), {
    error: 'a rename needs "to", and no other operation has it',
  }),
  lineSchema('emit', { name, value }),
  lineSchema('return', { id, value: z.unknown().optional() }),
  lineSchema('state', { value }),
  lineSchema('log', { text: z.string() }),
  lineSchema('done', {}),
]);

/** Returns undefined for the line that ends an event. @throws {NodeFailure} */
function parseEffect(line: string, lineNumber: number): Effect | undefined {
  const protocolError = (reason: string) =>
    new NodeFailure(
      'contract',
      `it printed ${sanitizeLine(line, 120) || 'an empty line'} in line ${lineNumber} of its answer, ${reason}`,
    );
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch {
    throw protocolError('which is not JSON; for text, print {"type":"log","text":"…"}');
  }
  const effect = toEffect(json);
  if (typeof effect !== 'string') return effect;
  throw protocolError(`which is no effect of the line protocol (${effect})`);
}

/** Returns what is wrong if the value of a line is no effect, and undefined if it ends an event. */
export function toEffect(value: unknown): Effect | string | undefined {
  const { data: effect, error } = LINE_SCHEMA.safeParse(value, {
    error: ({ input }) => (input === undefined ? 'it is missing' : undefined),
  });
  if (error) {
    const issues = error.issues.map(({ path, message }) => [...path, message].join(': '));
    return sanitizeLine(issues.join('; '));
  }
  if (effect.type === 'done') return undefined;
  return effect.type === 'disk' ? { ...effect, data: effect.to ?? atob(effect.data) } : effect;
}

const ANSWER_MB_MAX = 32;

/** Reads what a program prints, however that is cut into chunks. */
export class EffectReader {
  readonly #readChunk: () => Buffer;
  readonly #decoder = new StringDecoder();
  /** Complete unread lines, in reverse order. */
  #lines: string[] = [];
  #partialLine = '';

  /** @param readChunk waits for more output, and throws if none can come */
  constructor(readChunk: () => Buffer) {
    this.#readChunk = readChunk;
  }

  /** The effects of one event. @throws {NodeFailure} */
  *readAnswer(): Generator<Effect> {
    let answerBytes = 0;
    for (let lineNumber = 1; ; lineNumber++) {
      while (this.#lines.length === 0) {
        const chunk = this.#readChunk();
        answerBytes += chunk.length;
        if (answerBytes > ANSWER_MB_MAX * 2 ** 20)
          throw new NodeFailure(
            'contract',
            `it printed more than ${ANSWER_MB_MAX} MB in one event`,
          );
        const lines = this.#decoder.write(chunk).split('\n');
        lines[0] = this.#partialLine + lines[0];
        this.#partialLine = lines.pop() ?? '';
        this.#lines = lines.reverse();
      }
      const effect = parseEffect(this.#lines.pop() ?? '', lineNumber);
      if (effect === undefined) return;
      yield effect;
    }
  }
}
