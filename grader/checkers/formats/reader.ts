/** Shared helpers for converting recorded operations into a model's inputs and outputs. */
import type { Operation } from '../history.ts';
import type { Model } from '../model.ts';
import { canonicalJson, quote } from '../value.ts';
import { HistoryError } from './form.ts';
import { KeyNames } from './keys.ts';
import type { RawOperation } from './recording.ts';

export interface OperationReader<Input, Output> {
  /**
   * Returns undefined for an operation that constrains nothing.
   * @param key the name of its object, which is '' if there is only one
   * @throws {HistoryError}
   */
  read(raw: RawOperation, key: string): Operation<Input, Output> | undefined;
}

export interface ModelReader<State, Input, Output> extends OperationReader<Input, Output> {
  readonly model: Model<State, Input, Output>;
}

/** The input of an operation on one of many objects. */
export type Keyed<Input> = Input & { readonly key: string };

/** Lifts a model of one object to independent objects, one for each key. */
export function perKey<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Keyed<Input>, Output> {
  return { ...model, key: ({ key }) => key };
}

/** @throws {HistoryError} */
export function readOperations<Input, Output>(
  reader: OperationReader<Input, Output>,
  raw: readonly RawOperation[],
): Operation<Input, Output>[] {
  const names = new KeyNames();
  const operations: Operation<Input, Output>[] = [];
  for (const recorded of raw) {
    const operation = reader.read(recorded, names.of(recorded.key));
    if (operation !== undefined) operations.push(operation);
  }
  return operations;
}

export function operationOf<const Input, Output>(
  { client, outcome, callAt, returnAt, line }: RawOperation,
  input: Input,
  output?: Output,
): Operation<Input, Output> {
  return { client, input, output, outcome, callAt, returnAt, line };
}

export function throwUnknownOperation(raw: RawOperation, known: readonly string[]): never {
  throw new HistoryError(raw.line, `the operation is "${raw.f}"; expected ${known.join(', ')}`);
}

/** The value that was written or read. A missing value is an error, not nil. */
export function required(raw: RawOperation, field: 'asked' | 'answered'): unknown {
  const value = raw[field];
  if (value !== undefined) return value;
  const name = raw.isUnpacked ? { asked: 'input.value', answered: 'output' }[field] : field;
  throw new HistoryError(raw.line, `the ${raw.f} has no "${name}"; expected a value, or null`);
}

/** Whether the result of an update is a plain acknowledgement. */
export function isAcknowledged({ outcome, asked, answered }: RawOperation): boolean {
  if (outcome !== 'ok' || answered === asked) return true;
  if (answered === undefined || answered === null || answered === true) return true;
  if (typeof answered === 'string' && /^(ok)?$/i.test(answered)) return true;
  const text = canonicalJson(answered);
  return text === '{}' || text === canonicalJson(asked);
}

/**
 * Refuses an update whose answer the model would ignore. It could be a refusal, or a value that
 * shows a lost update. @throws {HistoryError}
 */
export function requireAcknowledged(raw: RawOperation): void {
  if (isAcknowledged(raw)) return;
  throw new HistoryError(
    raw.line,
    `the ${raw.f} was answered with ${quote(raw.answered)}, which this model cannot interpret; expected no answer, true, or what was asked`,
    'leave the answer out, record "fail" if nothing was done, or write a model of your own',
  );
}
