/**
 * Earlier names of exports of `faultlab`. Labs that import them keep working; new labs use the
 * current ones.
 */

import { requestOf } from './checkers/check-request.ts';
import type {
  CheckerResult,
  Evidence,
  InvariantEvidence,
  ObjectEvidence,
  TransactionEvidence,
} from './checkers/result.ts';
import type {
  BuiltInModelSpec,
  CheckSpec,
  CustomModelSpec,
  InvariantSpec,
  TransactionSpec,
} from './checkers/spec.ts';
import type { Transaction } from './checkers/transactions/columns.ts';
import { describeTransactionResult } from './checkers/transactions/describe.ts';
import type { RecordedHistory } from './checkers/validate.ts';
import { runChecker } from './checkers/verify.ts';
import { setAnomalies } from './checkers/weak/convergence.ts';
import type { ChartSeries, InvariantContext } from './cluster/interface.ts';
import type { Randomization } from './cluster/node-config.ts';
import type { NoOpPrograms } from './lab/mutant.ts';
import { mutantsIn } from './lab/mutant.ts';
import type { TriggerBudget } from './lab/outage.ts';
import { nodesOfKind } from './lab/outage.ts';
import { definePlan } from './lab/plan.ts';
import type { QuestionDraft, QuestionGenerator, QuestionSet } from './lab/question.ts';
import { randomName } from './lab/random-name.ts';
import type { ScenarioContextOn } from './lab/scenario.ts';
import { causalChainOf, whatCaused } from './questions/code-questions.ts';
import { citeEvent, describeEvent, formatBody, formatList } from './questions/format.ts';
import { fractionAnswer } from './questions/question.ts';
import {
  eventMatcherFor,
  type LostRpcOptions,
  type Measurement,
  type PredictedMetric,
  predictMetric,
  whatResultIfLost,
} from './questions/what-if.ts';
import type { DescribedOperation } from './results/report.ts';
import { seconds } from './results/text.ts';
import type { FailoverGroup } from './servers/harness/scenario/failover-group.ts';
import type { Violation } from './servers/harness/scenario/failure.ts';
import type { SystemName } from './servers/systems.ts';
import type { NodeIds } from './sim/names.ts';
import type { Rng } from './sim/prng.ts';
import type { Diagnosis, TimelineEntry } from './trace/diagnosis.ts';

/** @deprecated Use {@link InvariantContext}. */
export type Watch = InvariantContext;
/** @deprecated Use {@link ChartSeries}. */
export type Measure = ChartSeries;
/** @deprecated Use {@link Randomization}. */
export type Varies = Randomization;
/** @deprecated Use {@link Diagnosis}. */
export type CloseUp = Diagnosis;
/** @deprecated Use {@link TimelineEntry}. */
export type Moment = TimelineEntry;
/** @deprecated Use {@link NodeIds}. */
export type Cast = NodeIds;
/** @deprecated Use {@link NoOpPrograms}. */
export type Idlers = NoOpPrograms;
/** @deprecated Use {@link TriggerBudget}. */
export type Budget = TriggerBudget;
/** @deprecated Use {@link QuestionDraft}. */
export type Draft = QuestionDraft;
/** @deprecated Use {@link DescribedOperation}. */
export type ToldOperation = DescribedOperation;
/** @deprecated Use {@link Violation}. */
export type Broken = Violation;
/** @deprecated Use {@link FailoverGroup}. */
export type Members = FailoverGroup;
/** @deprecated Use `ScenarioContext`. */
export type Drill<On extends SystemName = 'postgres'> = ScenarioContextOn<On>;
/** @deprecated Use {@link QuestionSet}. */
export type Explain = QuestionSet;
/** @deprecated Use {@link QuestionGenerator}. */
export type QuestionMaker = QuestionGenerator;
/** @deprecated Use {@link Rng}. */
export type Draw = Rng;
/** @deprecated Use {@link definePlan}. */
export const planned = definePlan;
/** @deprecated Use {@link mutantsIn}. */
export const plantIn = mutantsIn;
/** @deprecated Use {@link randomName}. */
export const alias = randomName;
/** @deprecated Use {@link nodesOfKind}. */
export const fleet = nodesOfKind;
/** @deprecated Use {@link describeEvent}. */
export const told = describeEvent;
/** @deprecated Use {@link citeEvent}. */
export const named = citeEvent;
/** @deprecated Use {@link formatList}. */
export const listed = formatList;
/** @deprecated Use {@link describeTransactionResult}. */
export const tellTransactions = describeTransactionResult;
/** @deprecated Use {@link setAnomalies}. */
export const setFaults = setAnomalies;
/** @deprecated Use {@link CheckerResult}, in which `grounds` is `evidence`. */
export type Judgement<E> = Omit<CheckerResult<E>, 'evidence'> & { readonly grounds: E };
/** @deprecated Use `verifyHistory`, which returns `grounds` as `evidence`. */
export function judgeHistory(
  history: RecordedHistory<Transaction, Transaction>,
  spec: TransactionSpec,
): Judgement<TransactionEvidence>;
export function judgeHistory(
  history: RecordedHistory,
  spec: BuiltInModelSpec,
): Judgement<ObjectEvidence<unknown, unknown>>;
export function judgeHistory(
  history: RecordedHistory,
  spec: InvariantSpec,
): Judgement<InvariantEvidence>;
export function judgeHistory<State, Input, Output>(
  history: RecordedHistory<Input, Output>,
  spec: CustomModelSpec<State, Input, Output>,
): Judgement<ObjectEvidence<Input, Output>>;
export function judgeHistory(history: RecordedHistory, spec: CheckSpec): Judgement<Evidence> {
  const { evidence, ...result } = runChecker(requestOf(history, spec));
  return { ...result, grounds: evidence };
}
/** @deprecated Use {@link formatBody}. */
export const bodyOf = formatBody;
/** @deprecated Use {@link whatCaused}. */
export const whatBegan = whatCaused;
/** @deprecated Use {@link causalChainOf}. */
export const chainOf = causalChainOf;
/** @deprecated Use {@link fractionAnswer}. */
export const nearlyHowMany = fractionAnswer;
/** @deprecated Use {@link Measurement}. */
export type Figure = Measurement;
/** @deprecated Use {@link eventMatcherFor}. */
export const milestone = eventMatcherFor;

/** @deprecated Use {@link PredictedMetric}. */
export interface Metric extends Pick<PredictedMetric, 'id' | 'change' | 'unit'> {
  readonly of: PredictedMetric['measure'];
  readonly is: PredictedMetric['describeBaseline'];
  readonly asks: string;
  readonly within?: number;
  readonly holds?: PredictedMetric['isExpectedChange'];
  readonly because: string;
}

/** @deprecated Use {@link predictMetric}. */
export function predict(metric: Metric): QuestionGenerator {
  return predictMetric({
    ...metric,
    measure: metric.of,
    describeBaseline: metric.is,
    prompt: metric.asks,
    relativeTolerance: metric.within,
    isExpectedChange: metric.holds,
    explanation: metric.because,
  });
}

interface DeprecatedLostRpcOptions extends Pick<LostRpcOptions, 'id' | 'pick'> {
  readonly lose: LostRpcOptions['messageToDrop'];
  readonly plausible: readonly string[];
  readonly answerWords?: LostRpcOptions['formatResult'];
}

/** @deprecated Use {@link whatResultIfLost}. */
export function whatAnswerIfLost(options: DeprecatedLostRpcOptions): QuestionGenerator {
  return whatResultIfLost({
    ...options,
    messageToDrop: options.lose,
    distractors: options.plausible,
    formatResult: options.answerWords,
  });
}

/** @deprecated Use {@link seconds}. */
export const at = seconds;
