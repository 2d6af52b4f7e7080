/**
 * What the rest of Faultlab may use of the checkers: histories, models and verdicts. Reading files
 * is in `exports/formats.ts`, so that a simulation does not load the parsers.
 */

export { type CheckRequest, requestOf, requestOfFile } from './check-request.ts';
export {
  defineModel,
  type ModelDefinition,
  ModelError,
  type NondeterministicModel,
} from './define-model.ts';
export { OPERATIONS_LISTED_MAX } from './explain/timeline.ts';
export {
  byCall,
  type History,
  knownOutput,
  locationOf,
  MalformedHistory,
  type Operation,
  type Outcome,
  precedes,
  textOf,
} from './history.ts';
export { addTo } from './lists.ts';
export {
  casRegister,
  counter,
  fencedLock,
  growOnlySet,
  type KvInput,
  type KvOutput,
  kv,
  type LookAhead,
  type Model,
  multiRegister,
  mutex,
  queue,
  versionedKv,
} from './models.ts';
export type { CheckerOptions, CheckerResult, Evidence, TransactionEvidence } from './result.ts';
export {
  type BuiltInModelSpec,
  type CheckSpec,
  type CustomModelSpec,
  type InvariantSpec,
  isOneOf,
  isTransactionSpec,
  levelsOf,
  MODEL_NAMES,
  MODELS_WITH_INITIAL,
  TRANSACTION_LEVELS,
  type TransactionSpec,
} from './spec.ts';
export {
  checkListAppend,
  checkRwRegister,
  LEVELS,
  type TransactionHistory,
  type TransactionResult,
} from './transactions/check.ts';
export type { MicroOperation, Transaction } from './transactions/columns.ts';
export {
  describeTransactionResult,
  formatMicroOperation,
  meaningOf,
  microOperationsOf,
  relevantStepsOf,
} from './transactions/describe.ts';
export { anomaliesForbiddenBy, type Level } from './transactions/levels.ts';
export type { RecordedHistory, RecordedOperation } from './validate.ts';
export { canonicalJson, formatJson, formatTruncated } from './value.ts';
export { runChecker, verifyHistory, verifySimulatedHistory } from './verify.ts';
export { checkWeak, type WeakResult } from './weak/check.ts';
export { StrongConvergence, setAnomalies, whyNotConverged } from './weak/convergence.ts';
export { isWeak, type WeakModel } from './weak/models.ts';
export { type Staleness, stalenessOf } from './weak/staleness.ts';
