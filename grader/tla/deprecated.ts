/** Earlier names of exports of `faultlab/tla`. Code that imports them keeps working. */
import type { CheckSummary } from './check.ts';
import type { TlaErrorKind } from './errors.ts';
import { formatCoverage, formatResult, formatTrace } from './report.ts';
import type { CheckpointStore } from './search/checkpoint.ts';
import type { ActionCoverage } from './search/coverage.ts';
import type { ActionInstance } from './search/finding.ts';
import type { TlaLocation } from './source.ts';

/** @deprecated Use {@link CheckSummary}. */
export type Answer = CheckSummary;
/** @deprecated Use {@link CheckpointStore}. */
export type Checkpoints = CheckpointStore;
/** @deprecated Use {@link ActionCoverage}. */
export type Covered = ActionCoverage;
/** @deprecated Use {@link TlaLocation}. */
export type Place = TlaLocation;
/** @deprecated Use {@link TlaErrorKind}. */
export type ProblemKind = TlaErrorKind;
/** @deprecated Use {@link ActionInstance}. */
export type Taken = ActionInstance;
/** @deprecated Use {@link formatCoverage}. */
export const tellCoverage = formatCoverage;
/** @deprecated Use {@link formatResult}. */
export const tellResult = formatResult;
/** @deprecated Use {@link formatTrace}. */
export const tellTrace = formatTrace;
