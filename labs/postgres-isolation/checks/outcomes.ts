/** Part B: checks the outcome that `transact` reports against the contents of the table `lists`. */
import { type ScenarioContext, SqlError } from 'faultlab';
import type { ListOperation, TransactionEnd } from '../contract.ts';
import { clauses } from './clauses.ts';

/** More requests than a client needs for two appends. */
const STEPS_MAX = 12;
/** Greater than any key or value of the workload. */
const FIRST_KEY = 1000;
const CONTENDED_KEY = FIRST_KEY - 1;

/**
 * Terminates only the runbook's sessions. One-off statements share the grader's connection, which
 * must stay open.
 */
const TERMINATE_SESSIONS_SQL = `SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
  WHERE application_name = 'runbook'`;

export function outcomeOf(result: TransactionEnd): 'ok' | 'fail' | 'unknown' {
  if (Array.isArray(result)) return 'ok';
  return result === 'aborted' ? 'fail' : 'unknown';
}

interface Append {
  readonly key: number;
  readonly value: number;
  readonly outcome: ReturnType<typeof outcomeOf>;
}

export function expectAccurateOutcome(
  ctx: ScenarioContext,
  { key, value, outcome }: Append,
  items: readonly unknown[],
): void {
  const occurrences = items.filter((item) => item === value).length;
  const append = `the append of ${value} to list ${key}`;
  ctx.check(
    occurrences <= 1,
    clauses.happenedTwice,
    `${append} was requested once, and is there ${occurrences} times`,
  );
  ctx.check(
    outcome !== 'fail' || occurrences === 0,
    clauses.abortedThere,
    `${append} was called aborted, and is in the list`,
  );
  ctx.check(
    outcome !== 'ok' || occurrences === 1,
    clauses.committedLost,
    `${append} was called committed, and has not been added`,
  );
}

/** Ends the sessions before each statement in turn, then before each reply, then in `connect`. */
export async function expectAtomicAtEachStep(ctx: ScenarioContext): Promise<void> {
  let key = FIRST_KEY;
  for (const dropped of ['statement', 'reply'] as const) {
    for (let step = 1, wasInjected = true; wasInjected && step <= STEPS_MAX; step++) {
      const countStatements = terminateSessionsAt(ctx, step, dropped);
      await expectAllOrNothing(ctx, key++);
      wasInjected = countStatements() >= step;
    }
  }
  const usedKey = key - 1;
  ctx.note(`the same values are appended to list ${usedKey} again; only its new items count`);
  for (let step = 1; step <= STEPS_MAX; step++) {
    const countStatements = terminateSessionsAt(ctx, step, 'statement');
    await expectAllOrNothing(ctx, usedKey);
    if (countStatements() < step) break;
  }
  await expectSurvivesTerminationOnConnect(ctx, key);
}

/** Ends the next session as it is opened. A client with a pool may take some calls to open one. */
async function expectSurvivesTerminationOnConnect(
  ctx: ScenarioContext,
  firstKey: number,
): Promise<void> {
  let hasTerminated = false;
  ctx.intercept(async ({ op }, perform) => {
    if (hasTerminated || !opensSession(op)) return perform();
    hasTerminated = true;
    return terminateOnConnect(ctx);
  });
  await ctx.cluster.primary.sql(TERMINATE_SESSIONS_SQL);
  let key = firstKey;
  while (!hasTerminated && key < firstKey + STEPS_MAX) await expectAllOrNothing(ctx, key++);
  ctx.intercept(undefined);
}

export const opensSession = (op: string) => op === 'connect' || op === 'sql';

export function terminateOnConnect(ctx: ScenarioContext): never {
  ctx.note('a session is ended while it is being opened');
  throw new SqlError({ code: '57P01', message: 'the connection was terminated', wasSent: false });
}

/** Terminates the sessions at statement `step`. Returns a counter of the statements sent. */
function terminateSessionsAt(
  ctx: ScenarioContext,
  step: number,
  dropped: 'statement' | 'reply',
): () => number {
  let count = 0;
  ctx.intercept(async ({ op, args }, perform) => {
    if ((op !== 'query' && op !== 'sql') || ++count !== step) return perform();
    if (dropped === 'reply') await perform();
    await ctx.cluster.primary.sql(TERMINATE_SESSIONS_SQL);
    const [keyword] = String(args[0]).trim().split(/\s/);
    ctx.note(
      `the session is ended before ${dropped === 'reply' ? `the reply to ${keyword}` : keyword} arrives`,
    );
    // Whether the client reads the server's last message, or only sees the connection break.
    const code = dropped === 'reply' && ctx.seed % 2 === 1 ? '08006' : '57P01';
    throw new SqlError({ code, message: 'the connection was terminated', wasSent: true });
  });
  return () => count;
}

async function expectAllOrNothing(ctx: ScenarioContext, key: number): Promise<void> {
  const values = [1, 2];
  const operations = values.map((value): ListOperation => ['append', key, value]);
  const before = await itemsOf(ctx, key);
  const result = await ctx.call<TransactionEnd>('transact', [operations]);
  const outcome = outcomeOf(result);
  const items = (await itemsOf(ctx, key)).slice(before.length);
  for (const value of values) expectAccurateOutcome(ctx, { key, value, outcome }, items);
  ctx.check(
    items.length === 0 || items.join() === values.join(),
    clauses.notSerializable,
    `one transaction appended 1 and 2 to list ${key}, which has grown by [${items.join(', ')}]`,
    { hint: 'what becomes of the earlier statements when a session ends?' },
  );
  const [actual, expected] = [JSON.stringify(result), JSON.stringify(operations)];
  ctx.check(
    outcome !== 'ok' || actual === expected,
    clauses.notAsAsked,
    `transact returned ${actual} instead of ${expected}`,
    { hint: 'what does a second attempt keep of the first?' },
  );
}

export async function itemsOf(ctx: ScenarioContext, key: number): Promise<number[]> {
  const [row] = await ctx.cluster.primary.sql<{ items: number[] }>(
    'SELECT items FROM lists WHERE key = $1',
    [key],
  );
  return row?.items ?? [];
}

/**
 * Ends a session between a conflict and its ROLLBACK. A client that takes locks has no conflict.
 */
export async function expectSurvivesTerminationAfterConflict(ctx: ScenarioContext): Promise<void> {
  const key = CONTENDED_KEY;
  let hasTerminated = false;
  ctx.intercept(async (_, perform) => {
    try {
      return await perform();
    } catch (error) {
      if (!hasTerminated && error instanceof SqlError && error.code === '40001') {
        hasTerminated = true;
        await ctx.cluster.primary.sql(
          `${TERMINATE_SESSIONS_SQL} AND state = 'idle in transaction (aborted)'`,
        );
        ctx.note('a session is ended just after its serialization failure');
      }
      throw error;
    }
  });
  const appends = await Promise.all(
    [1, 2, 3, 4].map(async (value): Promise<Append> => {
      const result = await ctx.call<TransactionEnd>('transact', [[['append', key, value]]]);
      return { key, value, outcome: outcomeOf(result) };
    }),
  );
  ctx.intercept(undefined);
  const items = await itemsOf(ctx, key);
  for (const append of appends) expectAccurateOutcome(ctx, append, items);
}
