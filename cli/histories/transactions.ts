/** Prints the verdict on a transaction history, for an isolation level or a weak model. */
import type { RawOperation } from '../../grader/checkers/formats/events.ts';
import { readTransactions } from '../../grader/checkers/formats/transactions.ts';
import { judgeHistory } from '../../grader/checkers/judge.ts';
import type { TransactionClaim } from '../../grader/checkers/judge-transactions.ts';
import type { TransactionEvidence } from '../../grader/checkers/judgement.ts';
import type { TransactionHistory } from '../../grader/checkers/transactions/check.ts';
import {
  anomaliesForbiddenBy,
  LEVELS,
  type Level,
} from '../../grader/checkers/transactions/levels.ts';
import { ValueInterner } from '../../grader/checkers/value.ts';
import { isWeak, WEAK_MODELS, type WeakModel } from '../../grader/checkers/weak/models.ts';
import { type Staleness, stalenessOf } from '../../grader/checkers/weak/staleness.ts';
import { plural, wrap, wrapIndented } from '../../grader/results/text.ts';
import { UsageError } from '../terminal/errors.ts';
import {
  type CheckRequest,
  chooseLevel,
  EXIT_CODES,
  formatJudgement,
  reportNoSuccess,
} from './request.ts';

const WEAK_MODEL_NAMES = Object.keys(WEAK_MODELS) as WeakModel[];
const ALL_LEVELS: readonly (Level | WeakModel)[] = [...LEVELS.toReversed(), ...WEAK_MODEL_NAMES];

/** Other tools' names for our levels. */
const ALIASES: Readonly<Record<string, Level>> = { 'strong-serializable': 'strict-serializable' };

export function reportTransactions(
  history: CheckRequest,
  { model, initial: initialValue }: Pick<TransactionClaim, 'model' | 'initial'>,
): number {
  const { out, raw, json, consistency, stepsMax, width } = history;
  const supported = supportedLevels(raw);
  const requested = chooseLevel(ALL_LEVELS, ALIASES[consistency ?? ''] ?? consistency);
  const level = consistency === undefined ? supported.levels[0]! : requested;
  if (!supported.levels.includes(level)) {
    const what = `${level} cannot be judged: ${supported.why}`;
    throw new UsageError({ what, allowed: supported.levels, todo: 'give one of these' });
  }
  const values = new ValueInterner();
  const transactions = readTransactions(raw, values);
  if (!raw.some(({ outcome }) => outcome === 'ok')) return reportNoSuccess(history);
  const initial = values.of(initialValue);
  const claim = { model, consistency: level, initial, provable: supported.levels, stepsMax, width };
  const judgement = judgeHistory(transactions, claim);
  const measuresStaleness = isWeak(level) && model === 'rw-register';
  const staleness = measuresStaleness ? stalenessOf(transactions, initial) : undefined;
  if (json) out(JSON.stringify(jsonFieldsOf(judgement.grounds, transactions, staleness), null, 2));
  else {
    out(...formatJudgement(judgement, width));
    if (staleness?.stale.length) out(...wrapIndented(describeStaleness(staleness), width));
    if (supported.why !== '')
      out(...wrap(`Stronger levels were not judged: ${supported.why}.`, width));
  }
  return EXIT_CODES[judgement.verdict];
}

/**
 * The levels that the file has enough information for, strongest first, and why the others cannot
 * be checked.
 */
function supportedLevels(raw: readonly RawOperation[]): {
  readonly levels: readonly (Level | WeakModel)[];
  readonly why: string;
} {
  const hasTimestamps = !raw.some(({ lacksInvocation }) => lacksInvocation);
  if (hasTimestamps) return { levels: ALL_LEVELS, why: '' };
  const hasProcesses = !raw.some(({ lacksProcess }) => lacksProcess);
  const needs = (level: Level | WeakModel, order: string) =>
    !isWeak(level) && anomaliesForbiddenBy(level).some((name) => name.endsWith(order));
  const untimed = ALL_LEVELS.filter((level) => !needs(level, '-realtime'));
  const why = 'the file has no :invoke events, so it does not say what was over when';
  if (hasProcesses) return { levels: untimed, why };
  return {
    levels: untimed.filter((level) => !isWeak(level) && !needs(level, '-process')),
    why: `${why}, and no :process`,
  };
}

function describeStaleness({ reads, stale, versionsMax, timeMax }: Staleness): string {
  return `${stale.length} of ${plural(reads, 'read')} stale, by at most ${plural(versionsMax, 'version')} and ${timeMax} in time.`;
}

function jsonFieldsOf(
  { type, result }: TransactionEvidence,
  history: TransactionHistory,
  staleness?: Staleness,
): object {
  const lineOf = (transaction: number) => history[transaction]?.line;
  const { verdict, transactions } = result;
  if (type === 'weak') {
    const { model, story, involved } = result;
    const { reads, stale, versionsMax, timeMax } = staleness ?? {};
    const stalenessFields = { reads, stale: stale?.length, versionsMax, timeMax };
    return {
      verdict,
      model,
      transactions,
      lines: involved.map(lineOf),
      story,
      staleness: stalenessFields,
    };
  }
  const { level, ruledOut, holds, undecided } = result;
  const anomalies = result.anomalies.map(({ name, times, transactions: involved }) => ({
    name,
    times,
    lines: involved.map(lineOf),
  }));
  return { verdict, level, transactions, ruledOut, holds, undecided: undecided.levels, anomalies };
}
