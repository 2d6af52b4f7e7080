/** Judges the recorded history of a store by the guarantee that its lab promises. */
import {
  type CheckerResult,
  type CheckRequest,
  type Evidence,
  type KvInput,
  type KvOutput,
  kv,
  type Model,
  type Operation,
  runChecker,
} from '../../../checkers/index.ts';
import { plural, seconds, wrap } from '../../../results/text.ts';
import { truncate } from '../../../text/truncate.ts';
import type { Live } from '../../harness/live/declaration.ts';
import type { RecordedOperation, StoreOutput } from './history.ts';
import type { Loss } from './ledger.ts';

const QUOTED_CHARS_MAX = 40;

type KvOperation = Operation<KvInput, KvOutput>;

export interface Judgement {
  readonly request: CheckRequest;
  readonly checkerResult: CheckerResult<Evidence>;
}

/** The model knows a key without a value as one that holds the empty string. */
function withoutRemove({ input, output }: RecordedOperation) {
  if (input.kind !== 'remove') return { input, output };
  const { key } = input;
  return output?.done === false
    ? { input: { kind: 'get', key } as const, output: { values: [] } }
    : { input: { kind: 'put', key, value: '' } as const, output: {} };
}

/** A get with siblings becomes one get for each of them. What constrains nothing is left out. */
function toOperations(recorded: RecordedOperation): KvOperation[] {
  const { client, outcome, callAt, returnAt = Infinity } = recorded;
  const { input, output }: { input: KvInput; output?: StoreOutput | undefined } =
    withoutRemove(recorded);
  if (outcome === 'fail' || (outcome === 'unknown' && input.kind === 'get')) return [];
  const operation = { client, input, outcome, callAt, returnAt };
  if (outcome === 'unknown') return [operation];
  if (output?.values === undefined) return [{ ...operation, output: output ?? {} }];
  const values = output.values.length === 0 ? [''] : [...new Set(output.values)];
  return values.map((value) => ({ ...operation, output: { value } }));
}

function requestOf(history: readonly KvOperation[]): CheckRequest {
  const spec = { model: kv as Model<unknown, unknown, unknown>, showTime: seconds };
  return { type: 'objects', history, spec, recordedCount: history.length };
}

/** The first get whose value no put explains, or which an acknowledged put had overwritten. */
function findIrregularGet(history: readonly KvOperation[]): KvOperation | undefined {
  const events = history.flatMap((operation) => [
    { at: operation.callAt, isCall: true, operation },
    { at: operation.returnAt, isCall: false, operation },
  ]);
  /** For each key: when the latest acknowledged put began, and when the puts of each value end. */
  const keys = new Map<string, { latestCallAt: number; returnsAt: Map<string, number> }>();
  const deadlines = new Map<KvOperation, number>();
  for (const { isCall, operation } of events.sort((a, b) => a.at - b.at || 0)) {
    const { input, output, callAt, returnAt } = operation;
    const key = keys.getOrInsertComputed(input.key, () => ({
      latestCallAt: -1,
      returnsAt: new Map([['', -1]]),
    }));
    const returnOf = (value = '') => key.returnsAt.get(value) ?? -Infinity;
    if (input.kind === 'put') {
      if (isCall) key.returnsAt.set(input.value, Math.max(returnOf(input.value), returnAt));
      else key.latestCallAt = Math.max(key.latestCallAt, callAt);
    } else if (isCall) deadlines.set(operation, key.latestCallAt);
    else if (returnOf(output?.value) < (deadlines.get(operation) ?? -1)) return operation;
  }
  return undefined;
}

function judgeRegular(history: readonly KvOperation[]): Judgement {
  const get = findIrregularGet(history);
  if (get === undefined) {
    const summary = `ok: in ${plural(history.length, 'operation')}, no get returned an overwritten value.`;
    const evidence = { type: 'order' } as const;
    return {
      request: requestOf(history),
      checkerResult: { verdict: 'ok', summary, lines: [], evidence },
    };
  }
  // With one get, regular and linearizable are the same, so that checker can explain it.
  const isRelevant = ({ input, callAt }: KvOperation) =>
    input.kind === 'put' && input.key === get.input.key && callAt <= get.returnAt;
  const request = requestOf([...history.filter(isRelevant), get]);
  const summary = 'violated: a get returned a value that the key no longer had, or never had.';
  return { request, checkerResult: { ...runChecker(request), verdict: 'violated', summary } };
}

/** What the history cannot show: a lost sibling, a lost empty value, or a loss after its end. */
function judgeLoss(history: readonly KvOperation[], { key, values, missedCount }: Loss): Judgement {
  const quote = (text: string) => JSON.stringify(truncate(text, QUOTED_CHARS_MAX));
  const result = values.map(quote).join(' and ') || 'no value';
  const sentence = `A get of ${quote(key)} returned ${result}. It missed ${plural(missedCount, 'write')} that had been acknowledged before it began, and that no later write had replaced.`;
  return {
    request: requestOf(history.filter(({ input }) => input.key === key)),
    checkerResult: {
      verdict: 'violated',
      summary: 'violated: an acknowledged write is lost.',
      lines: wrap(sentence, 78).map((line) => `  ${line}`),
      evidence: { type: 'no-order' },
    },
  };
}

function judgeLinearizable(history: readonly KvOperation[]): Judgement {
  const request = requestOf(history);
  return { request, checkerResult: runChecker(request) };
}

/** `loss` is the first that the ledger has found. */
export function judgeHistory(
  recorded: readonly RecordedOperation[],
  guarantee: Live['guarantee'] = 'linearizable',
  loss?: Loss,
): Judgement {
  const history = recorded.flatMap(toOperations).sort((a, b) => a.callAt - b.callAt);
  const judgement = guarantee === 'regular' ? judgeRegular(history) : judgeLinearizable(history);
  const isExplained = loss === undefined || judgement.checkerResult.verdict === 'violated';
  return isExplained ? judgement : judgeLoss(history, loss);
}
