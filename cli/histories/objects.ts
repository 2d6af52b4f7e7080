/** Prints the verdict on a history of single objects: registers, stores, locks and collections. */
import { HistoryError } from '../../grader/checkers/formats/events.ts';
import { type ModelReader, readOperations } from '../../grader/checkers/formats/objects.ts';
import { judgeHistory } from '../../grader/checkers/judge.ts';
import type { ObjectEvidence } from '../../grader/checkers/judgement.ts';
import { wrapIndented } from '../../grader/results/text.ts';
import {
  type CheckRequest,
  chooseLevel,
  EXIT_CODES,
  formatJudgement,
  reportNoSuccess,
} from './request.ts';

const LEVELS = ['linearizable', 'sequential'] as const;

const LIMIT_ADVICE = {
  linearizable: '--steps raises that limit, and unique values make it easier.',
  sequential: '--steps raises that limit, but the search is exponential in the number of clients.',
};

/** The JSON output calls a violation of these models `illegal`, and scripts depend on that. */
const JSON_VERDICTS = { ok: 'ok', violated: 'illegal', undecided: 'undecided' };

export function reportObjects<State, Input, Output>(
  history: CheckRequest,
  reader: ModelReader<State, Input, Output>,
): number {
  const { out, raw, json, stepsMax, width } = history;
  const consistency = chooseLevel(LEVELS, history.consistency);
  const withoutInvocation = raw.find(({ lacksInvocation }) => lacksInvocation);
  if (withoutInvocation !== undefined) {
    const what = 'the file has only ends of operations; this model needs their beginnings, too';
    throw new HistoryError(withoutInvocation.line, `${what} (:type :invoke)`);
  }
  const operations = readOperations(reader, raw);
  if (!operations.some(({ outcome }) => outcome === 'ok')) return reportNoSuccess(history);
  const isUntimed = !raw.some(({ hasTimestamps }) => hasTimestamps);
  const showTime = isUntimed ? (time: number) => `#${time + 1}` : String;
  const { model } = reader;
  const judgement = judgeHistory(operations, { model, consistency, stepsMax, width, showTime });
  const { verdict, grounds } = judgement;
  if (json) {
    const fields = jsonFieldsOf(grounds, operations.length);
    out(JSON.stringify({ verdict: JSON_VERDICTS[verdict], ...fields }, null, 2));
    return EXIT_CODES[verdict];
  }
  out(...formatJudgement(judgement, width));
  if (grounds.type === 'limit') out(...wrapIndented(LIMIT_ADVICE[consistency], width));
  if (grounds.type === 'contradiction' && isUntimed)
    out('  Times are events of the file, counted from #1.');
  return EXIT_CODES[verdict];
}

function jsonFieldsOf(grounds: ObjectEvidence<unknown, unknown>, operations: number): object {
  if (grounds.type === 'no-order') return { operations };
  if (grounds.type !== 'contradiction') return { operations, steps: grounds.steps };
  const { key, pattern, sentence, legalIf } = grounds;
  return { key, pattern, sentence, legalIf, lines: grounds.operations.map(({ line }) => line) };
}
