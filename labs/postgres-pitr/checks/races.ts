/** Clients that update damaged rows at the worst moments of a repair. */
import { type ScenarioContext, sleep, type Workload } from 'faultlab';
import { BODY_LENGTH, type RowUpdates } from './rows.ts';

/** The limit per race, so that most damaged rows are left for the repair to restore. */
const UPDATES_MAX = 4;
const BODY = 'w'.repeat(BODY_LENGTH);
const DAMAGED = "body = 'cleaned'";
const RESTORED = `body NOT IN ('cleaned', '${BODY}')`;
/** The ids of the workload begin at a million. */
const ROW_ID = /\b\d{7}\b/g;
const WRITE_STATEMENT = /\b(UPDATE|INTO|DELETE\s+FROM)\s+\S*\bwrites\b/i;

/**
 * Injects three races. One updates a damaged row after the runbook has read it. One updates a row
 * that the runbook is about to write, and commits after that statement has taken its snapshot. One
 * updates a row as soon as it is restored, so restoring it twice would lose the update.
 */
export async function updateRowsDuringRepair(
  ctx: ScenarioContext,
  workload: Workload,
  updates: RowUpdates,
): Promise<void> {
  const { primary } = ctx.cluster;
  const rows = await primary.sql<{ id: number }>(
    `SELECT id FROM writes WHERE ${DAMAGED} ORDER BY id`,
  );
  // The first and the last are left to the repair, as they show an off-by-one error.
  const damagedIds = rows.slice(1, -1).map(({ id }) => id);
  const deletedRows = await primary.sql<{ id: number }>(
    'SELECT unnest($1::bigint[]) AS id EXCEPT SELECT id FROM writes',
    [workload.with('ok').map(({ id }) => id)],
  );
  const deletedIds = deletedRows.map(({ id }) => id);
  const remaining = { during: UPDATES_MAX, after: UPDATES_MAX, restored: UPDATES_MAX };
  ctx.intercept(async ({ node, args }, perform) => {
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
    if (WRITE_STATEMENT.test(text) && targetIds.length > 0 && remaining.during-- > 0) {
      await updateOneOf(ctx, { ids: targetIds, where: DAMAGED }, updates, performOnce);
    }
    const result = await performOnce();
    if (remaining.after-- > 0) await updateOneOf(ctx, { ids: damagedIds, where: DAMAGED }, updates);
    if (WRITE_STATEMENT.test(text) && remaining.restored-- > 0)
      await updateOneOf(ctx, { ids: [...damagedIds, ...deletedIds], where: RESTORED }, updates);
    return result;
  });
}

/** Updates one of these rows, and commits once `rival` has ended or waits for the row. */
async function updateOneOf(
  ctx: ScenarioContext,
  { ids, where }: { ids: readonly number[]; where: string },
  updates: RowUpdates,
  rival: () => Promise<unknown> = async () => {},
): Promise<void> {
  const session = await ctx.cluster.primary.connect('customer').catch(() => undefined);
  if (session === undefined) return;
  try {
    await session.query('BEGIN; SET LOCAL lock_timeout = 100');
    const { rows } = await session.query<{ id: number }>(
      `UPDATE writes SET body = $1
       WHERE id = (SELECT max(id) FROM writes WHERE ${where} AND id = ANY ($2)) RETURNING id`,
      // A second update would repair a row whose first one the runbook has overwritten.
      [BODY, ids.filter((id) => updates.get(id) !== BODY)],
    );
    const ended = Promise.allSettled([rival()]);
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
  } catch (error) {
    // A rejected update, such as one that times out on a lock of the runbook, is not recorded.
    if ((error as Error).name !== 'SqlError') throw error;
  } finally {
    await session.close();
  }
}
