/**
 * A client that inserts a row on the old primary just after the runbook has read the accounts
 * there. A runbook that has fenced the old primary first never sees such a row.
 */
import { type Drill, type PgServer, sleep } from 'faultlab';

const FIRST_ID = 5001;
/** A fence may also make writes hang, by a lock or by a standby that does not exist. */
const ANSWER_WITHIN_MS = 1000;

export interface LateClient {
  /** The ids of all its inserts. One without an answer may be saved, or not. */
  readonly attempted: readonly number[];
  readonly acknowledged: readonly number[];
}

export function startLateClient(drill: Drill, old: PgServer): LateClient {
  const attempted: number[] = [];
  const acknowledged: number[] = [];
  drill.intercept(async ({ node, args }, perform) => {
    const answer = await perform();
    const isFenced = attempted.length > acknowledged.length;
    if (isFenced || node !== old.name || !/\baccounts\b/i.test(String(args[0]))) return answer;
    const id = FIRST_ID + attempted.length;
    attempted.push(id);
    if (await insert(old, id)) {
      acknowledged.push(id);
      drill.note(`${old.name} acknowledges the new row ${id} of a client`);
    }
    return answer;
  });
  return { attempted, acknowledged };
}

/** Uses a new connection, because some fences hold only for those. */
async function insert(node: PgServer, id: number): Promise<boolean> {
  const session = await node.connect('late client').catch(() => undefined);
  if (session === undefined) return false;
  const isAcknowledged = session
    .query(`SET lock_timeout = 100; INSERT INTO accounts VALUES (${id}, 500)`)
    .then(
      () => true,
      () => false,
    );
  void isAcknowledged.then(() => session.close());
  return Promise.race([isAcknowledged, sleep(ANSWER_WITHIN_MS).then(() => false)]);
}
