/** Changes to existing rows, and the check that each row is as a client wrote it last. */
import type { PgServer, ScenarioContext, Workload } from 'faultlab';
import { clauses } from './clauses.ts';

/** The latest body of each row that a client has updated, by id. */
export type RowUpdates = Map<number, string>;

export const BODY_LENGTH = 100;
/** The cleanup writes one of these, and no client does. One is as long as the bodies of clients. */
export const CLEANUP_BODIES = ['cleaned', '*'.repeat(BODY_LENGTH), 'expired'];
/** What SQL literals, CSV and the text format of COPY have to escape. */
const SPECIAL_CHARACTERS = 'O\'Neil, "Zoë"\t\\N\n$1 ';

/** Fills the bodies of the oldest rows with `fillChar`, or empties them. The accident hits some. */
export async function updateOldestRows(
  ctx: ScenarioContext,
  updates: RowUpdates,
  { fillChar, count }: { fillChar?: string; count: number },
): Promise<void> {
  const body = fillChar === undefined ? '' : SPECIAL_CHARACTERS.padStart(BODY_LENGTH, fillChar);
  const rows = await ctx.cluster.primary.sql<{ id: number }>(
    `UPDATE writes SET body = $1 WHERE id IN (SELECT id FROM writes ORDER BY id % 1000000, id LIMIT $2)
     RETURNING id`,
    [body, count],
  );
  for (const { id } of rows) updates.set(id, body);
  ctx.note(`a customer's letter arrives: ${rows.length} rows are corrected`);
}

/**
 * Updates rows after `accident`, in a transaction that began before it. Transaction ids are not in
 * the order of commits. With `count`, only that many of the newest rows are updated.
 */
export async function updateInOlderTransaction(
  ctx: ScenarioContext,
  updates: RowUpdates,
  accident: () => Promise<void>,
  { count }: { count?: number } = {},
): Promise<void> {
  const session = await ctx.cluster.primary.connect('slow customer');
  ctx.atEnd(() => session.close());
  await session.query('BEGIN');
  await session.query('SELECT pg_current_xact_id()');
  const { rows: existing } = await session.query<{ id: number }>(
    'SELECT id FROM writes ORDER BY id % 1000000 DESC LIMIT $1',
    [count ?? null],
  );
  await accident();
  const body = 'v'.repeat(BODY_LENGTH);
  const { rows } = await session.query<{ id: number }>(
    'UPDATE writes SET body = $1 WHERE id = ANY ($2) RETURNING id',
    [body, existing.map(({ id }) => id)],
  );
  await session.query('COMMIT');
  for (const { id } of rows) updates.set(id, body);
  ctx.note(`a transaction that began before the cleanup corrects ${rows.length} rows`);
}

interface Row {
  readonly id: number;
  readonly client: number;
  readonly body: string;
  readonly node: string;
}

/** Checks that every acknowledged row exists, with the values that were written last. */
export async function expectRestored(
  ctx: ScenarioContext,
  workload: Workload,
  node: PgServer,
  updates: RowUpdates = new Map(),
): Promise<void> {
  await ctx.expectNoLostWrites(
    workload,
    node.name,
    updates.size === 0
      ? 'how much of the archive has recovery replayed, and on which timeline?'
      : 'which deploy was the accident, did recovery stop just before its commit, and what came after it?',
  );
  const rows = await node.sql<Row>('SELECT id, client, body, node FROM writes ORDER BY id');
  const bodyOf = ({ id }: Row) => updates.get(id) ?? 'x'.repeat(BODY_LENGTH);
  const outdated = rows.filter(
    (row) => updates.has(row.id) && !CLEANUP_BODIES.includes(row.body) && row.body !== bodyOf(row),
  );
  ctx.check(
    outdated.length === 0,
    clauses.oldOverNew,
    `${outdated.length} of ${updates.size} rows on ${node.name} that clients have corrected have an older body, such as row ${outdated[0]?.id}`,
  );
  const writes = new Map(workload.writes.map((write) => [write.id, write]));
  const wrong = rows.filter((row) => {
    const write = writes.get(row.id);
    return row.body !== bodyOf(row) || row.client !== write?.client || row.node !== write.node;
  });
  ctx.check(
    wrong.length === 0,
    clauses.rowsChanged,
    `${wrong.length} rows on ${node.name} are not, such as ${JSON.stringify({ ...wrong[0], body: wrong[0]?.body.slice(0, 10) })}`,
  );
}
