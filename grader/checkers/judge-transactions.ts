/** Chooses the checker for a claim about transactions, and formats its result. See `judge.ts`. */
import { plural, wrap, wrapIndented } from '../results/text.ts';
import type { TransactionClaim } from './claim.ts';
import type { Judgement, TransactionEvidence } from './judgement.ts';
import { checkListAppend, checkRwRegister, type TransactionHistory } from './transactions/check.ts';
import { describeTransactionResult, describeVerdict } from './transactions/describe.ts';
import { LEVELS, type Level, levelsImpliedBy, strongest } from './transactions/levels.ts';
import { checkWeak } from './weak/check.ts';
import { isWeak, WEAK_MODELS, type WeakModel } from './weak/models.ts';

export function judgeTransactions(
  history: TransactionHistory,
  claim: TransactionClaim,
): Judgement<TransactionEvidence> {
  const { consistency = 'strict-serializable' } = claim;
  return isWeak(consistency)
    ? judgeWeak(history, consistency, claim)
    : judgeIsolation(history, consistency, claim);
}

function judgeIsolation(
  history: TransactionHistory,
  level: Level,
  claim: TransactionClaim,
): Judgement<TransactionEvidence> {
  const {
    model,
    initial,
    stepsMax,
    showTime,
    provable = LEVELS,
    width = 80,
    whole = false,
  } = claim;
  const options = { level, initial, orderStepsMax: stepsMax, showTime };
  const found =
    model === 'list-append' ? checkListAppend(history, options) : checkRwRegister(history, options);
  const isHeld = (candidate: Level) =>
    found.holds.some((stronger) => levelsImpliedBy(stronger).includes(candidate));
  const holds = strongest(
    LEVELS.filter((candidate) => provable.includes(candidate) && isHeld(candidate)),
  );
  const result = { ...found, holds };
  const summary = describeVerdict(result);
  const lines = describeTransactionResult(result, { width, whole }).slice(
    wrap(summary, width).length,
  );
  return { verdict: result.verdict, summary, lines, grounds: { type: 'isolation', result } };
}

function judgeWeak(
  history: TransactionHistory,
  guarantee: WeakModel,
  { model, initial, width = 80 }: TransactionClaim,
): Judgement<TransactionEvidence> {
  const write = model === 'list-append' ? 'append' : 'w';
  const result = checkWeak(history, { model: guarantee, write, initial });
  const { verdict, transactions, story } = result;
  const outcome = `${verdict === 'ok' ? 'keeps' : 'breaks'} ${guarantee.replaceAll('-', ' ')}`;
  return {
    verdict,
    summary: `${plural(transactions, 'transaction')}: ${outcome}: ${WEAK_MODELS[guarantee].guarantee}`,
    lines: story.flatMap((sentence) => wrapIndented(sentence, width)),
    grounds: { type: 'weak', result },
  };
}
