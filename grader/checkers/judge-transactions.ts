/** Behind `judge.ts`: chooses the checker for a claim about transactions, and words its result. */
import { indented, plural, wrap } from '../results/text.ts';
import type { Judgement, JudgeOptions, TransactionGrounds } from './judgement.ts';
import { checkListAppend, checkRwRegister, type TransactionHistory } from './transactions/check.ts';
import { included, LEVELS, type Level, strongest } from './transactions/levels.ts';
import { describeTransactionResult, verdictSentence } from './transactions/tell.ts';
import { checkWeak } from './weak/check.ts';
import { isWeak, WEAK_MODELS, type WeakModel } from './weak/models.ts';

export interface TransactionClaim extends JudgeOptions {
  readonly model: 'list-append' | 'rw-register';
  /** @default 'strict-serializable' */
  readonly consistency?: Level | WeakModel;
  /** What a register holds before any write; no transaction may write it. @default null */
  readonly initial?: unknown;
  /** Only these are said to hold: a history without times proves nothing about real time. @default all */
  readonly provable?: readonly (Level | WeakModel)[];
  /** Long transactions are wrapped over several lines where there is room, instead of cut. */
  readonly whole?: boolean;
}

export function judgeTransactions(
  history: TransactionHistory,
  claim: TransactionClaim,
): Judgement<TransactionGrounds> {
  const { consistency = 'strict-serializable' } = claim;
  return isWeak(consistency)
    ? judgeWeak(history, consistency, claim)
    : judgeIsolation(history, consistency, claim);
}

function judgeIsolation(
  history: TransactionHistory,
  level: Level,
  { model, initial, stepsMax, provable = LEVELS, width = 80, whole = false }: TransactionClaim,
): Judgement<TransactionGrounds> {
  const found =
    model === 'list-append'
      ? checkListAppend(history, { level })
      : checkRwRegister(history, { level, initial, orderStepsMax: stepsMax });
  const isHeld = (one: Level) => found.holds.some((stronger) => included(stronger).includes(one));
  const holds = strongest(LEVELS.filter((one) => provable.includes(one) && isHeld(one)));
  const result = { ...found, holds };
  const summary = verdictSentence(result);
  const lines = describeTransactionResult(result, { width, whole }).slice(
    wrap(summary, width).length,
  );
  return { verdict: result.verdict, summary, lines, grounds: { type: 'isolation', result } };
}

function judgeWeak(
  history: TransactionHistory,
  guarantee: WeakModel,
  { model, initial, width = 80 }: TransactionClaim,
): Judgement<TransactionGrounds> {
  const write = model === 'list-append' ? 'append' : 'w';
  const result = checkWeak(history, { model: guarantee, write, initial });
  const { verdict, transactions, story } = result;
  const does = `${verdict === 'ok' ? 'keeps' : 'breaks'} ${guarantee.replaceAll('-', ' ')}`;
  return {
    verdict,
    summary: `${plural(transactions, 'transaction')}: ${does}: ${WEAK_MODELS[guarantee].promise}`,
    lines: story.flatMap((sentence) => indented(sentence, width)),
    grounds: { type: 'weak', result },
  };
}
