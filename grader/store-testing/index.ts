/**
 * `faultlab/checkers`: records a history of your own store, injects network faults, and checks the
 * history. `faultlab/vitest` has the matchers.
 */

export { defineModel, type ModelDefinition, ModelError, type NondeterministicModel, type History, MalformedHistory, type Operation, type Outcome, type Model, casRegister, counter, fencedLock, growOnlySet, kv, multiRegister, mutex, queue, versionedKv, type CheckerResult, type BuiltInModelSpec, type CustomModelSpec, type InvariantSpec, type TransactionSpec, type MicroOperation, type Transaction, LEVELS, type Level, type RecordedHistory, type RecordedOperation, verifyHistory } from '../checkers/index.ts';
export { drawHistory } from './check-history.ts';
export { type FaultyProxy, startProxy } from './proxy.ts';
export { type CallResult, Recorder, type RecorderOptions } from './recorder.ts';
