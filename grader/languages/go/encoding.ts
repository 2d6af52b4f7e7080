/**
 * Encodes events and decodes effects in the format of the Go library in `faultlab/`. Only their
 * payload is JSON, because Go's JSON is the largest cost of an event.
 */
import { DISK_OPERATIONS, type Effect, type NodeEvent, NodeFailure } from '../protocol.ts';
import type { GoMemory } from './memory.ts';
import { describeBlocked } from './tracebacks.ts';

/** Returns the type, the id, a name and the payload, with a line break between them. */
export function encodeEvent(event: NodeEvent): Buffer {
  const head = `${event.type}\n${'id' in event ? event.id : 0}\n`;
  const withJson = (name: string, value: unknown) =>
    Buffer.from(`${head}${name}\n${JSON.stringify(value)}`);
  switch (event.type) {
    case 'boot':
      return withJson(event.node, event.peers);
    case 'request':
      return withJson(event.method, event.body);
    case 'invoke':
      return withJson(event.method, event.args);
    case 'reply':
      return withJson('', event.body);
    case 'disk': {
      const status = event.error ?? (event.data === null ? 'done' : 'data');
      return Buffer.from(`${head}${status}\n${event.data ?? ''}`, 'latin1');
    }
    default:
      return withJson('', null);
  }
}

/** The offsets of the fields of the struct `effect`. */
const FIELDS = { kind: 0, name: 16, target: 32, id: 48, amount: 56, payload: 64 };

/** @throws {NodeFailure} */
export function decodeEffect(memory: GoMemory, address: number): Effect {
  const text = (field: keyof typeof FIELDS) => memory.string(address + FIELDS[field]);
  const json = (): unknown => JSON.parse(text('payload'));
  const id = memory.int(address + FIELDS.id);
  const amount = Math.max(0, memory.int(address + FIELDS.amount));
  const type = text('kind');
  switch (type) {
    case 'call':
      return {
        type,
        id,
        to: text('target'),
        method: text('name'),
        body: json(),
        timeoutMs: amount / 1000,
      };
    case 'reply':
      return { type, id, body: json() };
    case 'unserved':
      return { type, id };
    case 'emit':
      return { type, name: text('name'), value: json() };
    case 'return':
      return { type, id, value: json() };
    case 'state':
      return { type, value: json() };
    case 'log':
      return { type, text: text('payload') };
    case 'blocked':
      throw new NodeFailure('contract', describeBlocked(text('name'), text('payload')));
  }
  const operation = DISK_OPERATIONS.find((name) => name === type);
  if (operation === undefined) throw new NodeFailure('contract', `there is no effect "${type}"`);
  const data = memory.string(address + FIELDS.payload, 'latin1');
  const file = memory.string(address + FIELDS.target, 'latin1');
  return { type: 'disk', id, operation, file, data, sizeBytes: amount };
}
