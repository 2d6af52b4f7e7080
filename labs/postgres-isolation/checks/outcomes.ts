/** Part B: checks the outcome that `transact` reports against the contents of the table `lists`. */
import { type Drill, SqlError } from 'faultlab';
import type { ListOperation, TransactionEnd } from '../contract.ts';

/** More requests than a client needs for two appends. */
const STEPS_MAX = 12;
/** Above the keys and the values of the load. */
const FIRST_KEY = 1000;

/**
 * Terminates only the runbook's sessions. One-off statements share the grader's connection, which
 * must stay open.
 */
const END_SESSIONS = `SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
  WHERE application_name = 'runbook'`;

export function outcomeOf(ended: TransactionEnd): 'ok' | 'fail' | 'unknown' {
  if (Array.isArray(ended)) return 'ok';
  return ended === 'aborted' ? 'fail' : 'unknown';
}

interface Append {
  readonly key: number;
  readonly value: number;
  readonly outcome: ReturnType<typeof outcomeOf>;
}

export function expectAccurateOutcome(
  drill: Drill,
  { key, value, outcome }: Append,
  items: readonly unknown[],
): void {
  const times = items.filter((item) => item === value).length;
  const append = `the append of ${value} to list ${key}`;
  drill.expect(times <= 1, {
    ruleId: 'happened-twice',
    rule: 'Nothing happens twice (handout, The contract)',
    evidence: `${append} was requested once, and is there ${times} times`,
    lookAt: 'after which errors may a transaction be tried again?',
  });
  drill.expect(outcome !== 'fail' || times === 0, {
    ruleId: 'aborted-there',
    rule: 'What is called aborted has not happened (contract, TransactionEnd)',
    evidence: `${append} was called aborted, and is in the list`,
    lookAt: 'had COMMIT been sent when the error came?',
  });
  drill.expect(outcome !== 'ok' || times === 1, {
    ruleId: 'committed-lost',
    rule: 'What is called committed has happened (contract, TransactionEnd)',
    evidence: `${append} was called committed, and is not in the list`,
    lookAt: 'what does COMMIT do after a statement has failed, or who has overwritten the list?',
  });
}

/** Ends the sessions before each statement of a transaction in turn, and then before each reply. */
export async function expectAtomicAtEachStep(drill: Drill): Promise<void> {
  let key = FIRST_KEY;
  for (const loses of ['statement', 'reply'] as const) {
    for (let step = 1, wasInjected = true; wasInjected && step <= STEPS_MAX; step++) {
      const statements = endSessionsAt(drill, step, loses);
      await expectAllOrNothing(drill, key++);
      wasInjected = statements() >= step;
    }
  }
  drill.intercept(undefined);
}

/** Returns a function that says how many statements have been sent since. */
function endSessionsAt(drill: Drill, step: number, loses: 'statement' | 'reply'): () => number {
  let count = 0;
  drill.intercept(async ({ op, args }, perform) => {
    if ((op !== 'query' && op !== 'sql') || ++count !== step) return perform();
    if (loses === 'reply') await perform();
    await drill.cluster.primary.sql(END_SESSIONS);
    const [word] = String(args[0]).trim().split(/\s/);
    drill.note(
      `the session is ended before ${loses === 'reply' ? `the reply to ${word}` : word} arrives`,
    );
    // Whether the client reads the server's last message, or only sees the connection break.
    const code = loses === 'reply' ? '08006' : '57P01';
    throw new SqlError({ code, message: 'the connection was terminated', wasSent: true });
  });
  return () => count;
}

async function expectAllOrNothing(drill: Drill, key: number): Promise<void> {
  const values = [1, 2];
  const operations = values.map((value): ListOperation => ['append', key, value]);
  const outcome = outcomeOf(await drill.call<TransactionEnd>('transact', [operations]));
  const [row] = await drill.cluster.primary.sql<{ items: number[] }>(
    'SELECT items FROM lists WHERE key = $1',
    [key],
  );
  const items = row?.items ?? [];
  for (const value of values) expectAccurateOutcome(drill, { key, value, outcome }, items);
  drill.expect(items.length === 0 || items.join() === values.join(), {
    ruleId: 'not-serializable',
    rule: 'A transaction happens as a whole, or not at all (handout, The contract)',
    evidence: `one transaction appended 1 and 2 to list ${key}, which is now [${items.join(', ')}]`,
    lookAt: 'what becomes of the earlier statements when a session ends?',
  });
}
