/** Chooses the checker for a claim about single objects, and formats its result. See `judge.ts`. */
import { plural, wrapIndented } from '../results/text.ts';
import { type ExplainOptions, explainViolation } from './explain/explain.ts';
import type { History } from './history.ts';
import type { Judgement, JudgeOptions, ObjectEvidence } from './judgement.ts';
import { checkLinearizability, STEPS_MAX } from './linearizability/check.ts';
import {
  checkGrowOnlySet,
  describeSetViolation,
  type SetOperation,
} from './linearizability/grow-only-set.ts';
import type { Model } from './models.ts';
import { checkSequential } from './sequential/check.ts';

export interface ObjectClaim<State, Input, Output> extends JudgeOptions, ExplainOptions {
  readonly model: Model<State, Input, Output>;
  /** @default 'linearizable' */
  readonly consistency?: 'linearizable' | 'sequential';
}

/** The default step limit grows with the history, so that length alone never makes it undecided. */
const STEPS_PER_OPERATION = 50;

type Judge = <State, Input, Output>(
  history: History<Input, Output>,
  claim: Required<Omit<ObjectClaim<State, Input, Output>, 'consistency'>>,
) => Judgement<ObjectEvidence<Input, Output>>;

export function judgeObjects<State, Input, Output>(
  history: History<Input, Output>,
  claim: ObjectClaim<State, Input, Output>,
): Judgement<ObjectEvidence<Input, Output>> {
  const { model, consistency, width = 80, showTime = String } = claim;
  const stepsMax = claim.stepsMax ?? Math.max(STEPS_MAX, STEPS_PER_OPERATION * history.length);
  const linearizabilityJudge = model.isGrowingSet ? growOnlySet : linearizable;
  const judge = consistency === 'sequential' ? sequential : linearizabilityJudge;
  return judge(history, { model, stepsMax, width, showTime });
}

const linearizable: Judge = (history, { model, stepsMax, width, showTime }) => {
  const result = checkLinearizability(model, history, { stepsMax });
  const { steps } = result;
  if (result.verdict === 'ok') {
    const keys = result.orders.size > 1 ? ` on ${result.orders.size} keys` : '';
    return ok(`linearizable: ${plural(history.length, 'operation')}${keys}, ${steps} steps`, steps);
  }
  const { key } = result;
  if (result.verdict === 'undecided') {
    const what = key === '' ? 'the history' : `the history of key ${JSON.stringify(key)}`;
    const size = `${result.operations} operations, up to ${result.concurrency} at once`;
    return undecided(`${what} (${size}) was not decided in ${stepsMax} steps`, steps);
  }
  const { core, ...explanation } = explainViolation(model, result, { showTime });
  const { operations, culprit } = core;
  return violated({ type: 'contradiction', key, ...explanation, operations, culprit }, width);
};

const growOnlySet: Judge = (history, { model, width, showTime }) => {
  // `isGrowingSet` promises these types.
  const result = checkGrowOnlySet(model as never, history as readonly SetOperation[]);
  if (result.verdict === 'ok') return ok(`linearizable: ${plural(history.length, 'operation')}`);
  const { key, pattern } = result;
  const operations = [...new Set<unknown>(result.operations)] as typeof history;
  const explanation = { pattern, sentence: describeSetViolation(result, showTime), picture: [] };
  const culprit = operations[0]!;
  return violated({ type: 'contradiction', key, ...explanation, operations, culprit }, width);
};

const sequential: Judge = (history, { model, stepsMax, width }) => {
  const result = checkSequential(model, history, { stepsMax });
  const count = plural(history.length, 'operation');
  if (result.verdict === 'ok') return ok(`sequentially consistent: ${count}`);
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

function ok(summary: string, steps?: number): Judgement<ObjectEvidence<never, never>> {
  return { verdict: 'ok', summary, lines: [], grounds: { type: 'order', steps } };
}

function undecided(why: string, steps: number): Judgement<ObjectEvidence<never, never>> {
  const grounds = { type: 'limit', why, steps } as const;
  return { verdict: 'undecided', summary: `undecided: ${why}`, lines: [], grounds };
}

function violated<Input, Output>(
  grounds: Extract<ObjectEvidence<Input, Output>, { type: 'contradiction' }>,
  width: number,
): Judgement<ObjectEvidence<Input, Output>> {
  const { key, sentence, picture, legalIf } = grounds;
  const lines = wrapIndented(sentence, width);
  if (picture.length > 0) lines.push('', ...picture.map((line) => `  ${line}`.trimEnd()), '');
  if (legalIf !== undefined) lines.push(`  It would be ${legalIf}.`);
  const summary = `not linearizable${key === '' ? '' : ` (key ${key})`}`;
  return { verdict: 'violated', summary, lines, grounds };
}
