/** Turns a judged history into the data of its page. */

import type { Annotation } from '../../checkers/exports/formats.ts';
import {
  addTo,
  type CheckerResult,
  type CheckRequest,
  describeTransactionResult,
  type Evidence,
  formatJson,
  formatMicroOperation,
  type History,
  knownOutput,
  locationOf,
  type Model,
  meaningOf,
  microOperationsOf,
  type Operation,
  relevantStepsOf,
  textOf,
} from '../../checkers/index.ts';
import { truncate } from '../../text/truncate.ts';
import type { HistoryPageData, OrderStep, PageOrder } from './data.ts';
import { type Highlights, timelineOf } from './timeline.ts';

/** A browser draws this many operations at once without a pause. */
const OPERATIONS_MAX = 2000;
const KEYS_MAX = 20;
/** The box of a longer transaction shows only the steps that its two edges rest on. */
const WHOLE_STEPS_MAX = 4;
const STATE_CHARS_MAX = 400;

export interface HistoryPageOptions {
  readonly title: string;
  readonly request: CheckRequest;
  readonly checkerResult: CheckerResult<Evidence>;
  readonly annotations: readonly Annotation[];
}

type PageContent = Pick<HistoryPageData, 'explanation' | 'timelines' | 'keyCount' | 'cycle'>;

export function historyPageData(options: HistoryPageOptions): HistoryPageData {
  const { title, request, checkerResult } = options;
  const { verdict, summary } = checkerResult;
  const content =
    request.type === 'transactions'
      ? convertTransactionHistory(request, options)
      : convertObjectHistory(request, options);
  return { title, verdict, summary, ...content };
}

function commonTimelineOptions({ request: { history, spec }, annotations }: HistoryPageOptions) {
  let indices: Map<Operation, number> | undefined;
  const locate = (operation: Operation) => {
    if (operation.line !== undefined) return `line ${operation.line}`;
    indices ??= new Map(history.map((entry, i) => [entry, i]));
    return locationOf(history, indices.get(operation)!);
  };
  return { annotations, locate, showTime: spec.showTime ?? String, operationsMax: OPERATIONS_MAX };
}

function convertObjectHistory(
  request: Exclude<CheckRequest, { type: 'transactions' }>,
  options: HistoryPageOptions,
): PageContent {
  const { evidence, lines } = options.checkerResult;
  const model = request.type === 'objects' ? request.spec.model : undefined;
  const formatter = request.type === 'objects' ? request.spec.model : request.workload;
  const isSequential = request.type === 'objects' && request.spec.consistency === 'sequential';
  const byKey = new Map<string, Operation[]>();
  for (const operation of request.history)
    addTo(byKey, isSequential ? '' : (formatter.key?.(operation.input) ?? ''), operation);
  const contradiction = evidence.type === 'contradiction' ? evidence : undefined;
  const highlights: Highlights = new Map(
    contradiction?.operations.map((operation) => [
      operation,
      { role: operation === contradiction.culprit ? 'culprit' : 'witness' },
    ]),
  );
  const keys = contradiction ? [contradiction.key] : [...byKey.keys()].slice(0, KEYS_MAX);
  const source = { ...commonTimelineOptions(options), highlights };
  const timelines = keys.map((key) => {
    const [timeline, indices] = timelineOf({
      ...source,
      key,
      operations: byKey.get(key) ?? [],
      describe: (operation) => textOf(formatter, operation),
    });
    const order =
      evidence.type === 'order' ? evidence.orders?.get(key) : contradiction?.longestOrder?.();
    if (model === undefined || order === undefined) return timeline;
    const type = contradiction ? 'longest' : isSequential ? 'sequential' : 'linearization';
    return { ...timeline, order: { ...replay(model, order, indices), type } } as const;
  });
  const weakerModelNote = contradiction?.legalIf ? [`It would be ${contradiction.legalIf}.`] : [];
  const explanation = contradiction
    ? [contradiction.sentence, ...weakerModelNote]
    : [lines.join(' ')];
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
  for (const [i, entry] of order.entries()) {
    const key = model.key?.(entry.input);
    const previousState = states.has(key) ? states.get(key) : model.initial;
    state = model.step(previousState, entry.input, knownOutput(entry));
    states.set(key, state);
    const operation = indices.get(entry);
    if (operation === undefined) continue;
    steps.push({
      operation,
      position: i + 1,
      stateBefore: describe(previousState),
      stateAfter: describe(state),
    });
  }
  return { length: order.length, steps, lastState: describe(state) };
}

function convertTransactionHistory(
  { history }: Extract<CheckRequest, { type: 'transactions' }>,
  options: HistoryPageOptions,
): PageContent {
  const { evidence } = options.checkerResult;
  const result = evidence.type === 'isolation' ? evidence.result : undefined;
  const [anomaly] = result?.anomalies ?? [];
  const transactionIds =
    evidence.type === 'weak' ? evidence.result.involved : (anomaly?.transactions ?? []);
  const nameOf = (t: number) => `T${transactionIds.indexOf(t) + 1}`;
  const stepsOf = (operation: Operation) =>
    microOperationsOf(operation as (typeof history)[number]).map(formatMicroOperation);
  const highlights: Highlights = new Map(
    transactionIds.map((t) => [history[t]!, { role: 'culprit', name: anomaly && nameOf(t) }]),
  );
  const [timeline, indices] = timelineOf({
    ...commonTimelineOptions(options),
    key: '',
    operations: history,
    highlights,
    describe: (operation) => stepsOf(operation).join(', '),
  });
  const content = { timelines: [timeline], keyCount: 1 };
  if (result === undefined)
    return { ...content, explanation: evidence.type === 'weak' ? evidence.result.story : [] };
  // After the verdict line, the unindented lines describe the isolation levels.
  const [, ...levels] = describeTransactionResult(result, { width: Infinity }).filter(
    (line) => !line.startsWith(' '),
  );
  if (anomaly === undefined) return { ...content, explanation: levels };
  const [violatedLevelsLine, ...rest] = levels;
  const { edges, argument, premises } = anomaly;
  const reasons = argument(nameOf);
  const explanation = [
    `${violatedLevelsLine} ${meaningOf(anomaly.name)}.`,
    ...(edges ? (premises?.(nameOf) ?? []) : reasons),
    ...rest,
  ];
  const nodes = edges?.map((edge, i) => {
    const transaction = history[transactionIds[i]!]!;
    const steps = stepsOf(transaction);
    const ownReasons = [reasons.at(i - 1)!, reasons[i]!];
    return {
      operation: indices.get(transaction)!,
      steps:
        steps.length <= WHOLE_STEPS_MAX
          ? steps
          : relevantStepsOf(result, anomaly, transactionIds[i]!, ownReasons),
      edge,
      reason: reasons[i]!,
    };
  });
  return { ...content, explanation, cycle: nodes && { nodes } };
}
