/** Clients that update damaged rows at the worst moments of a repair. */
import { type ScenarioContext, type SqlError, sleep, type Workload } from 'faultlab';
import { STALL_MS_MAX } from './accident.ts';
import { clauses } from './clauses.ts';
import { BODY_LENGTH, CLEANUP_BODIES, type RowUpdates } from './rows.ts';

/** The limit per race, so that most damaged rows are left for the repair to restore. */
const UPDATES_MAX = 4;
const LOCK_NOT_AVAILABLE = '55P03';
const BODY = 'w'.repeat(BODY_LENGTH);
const IS_DAMAGED_SQL = `body IN ('${CLEANUP_BODIES.join("', '")}')`;
const IS_RESTORED_SQL = `NOT (${IS_DAMAGED_SQL}) AND body <> '${BODY}'`;
/** The ids of the workload begin at a million. */
const ROW_ID = /\b\d{7}\b/g;
const WRITE_STATEMENT = /\b(UPDATE|INTO|DELETE\s+FROM)\s+\S*\bwrites\b/i;
const NONBLOCKING_LOCK = /\b(NOWAIT|SKIP\s+LOCKED)\b/i;

/**
 * Injects three races. One updates a damaged row after the runbook has read it. One updates a row
 * that the runbook is about to write or lock, and commits after that statement has its snapshot.
 * One updates a row as soon as it is restored, so restoring it twice would lose the update.
 * Also updates a damaged row during replay, and returns a check that this client was not blocked.
 */
export async function updateRowsDuringRepair(
  ctx: ScenarioContext,
  workload: Workload,
  updates: RowUpdates,
): Promise<() => void> {
  const { primary } = ctx.cluster;
  const rows = await primary.sql<{ id: number }>(
    `SELECT id FROM writes WHERE ${IS_DAMAGED_SQL} ORDER BY id`,
  );
  // The first and the last are left to the repair, as they show an off-by-one error.
  const damagedIds = rows.slice(1, -1).map(({ id }) => id);
  const deletedRows = await primary.sql<{ id: number }>(
    'SELECT unnest($1::bigint[]) AS id EXCEPT SELECT id FROM writes',
    [workload.with('ok').map(({ id }) => id)],
  );
  const deletedIds = deletedRows.map(({ id }) => id);
  const remaining = { during: UPDATES_MAX, after: UPDATES_MAX, restored: UPDATES_MAX };
  let hasReplayBegun = false;
  let wasBlocked = false;
  ctx.intercept(async ({ node, op, args }, perform) => {
    if (node !== primary.name && op === 'start' && !hasReplayBegun) {
      hasReplayBegun = true;
      // The start waits for this client, which simulates a long replay.
      const target = { ids: damagedIds, where: IS_DAMAGED_SQL, waitMs: STALL_MS_MAX };
      wasBlocked = (await updateOneOf(ctx, target, updates))?.code === LOCK_NOT_AVAILABLE;
    }
    const text = JSON.stringify(args, (_, value) =>
      typeof value === 'bigint' ? `${value}` : value,
    ).replace(/\\[nt]/g, ' ');
    if (node !== primary.name || !/\bwrites\b/i.test(text)) return perform();
    const namedIds = text.match(ROW_ID)?.map(Number) ?? damagedIds;
    const targetIds = namedIds.filter((id) => damagedIds.includes(id));
    let reply: Promise<unknown> | undefined;
    const performOnce = () => {
      reply ??= perform();
      return reply;
    };
    const isContending = WRITE_STATEMENT.test(text) || NONBLOCKING_LOCK.test(text);
    if (isContending && targetIds.length > 0 && remaining.during-- > 0) {
      await updateOneOf(ctx, { ids: targetIds, where: IS_DAMAGED_SQL }, updates, performOnce);
    }
    const result = await performOnce();
    if (remaining.after-- > 0)
      await updateOneOf(ctx, { ids: damagedIds, where: IS_DAMAGED_SQL }, updates);
    if (WRITE_STATEMENT.test(text) && remaining.restored-- > 0)
      await updateOneOf(
        ctx,
        { ids: [...damagedIds, ...deletedIds], where: IS_RESTORED_SQL },
        updates,
      );
    return result;
  });
  return () =>
    ctx.check(
      !wasBlocked,
      clauses.clientsWait,
      `during replay, a client waited for ${STALL_MS_MAX / 1000} s to update a row that the cleanup had changed`,
      { hint: 'which rows do you lock, and until when?', waitedMs: STALL_MS_MAX },
    );
}

/**
 * Updates one of these rows, and commits once `concurrentRequest` has ended or waits for the row.
 * Returns the error if the update is rejected.
 */
async function updateOneOf(
  ctx: ScenarioContext,
  { ids, where, waitMs = 100 }: { ids: readonly number[]; where: string; waitMs?: number },
  updates: RowUpdates,
  concurrentRequest: () => Promise<unknown> = async () => {},
): Promise<SqlError | undefined> {
  const session = await ctx.cluster.primary.connect('customer').catch(() => undefined);
  if (session === undefined) return undefined;
  try {
    await session.query(`BEGIN; SET LOCAL lock_timeout = ${waitMs}`);
    const { rows } = await session.query<{ id: number }>(
      `UPDATE writes SET body = $1
       WHERE id = (SELECT max(id) FROM writes WHERE ${where} AND id = ANY ($2)) RETURNING id`,
      // Each row is updated once: a second update would hide that the runbook overwrote the first.
      [BODY, ids.filter((id) => updates.get(id) !== BODY)],
    );
    const ended = Promise.allSettled([concurrentRequest()]);
    while (!(await Promise.race([ended.then(() => true), sleep(10).then(() => false)]))) {
      const { rowCount } = await session.query(
        'SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))',
      );
      if (rowCount > 0) break;
    }
    await session.query('COMMIT');
    for (const { id } of rows) {
      updates.set(id, BODY);
      ctx.note(`a client corrects row ${id}`);
    }
    return undefined;
  } catch (error) {
    // A rejected update, such as one that times out on a lock of the runbook, is not recorded.
    if ((error as Error).name !== 'SqlError') throw error;
    return error as SqlError;
  } finally {
    await session.close();
  }
}
