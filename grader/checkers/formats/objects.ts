/**
 * Converts recorded operations on registers, stores and locks: it defines what `:f :cas :value [1
 * 2]` and `:fail` mean. In most logs a failed operation did not happen. In Jepsen's etcd logs, a
 * failed compare-and-set is an observation that the register held another value.
 */
import {
  casRegister,
  type KvInput,
  type KvOutput,
  kv,
  type LockInput,
  mutex,
  type RegisterInput,
  type RegisterOutput,
} from '../models.ts';
import { canonicalJson, formatTruncated, ValueInterner } from '../value.ts';
import { KeyNames } from './keys.ts';
import { HistoryError } from './parser.ts';
import {
  elementOf,
  isAcknowledged,
  type Keyed,
  type ModelReader,
  operationOf,
  perKey,
  recordedAs,
  requireAcknowledged,
  requireField,
  throwUnknownOperation,
} from './reader.ts';
import type { RawOperation } from './recording.ts';

const EMPTY_OUTPUT = {};
const [DONE, REFUSED] = [{ done: true }, { done: false }];

function casArgumentsOf(raw: RawOperation): [unknown, unknown] {
  if (Array.isArray(raw.argument) && raw.argument.length === 2)
    return [raw.argument[0], raw.argument[1]];
  const formatted = canonicalJson(raw.argument);
  throw new HistoryError(raw.line, `the value of a cas is ${formatted}; expected [from, to]`);
}

function casResultOf(raw: RawOperation): { readonly done: boolean } {
  if (isAcknowledged(raw)) return DONE;
  if (raw.result === false) return REFUSED;
  const problem = `the cas was answered with ${formatTruncated(raw.result)}; expected true or false`;
  throw new HistoryError(raw.line, problem);
}

/** Whether a delete says that there was nothing to delete, as `Map.delete` and Redis do. */
function isDeleteOfMissingKey(raw: RawOperation): boolean {
  if (raw.outcome === 'ok' && (raw.result === false || raw.result === 0)) return true;
  if (raw.result !== 1) requireAcknowledged(raw);
  return false;
}

/** How a model describes operations, and so which of them need their recorded words. */
interface Wording {
  /** Whether the model would show this function and value as they were recorded. */
  isPlain(f: string, value: unknown): boolean;
  format(value: unknown): string;
  readonly showsKey: boolean;
}

const REGISTER_WORDING: Wording = {
  isPlain: (f, value) =>
    (f === 'read' || f === 'write') && (typeof value !== 'string' || elementOf(value) === value),
  format: elementOf,
  showsKey: false,
};

const KV_WORDING: Wording = {
  isPlain: (f, value) =>
    (f === 'get' || f === 'put' || f === 'append') && typeof value === 'string',
  format: canonicalJson,
  showsKey: true,
};

/** Makes a reader keep what its model rewrites: a delete, a null, another name of a function. */
function keepingWords<State, Input, Output>(
  reader: ModelReader<State, Input, Output>,
  { isPlain, format, showsKey }: Wording,
): ModelReader<State, Input, Output> {
  const argumentWords = (raw: RawOperation): string[] => {
    if (isRead(raw)) return ['→', format(raw.result)];
    if (raw.f === 'delete') return isDeleteOfMissingKey(raw) ? ['→', format(raw.result)] : [];
    if (raw.f !== 'cas') return [format(raw.argument)];
    const [from, to] = casArgumentsOf(raw);
    const answer = casResultOf(raw).done ? 'done' : 'refused';
    const result = { ok: answer, fail: 'failed', unknown: '?' }[raw.outcome];
    return [format(from), 'to', format(to), '→', result];
  };
  return {
    model: reader.model,
    read(raw, key) {
      const operation = reader.read(raw, key);
      if (operation === undefined || isPlain(raw.f, isRead(raw) ? raw.result : raw.argument))
        return operation;
      return recordedAs(operation, raw.f, showsKey ? key : '', ...argumentWords(raw));
    },
  };
}

type RegisterReader = ModelReader<unknown, Keyed<RegisterInput<unknown>>, RegisterOutput<unknown>>;

interface RegisterOptions {
  readonly initial: unknown;
  readonly isFailedCasObserved: boolean;
}

/** Reads `read`, `write`, `cas` and `delete` on registers. `get` and `put` mean the first two. */
export const registerReader = (options: RegisterOptions): RegisterReader =>
  keepingWords(plainRegisterReader(options), REGISTER_WORDING);

function plainRegisterReader(
  { initial, isFailedCasObserved }: RegisterOptions,
  normalize = (value: unknown) => value,
): RegisterReader {
  const values = new ValueInterner();
  const intern = (value: unknown) => values.internNullable(normalize(value));
  return {
    model: perKey(casRegister<unknown>(intern(initial))),
    read(raw, key) {
      const { f, outcome } = raw;
      if (f === 'read' || f === 'get') {
        if (outcome !== 'ok') return undefined;
        const value = intern(requireField(raw, 'result'));
        return operationOf(raw, { kind: 'read', key }, { value });
      }
      if (f === 'write' || f === 'put') {
        const value = intern(requireField(raw, 'argument'));
        requireAcknowledged(raw);
        return operationOf(raw, { kind: 'write', key, value }, DONE);
      }
      if (f === 'delete') {
        return isDeleteOfMissingKey(raw)
          ? operationOf(raw, { kind: 'read', key }, { value: null })
          : operationOf(raw, { kind: 'write', key, value: null }, DONE);
      }
      if (f !== 'cas') return throwUnknownOperation(raw, ['read', 'write', 'cas']);
      const [from, to] = casArgumentsOf(raw).map(intern);
      const input = { kind: 'cas', key, from, to } as const;
      return outcome === 'fail' && isFailedCasObserved
        ? operationOf({ ...raw, outcome: 'ok' }, input, REFUSED)
        : operationOf(raw, input, casResultOf(raw));
    },
  };
}

/** A value of the `kv` model, in which a missing key holds ''. */
const asString = (value: unknown): string =>
  typeof value === 'string' ? value : value === null ? '' : canonicalJson(value);

/**
 * Reads `get`, `put`, `append`, `cas` and `delete`. Maelstrom's `read` and `write` are aliases.
 */
export const kvReaderFor = (initial: unknown) => keepingWords(plainKvReader(initial), KV_WORDING);

function plainKvReader(initial: unknown): ModelReader<string, KvInput, KvOutput> {
  /** key → its last get. Later gets share its input, and its output while the value is the same. */
  const lastGets = new Map<string, { readonly input: KvInput; output: KvOutput }>();
  const firstGet = (key: string) => ({ input: { kind: 'get', key } as const, output: {} });
  return {
    model: { ...kv, initial: asString(initial) },
    read(raw, key) {
      const { f } = raw;
      if (f === 'get' || f === 'read') {
        if (raw.outcome !== 'ok') return undefined;
        const value = asString(requireField(raw, 'result'));
        const get = lastGets.getOrInsertComputed(key, firstGet);
        if (get.output.value !== value) get.output = { value };
        return operationOf(raw, get.input, get.output);
      }
      if (f === 'put' || f === 'write' || f === 'append') {
        const value = asString(requireField(raw, 'argument'));
        requireAcknowledged(raw);
        return operationOf(raw, { kind: f === 'append' ? f : 'put', key, value }, EMPTY_OUTPUT);
      }
      if (f === 'delete') {
        return isDeleteOfMissingKey(raw)
          ? operationOf(raw, { kind: 'get', key }, { value: '' })
          : operationOf(raw, { kind: 'put', key, value: '' }, EMPTY_OUTPUT);
      }
      if (f !== 'cas') return throwUnknownOperation(raw, ['get', 'put', 'append', 'cas', 'delete']);
      const [from, to] = casArgumentsOf(raw);
      const input = { kind: 'cas', key, from: asString(from), to: asString(to) } as const;
      return operationOf(raw, input, casResultOf(raw));
    },
  };
}

export const kvReader = kvReaderFor(null);

const isRead = ({ f }: RawOperation) => f === 'get' || f === 'read';
const readsNull = (raw: RawOperation) => isRead(raw) && raw.outcome === 'ok' && raw.result === null;

function testsForMissingKey(raw: RawOperation): boolean {
  if (raw.f === 'cas') return raw.outcome !== 'fail' && casArgumentsOf(raw)[0] === null;
  return raw.f === 'delete' ? isDeleteOfMissingKey(raw) : readsNull(raw);
}

function writesEmpty(raw: RawOperation): boolean {
  if (isRead(raw) || raw.f === 'delete') return false;
  return (raw.f === 'cas' ? casArgumentsOf(raw)[1] : raw.argument) === '';
}

/**
 * Whether a history distinguishes the empty string from a missing key, which the `kv` model cannot.
 * @throws {HistoryError} if it has appends, and writes '' to a key that it also tests for absence
 */
export function distinguishesEmptyFromMissing(raw: readonly RawOperation[]): boolean {
  const emptyWrites = raw.filter(writesEmpty);
  if (emptyWrites.length === 0) return false;
  const missingKeyTests = raw.filter(testsForMissingKey);
  if (!raw.some(({ f }) => f === 'append')) return missingKeyTests.length > 0;
  const names = new KeyNames();
  const testedKeys = new Set(missingKeyTests.map(({ key }) => names.nameOf(key)));
  const emptyWrite = emptyWrites.find(({ key }) => testedKeys.has(names.nameOf(key)));
  if (emptyWrite === undefined) return false;
  throw new HistoryError(
    emptyWrite.line,
    'the empty string is written, and with appends it cannot be told from a missing key',
    'write values that are not empty',
  );
}

/** Reads a `kv` history as registers of strings, in which a missing key holds null. */
export function nullableKvReader(
  raw: readonly RawOperation[],
  options: RegisterOptions,
): RegisterReader {
  const reader = keepingWords(
    plainRegisterReader(options, (value) => (value === null ? null : asString(value))),
    { ...KV_WORDING, isPlain: () => false },
  );
  return raw.some(readsNull) ? reader : { ...reader, model: withMissingAsEmpty(reader.model) };
}

/** Treats a missing key as '' in a read, and in a cas that may have succeeded. */
function withMissingAsEmpty(model: RegisterReader['model']): RegisterReader['model'] {
  const needsEmpty = (input: Keyed<RegisterInput<unknown>>, output?: RegisterOutput<unknown>) =>
    model.needs?.(input, output ?? DONE) === '';
  return {
    ...model,
    step(state, input, output) {
      if (state !== null || !needsEmpty(input, output)) return model.step(state, input, output);
      return input.kind === 'cas' ? input.to : state;
    },
    needs: (input, output) =>
      needsEmpty(input, output) ? undefined : model.needs?.(input, output),
    seen: (input, output) => (needsEmpty(input, output) ? undefined : model.seen?.(input, output)),
  };
}

/** Reads `acquire` and `release` on locks without owners. An answer of false is a refusal. */
export const mutexReader: ModelReader<string | null, Keyed<LockInput>, unknown> = {
  model: perKey(mutex),
  read(raw, key) {
    const { f, outcome, result } = raw;
    if (f !== 'acquire' && f !== 'release')
      return throwUnknownOperation(raw, ['acquire', 'release']);
    const isRefused = outcome === 'ok' && result === false;
    if (!isRefused) requireAcknowledged(raw);
    const input = { kind: f, key, owner: 'somebody' } as const;
    const operation = operationOf(isRefused ? { ...raw, outcome: 'fail' } : raw, input);
    return recordedAs(operation, f, isRefused ? '→ false' : '');
  },
};
