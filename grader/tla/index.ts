/**
 * A model checker for TLA+. Everything is text in and values out: reading files is left to the caller.
 *
 *     import { check } from 'faultlab/tla';
 *     const result = check({ specification, config, read: () => undefined });
 */
export { type Answer, type CheckOptions, type CheckResult, type Counts, check } from './check.ts';
export { explainError, type ProblemKind, TlaError } from './errors.ts';
export { loadModel, type Model, type ModelSources } from './model.ts';
export type { AddedLabel } from './pluscal/labels.ts';
export type { TranslationOptions } from './pluscal/options.ts';
export { type Translation, translate } from './pluscal/translate.ts';
export { resultJson, tellCoverage, tellResult, tellTrace } from './report.ts';
export type { Checkpoint, Checkpoints } from './search/checkpoint.ts';
export type { Covered } from './search/coverage.ts';
export type { Finding, Limit, Step, Taken, Trace } from './search/finding.ts';
export type { Limits, Progress, SearchOptions } from './search/meter.ts';
export type { SimulationOptions } from './search/simulate.ts';
export type { Place, Source } from './source.ts';
export { parseConfig } from './syntax/config.ts';
export { type LexOptions, lex, type Token, type TokenKind } from './syntax/lex.ts';
export { parseExpression, parseModules } from './syntax/parse.ts';
export { format } from './values/format.ts';
export type { Value } from './values/value.ts';
