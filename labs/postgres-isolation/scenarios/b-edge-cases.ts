/**
 * B4: cases that the workload of B1 to B3 does not cover: reading own writes, a deadlock, long
 * readers and the read-only anomaly.
 */

import { type ScenarioContext, type ServerScenario, sleep } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { expectAccurateOutcome, itemsOf } from '../checks/outcomes.ts';
import type { ListOperation, TransactionEnd } from '../contract.ts';

/**
 * After an append to any list but 6, a transaction blocks while the grader locks the table `gate`.
 */
const SCHEMA = `
  CREATE TABLE lists (key int PRIMARY KEY, items int[] NOT NULL);
  CREATE TABLE gate ();
  CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN LOCK TABLE gate IN ACCESS SHARE MODE; RETURN new; END $$;
  CREATE TRIGGER pass AFTER INSERT OR UPDATE ON lists
    FOR EACH ROW WHEN (new.key <> 6) EXECUTE FUNCTION pass();`;

const transact = (ctx: ScenarioContext, ...operations: ListOperation[]) =>
  ctx.call<TransactionEnd>('transact', [operations]);

async function expectReadsOwnWrites(ctx: ScenarioContext): Promise<void> {
  const value = ctx.seed;
  const expected: ListOperation[] = [
    ['r', 2, []],
    ['append', 2, value],
    ['r', 1, []],
    ['r', 2, [value]],
    ['append', 2, value],
    ['r', 2, [value, value]],
  ];
  const requested = expected.map(
    (operation): ListOperation => (operation[0] === 'r' ? ['r', operation[1], null] : operation),
  );
  const actual = JSON.stringify(await transact(ctx, ...requested));
  const evidence = `alone on an empty table, transact returned ${actual} instead of ${JSON.stringify(expected)}`;
  ctx.check(actual === JSON.stringify(expected), clauses.notAsAsked, evidence, {
    hint: 'does each operation take effect, in which order, and in which are they returned?',
  });
}

/**
 * Runs long read-only transactions back to back, concurrently with twelve appends.
 */
async function expectOneSnapshot(ctx: ScenarioContext): Promise<void> {
  ctx.note('one client appends to list 3, and another reads it 100 times in each transaction');
  const reads = Array.from({ length: 100 }, (): ListOperation => ['r', 3, null]);
  let value = 0;
  const writer = async () => {
    for (; value < 12; value++) {
      await sleep(3 * value);
      await transact(ctx, ['append', 3, value]);
    }
  };
  const reader = async () => {
    while (value < 12) {
      const result = await transact(ctx, ...reads);
      if (!Array.isArray(result)) continue;
      const [first, other] = new Set(result.map((read) => JSON.stringify(read?.[2])));
      const evidence = `one transaction, which only read, saw list 3 as ${first} and then as ${other}`;
      ctx.check(other === undefined, clauses.twoStates, evidence);
    }
  };
  await Promise.all([writer(), reader()]);
}

/** Locks the table `gate`. Closing the returned session releases the lock. */
async function lockGate({ cluster }: ScenarioContext) {
  const gate = await cluster.primary.connect('gate');
  await gate.query('BEGIN; LOCK TABLE gate');
  return gate;
}

/**
 * Waits until `count` transactions are blocked, but for at most 3 s: a client that runs one
 * transaction at a time never has two blocked.
 */
async function waitForBlocked({ cluster }: ScenarioContext, count: number): Promise<void> {
  for (let polls = 0; polls < 60; polls++) {
    if ((await cluster.primary.sql('SELECT FROM pg_locks WHERE NOT granted')).length >= count)
      return;
    await sleep(50);
  }
}

/**
 * The read-only anomaly (Fekete et al. 2004). PostgreSQL sees it only if all three are
 * SERIALIZABLE, and commit.
 */
async function expectNoReadOnlyAnomaly(ctx: ScenarioContext): Promise<void> {
  const gate = await lockGate(ctx);
  // Blocking at another list delays the append to list 7 until the reader has ended.
  const delay: ListOperation[] = ctx.seed % 2 === 1 ? [['append', 8, 1]] : [];
  const slow = transact(ctx, ['r', 6, null], ...delay, ['append', 7, 1]);
  const reader = waitForBlocked(ctx, 1)
    .then(() => transact(ctx, ['append', 6, 2]))
    .then(() => transact(ctx, ['r', 6, null], ['r', 7, null]));
  // A client that takes locks makes the other two wait for the first.
  const opened = Promise.race([reader, sleep(3000)]).finally(() => gate.close());
  const [first, third] = await Promise.all([slow, reader, opened]);
  const hasRead = (result: TransactionEnd, step: number, items: string) =>
    typeof result !== 'string' && JSON.stringify(result[step]?.[2]) === items;
  ctx.check(
    !(hasRead(first, 0, '[]') && hasRead(third, 0, '[2]') && hasRead(third, 1, '[]')),
    clauses.notSerializable,
    'T1 saw list 6 empty and appended to list 7, so it precedes T2, which appended to list 6; T3 saw the append of T2, but not that of T1',
    {
      hint: 'at which level does a transaction run that only reads, or only appends, and does it commit?',
    },
  );
}

/** Unlike those of B1 to B3, these transactions end with a read of what they have written. */
async function expectNoWriteSkew(ctx: ScenarioContext): Promise<void> {
  const gate = await lockGate(ctx);
  const [one, other] = await Promise.all([
    transact(ctx, ['r', 9, null], ['append', 10, 1], ['r', 10, null]),
    transact(ctx, ['r', 10, null], ['append', 9, 2], ['r', 9, null]),
    waitForBlocked(ctx, 2).then(() => gate.close()),
  ]);
  const hasMissedOther = (result: TransactionEnd) =>
    Array.isArray(result) && JSON.stringify(result[0]?.[2]) === '[]';
  ctx.check(
    !(hasMissedOther(one) && hasMissedOther(other)),
    clauses.notSerializable,
    `each of two transactions missed the append of the other: ${JSON.stringify(one)} and ${JSON.stringify(other)}`,
    { hint: 'what protects a list that a transaction appends to, and then reads?' },
  );
}

async function expectSurvivesDeadlock(ctx: ScenarioContext): Promise<void> {
  const gate = await lockGate(ctx);
  const [one, other] = await Promise.all([
    transact(ctx, ['append', 4, 1], ['append', 5, 2]),
    transact(ctx, ['append', 5, 3], ['append', 4, 4]),
    waitForBlocked(ctx, 2).then(() => gate.close()),
  ]);
  ctx.check(
    Array.isArray(one) && Array.isArray(other),
    clauses.deadlockIsFinal,
    `one appended to lists 4 and 5, the other to 5 and 4; they ended as ${JSON.stringify(one)} and ${JSON.stringify(other)}`,
  );
  const [list4, list5] = [await itemsOf(ctx, 4), await itemsOf(ctx, 5)];
  for (const value of [1, 4]) expectAccurateOutcome(ctx, { key: 4, value, outcome: 'ok' }, list4);
  for (const value of [2, 3]) expectAccurateOutcome(ctx, { key: 5, value, outcome: 'ok' }, list5);
  ctx.check(
    (list4[0] === 1) === (list5[0] === 2),
    clauses.notSerializable,
    `one appended 1 and 2, the other 3 and 4, and each came first in one list: [${list4.join(', ')}] and [${list5.join(', ')}]`,
    { hint: 'do the appends to different lists commit together?' },
  );
}

const edgeCases: ServerScenario = {
  id: 'B4',
  title: 'a transaction sees its own appends and one state of the rest, and outlives a deadlock',
  points: 10,
  nodes: 1,
  cluster: { sqlOnly: true },
  hint: 'what does your code assume about the operations of a transaction?',
  async run(ctx) {
    await ctx.cluster.primary.sql(SCHEMA);
    await expectReadsOwnWrites(ctx);
    await expectSurvivesDeadlock(ctx);
    await expectOneSnapshot(ctx);
    await expectNoReadOnlyAnomaly(ctx);
    await expectNoWriteSkew(ctx);
  },
};

export default [edgeCases];
