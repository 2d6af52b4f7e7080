/** Reports the verdict on a transaction history, for an isolation level or a weak model. */

import type { RawOperation } from '../../grader/checkers/exports/formats.ts';
import {
  anomaliesForbiddenBy,
  type CheckerResult,
  type CheckRequest,
  type Evidence,
  isWeak,
  type Level,
  type Staleness,
  stalenessOf,
  TRANSACTION_LEVELS,
  type TransactionEvidence,
  type TransactionHistory,
  type TransactionSpec,
  type WeakModel,
} from '../../grader/checkers/index.ts';
import { plural } from '../../grader/results/text.ts';
import { UsageError } from '../terminal/errors.ts';
import type { HistoryReport } from './request.ts';

/**
 * Restricts a spec to the levels that the file has enough information to check. `consistency`
 * defaults to the strongest of these, and `limitation` says why stronger ones are excluded.
 * @throws {UsageError}
 */
export function restrictToProvableLevels(spec: TransactionSpec, raw: readonly RawOperation[]) {
  const { levels, reason } = supportedLevels(raw);
  const { consistency = levels[0]! } = spec;
  if (!levels.includes(consistency)) {
    const problem = `${consistency} cannot be judged: ${reason}`;
    throw new UsageError({ problem, allowed: levels, advice: 'give one of these' });
  }
  return { spec: { ...spec, consistency, provable: levels }, limitation: reason };
}

export function reportTransactions(
  { history, spec }: Extract<CheckRequest, { type: 'transactions' }>,
  { verdict, summary, evidence }: CheckerResult<Evidence>,
): HistoryReport {
  const hasSuccess = history.some(({ outcome }) => outcome === 'ok');
  if (!hasSuccess || (evidence.type !== 'weak' && evidence.type !== 'isolation'))
    return { fields: { verdict, why: summary.replace(/^undecided: /, '') }, notes: [] };
  const measuresStaleness = evidence.type === 'weak' && spec.model === 'rw-register';
  const staleness = measuresStaleness ? stalenessOf(history, spec.initial) : undefined;
  const notes = staleness?.stale.length ? [describeStaleness(staleness)] : [];
  if (evidence.type === 'isolation') {
    const { undecided, anomalies } = evidence.result;
    if (verdict === 'undecided' && undecided.stepsMax !== undefined)
      notes.push('--steps raises that limit.');
    const [reader = -1] = anomalies.find(({ name }) => name === 'garbage-read')?.transactions ?? [];
    const readsZero = history[reader]?.output?.some(([f, , value]) => f === 'r' && value === 0);
    if (readsZero && spec.initial === null)
      notes.push('Do the registers begin at 0? Then give --initial 0.');
  }
  return { fields: jsonFieldsOf(evidence, history, staleness), notes };
}

/** The levels that a file can prove, strongest first, and why it cannot prove the others. */
function supportedLevels(raw: readonly RawOperation[]): {
  readonly levels: readonly (Level | WeakModel)[];
  readonly reason?: string;
} {
  const hasTimestamps = !raw.some(({ lacksInvocation }) => lacksInvocation);
  if (hasTimestamps) return { levels: TRANSACTION_LEVELS };
  const hasProcesses = !raw.some(({ lacksProcess }) => lacksProcess);
  const requiresOrder = (level: Level | WeakModel, order: string) =>
    !isWeak(level) && anomaliesForbiddenBy(level).some((name) => name.endsWith(order));
  const levelsWithoutRealTime = TRANSACTION_LEVELS.filter(
    (level) => !requiresOrder(level, '-realtime'),
  );
  const reason = 'the file has no :invoke events, so it does not say what was over when';
  if (hasProcesses) return { levels: levelsWithoutRealTime, reason };
  return {
    levels: levelsWithoutRealTime.filter(
      (level) => !isWeak(level) && !requiresOrder(level, '-process'),
    ),
    reason: `${reason}, and no :process`,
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
