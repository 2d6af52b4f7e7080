/** Part B: transactions under load, judged by their history. */

import {
  type History,
  type ScenarioContext,
  type ServerScenario,
  sleep,
  verifyHistory,
} from 'faultlab';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
import { clauses } from '../checks/clauses.ts';
import { COMMIT_GATE_SCHEMA, expectAccurateWhileInDoubt } from '../checks/commit-in-doubt.ts';
import {
  expectAccurateOutcome,
  expectAtomicAtEachStep,
  expectSurvivesTerminationAfterConflict,
  outcomeOf,
} from '../checks/outcomes.ts';
import type { ListOperation, TransactionEnd } from '../contract.ts';

type Transaction = readonly ListOperation[];
type RecordedTransaction = History<Transaction, Transaction>[number];

/** A trigger delays each write, so that transactions overlap. */
const SCHEMA = `
  CREATE TABLE lists (key int PRIMARY KEY, items int[] NOT NULL);
  CREATE FUNCTION delay_write() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN PERFORM pg_sleep(0.004); RETURN new; END $$;
  CREATE TRIGGER delay_write BEFORE INSERT OR UPDATE ON lists FOR EACH ROW EXECUTE FUNCTION delay_write();`;

interface WorkloadOptions {
  readonly clients: number;
  readonly rounds: number;
  readonly keys: number;
}

type TransactionRunner = (operations: Transaction) => Promise<TransactionEnd>;

/**
 * Records the history of clients that read two lists and append to one of them, so that each may
 * miss what another writes.
 */
async function recordHistory(
  ctx: ScenarioContext,
  load: WorkloadOptions,
  perform: TransactionRunner,
): Promise<RecordedTransaction[]> {
  const history = new HistoryRecorder<Invocation & { input: Transaction }, Transaction>(ctx);
  let next = 1;
  const client = async (name: string, number: number) => {
    let clientName = name;
    for (let round = 0; round < load.rounds; round++) {
      const from = (number + round) % load.keys;
      const to = (from + 1 + (round % (load.keys - 1))) % load.keys;
      const input: Transaction = [
        ['r', from, null],
        ['r', to, null],
        ['append', to, next++],
      ];
      const call = { client: clientName, input, callAt: ctx.nowMs };
      history.invoke(call);
      const result = await perform(input);
      const outcome = outcomeOf(result);
      if (outcome === 'unknown') history.completeIndeterminate(call);
      else history.complete(call, typeof result === 'string' ? undefined : result, outcome);
      await sleep(2);
      // After an indeterminate operation, which may still take effect, the client continues under a
      // new name.
      if (outcome === 'unknown') clientName = `${name}-${round}`;
    }
  };
  const names = Array.from({ length: load.clients }, (_, i) => `c${i + 1}`);
  await Promise.all(names.map(client));
  // A last read of every list sees everything that was committed.
  const rows = await ctx.cluster.primary.sql<{ key: number; items: number[] }>(
    'SELECT * FROM lists',
  );
  const last: Transaction = rows.map(({ key, items }) => ['r', key, items] as const);
  history.complete({ client: 'end', input: last, callAt: ctx.nowMs }, last);
  return history.operationsByInvocation;
}

/**
 * Performs transactions at a given level without retries, to show that this load does cause
 * anomalies.
 */
const runnerAtLevel =
  (ctx: ScenarioContext, level: string): TransactionRunner =>
  async (operations) => {
    const session = await ctx.cluster.primary.connect('careless');
    try {
      await session.query(`BEGIN ISOLATION LEVEL ${level}`);
      const output: ListOperation[] = [];
      for (const operation of operations) {
        if (operation[0] === 'append') {
          await session.query(
            'INSERT INTO lists VALUES ($1, ARRAY[$2::int]) ON CONFLICT (key) DO UPDATE SET items = lists.items || excluded.items',
            [operation[1], operation[2]],
          );
          output.push(operation);
        } else {
          const { rows } = await session.query('SELECT items FROM lists WHERE key = $1', [
            operation[1],
          ]);
          output.push(['r', operation[1], rows[0]?.items ?? []]);
        }
      }
      await session.query('COMMIT');
      return output;
    } catch {
      return 'aborted';
    } finally {
      await session.close();
    }
  };

function checkHistory(ctx: ScenarioContext, history: readonly RecordedTransaction[]) {
  try {
    return verifyHistory(history as never, {
      model: 'list-append',
      consistency: 'serializable',
      width: 78,
      whole: true,
    });
  } catch (error) {
    return ctx.violate(clauses.malformed, (error as Error).message, {
      hint: 'which operations does transact return, and in which order?',
    });
  }
}

/**
 * Checks that the reported outcomes are true. The checker would find these errors too, but would
 * report them as isolation anomalies.
 */
function expectAccurateOutcomes(
  ctx: ScenarioContext,
  history: readonly RecordedTransaction[],
): void {
  const finalItems = history.at(-1)?.output?.flatMap(([, , items]) => items) ?? [];
  for (const { input, outcome } of history) {
    for (const [f, key, value] of input) {
      if (f === 'append') expectAccurateOutcome(ctx, { key, value, outcome }, finalItems);
    }
  }
}

async function expectSerializable(
  ctx: ScenarioContext,
  history: readonly RecordedTransaction[],
): Promise<void> {
  expectAccurateOutcomes(ctx, history);
  const { verdict, summary, lines: diagram } = checkHistory(ctx, history);
  ctx.check(verdict !== 'violated', clauses.notSerializable, summary, {
    diagram,
    hint: 'at which level did these transactions run, and what was read again when one was tried again?',
  });
  await ctx.assume('a verdict of the checker', async () => verdict !== 'undecided', {
    withinMs: 0,
    seen: () => summary,
  });
}

/** A transaction without the results of its reads. */
const withoutReadResults = (operations: Transaction) =>
  JSON.stringify(
    operations.map((operation) => (operation?.[0] === 'r' ? operation[1] : operation)),
  );

const submissionRunner =
  (ctx: ScenarioContext): TransactionRunner =>
  async (operations) => {
    const result = await ctx.call<TransactionEnd>('transact', [operations]);
    const isValid = Array.isArray(result) || result === 'aborted' || result === 'unknown';
    ctx.check(isValid, clauses.malformed, `transact returned ${JSON.stringify(result)}`, {
      hint: 'what has become of the transaction?',
    });
    ctx.check(
      typeof result === 'string' || withoutReadResults(result) === withoutReadResults(operations),
      clauses.notAsAsked,
      `for ${JSON.stringify(operations)} transact returned ${JSON.stringify(result)}`,
      { hint: 'which operations does transact return, also after an attempt that has failed?' },
    );
    return result;
  };

function expectCommitted(
  ctx: ScenarioContext,
  history: readonly RecordedTransaction[],
  minFraction: number,
): void {
  const total = history.length - 1;
  const ok = history.filter(({ outcome }) => outcome === 'ok').length - 1;
  ctx.reportMetric(`${ok} of ${total} transactions committed`);
  const evidence = `${ok} of ${total} transactions have committed; at least ${minFraction * 100} of 100 must`;
  ctx.check(ok >= minFraction * total, clauses.givesUp, evidence);
}

const serializable: ServerScenario = {
  id: 'B1',
  title: 'under a load that breaks REPEATABLE READ, the history is serializable',
  points: 25,
  nodes: 1,
  cluster: { sqlOnly: true },
  hint: 'at which level must these transactions run?',
  async run(ctx) {
    await ctx.cluster.primary.sql(SCHEMA);
    const load = { clients: 6, rounds: 14, keys: 4 };
    const repeatableReadHistory = await recordHistory(
      ctx,
      load,
      runnerAtLevel(ctx, 'REPEATABLE READ'),
    );
    const { evidence } = checkHistory(ctx, repeatableReadHistory);
    const anomalies = evidence.type === 'isolation' ? evidence.result.anomalies : [];
    await ctx.assume('the load to break REPEATABLE READ', async () => anomalies.length > 0);
    ctx.note(`the same load at REPEATABLE READ: ${anomalies[0]?.name}`);
    await ctx.cluster.primary.sql('TRUNCATE lists');
    const history = await recordHistory(ctx, load, submissionRunner(ctx));
    await expectSerializable(ctx, history);
    expectCommitted(ctx, history, 0.9);
  },
};

/** The maximum number of sessions terminated during the 80 transactions. */
const TERMINATIONS_MAX = 10;

const atMostOnce: ServerScenario = {
  id: 'B2',
  title: 'while sessions are ended by an administrator, nothing happens twice',
  points: 20,
  nodes: 2,
  cluster: { settings: { synchronous_standby_names: 'n2' } },
  hint: 'after which errors may a transaction be tried again?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    await primary.sql(SCHEMA + COMMIT_GATE_SCHEMA);
    // Delay the standby's confirmation to widen the window between local commit and reply.
    ctx.cluster.links.shape('n2', 'n1', { delayMs: 20 });
    let isStopped = false;
    let terminatedCount = 0;
    const administrator = (async () => {
      while (!isStopped && terminatedCount < TERMINATIONS_MAX) {
        await sleep(60);
        const rows = await primary.sql(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep' LIMIT 1",
        );
        terminatedCount += rows.length;
      }
    })();
    ctx.atEnd(async () => {
      isStopped = true;
      await administrator.catch(() => {});
    });
    const history = await recordHistory(
      ctx,
      { clients: 8, rounds: 10, keys: 4 },
      submissionRunner(ctx),
    );
    isStopped = true;
    await administrator;
    expectCommitted(ctx, history, 0.7);
    await ctx.assume('sessions to be ended', async () => terminatedCount > 3, { withinMs: 0 });
    ctx.note(`an administrator has ended ${terminatedCount} sessions`);
    await expectSerializable(ctx, history);
    // While commits are slow, appends to one list overlap.
    await expectSurvivesTerminationAfterConflict(ctx);
    ctx.cluster.links.heal();
    await expectAccurateWhileInDoubt(ctx);
    await expectAtomicAtEachStep(ctx);
  },
};

const contention: ServerScenario = {
  id: 'B3',
  title: 'with eight clients on two lists, every transaction commits in the end',
  points: 15,
  nodes: 1,
  cluster: { sqlOnly: true },
  hint: 'what should clients do when they collide again and again?',
  async run(ctx) {
    await ctx.cluster.primary.sql(SCHEMA);
    const history = await recordHistory(
      ctx,
      { clients: 8, rounds: 5, keys: 2 },
      submissionRunner(ctx),
    );
    await expectSerializable(ctx, history);
    expectCommitted(ctx, history, 1);
  },
};

export default [serializable, atMostOnce, contention];
