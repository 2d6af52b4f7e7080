/** Chooses the checker for single objects, and formats its result. See `verify.ts`. */
import { plural, wrapIndented } from '../results/text.ts';
import {
  type ExplainOptions,
  explainProof,
  explainViolation,
  type ViolationExplanation,
} from './explain/explain.ts';
import type { History } from './history.ts';
import type { InvariantWorkload } from './invariants/invariant.ts';
import {
  checkLinearizability,
  longestOrderOf,
  partition,
  STEPS_MAX,
} from './linearizability/check.ts';
import {
  checkGrowOnlySet,
  describeSetViolation,
  type SetOperation,
} from './linearizability/grow-only-set.ts';
import { isGrowOnlySet, strategyFor } from './linearizability/strategy.ts';
import type { Model } from './model.ts';
import type { CheckerOptions, CheckerResult, InvariantEvidence, ObjectEvidence } from './result.ts';
import { checkSequential } from './sequential/check.ts';

/** A spec whose model has been resolved to a full `Model`. */
export interface ResolvedModelSpec<State, Input, Output> extends CheckerOptions, ExplainOptions {
  readonly model: Model<State, Input, Output>;
  /** @default 'linearizable' */
  readonly consistency?: 'linearizable' | 'sequential';
  /** The shortest history for which `unique-writes.ts` is tried. */
  readonly uniqueWritesMin?: number;
}

/** The default step limit grows with the history, so that length alone never makes it undecided. */
const STEPS_PER_OPERATION = 50;

/** The search decides shorter histories in milliseconds. */
const UNIQUE_WRITES_MIN = 500;

/** Each search step copies the set, so `longestOrder` is omitted for keys with more operations. */
const SET_SEARCH_OPERATIONS_MAX = 500;

type Checker = <State, Input, Output>(
  history: History<Input, Output>,
  spec: ResolvedModelSpec<State, Input, Output> &
    Required<Pick<CheckerOptions, 'stepsMax' | 'width' | 'showTime'>>,
) => CheckerResult<ObjectEvidence<Input, Output>>;

export function checkObjects<State, Input, Output>(
  history: History<Input, Output>,
  spec: ResolvedModelSpec<State, Input, Output>,
): CheckerResult<ObjectEvidence<Input, Output>> {
  const { model, consistency, width = 80, showTime = String } = spec;
  const stepsMax = spec.stepsMax ?? Math.max(STEPS_MAX, STEPS_PER_OPERATION * history.length);
  const linearizabilityChecker = isGrowOnlySet(model, history)
    ? runGrowOnlySetCheck
    : runLinearizabilityCheck;
  const checker = consistency === 'sequential' ? runSequentialCheck : linearizabilityChecker;
  return checker(history, { ...spec, stepsMax, width, showTime });
}

export function checkInvariant<Input, Output>(
  history: History<Input, Output>,
  workload: InvariantWorkload<Input, Output>,
  { width = 80, showTime = String }: CheckerOptions,
): CheckerResult<InvariantEvidence> {
  const result = workload.check(history);
  if (result.verdict === 'ok') return { ...result, lines: [], evidence: { type: 'held' } };
  if (result.verdict === 'undecided') return undecidedResult(result.reason, 0);
  const contradiction = explainProof({ model: workload, formatTime: showTime }, result.proof);
  return violatedResult(evidenceOf(result.key, contradiction), width, workload.violationSummary);
}

const runLinearizabilityCheck: Checker = (history, spec) => {
  const { stepsMax, width, onProgress, uniqueWritesMin = UNIQUE_WRITES_MIN } = spec;
  const triesUniqueWrites = history.length >= uniqueWritesMin;
  const { model, ...strategy } = strategyFor(spec.model, { triesUniqueWrites });
  const result = checkLinearizability(model, history, { ...strategy, stepsMax, onProgress });
  const { steps } = result;
  if (result.verdict === 'ok') {
    const keys = result.orders.size > 1 ? ` on ${result.orders.size} keys` : '';
    return okResult(`linearizable: ${plural(history.length, 'operation')}${keys}, ${steps} steps`, {
      steps,
      orders: result.orders,
    });
  }
  const { key } = result;
  if (result.verdict === 'undecided') {
    const subject = key === '' ? 'the history' : `the history of key ${JSON.stringify(key)}`;
    const size = `${result.operations} operations, up to ${result.concurrency} at once`;
    return undecidedResult(`${subject} (${size}) was not decided in ${stepsMax} steps`, steps);
  }
  const failed = history.filter(
    ({ input, outcome }) => outcome === 'fail' && (model.key?.(input) ?? '') === key,
  );
  const longestOrder = () => result.proof?.longestOrder ?? longestOrderOf(model, result.operations);
  return violatedResult(
    { ...evidenceOf(key, explainViolation(model, result, spec, failed)), longestOrder },
    width,
  );
};

const runGrowOnlySetCheck: Checker = (history, { model, width, showTime }) => {
  // `isGrowOnlySet` promises these types.
  const result = checkGrowOnlySet(model as never, history as readonly SetOperation[]);
  if (result.verdict === 'ok')
    return okResult(`linearizable: ${plural(history.length, 'operation')}`);
  const { key, pattern } = result;
  const operations = [...new Set<unknown>(result.operations)] as typeof history;
  const explanation = { pattern, sentence: describeSetViolation(result, showTime), picture: [] };
  const culprit = operations[0]!;
  const keyOperations = partition(model, history).get(key) ?? [];
  const longestOrder =
    keyOperations.length <= SET_SEARCH_OPERATIONS_MAX
      ? () => longestOrderOf(model, keyOperations)
      : undefined;
  return violatedResult(
    { type: 'contradiction', key, ...explanation, operations, culprit, longestOrder },
    width,
  );
};

const runSequentialCheck: Checker = (history, { model, stepsMax, width }) => {
  const result = checkSequential(model, history, { stepsMax });
  const count = plural(history.length, 'operation');
  if (result.verdict === 'ok')
    return okResult(`sequentially consistent: ${count}`, { orders: new Map([['', result.order]]) });
  if (result.verdict === 'undecided')
    return undecidedResult(`${count} were not decided in ${stepsMax} steps`, result.steps);
  const why = `No order of the ${count} explains every answer and keeps the order of each client; ${result.steps} steps were tried.`;
  return {
    verdict: 'violated',
    summary: 'not sequentially consistent',
    lines: wrapIndented(why, width),
    evidence: { type: 'no-order' },
  };
};

type EvidenceOfType<Type, Input, Output> = Extract<ObjectEvidence<Input, Output>, { type: Type }>;

function okResult<Input, Output>(
  summary: string,
  witness: Omit<EvidenceOfType<'order', Input, Output>, 'type'> = {},
): CheckerResult<EvidenceOfType<'order', Input, Output>> {
  return { verdict: 'ok', summary, lines: [], evidence: { type: 'order', ...witness } };
}

export function undecidedResult(
  why: string,
  steps: number,
): CheckerResult<EvidenceOfType<'limit', never, never>> {
  const evidence = { type: 'limit', why, steps } as const;
  return { verdict: 'undecided', summary: `undecided: ${why}`, lines: [], evidence };
}

function evidenceOf<Input, Output>(
  key: string,
  { core: { operations, culprit }, ...explanation }: ViolationExplanation<Input, Output>,
): EvidenceOfType<'contradiction', Input, Output> {
  return { type: 'contradiction', key, ...explanation, operations, culprit };
}

function violatedResult<Input, Output>(
  evidence: EvidenceOfType<'contradiction', Input, Output>,
  width: number,
  violationSummary = 'not linearizable',
): CheckerResult<EvidenceOfType<'contradiction', Input, Output>> {
  const { key, sentence, picture, legalIf } = evidence;
  const lines = wrapIndented(sentence, width);
  if (picture.length > 0) lines.push('', ...picture.map((line) => `  ${line}`.trimEnd()), '');
  if (legalIf !== undefined) lines.push(`  It would be ${legalIf}.`);
  const summary = `${violationSummary}${key === '' ? '' : ` (key ${key})`}`;
  return { verdict: 'violated', summary, lines, evidence };
}
