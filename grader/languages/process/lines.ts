/** Events and effects as lines of JSON; see docs/reference/line-protocol.md. */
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
  lineSchema('return', { id, value }),
  lineSchema('state', { value }),
  lineSchema('log', { text: z.string() }),
  lineSchema('done', {}),
]);

/** Returns undefined for the line that ends an event. @throws {NodeFailure} */
export function parseEffect(line: string): Effect | undefined {
  const protocolError = (reason: string) =>
    new NodeFailure(
      'contract',
      `it printed ${sanitizeLine(line, 120) || 'an empty line'}, ${reason}`,
    );
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch {
    throw protocolError('which is not JSON; for text, print {"type":"log","text":"…"}');
  }
  const { data: effect, error } = LINE_SCHEMA.safeParse(json);
  if (error) {
    const issues = error.issues.map(({ path, message }) => [...path, message].join(': '));
    throw protocolError(`which is no effect of the line protocol (${issues.join('; ')})`);
  }
  if (effect.type === 'done') return undefined;
  return effect.type === 'disk' ? { ...effect, data: effect.to ?? atob(effect.data) } : effect;
}
