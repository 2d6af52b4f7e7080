/**
 * A check request is a validated history with its spec, in the form that one kind of
 * checker takes. Histories from programs and from files both pass through here, so both are
 * rejected for the same reasons.
 */

import type { ResolvedModelSpec } from './check-objects.ts';
import { defineModel } from './define-model.ts';
import { counterReader, queueReader, setReader } from './formats/collections.ts';
import { expandDrains } from './formats/drains.ts';
import {
  distinguishesEmptyFromMissing,
  kvReaderFor,
  mutexReader,
  nullableKvReader,
  registerReader,
} from './formats/objects.ts';
import { HistoryError } from './formats/parser.ts';
import { type ModelReader, readOperations } from './formats/reader.ts';
import type { RawOperation } from './formats/recording.ts';
import { asOperation, flattenInputs, toRawOperations } from './formats/structured-input.ts';
import { readTransactions } from './formats/transactions.ts';
import { type History, locationOf, MalformedHistory } from './history.ts';
import { bank } from './invariants/bank.ts';
import type { InvariantWorkload } from './invariants/invariant.ts';
import { commentsWorkload, setFull } from './invariants/sets.ts';
import type { CheckerOptions } from './result.ts';
import { validateOperationShapes } from './shapes.ts';
import {
  type BuiltInModelSpec,
  type CheckSpec,
  type InvariantSpec,
  isBuiltInModelSpec,
  isInvariantSpec,
  isTransactionSpec,
  type TransactionSpec,
  validateSpec,
} from './spec.ts';
import { TimestampParser } from './timestamp-parser.ts';
import type { TransactionHistory } from './transactions/columns.ts';
import { anomaliesForbiddenBy } from './transactions/levels.ts';
import { type RecordedHistory, requireSequentialClients, validateHistory } from './validate.ts';
import { ValueInterner } from './value.ts';
import { isWeak } from './weak/models.ts';

export type CheckRequest = TypedCheckRequest & {
  /**
   * The number of operations that were recorded. `history` may omit those that constrain nothing.
   */
  readonly recordedCount: number;
};

type TypedCheckRequest =
  | {
      readonly type: 'objects';
      readonly history: History;
      readonly spec: ResolvedModelSpec<unknown, unknown, unknown>;
    }
  | {
      readonly type: 'transactions';
      readonly history: TransactionHistory;
      readonly spec: TransactionSpec;
    }
  | {
      readonly type: 'invariant';
      readonly history: History;
      readonly spec: CheckerOptions;
      readonly workload: InvariantWorkload<unknown, unknown>;
    };

/**
 * Builds the request for a history from a program.
 * @throws {MalformedHistory | ModelError | TypeError}
 */
export function requestOf(history: RecordedHistory, spec: CheckSpec): CheckRequest {
  return { ...requestOfRecordedHistory(history, spec), recordedCount: history.length };
}

function requestOfRecordedHistory(
  recordedHistory: RecordedHistory,
  requestedSpec: CheckSpec,
): TypedCheckRequest {
  validateSpec(requestedSpec);
  const clock = new TimestampParser();
  const history = validateHistory(recordedHistory, clock);
  const spec = { ...requestedSpec, showTime: requestedSpec.showTime ?? clock.format };
  if (needsSequentialClients(spec)) requireSequentialClients(history);
  // The checkers of transactions validate their shape as they read them.
  if (isTransactionSpec(spec))
    return { type: 'transactions', history: history as TransactionHistory, spec };
  if (!isBuiltInModelSpec(spec) && !isInvariantSpec(spec)) return customModelRequest(history, spec);
  try {
    const request = builtInRequest(flattenInputs(toRawOperations(history)), spec, {
      isEtcdLog: false,
    });
    // The readers used each operation's position as its line number, so restore the real one.
    for (const operation of request.history)
      Object.assign(operation, { line: history[operation.line! - 1]!.line });
    return request;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const advice = error.advice === undefined ? '' : ` (${error.advice})`;
    throw new MalformedHistory(`${locationOf(history, error.line - 1)}: ${error.message}${advice}`);
  }
}

/**
 * Builds the request for a history from a file.
 * @throws {HistoryError | MalformedHistory | ModelError | TypeError}
 */
export function requestOfFile(
  raw: readonly RawOperation[],
  spec: CheckSpec,
  source: HistorySource,
): CheckRequest {
  return { ...fileRequest(raw, spec, source), recordedCount: raw.length };
}

interface HistorySource {
  readonly isEtcdLog: boolean;
}

function fileRequest(
  raw: readonly RawOperation[],
  spec: CheckSpec,
  source: HistorySource,
): TypedCheckRequest {
  validateSpec(spec);
  if (needsSequentialClients(spec)) requireSequentialClients(raw);
  if (isTransactionSpec(spec)) {
    const values = new ValueInterner();
    const history = readTransactions(flattenInputs(raw), values);
    return {
      type: 'transactions',
      history,
      spec: { ...spec, initial: values.internNullable(spec.initial) },
    };
  }
  // Either all operations of a file have an invocation, or none has.
  if (raw[0]?.lacksInvocation && spec.model !== 'bank') {
    const problem = 'the file has only ends of operations; this model needs their beginnings, too';
    throw new HistoryError(raw[0].line, `${problem} (:type :invoke)`);
  }
  return isBuiltInModelSpec(spec) || isInvariantSpec(spec)
    ? builtInRequest(flattenInputs(raw), spec, source)
    : customModelRequest(raw.map(asOperation), spec);
}

function needsSequentialClients(spec: CheckSpec): boolean {
  if (!isTransactionSpec(spec)) return 'consistency' in spec && spec.consistency === 'sequential';
  const { consistency = 'strict-serializable' } = spec;
  return isWeak(consistency) || anomaliesForbiddenBy(consistency).includes('G0-process');
}

function customModelRequest(
  history: History,
  spec: Exclude<CheckSpec, { readonly model: string }>,
): TypedCheckRequest {
  const model = defineModel(spec.model);
  validateOperationShapes(model, history);
  return { type: 'objects', history, spec: { ...spec, model } };
}

function builtInRequest(
  raw: readonly RawOperation[],
  spec: BuiltInModelSpec | InvariantSpec,
  { isEtcdLog }: HistorySource,
): TypedCheckRequest {
  if (isInvariantSpec(spec)) {
    const workloads = { bank: bank(spec), 'set-full': setFull, comments: commentsWorkload };
    const workload: InvariantWorkload<unknown, unknown> = workloads[spec.model];
    return { type: 'invariant', history: readOperations(workload, raw), spec, workload };
  }
  const { model: name, initial = null } = spec;
  const options = { initial, isFailedCasObserved: isEtcdLog };
  const registers = () => registerReader(options);
  const readers: Record<typeof name, () => ModelReader<unknown, unknown, unknown>> = {
    kv: () =>
      distinguishesEmptyFromMissing(raw) ? nullableKvReader(raw, options) : kvReaderFor(initial),
    register: registers,
    cas: registers,
    mutex: () => mutexReader,
    counter: counterReader,
    set: () => setReader,
    queue: () => queueReader,
  };
  const reader = readers[name]();
  const history = readOperations(reader, name === 'queue' ? expandDrains(raw) : raw);
  return { type: 'objects', history, spec: { ...spec, model: reader.model } };
}
