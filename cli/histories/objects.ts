/** Reports the verdict on a history of single objects: registers, stores, locks and collections. */

import type { Recording } from '../../grader/checkers/exports/formats.ts';
import {
  type CheckerResult,
  type CheckRequest,
  type Evidence,
  isOneOf,
  MODELS_WITH_INITIAL,
  OPERATIONS_LISTED_MAX,
  type Operation,
  precedes,
} from '../../grader/checkers/index.ts';
import { wrap } from '../../grader/results/text.ts';
import type { CheckHistoryOptions, HistoryReport } from './request.ts';

const LIMIT_ADVICE = {
  linearizable: '--steps raises that limit; unique values and fewer timeouts make it easier.',
  sequential: '--steps raises that limit, but the search is exponential in the number of clients.',
};

/** The JSON output calls a violation of these models `illegal`, and scripts depend on that. */
const JSON_VERDICTS = { ok: 'ok', violated: 'illegal', undecided: 'undecided' };

export function reportObjects(
  request: CheckRequest,
  { verdict, evidence }: CheckerResult<Evidence>,
  options: CheckHistoryOptions & Pick<Recording, 'times'>,
): HistoryReport {
  const common = { verdict: JSON_VERDICTS[verdict] };
  const operations = request.history.length;
  if (evidence.type === 'limit') {
    const { why, steps } = evidence;
    if (steps === 0) return { fields: { ...common, why }, notes: [] };
    const advice =
      LIMIT_ADVICE[options.consistency === 'sequential' ? 'sequential' : 'linearizable'];
    return { fields: { ...common, operations, steps }, notes: [advice] };
  }
  if (evidence.type !== 'contradiction') {
    const steps = evidence.type === 'order' ? evidence.steps : undefined;
    return { fields: { ...common, operations, steps }, notes: [] };
  }
  const { key, pattern, sentence, legalIf, culprit } = evidence;
  const lines = evidence.operations.map(({ line }) => line);
  const locationNotes = {
    lines: [],
    events: ['Times are events of the file, counted from #1.'],
    clock: wrap(
      `In the file: line${lines.length > 1 ? 's' : ''} ${lines.slice(-OPERATIONS_LISTED_MAX).join(', ')}.`,
      76,
    ),
  }[options.times];
  const mayBeInitial =
    pattern === 'never-written' &&
    options.initial === undefined &&
    isOneOf(MODELS_WITH_INITIAL, options.model);
  return {
    fields: { ...common, key, pattern, sentence, legalIf, lines },
    notes: [...locationNotes, ...(mayBeInitial ? suggestInitial(request, culprit) : [])],
  };
}

/** A value that nobody wrote may be the initial value, unless a write had already replaced it. */
function suggestInitial(request: CheckRequest, read: Operation): string[] {
  if (request.type !== 'objects') return [];
  const { model } = request.spec;
  const isInitialOverwritten = request.history.some(
    (other) =>
      other.outcome === 'ok' &&
      precedes(other, read) &&
      model.key?.(other.input) === model.key?.(read.input) &&
      !model.isRead?.(other.input, other.output),
  );
  const value = model.seen?.(read.input, read.output);
  if (isInitialOverwritten || value === undefined) return [];
  const option = /^[\w.-]+$/.test(value) ? `--initial ${value}` : '--initial';
  return [`Does the register begin at ${value}? Then give ${option}.`];
}
