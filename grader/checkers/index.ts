/**
 * What the rest of Faultlab may use of the checkers: histories, models and verdicts. Reading files
 * is in `exports/formats.ts`, so that a simulation does not load the parsers.
 */

export { requestOfFile, type CheckRequest, requestOf } from './check-request.ts';
export { ModelError, defineModel, type ModelDefinition, type NondeterministicModel } from './define-model.ts';
export { OPERATIONS_LISTED_MAX } from './explain/timeline.ts';
export { MalformedHistory, type Operation, precedes, type History, type Outcome, knownOutput, locationOf, textOf, byCall } from './history.ts';
export { addTo } from './lists.ts';
export { type Model, casRegister, counter, fencedLock, growOnlySet, type KvInput, type KvOutput, kv, type LookAhead, multiRegister, mutex, queue, versionedKv } from './models.ts';
export { type CheckerResult, type Evidence, type TransactionEvidence, type CheckerOptions } from './result.ts';
export { type CheckSpec, isTransactionSpec, type CustomModelSpec, isOneOf, MODELS_WITH_INITIAL, levelsOf, MODEL_NAMES, TRANSACTION_LEVELS, type TransactionSpec, type BuiltInModelSpec, type InvariantSpec } from './spec.ts';
export { type TransactionHistory, checkListAppend, checkRwRegister, LEVELS, type TransactionResult } from './transactions/check.ts';
export { type MicroOperation, type Transaction } from './transactions/columns.ts';
export { describeTransactionResult, formatMicroOperation, meaningOf, microOperationsOf, relevantStepsOf } from './transactions/describe.ts';
export { anomaliesForbiddenBy, type Level } from './transactions/levels.ts';
export { type RecordedHistory, type RecordedOperation } from './validate.ts';
export { canonicalJson, formatTruncated, formatJson } from './value.ts';
export { runChecker, verifySimulatedHistory, verifyHistory } from './verify.ts';
export { checkWeak, type WeakResult } from './weak/check.ts';
export { StrongConvergence, setAnomalies, whyNotConverged } from './weak/convergence.ts';
export { isWeak, type WeakModel } from './weak/models.ts';
export { type Staleness, stalenessOf } from './weak/staleness.ts';
