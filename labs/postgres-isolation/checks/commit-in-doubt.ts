/** B2: the connection breaks during a commit, which the server finishes only afterwards. */
import { type ScenarioContext, SqlError, sleep } from 'faultlab';
import type { TransactionEnd } from '../contract.ts';
import {
  expectAccurateOutcome,
  itemsOf,
  opensSession,
  outcomeOf,
  terminateOnConnect,
} from './outcomes.ts';

/** Greater than any other key of the scenario. */
const FIRST_KEY = 2000;
/**
 * How long a commit stays in progress after the client's next request, so that the client cannot
 * simply sleep until it ends. The reply is not awaited, because the request may block until then.
 */
const IN_DOUBT_MS = 500;
/** In one case the commit also outlasts most clients' timeouts, counted from the break. */
const LONG_IN_DOUBT_MS = 12_000;
const SLEEP_PATTERN = /^\s*SELECT\s+pg_sleep\w*\([^()]*\)[\s;]*$/i;

/**
 * A commit that creates a list with a key of at least `FIRST_KEY` blocks while the grader locks the
 * table `gate`.
 */
export const COMMIT_GATE_SCHEMA = `
  CREATE TABLE gate ();
  CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN LOCK TABLE gate IN ACCESS SHARE MODE; RETURN new; END $$;
  CREATE CONSTRAINT TRIGGER pass AFTER INSERT ON lists INITIALLY DEFERRED
    FOR EACH ROW WHEN (new.key >= ${FIRST_KEY}) EXECUTE FUNCTION pass();`;

const FROM_GATE_WAITERS_SQL = "FROM pg_locks WHERE relation = 'gate'::regclass AND NOT granted";

const CASES = [
  { key: FIRST_KEY, commits: true, terminatesNextSession: false },
  { key: FIRST_KEY + 1, commits: false, terminatesNextSession: false },
  // The client may use its next session to query the outcome of the commit.
  { key: FIRST_KEY + 2, commits: true, terminatesNextSession: true },
];

export async function expectAccurateWhileInDoubt(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  const gate = await primary.connect('gate');
  ctx.atEnd(() => gate.close());
  for (const { key, commits, terminatesNextSession } of CASES) {
    await gate.query('BEGIN; LOCK TABLE gate');
    const breakConnection = interceptConnection(ctx, terminatesNextSession);
    let hasReturned = false;
    const call = ctx.call<TransactionEnd>('transact', [[['append', key, 1]]]).finally(() => {
      hasReturned = true;
    });
    const interruptCommit = async () => {
      while ((await gate.query(`SELECT ${FROM_GATE_WAITERS_SQL}`)).rowCount === 0) {
        if (hasReturned) return;
        await sleep(10);
      }
      const nextRequest = breakConnection();
      const isLong = key === FIRST_KEY && ctx.seed % 3 === 0;
      const inDoubt = Promise.all([
        nextRequest.then(() => sleep(IN_DOUBT_MS)),
        sleep(isLong ? LONG_IN_DOUBT_MS : 0),
      ]);
      await Promise.race([call, inDoubt]);
      if (!commits) await gate.query(`SELECT pg_cancel_backend(pid) ${FROM_GATE_WAITERS_SQL}`);
      ctx.note(`that commit ${commits ? 'goes on' : 'fails'}`);
    };
    const [result] = await Promise.all([call, interruptCommit().then(() => gate.query('COMMIT'))]);
    ctx.intercept(undefined);
    // This lock is granted only once the interrupted transaction has ended.
    await gate.query('BEGIN; LOCK TABLE gate; COMMIT');
    expectAccurateOutcome(
      ctx,
      { key, value: 1, outcome: outcomeOf(result) },
      await itemsOf(ctx, key),
    );
  }
}

/**
 * Returns a function that fails the requests in flight, without telling the server. Its promise
 * resolves at the next request that may observe the commit or wait for it.
 */
function interceptConnection(
  ctx: ScenarioContext,
  terminatesNextSession: boolean,
): () => Promise<void> {
  const rejecters: ((error: SqlError) => void)[] = [];
  let shouldEnd = false;
  let onRequest: (() => void) | undefined;
  ctx.intercept(async ({ op, args }, perform) => {
    if (op === 'close') return perform();
    if (shouldEnd && opensSession(op)) {
      shouldEnd = false;
      return terminateOnConnect(ctx);
    }
    // A sleep in a session counts as a request, because it may be queued behind the commit.
    const isSleep = op === 'sql' && SLEEP_PATTERN.test(String(args[0]));
    if (op !== 'connect' && !isSleep) onRequest?.();
    return Promise.race([perform(), new Promise((_, reject) => rejecters.push(reject))]);
  });
  return () => {
    ctx.note('the connection breaks while a commit is in progress');
    shouldEnd = terminatesNextSession;
    const error = new SqlError({ code: '08006', message: 'the connection is lost', wasSent: true });
    for (const reject of rejecters) reject(error);
    return new Promise((resolve) => {
      onRequest = resolve;
    });
  };
}
