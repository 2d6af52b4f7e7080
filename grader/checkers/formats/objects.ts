/**
 * Converts recorded operations into operations of a model: it defines what `:f :cas :value [1 2]`
 * and `:fail` mean. In most logs a failed operation did not happen. In Jepsen's etcd logs, a failed
 * compare-and-set is an observation that the register held another value.
 */
import type { Operation } from '../history.ts';
import {
  casRegister,
  type KvInput,
  type KvOutput,
  kv,
  type LockInput,
  type Model,
  type MultiRegisterInput,
  multiRegister,
  mutex,
  type RegisterInput,
} from '../models.ts';
import { canonicalJson, ValueInterner } from '../value.ts';
import { HistoryError, type RawOperation } from './events.ts';
import { KeyNames } from './keys.ts';

/** A model, with the conversion of recorded operations into its inputs and outputs. */
export interface ModelReader<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  /** Returns undefined for an operation that constrains nothing. @throws {HistoryError} */
  read(raw: ObjectOperation): Operation<Input, Output> | undefined;
}

/** A recorded operation with the name of its object, which is '' if there is only one. */
export type ObjectOperation = RawOperation & { readonly key: string };

/** The input of an operation on one of many objects. */
export type Keyed<Input> = Input & { readonly key: string };

/** Lifts a model of one object to independent objects, one for each key. */
export function perKey<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Keyed<Input>, Output> {
  return { ...model, key: ({ key }) => key };
}

export function throwUnknownOperation(raw: RawOperation, known: readonly string[]): never {
  throw new HistoryError(raw.line, `the operation is "${raw.f}"; expected ${known.join(', ')}`);
}

export function commonFields(raw: RawOperation) {
  const { client, outcome, callAt, returnAt, line } = raw;
  return { client, outcome, callAt, returnAt, line };
}

function pairOf(raw: RawOperation): [unknown, unknown] {
  if (Array.isArray(raw.asked) && raw.asked.length === 2) return [raw.asked[0], raw.asked[1]];
  const formatted = canonicalJson(raw.asked);
  throw new HistoryError(raw.line, `the value of a cas is ${formatted}; expected [from, to]`);
}

/** The value that was written or read. A missing value is an error, not nil. */
export function required(raw: RawOperation, field: 'asked' | 'answered'): unknown {
  const value = raw[field];
  if (value !== undefined) return value;
  throw new HistoryError(raw.line, `the ${raw.f} has no "${field}"; expected a value, or null`);
}

type RegisterOutput = { readonly value: unknown } | { readonly done: boolean };

/** Reads `read`, `write` and `cas` on registers. */
export function registerReader({
  initial,
  isFailedCasObserved,
}: {
  readonly initial: unknown;
  readonly isFailedCasObserved: boolean;
}): ModelReader<unknown, Keyed<RegisterInput<unknown>>, RegisterOutput> {
  const values = new ValueInterner();
  return {
    model: perKey(casRegister<unknown>(values.of(initial))),
    read(raw) {
      const base = commonFields(raw);
      const { key } = raw;
      if (raw.f === 'read') {
        if (raw.outcome !== 'ok') return undefined;
        const value = values.of(required(raw, 'answered'));
        return { ...base, input: { kind: 'read', key }, output: { value } };
      }
      if (raw.f === 'write') {
        const value = values.of(required(raw, 'asked'));
        return { ...base, input: { kind: 'write', key, value }, output: { done: true } };
      }
      if (raw.f !== 'cas') return throwUnknownOperation(raw, ['read', 'write', 'cas']);
      const [from, to] = pairOf(raw).map((value) => values.of(value));
      const input = { kind: 'cas', key, from, to } as const;
      if (raw.outcome === 'fail' && isFailedCasObserved) {
        return { ...base, outcome: 'ok', input, output: { done: false } };
      }
      return { ...base, input, output: { done: true } };
    },
  };
}

/** A value of the `kv` model, in which a key that was never written holds ''. */
const asString = (value: unknown): string =>
  typeof value === 'string' ? value : value === null ? '' : canonicalJson(value);

/** Reads `get`, `put`, `append` and `cas`. Maelstrom's `read` and `write` mean get and put. */
export function kvReaderFor(initial: unknown): ModelReader<string, KvInput, KvOutput> {
  return {
    model: { ...kv, initial: asString(initial) },
    read(raw) {
      const base = commonFields(raw);
      const { key, f } = raw;
      if (f === 'get' || f === 'read') {
        if (raw.outcome !== 'ok') return undefined;
        const value = asString(required(raw, 'answered'));
        return { ...base, input: { kind: 'get', key }, output: { value } };
      }
      if (f === 'put' || f === 'write' || f === 'append') {
        const value = asString(required(raw, 'asked'));
        return { ...base, input: { kind: f === 'append' ? f : 'put', key, value }, output: {} };
      }
      if (f !== 'cas') return throwUnknownOperation(raw, ['get', 'put', 'append', 'cas']);
      const [from, to] = pairOf(raw).map(asString) as [string, string];
      return { ...base, input: { kind: 'cas', key, from, to }, output: { done: true } };
    },
  };
}

export const kvReader = kvReaderFor(null);

/** Reads `acquire` and `release` on locks without owners. */
export const mutexReader: ModelReader<string | null, Keyed<LockInput>, unknown> = {
  model: perKey(mutex),
  read(raw) {
    const { f, key } = raw;
    if (f !== 'acquire' && f !== 'release')
      return throwUnknownOperation(raw, ['acquire', 'release']);
    return { ...commonFields(raw), input: { kind: f, key, owner: 'somebody' } };
  },
};

/** Reads transactions such as `[[:read :x 1] [:write :y 2]]`. The registers start at `initial`. */
export function multiRegisterReader(
  initial: Readonly<Record<string, unknown>>,
): ModelReader<Readonly<Record<string, unknown>>, MultiRegisterInput, readonly unknown[]> {
  return {
    model: multiRegister(initial),
    read(raw) {
      const parts = (raw.outcome === 'ok' ? raw.answered : raw.asked) as [
        string,
        string,
        unknown,
      ][];
      return {
        ...commonFields(raw),
        input: parts.map(([kind, key, value]) =>
          kind === 'read' ? { kind, key } : { kind: 'write', key, value },
        ),
        output: parts.map(([kind, , value]) => (kind === 'read' ? value : null)),
      };
    },
  };
}

/** Converts a recorded history into operations of the reader's model. @throws {HistoryError} */
export function readOperations<State, Input, Output>(
  reader: ModelReader<State, Input, Output>,
  raw: readonly RawOperation[],
): Operation<Input, Output>[] {
  const names = new KeyNames();
  return raw.flatMap(
    (operation) => reader.read({ ...operation, key: names.of(operation.key) }) ?? [],
  );
}
