/**
 * A client that inserts a row on the old primary just after the runbook has read the accounts
 * there. A runbook that has fenced the old primary first never sees such a row.
 */
import { type Drill, type PgServer, sleep } from 'faultlab';
import type { PgSession } from 'faultlab/postgres';

const FIRST_ID = 5001;
/** A fence may also make writes hang, by a lock or by a standby that does not exist. */
const ANSWER_WITHIN_MS = 1000;

export interface LateClient {
  /** The ids of all its inserts. One without an answer may be saved, or not. */
  readonly attempted: readonly number[];
  readonly acknowledged: readonly number[];
}

export async function startLateClient(drill: Drill, old: PgServer): Promise<LateClient> {
  const connect = async () => {
    const session = await old.connect('late client').catch(() => undefined);
    drill.atEnd(async () => void session?.close());
    return session;
  };
  // Some fences stop only new connections, and some only end the old ones.
  const pooled = await connect();
  const attempted: number[] = [];
  const acknowledged: number[] = [];
  drill.intercept(async ({ node, args }, perform) => {
    const answer = await perform();
    const isFenced = attempted.length > acknowledged.length;
    if (isFenced || node !== old.name || !/\baccounts\b/i.test(String(args[0]))) return answer;
    const id = FIRST_ID + attempted.length;
    attempted.push(id);
    const isPooled = await insert(pooled, id);
    if (isPooled || (await insert(await connect(), id))) {
      acknowledged.push(id);
      const connection = isPooled ? 'a connection from before the repair' : 'a new connection';
      drill.note(`${old.name} acknowledges the new row ${id}, on ${connection}`);
    }
    return answer;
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
  return Promise.race([isAcknowledged, sleep(ANSWER_WITHIN_MS).then(() => false)]);
}
