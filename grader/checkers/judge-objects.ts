/** Chooses the checker for a claim about single objects, and formats its result. See `judge.ts`. */
import { plural, wrapIndented } from '../results/text.ts';
import {
  type Contradiction,
  type ExplainOptions,
  explainProof,
  explainViolation,
} from './explain/explain.ts';
import type { History } from './history.ts';
import type { InvariantWorkload } from './invariants/invariant.ts';
import type { InvariantEvidence, Judgement, JudgeOptions, ObjectEvidence } from './judgement.ts';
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
import { checkSequential } from './sequential/check.ts';

/** A claim whose model is complete. */
export interface ModelClaim<State, Input, Output> extends JudgeOptions, ExplainOptions {
  readonly model: Model<State, Input, Output>;
  /** @default 'linearizable' */
  readonly consistency?: 'linearizable' | 'sequential';
}

/** The default step limit grows with the history, so that length alone never makes it undecided. */
const STEPS_PER_OPERATION = 50;

/** Each step of a search copies the set, so a longer history gets no longest order. */
const SET_SEARCHED_MAX = 500;

type Judge = <State, Input, Output>(
  history: History<Input, Output>,
  claim: ModelClaim<State, Input, Output> &
    Required<Pick<JudgeOptions, 'stepsMax' | 'width' | 'showTime'>>,
) => Judgement<ObjectEvidence<Input, Output>>;

export function judgeObjects<State, Input, Output>(
  history: History<Input, Output>,
  claim: ModelClaim<State, Input, Output>,
): Judgement<ObjectEvidence<Input, Output>> {
  const { model, consistency, width = 80, showTime = String } = claim;
  const stepsMax = claim.stepsMax ?? Math.max(STEPS_MAX, STEPS_PER_OPERATION * history.length);
  const linearizabilityJudge = isGrowOnlySet(model, history) ? growOnlySet : linearizable;
  const judge = consistency === 'sequential' ? sequential : linearizabilityJudge;
  return judge(history, { ...claim, stepsMax, width, showTime });
}

export function judgeInvariant<Input, Output>(
  history: History<Input, Output>,
  workload: InvariantWorkload<Input, Output>,
  { width = 80, showTime = String }: JudgeOptions,
): Judgement<InvariantEvidence> {
  const result = workload.check(history);
  if (result.verdict === 'ok') return { ...result, lines: [], grounds: { type: 'held' } };
  if (result.verdict === 'undecided') return undecided(result.why, 0);
  const contradiction = explainProof({ model: workload, formatTime: showTime }, result.proof);
  return violated(evidenceOf(result.key, contradiction), width, workload.broken);
}

const linearizable: Judge = (history, claim) => {
  const { stepsMax, width, onProgress } = claim;
  const { model, ...strategy } = strategyFor(claim.model);
  const result = checkLinearizability(model, history, { ...strategy, stepsMax, onProgress });
  const { steps } = result;
  if (result.verdict === 'ok') {
    const keys = result.orders.size > 1 ? ` on ${result.orders.size} keys` : '';
    return ok(`linearizable: ${plural(history.length, 'operation')}${keys}, ${steps} steps`, {
      steps,
      orders: result.orders,
    });
  }
  const { key } = result;
  if (result.verdict === 'undecided') {
    const what = key === '' ? 'the history' : `the history of key ${JSON.stringify(key)}`;
    const size = `${result.operations} operations, up to ${result.concurrency} at once`;
    return undecided(`${what} (${size}) was not decided in ${stepsMax} steps`, steps);
  }
  const longestOrder = () => result.proof?.longestOrder ?? longestOrderOf(model, result.operations);
  return violated(
    { ...evidenceOf(key, explainViolation(model, result, claim)), longestOrder },
    width,
  );
};

const growOnlySet: Judge = (history, { model, width, showTime }) => {
  // `isGrowOnlySet` promises these types.
  const result = checkGrowOnlySet(model as never, history as readonly SetOperation[]);
  if (result.verdict === 'ok') return ok(`linearizable: ${plural(history.length, 'operation')}`);
  const { key, pattern } = result;
  const operations = [...new Set<unknown>(result.operations)] as typeof history;
  const explanation = { pattern, sentence: describeSetViolation(result, showTime), picture: [] };
  const culprit = operations[0]!;
  const ofKey = partition(model, history).get(key) ?? [];
  const longestOrder =
    ofKey.length <= SET_SEARCHED_MAX ? () => longestOrderOf(model, ofKey) : undefined;
  return violated(
    { type: 'contradiction', key, ...explanation, operations, culprit, longestOrder },
    width,
  );
};

const sequential: Judge = (history, { model, stepsMax, width }) => {
  const result = checkSequential(model, history, { stepsMax });
  const count = plural(history.length, 'operation');
  if (result.verdict === 'ok')
    return ok(`sequentially consistent: ${count}`, { orders: new Map([['', result.order]]) });
  if (result.verdict === 'undecided')
    return undecided(`${count} were not decided in ${stepsMax} steps`, result.steps);
  const why = `No order of the ${count} explains every answer and keeps the order of each client; ${result.steps} steps were tried.`;
  return {
    verdict: 'violated',
    summary: 'not sequentially consistent',
    lines: wrapIndented(why, width),
    grounds: { type: 'no-order' },
  };
};

type EvidenceOfType<Type, Input, Output> = Extract<ObjectEvidence<Input, Output>, { type: Type }>;

function ok<Input, Output>(
  summary: string,
  found: Omit<EvidenceOfType<'order', Input, Output>, 'type'> = {},
): Judgement<EvidenceOfType<'order', Input, Output>> {
  return { verdict: 'ok', summary, lines: [], grounds: { type: 'order', ...found } };
}

export function undecided(
  why: string,
  steps: number,
): Judgement<EvidenceOfType<'limit', never, never>> {
  const grounds = { type: 'limit', why, steps } as const;
  return { verdict: 'undecided', summary: `undecided: ${why}`, lines: [], grounds };
}

function evidenceOf<Input, Output>(
  key: string,
  { core: { operations, culprit }, ...explanation }: Contradiction<Input, Output>,
): EvidenceOfType<'contradiction', Input, Output> {
  return { type: 'contradiction', key, ...explanation, operations, culprit };
}

function violated<Input, Output>(
  grounds: EvidenceOfType<'contradiction', Input, Output>,
  width: number,
  broken = 'not linearizable',
): Judgement<EvidenceOfType<'contradiction', Input, Output>> {
  const { key, sentence, picture, legalIf } = grounds;
  const lines = wrapIndented(sentence, width);
  if (picture.length > 0) lines.push('', ...picture.map((line) => `  ${line}`.trimEnd()), '');
  if (legalIf !== undefined) lines.push(`  It would be ${legalIf}.`);
  const summary = `${broken}${key === '' ? '' : ` (key ${key})`}`;
  return { verdict: 'violated', summary, lines, grounds };
}
