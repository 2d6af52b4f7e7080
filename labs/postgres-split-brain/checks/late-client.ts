/**
 * A client that inserts a row on the old primary just after the runbook has read the accounts
 * there, and again before it stops that server. A fence that holds all along refuses both.
 */
import { type PgServer, type ScenarioContext, sleep } from 'faultlab';
import type { PgSession } from 'faultlab/postgres';
import type { StaleClient } from './stale-client.ts';

const FIRST_ID = 5001;
/** A fence may also make writes hang, by a lock or by a standby that does not exist. */
const WRITE_TIMEOUT_MS = 1000;
/** Enough for a changed setting to reach the sessions. */
const RELOAD_MS = 200;

export interface LateClient {
  /** The ids of all its inserts. An indeterminate one may or may not be salvaged. */
  readonly attempted: readonly number[];
  readonly acknowledged: readonly number[];
}

/** `staleClient` writes after each start, so that even a brief unfenced window is detected. */
export async function startLateClient(
  ctx: ScenarioContext,
  oldPrimary: PgServer,
  staleClient: StaleClient,
): Promise<LateClient> {
  const connect = async () => {
    const session = await oldPrimary.connect('late client').catch(() => undefined);
    ctx.atEnd(async () => void session?.close());
    return session;
  };
  // Some fences stop only new connections, and some only end the old ones.
  const pooled = await connect();
  const attempted: number[] = [];
  const acknowledged: number[] = [];
  async function tryInsert(): Promise<void> {
    const id = FIRST_ID + attempted.length;
    attempted.push(id);
    const isPooled = await insert(pooled, id);
    if (!isPooled && !(await insert(await connect(), id))) return;
    acknowledged.push(id);
    const connection = isPooled ? 'a connection from before the repair' : 'a new connection';
    ctx.note(`${oldPrimary.name} acknowledges the new row ${id}, on ${connection}`);
  }
  ctx.intercept(async ({ node, op, args }, perform) => {
    if (node !== oldPrimary.name) return perform();
    if (op === 'stop' && attempted.length > 0) {
      await sleep(RELOAD_MS);
      await tryInsert();
    }
    const result = await perform();
    if (op === 'start' || op === 'restart')
      await Promise.race([staleClient.write(), sleep(WRITE_TIMEOUT_MS)]);
    const isFenced = attempted.length > acknowledged.length;
    if (!isFenced && /\baccounts\b/i.test(String(args[0]))) await tryInsert();
    return result;
  });
  return { attempted, acknowledged };
}

async function insert(session: PgSession | undefined, id: number): Promise<boolean> {
  if (session === undefined) return false;
  const isAcknowledged = session
    .query(`SET lock_timeout = 100; INSERT INTO accounts VALUES (${id}, 500)`)
    .then(
      () => true,
      () => false,
    );
  return Promise.race([isAcknowledged, sleep(WRITE_TIMEOUT_MS).then(() => false)]);
}
