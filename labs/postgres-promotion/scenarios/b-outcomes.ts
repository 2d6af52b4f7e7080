/** Part B: the client must report each write correctly as `ok`, `fail` or `unknown`. */
import { type ScenarioContext, type ServerScenario, SqlError, sleep } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { clauses } from '../checks/clauses.ts';
import type { Outcome } from '../contract.ts';

const WRITE_TIMEOUT_MS = 3000;
/** Extra time, for a busy machine. */
const SLACK_MS = 2000;

interface WriteResult {
  readonly id: number;
  readonly outcome: Outcome;
  readonly elapsedMs: number;
}

const bodyOf = (id: number) => `O'Brien's payment ${id}`;

/** Calls the submission's `write`, and checks its time limit. */
async function write(ctx: ScenarioContext, node: string, id: number): Promise<WriteResult> {
  const startMs = performance.now();
  const outcome = await ctx.call<Outcome>('write', [node, id, bodyOf(id)]);
  const elapsedMs = performance.now() - startMs;
  ctx.check(
    elapsedMs < WRITE_TIMEOUT_MS + SLACK_MS,
    clauses.slowWrite,
    `write of ${id} to ${node} took ${(elapsedMs / 1000).toFixed(1)} s`,
    { hint: 'who ends the wait when the server does not?' },
  );
  ctx.check(
    ['ok', 'fail', 'unknown'].includes(outcome),
    clauses.noOutcome,
    `write of ${id} to ${node} returned ${JSON.stringify(outcome)}`,
  );
  return { id, outcome, elapsedMs };
}

/** Compares the reported outcomes with the rows on a node. */
async function expectAccurateOutcomes(
  ctx: ScenarioContext,
  node: string,
  results: readonly WriteResult[],
): Promise<void> {
  const rows = await ctx
    .node(node)
    .sql<{ id: number; body: string }>('SELECT id, body FROM payments');
  const storedIds = new Set(rows.map(({ id }) => id));
  const lost = results.find(({ id, outcome }) => outcome === 'ok' && !storedIds.has(id));
  ctx.check(
    lost === undefined,
    clauses.okLost,
    `payment ${lost?.id} was said to be ok, and ${node} does not have it`,
  );
  for (const { id, body } of rows) {
    if (!results.some((result) => result.id === id && result.outcome === 'ok')) continue;
    ctx.check(
      body === bodyOf(id),
      clauses.wrongOutcome,
      `payment ${id} was said to be ok, and ${node} has the body ${JSON.stringify(body)}, not ${JSON.stringify(bodyOf(id))}`,
      { hint: 'how does the body get into your statement?' },
    );
  }
  const unexpected = results.find(({ id, outcome }) => outcome === 'fail' && storedIds.has(id));
  ctx.check(
    unexpected === undefined,
    clauses.failThere,
    `payment ${unexpected?.id} was said to have failed, and ${node} has it`,
  );
}

/** A write that takes longer may have hit the client's own time limit, on a busy machine. */
const FAST_WRITE_MS_MAX = 1000;
const RETRIES_MAX = 2;

/** Checks the outcome of a write that the server answers at once. One that timed out is retried. */
async function expectOutcome(
  ctx: ScenarioContext,
  { node = 'n1', id }: { node?: string; id: number },
  expected: Outcome,
  situation: string,
): Promise<WriteResult> {
  const mayHaveTimedOut = ({ outcome, elapsedMs }: WriteResult) =>
    outcome !== expected && outcome !== 'ok' && elapsedMs > FAST_WRITE_MS_MAX;
  let result = await write(ctx, node, id);
  for (let retry = 1; retry <= RETRIES_MAX && mayHaveTimedOut(result); retry++) {
    // If the write is expected to succeed, the timed-out attempt may have inserted its id already.
    result = await write(ctx, node, expected === 'ok' ? id + 100 * retry : id);
  }
  const evidence = `${situation}: payment ${result.id} was said to be ${result.outcome}, not ${expected}`;
  ctx.check(result.outcome === expected, clauses.wrongOutcome, evidence, {
    hint: 'what does each class of SQLSTATE say about the transaction?',
  });
  return result;
}

const SCHEMA = 'CREATE TABLE payments (id bigint PRIMARY KEY, body text NOT NULL)';

/** An administrator who sees a write hang does nothing, cancels it, or ends its session. */
const ADMIN_FUNCTIONS = [undefined, 'pg_cancel_backend', 'pg_terminate_backend'];

/** Calls `write` while no standby confirms, and applies the function to each commit that waits. */
async function writeUnconfirmed(
  ctx: ScenarioContext,
  id: number,
  adminFunction?: string,
): Promise<WriteResult> {
  const { primary } = ctx.cluster;
  if (adminFunction === undefined) return write(ctx, primary.name, id);
  ctx.note(`an administrator calls ${adminFunction} when payment ${id} hangs`);
  let isStopped = false;
  const interruptCommits = async () => {
    while (!isStopped) {
      await primary.sql(
        `SELECT ${adminFunction}(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`,
      );
      await sleep(50);
    }
  };
  const writing = write(ctx, primary.name, id).finally(() => {
    isStopped = true;
  });
  const [result] = await Promise.all([writing, interruptCommits()]);
  return result;
}

/** The INSERT of these payments is slow. Each is one attempt to meet the time limit. */
const SLOW_IDS = [31, 32, 33];
const SLOW_INSERT_SECONDS = 1.8;

/**
 * Checks the time limit of a write that waits twice: in its INSERT, and for the standby. `SLACK_MS`
 * would hide the second wait, so a busy machine gets further attempts instead.
 */
async function expectOneDeadline(ctx: ScenarioContext): Promise<void> {
  let fastestMs = Number.POSITIVE_INFINITY;
  for (const id of SLOW_IDS) {
    const { elapsedMs } = await write(ctx, 'n1', id);
    fastestMs = Math.min(fastestMs, elapsedMs);
    if (fastestMs < WRITE_TIMEOUT_MS + SLACK_MS / 4) return;
  }
  const evidence = `the INSERT took ${SLOW_INSERT_SECONDS} s, and then no standby confirmed the commit: the fastest of ${SLOW_IDS.length} such writes took ${(fastestMs / 1000).toFixed(1)} s`;
  ctx.check(false, clauses.slowWrite, evidence, {
    hint: 'does your time limit cover the whole write, or each of its steps?',
  });
}

async function createSlowTrigger({ cluster: { primary } }: ScenarioContext): Promise<void> {
  await primary.sql(`CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql
    AS $$ BEGIN PERFORM pg_sleep(${SLOW_INSERT_SECONDS}); RETURN NEW; END $$`);
  await primary.sql(`CREATE TRIGGER delay BEFORE INSERT ON payments
    FOR EACH ROW WHEN (NEW.id IN (${SLOW_IDS})) EXECUTE FUNCTION delay()`);
}

const localOnly: ServerScenario = {
  id: 'B1',
  title: 'a commit that is on one node only is not called ok',
  points: 20,
  nodes: 2,
  cluster: { settings: { synchronous_standby_names: 'n2' } },
  hint: 'what else does the server say when a wait for a standby is cancelled?',
  async run(ctx) {
    const { primary, links } = ctx.cluster;
    const standby = ctx.node('n2');
    await primary.sql(SCHEMA);
    await createSlowTrigger(ctx);
    const results: WriteResult[] = [];
    for (let id = 1; id <= 5; id++)
      results.push(await expectOutcome(ctx, { id }, 'ok', 'all is well'));
    links.cut('n1', 'n2');
    ctx.note('the link to the synchronous standby is cut');
    const partitionedResults: WriteResult[] = [];
    for (const i of ADMIN_FUNCTIONS.keys()) {
      const adminFunction = ADMIN_FUNCTIONS[(ctx.seed + i) % ADMIN_FUNCTIONS.length];
      partitionedResults.push(await writeUnconfirmed(ctx, 11 + i, adminFunction));
    }
    if (ctx.seed % 3 === 0) await expectOneDeadline(ctx);
    // Release the commits that still wait, so that everything done on this node becomes visible.
    await primary.configure({ synchronous_standby_names: '' });
    await ctx.assume('no commit to wait any more', async () => {
      const waiting = await primary.sql(
        "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'",
      );
      return waiting.length === 0;
    });
    await expectAccurateOutcomes(ctx, 'n1', [...results, ...partitionedResults]);
    await primary.crash();
    await standby.sql('SELECT pg_promote()');
    ctx.note('n1 is gone; n2 is promoted');
    await expectAccurateOutcomes(ctx, 'n2', [...results, ...partitionedResults]);
  },
};

/** Time for an abandoned attempt to get its connection after all, and to send its INSERT. */
const LATE_WRITE_MS = 1500;

/** Calls `write` while the server neither takes nor refuses a connection. */
async function writeWhilePaused(ctx: ScenarioContext, id: number): Promise<WriteResult> {
  const { primary } = ctx.cluster;
  await primary.pause();
  ctx.note(`${primary.name} hangs during payment ${id}, and does not answer new connections`);
  const result = await write(ctx, primary.name, id).finally(() => primary.resume());
  if (result.outcome === 'fail') await sleep(LATE_WRITE_MS);
  return result;
}

/** Calls `write` while the table is locked, and then lets an abandoned INSERT finish. */
async function writeWhileLocked(ctx: ScenarioContext, id: number): Promise<WriteResult> {
  const { primary } = ctx.cluster;
  const lock = await primary.connect('administrator');
  await lock.query('BEGIN; LOCK TABLE payments');
  ctx.note(`payments is locked during payment ${id}`);
  const writing = write(ctx, primary.name, id);
  // A client without a time limit returns only when the lock is free.
  const [result] = await Promise.all([
    writing,
    Promise.race([writing, sleep(WRITE_TIMEOUT_MS + 2 * SLACK_MS)]).finally(() =>
      lock.query('COMMIT'),
    ),
  ]);
  // This queues behind the INSERT. It times out if the client has left its transaction open.
  await lock.query("BEGIN; SET LOCAL lock_timeout = '2s'; LOCK TABLE payments").catch(() => {});
  await lock.close();
  return result;
}

/**
 * The session ends between a commit and its answer. This is simulated, as a real signal cannot be
 * timed so precisely.
 */
async function terminateAfterCommit(ctx: ScenarioContext, id: number) {
  ctx.intercept(async ({ op }, perform) => {
    const result = await perform();
    if (op !== 'sql' && op !== 'query') return result;
    const rows = await ctx.cluster.primary.sql('SELECT FROM payments WHERE id = $1', [id]);
    if (rows.length === 0) return result;
    ctx.intercept(undefined);
    ctx.note(`payment ${id} is committed, and its session is ended before the answer (57P01)`);
    const message = 'terminating connection due to administrator command';
    throw new SqlError({ code: '57P01', message, wasSent: true });
  });
  return write(ctx, 'n1', id).finally(() => ctx.intercept(undefined));
}

/** Refusals that a client with an explicit transaction gets only from its COMMIT. */
const REFUSALS_AT_COMMIT = [
  { id: 21, code: '23503', cause: 'a deferred constraint' },
  { id: 22, code: '40001', cause: 'a serialization failure' },
  { id: 23, code: 'P0001', cause: 'a trigger' },
];

async function expectRefusedCommitsFail(ctx: ScenarioContext): Promise<void> {
  for (const { id, code, cause } of REFUSALS_AT_COMMIT) {
    await expectOutcome(ctx, { id }, 'fail', `${cause} ends the commit (${code})`);
  }
}

async function createRefusingTriggers({ cluster: { primary } }: ScenarioContext): Promise<void> {
  await primary.sql(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
    AS $$ BEGIN RAISE 'the payment is refused' USING ERRCODE = TG_ARGV[0]; END $$`);
  for (const { id, code } of REFUSALS_AT_COMMIT) {
    await primary.sql(`CREATE CONSTRAINT TRIGGER refuse_${id} AFTER INSERT ON payments
      INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.id = ${id}) EXECUTE FUNCTION refuse('${code}')`);
  }
}

/** A client that leaks the session of each refused write uses up `max_connections`. */
async function expectNoSessionLeak(ctx: ScenarioContext, refusedId: number): Promise<void> {
  const { primary } = ctx.cluster;
  const [limit] = await primary.sql('SHOW max_connections');
  const count = Number(limit?.max_connections);
  ctx.note(`payment ${refusedId} is refused ${count} times`);
  for (let i = 0; i < count; i++) await write(ctx, primary.name, refusedId);
  const acceptsConnection = () =>
    primary.connect('another client').then(
      (session) => session.close().then(() => true),
      () => false,
    );
  await ctx.eventually(
    acceptsConnection,
    clauses.serversAnswer,
    () => `after ${count} refused writes, ${primary.name} takes no new connection`,
    { hint: 'who closes the session of a write that is refused?' },
  );
}

const definiteFailures: ServerScenario = {
  id: 'B2',
  title: 'what has certainly failed is called failed, and what may have happened is not',
  points: 15,
  nodes: 2,
  hint: 'what does each class of SQLSTATE say about the transaction?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const standby = ctx.node('n2');
    await expectOutcome(ctx, { id: 5 }, 'fail', 'there is no table yet (42P01)');
    await primary.sql(SCHEMA);
    await createRefusingTriggers(ctx);
    await primary.sql("INSERT INTO payments VALUES (7, 'somebody else''s')");
    const ok = await expectOutcome(ctx, { id: 1 }, 'ok', 'all is well');
    await expectOutcome(ctx, { id: 7 }, 'fail', 'the number is taken (23505)');
    await expectRefusedCommitsFail(ctx);
    await ctx.assume('the table to be on n2', async () => {
      const [row] = await standby.sql("SELECT to_regclass('payments') IS NOT NULL AS has_table");
      return row?.has_table;
    });
    await expectOutcome(ctx, { node: 'n2', id: 2 }, 'fail', 'n2 is read-only (25006)');
    // The session is ended by an administrator while the statement waits for a lock.
    const lock = await primary.connect('administrator');
    await lock.query('BEGIN; LOCK TABLE payments');
    const pendingWrite = write(ctx, 'n1', 3);
    const terminateBlockedSession = async () => {
      const rows = await primary.sql(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event_type = 'Lock'",
      );
      return rows.length > 0;
    };
    await ctx.eventually(
      terminateBlockedSession,
      clauses.neverSent,
      () => 'payments is locked on n1, and no session there waits to write to it',
    );
    await lock.query('COMMIT');
    await lock.close();
    // Even `ok` can be true, after a retry. The outcome is compared with the table below.
    const terminated = await pendingWrite;
    const committed = await terminateAfterCommit(ctx, 10);
    const blocked = await writeWhileLocked(ctx, 8);
    const unanswered = await writeWhilePaused(ctx, 9);
    await expectAccurateOutcomes(ctx, 'n1', [ok, terminated, blocked, unanswered, committed]);
    // The server refuses payment 7 at its INSERT, and 21 at its COMMIT.
    const refusedId = pickBySeed(ctx, [7, 21, undefined]);
    if (refusedId !== undefined) await expectNoSessionLeak(ctx, refusedId);
    await primary.crash();
    ctx.note('n1 is gone');
    await expectOutcome(ctx, { id: 4 }, 'fail', 'nobody listens on n1');
  },
};

export default [localOnly, definiteFailures];
