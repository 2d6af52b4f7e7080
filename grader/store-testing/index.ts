/**
 * `faultlab/checkers`: records a history of your own store, injects network faults, and checks the
 * history. `faultlab/vitest` has the matchers.
 */

export {
  defineModel,
  type ModelDefinition,
  ModelError,
  type NondeterministicModel,
} from '../checkers/define-model.ts';
export {
  type History,
  MalformedHistory,
  type Operation,
  type Outcome,
} from '../checkers/history.ts';
export type { Model } from '../checkers/model.ts';
export {
  casRegister,
  counter,
  fencedLock,
  growOnlySet,
  kv,
  multiRegister,
  mutex,
  queue,
  versionedKv,
} from '../checkers/models.ts';
export type { CheckerResult } from '../checkers/result.ts';
export type {
  BuiltInModelSpec,
  CustomModelSpec,
  InvariantSpec,
  TransactionSpec,
} from '../checkers/spec.ts';
export type { MicroOperation, Transaction } from '../checkers/transactions/columns.ts';
export { LEVELS, type Level } from '../checkers/transactions/levels.ts';
export type { RecordedHistory, RecordedOperation } from '../checkers/validate.ts';
export { verifyHistory } from '../checkers/verify.ts';
export { drawHistory } from './check-history.ts';
export { type FaultyProxy, startProxy } from './proxy.ts';
export { type CallResult, Recorder, type RecorderOptions } from './recorder.ts';
