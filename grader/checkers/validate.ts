/**
 * Validates the fields common to all operations, whether from a program or from a file. JavaScript
 * compares a missing time or outcome without complaint, and the verdict would then be `ok`.
 */

import {
  byCall,
  type History,
  locationOf,
  MalformedHistory,
  type Operation,
  type Outcome,
  type Span,
} from './history.ts';
import { type Time, TimestampParser } from './timestamp-parser.ts';
import { formatTruncated } from './value.ts';

/** An operation as a program may record it. One whose outcome is unknown needs no `returnAt`. */
export interface RecordedOperation<Input = unknown, Output = unknown>
  extends Omit<Operation<Input, Output>, 'client' | 'callAt' | 'returnAt'> {
  readonly client: string | number;
  readonly callAt: Time;
  readonly returnAt?: Time | null;
}

export type RecordedHistory<Input = unknown, Output = unknown> = readonly RecordedOperation<
  Input,
  Output
>[];

type SpanWithLine = Span & Pick<Operation, 'line'>;

const isOutcome = (value: unknown): value is Outcome =>
  value === 'ok' || value === 'fail' || value === 'unknown';

export const invalidFieldMessage = (name: string, value: unknown, expected: string) =>
  `"${name}" is ${value === undefined ? 'missing' : formatTruncated(value)}; expected ${expected}`;

/** The client, outcome and times of an operation, or what is wrong with them. */
export function spanOf(
  fields: Partial<Record<keyof Span, unknown>>,
  clock: TimestampParser,
): Span | string {
  const { client, outcome } = fields;
  if (typeof client !== 'string' && typeof client !== 'number')
    return invalidFieldMessage('client', client, 'a string or a number');
  if (!isOutcome(outcome))
    return invalidFieldMessage('outcome', outcome, '"ok", "fail" or "unknown"');
  const callAt = clock.read(fields.callAt);
  if (callAt === undefined)
    return invalidFieldMessage('callAt', fields.callAt, clock.expectedFormat);
  const returnAt = outcome === 'unknown' ? Number.POSITIVE_INFINITY : clock.read(fields.returnAt);
  if (returnAt === undefined)
    return invalidFieldMessage('returnAt', fields.returnAt, clock.expectedFormat);
  if (returnAt < callAt)
    return invalidFieldMessage(
      'returnAt',
      fields.returnAt,
      `at least callAt, ${formatTruncated(fields.callAt)}`,
    );
  return { client: `${client}`, outcome, callAt, returnAt };
}

/**
 * The history with numbers as times and strings as clients. An operation that has them already is
 * not copied. @throws {MalformedHistory}
 */
export function validateHistory<Input, Output>(
  history: RecordedHistory<Input, Output>,
  clock = new TimestampParser(),
): History<Input, Output> {
  if (!Array.isArray(history as unknown))
    throw new MalformedHistory(
      `the history is ${formatTruncated(history)}; expected an array of operations`,
    );
  const throwMalformed = (index: number, problem: string): never => {
    throw new MalformedHistory(`${locationOf(history, index)}: ${problem}`);
  };
  return Array.from(history, (operation, i) => {
    if (typeof operation !== 'object' || operation === null)
      return throwMalformed(i, `it is ${formatTruncated(operation)}; expected an object`);
    const span = spanOf(operation, clock);
    if (typeof span === 'string') return throwMalformed(i, span);
    if (!('input' in (operation as object)))
      return throwMalformed(
        i,
        invalidFieldMessage('input', undefined, 'what the client asked for'),
      );
    return hasSpan(operation, span) ? operation : { ...operation, ...span };
  });
}

function hasSpan<Recorded extends RecordedOperation>(
  operation: Recorded,
  { client, callAt, returnAt }: Span,
): operation is Recorded & Span {
  return (
    operation.client === client && operation.callAt === callAt && operation.returnAt === returnAt
  );
}

/**
 * Rejects overlapping operations of one client, which a check of session order would wrongly treat
 * as ordered. @throws {MalformedHistory}
 */
export function requireSequentialClients(history: readonly SpanWithLine[]): void {
  const lastOpByClient = new Map<string, Span>();
  for (const operation of history.filter(({ outcome }) => outcome === 'ok').sort(byCall)) {
    const { client, callAt } = operation;
    const previous = lastOpByClient.get(client);
    if (previous !== undefined && previous.returnAt > callAt) {
      const [first, second] = [previous, operation].map((span) =>
        locationOf(history, history.indexOf(span)),
      );
      throw new MalformedHistory(
        `${second}: "client" is ${formatTruncated(client)}, who is still busy with ${first}; ` +
          'expected a client of its own for each concurrent caller',
      );
    }
    lastOpByClient.set(client, operation);
  }
}
