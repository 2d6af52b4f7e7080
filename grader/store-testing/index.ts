/**
 * `faultlab/checkers`: records a history of your own store, injects network faults, and checks the
 * history. `faultlab/vitest` has the matchers.
 */

export {
  type BuiltInModelSpec,
  type CheckerResult,
  type CustomModelSpec,
  casRegister,
  counter,
  defineModel,
  fencedLock,
  growOnlySet,
  type History,
  type InvariantSpec,
  kv,
  LEVELS,
  type Level,
  MalformedHistory,
  type MicroOperation,
  type Model,
  type ModelDefinition,
  ModelError,
  multiRegister,
  mutex,
  type NondeterministicModel,
  type Operation,
  type Outcome,
  queue,
  type RecordedHistory,
  type RecordedOperation,
  type Transaction,
  type TransactionSpec,
  verifyHistory,
  versionedKv,
} from '../checkers/index.ts';
export { drawHistory } from './check-history.ts';
export { type FaultyProxy, startProxy } from './proxy.ts';
export { type CallResult, Recorder, type RecorderOptions } from './recorder.ts';
