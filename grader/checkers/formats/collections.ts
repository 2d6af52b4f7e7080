/** Counters, sets and queues, as Jepsen's workloads record them. */
import {
  type CounterInput,
  counter,
  growOnlySet,
  type QueueInput,
  queue,
  type SetInput,
} from '../models.ts';
import { canonicalJson } from '../value.ts';
import { HistoryError, type RawOperation } from './events.ts';
import {
  commonFields,
  type Keyed,
  type ModelReader,
  perKey,
  required,
  throwUnknownOperation,
} from './objects.ts';

/** Formats an element. A string loses its quotes unless it could be mistaken for another type. */
function elementOf(value: unknown): string {
  const isWord = typeof value === 'string' && /^[a-z_][\w.-]*$/i.test(value);
  return isWord && value !== 'null' && value !== 'true' && value !== 'false'
    ? value
    : canonicalJson(value);
}

/** Reads a counter. A history whose sum could exceed the safe integers is rejected. */
export function counterReader(): ModelReader<
  number,
  Keyed<CounterInput>,
  { readonly value: number }
> {
  let magnitudeSum = 0;
  const requireInteger = (raw: RawOperation, value: unknown): number => {
    if (Number.isSafeInteger(value)) return value as number;
    throw new HistoryError(raw.line, `${raw.f} ${canonicalJson(value)}: expected a whole number`);
  };
  return {
    model: perKey(counter),
    read(raw) {
      const { f, key } = raw;
      if (f === 'read') {
        if (raw.outcome !== 'ok') return undefined;
        const value = requireInteger(raw, required(raw, 'answered'));
        return { ...commonFields(raw), input: { kind: 'read', key }, output: { value } };
      }
      const isIncrement = f === 'add' || f === 'increment' || f === 'inc';
      if (!isIncrement && f !== 'decrement' && f !== 'dec')
        return throwUnknownOperation(raw, ['read', 'add', 'increment', 'decrement']);
      const by = requireInteger(raw, f === 'add' ? required(raw, 'asked') : (raw.asked ?? 1));
      magnitudeSum += Math.abs(by);
      if (!Number.isSafeInteger(magnitudeSum))
        throw new HistoryError(raw.line, 'the sum is too large to be exact');
      return { ...commonFields(raw), input: { kind: 'add', key, by: isIncrement ? by : -by } };
    },
  };
}

/** Reads a grow-only set. A read returns all elements, in any order. */
export const setReader: ModelReader<
  readonly string[],
  Keyed<SetInput>,
  { readonly values: readonly string[] }
> = {
  model: { ...perKey(growOnlySet), isGrowingSet: true },
  read(raw) {
    const { f, key } = raw;
    if (f === 'add') {
      const value = elementOf(required(raw, 'asked'));
      return { ...commonFields(raw), input: { kind: 'add', key, value } };
    }
    if (f !== 'read') return throwUnknownOperation(raw, ['add', 'read']);
    if (raw.outcome !== 'ok') return undefined;
    const elements = required(raw, 'answered') ?? [];
    if (!Array.isArray(elements))
      throw new HistoryError(
        raw.line,
        `a set was read as ${canonicalJson(elements)}; expected its elements`,
      );
    const values = [...new Set(elements.map(elementOf))];
    return { ...commonFields(raw), input: { kind: 'read', key }, output: { values } };
  },
};

/**
 * Reads a FIFO queue. A failed dequeue took nothing; one that returns nil found the queue empty.
 */
export const queueReader: ModelReader<
  readonly string[],
  Keyed<QueueInput>,
  { readonly value: string | null }
> = {
  model: perKey(queue),
  read(raw) {
    const { f, key } = raw;
    if (f === 'enqueue') {
      const value = elementOf(required(raw, 'asked'));
      return { ...commonFields(raw), input: { kind: 'enqueue', key, value } };
    }
    if (f !== 'dequeue') return throwUnknownOperation(raw, ['enqueue', 'dequeue']);
    const operation = { ...commonFields(raw), input: { kind: 'dequeue', key } } as const;
    if (raw.outcome !== 'ok') return operation;
    const answer = required(raw, 'answered');
    return { ...operation, output: { value: answer === null ? null : elementOf(answer) } };
  },
};
