/** Turns a judged history into the data of its page. */

import type { CheckRequest } from '../../checkers/check-request.ts';
import type { Annotation } from '../../checkers/formats/recording.ts';
import { type History, knownOutput, locationOf, type Operation } from '../../checkers/history.ts';
import type { Evidence, Judgement } from '../../checkers/judgement.ts';
import { addTo } from '../../checkers/lists.ts';
import type { Model } from '../../checkers/model.ts';
import {
  describeTransactionResult,
  formatMicroOperation,
  meaningOf,
  microOperationsOf,
} from '../../checkers/transactions/describe.ts';
import { formatJson } from '../../checkers/value.ts';
import { truncate } from '../../text/truncate.ts';
import type { HistoryPageData, OrderStep, PageOrder } from './data.ts';
import { type Marks, timelineOf } from './timeline.ts';

/** A browser draws this many operations at once without a pause. */
const OPERATIONS_MAX = 2000;
const KEYS_MAX = 20;
const STATE_CHARS_MAX = 400;

export interface HistoryPageOptions {
  readonly title: string;
  readonly question: CheckRequest;
  readonly judgement: Judgement<Evidence>;
  readonly annotations: readonly Annotation[];
}

type Drawing = Pick<HistoryPageData, 'explanation' | 'timelines' | 'keyCount' | 'cycle'>;

export function historyPageData(options: HistoryPageOptions): HistoryPageData {
  const { title, question, judgement } = options;
  const { verdict, summary } = judgement;
  const drawing =
    question.type === 'transactions'
      ? drawTransactions(question, options)
      : drawObjects(question, options);
  return { title, verdict, summary, ...drawing };
}

function commonSource({ question: { history, claim }, annotations }: HistoryPageOptions) {
  let indices: Map<Operation, number> | undefined;
  const locate = (operation: Operation) => {
    if (operation.line !== undefined) return `line ${operation.line}`;
    indices ??= new Map(history.map((one, i) => [one, i]));
    return locationOf(history, indices.get(operation)!);
  };
  return { annotations, locate, showTime: claim.showTime ?? String, operationsMax: OPERATIONS_MAX };
}

function drawObjects(
  question: Exclude<CheckRequest, { type: 'transactions' }>,
  options: HistoryPageOptions,
): Drawing {
  const { grounds, lines } = options.judgement;
  const model = question.type === 'objects' ? question.claim.model : undefined;
  const describer = question.type === 'objects' ? question.claim.model : question.workload;
  const isSequential = question.type === 'objects' && question.claim.consistency === 'sequential';
  const byKey = new Map<string, Operation[]>();
  for (const operation of question.history)
    addTo(byKey, isSequential ? '' : (describer.key?.(operation.input) ?? ''), operation);
  const contradiction = grounds.type === 'contradiction' ? grounds : undefined;
  const marks: Marks = new Map(
    contradiction?.operations.map((operation) => [
      operation,
      { role: operation === contradiction.culprit ? 'culprit' : 'witness' },
    ]),
  );
  const keys = contradiction ? [contradiction.key] : [...byKey.keys()].slice(0, KEYS_MAX);
  const source = { ...commonSource(options), marks };
  const timelines = keys.map((key) => {
    const [timeline, indices] = timelineOf({
      ...source,
      key,
      operations: byKey.get(key) ?? [],
      describe: (operation) => describer.describe(operation.input, knownOutput(operation)),
    });
    const order =
      grounds.type === 'order' ? grounds.orders?.get(key) : contradiction?.longestOrder?.();
    if (model === undefined || order === undefined) return timeline;
    const type = contradiction ? 'longest' : isSequential ? 'sequential' : 'linearization';
    return { ...timeline, order: { ...replay(model, order, indices), type } } as const;
  });
  const legalIf = contradiction?.legalIf ? [`It would be ${contradiction.legalIf}.`] : [];
  const explanation = contradiction ? [contradiction.sentence, ...legalIf] : [lines.join(' ')];
  return { explanation, timelines, keyCount: byKey.size };
}

/** Runs an order through the model, to show the state around each operation. */
function replay(
  model: Model<unknown, unknown, unknown>,
  order: History,
  indices: ReadonlyMap<Operation, number>,
): Omit<PageOrder, 'type'> {
  const describe = (state: unknown) =>
    truncate(model.describeState?.(state) ?? formatJson(state), STATE_CHARS_MAX);
  const states = new Map<string | undefined, unknown>();
  const steps: OrderStep[] = [];
  let state = model.initial;
  for (const [i, one] of order.entries()) {
    const key = model.key?.(one.input);
    const before = states.has(key) ? states.get(key) : model.initial;
    state = model.step(before, one.input, knownOutput(one));
    states.set(key, state);
    const operation = indices.get(one);
    if (operation === undefined) continue;
    steps.push({
      operation,
      position: i + 1,
      stateBefore: describe(before),
      stateAfter: describe(state),
    });
  }
  return { length: order.length, steps, lastState: describe(state) };
}

function drawTransactions(
  { history }: Extract<CheckRequest, { type: 'transactions' }>,
  options: HistoryPageOptions,
): Drawing {
  const { grounds } = options.judgement;
  const result = grounds.type === 'isolation' ? grounds.result : undefined;
  const [anomaly] = result?.anomalies ?? [];
  const involved =
    grounds.type === 'weak' ? grounds.result.involved : (anomaly?.transactions ?? []);
  const name = (t: number) => `T${involved.indexOf(t) + 1}`;
  const stepsOf = (operation: Operation) =>
    microOperationsOf(operation as (typeof history)[number]).map(formatMicroOperation);
  const marks: Marks = new Map(
    involved.map((t) => [history[t]!, { role: 'culprit', name: anomaly && name(t) }]),
  );
  const [timeline, indices] = timelineOf({
    ...commonSource(options),
    key: '',
    operations: history,
    marks,
    describe: (operation) => stepsOf(operation).join(', '),
  });
  const drawing = { timelines: [timeline], keyCount: 1 };
  if (result === undefined)
    return { ...drawing, explanation: grounds.type === 'weak' ? grounds.result.story : [] };
  // Below the verdict, the lines that are not indented are those about levels.
  const [, ...levels] = describeTransactionResult(result, { width: Infinity }).filter(
    (line) => !line.startsWith(' '),
  );
  if (anomaly === undefined) return { ...drawing, explanation: levels };
  const [ruledOut, ...rest] = levels;
  const { edges, argument, premises } = anomaly;
  const reasons = argument(name);
  const explanation = [
    `${ruledOut} ${meaningOf(anomaly.name)}.`,
    ...(edges ? (premises?.(name) ?? []) : reasons),
    ...rest,
  ];
  const nodes = edges?.map((edge, i) => {
    const transaction = history[involved[i]!]!;
    return {
      operation: indices.get(transaction)!,
      steps: stepsOf(transaction),
      edge,
      reason: reasons[i]!,
    };
  });
  return { ...drawing, explanation, cycle: nodes && { nodes } };
}
