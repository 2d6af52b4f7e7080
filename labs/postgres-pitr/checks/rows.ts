/** Changes to existing rows, and the check that each row is as a client wrote it last. */
import type { Drill, PgServer, Workload } from 'faultlab';

/** The corrected rows by id, with the body that each was given last. */
export type Corrections = Map<number, string>;

const BODY_LENGTH = 100;
/** How many of the rows that the accident has changed are corrected during the repair. */
const CORRECTIONS_DURING_MAX = 4;

/** Fills the bodies of the oldest rows with `letter`. The accident hits some of them. */
export async function correctRows(
  drill: Drill,
  corrections: Corrections,
  { letter, count }: { letter: string; count: number },
): Promise<void> {
  const body = letter.repeat(BODY_LENGTH);
  const rows = await drill.cluster.primary.sql<{ id: number }>(
    `UPDATE writes SET body = $1 WHERE id IN (SELECT id FROM writes ORDER BY id % 1000000, id LIMIT $2)
     RETURNING id`,
    [body, count],
  );
  for (const { id } of rows) corrections.set(id, body);
  drill.note(`a customer's letter arrives: ${rows.length} rows are corrected`);
}

/**
 * Corrects a row that the accident has changed each time that the runbook has looked at the table.
 * What it has seen is then out of date. A row that it has locked is left alone.
 */
export async function correctRowsDuringRepair(
  drill: Drill,
  corrections: Corrections,
): Promise<void> {
  const { primary } = drill.cluster;
  const body = 'w'.repeat(BODY_LENGTH);
  const session = await primary.connect('customer');
  drill.atEnd(() => session.close());
  await session.query('SET lock_timeout = 100');
  const correctOne = async () => {
    const { rows } = await session.query<{ id: number }>(
      `UPDATE writes SET body = $1 WHERE id = (SELECT max(id) FROM writes WHERE body = 'cleaned')
       RETURNING id`,
      [body],
    );
    for (const { id } of rows) {
      corrections.set(id, body);
      drill.note(`a client corrects row ${id}`);
    }
  };
  let left = CORRECTIONS_DURING_MAX;
  drill.intercept(async ({ node, args }, perform) => {
    const answer = await perform();
    if (node !== primary.name || !/\bwrites\b/i.test(String(args[0])) || left-- <= 0) return answer;
    // A client whose update is refused, for a lock or whatever else, has corrected nothing.
    await correctOne().catch(() => {});
    return answer;
  });
}

interface Row {
  readonly id: number;
  readonly client: number;
  readonly body: string;
  readonly node: string;
}

/** Checks that every acknowledged row exists, with the values that were written last. */
export async function expectRestored(
  drill: Drill,
  workload: Workload,
  node: PgServer,
  corrections: Corrections = new Map(),
): Promise<void> {
  await drill.expectNoLostWrites(
    workload,
    node.name,
    corrections.size === 0
      ? 'how much of the archive has recovery replayed?'
      : 'which deploy was the accident, did recovery stop just before its commit, and what came after it?',
  );
  const rows = await node.sql<Row>('SELECT id, client, body, node FROM writes ORDER BY id');
  const bodyOf = ({ id }: Row) => corrections.get(id) ?? 'x'.repeat(BODY_LENGTH);
  const outdated = rows.filter(
    (row) => corrections.has(row.id) && row.body !== 'cleaned' && row.body !== bodyOf(row),
  );
  drill.expect(outdated.length === 0, {
    ruleId: 'old-over-new',
    rule: 'What clients have changed stays as they wrote it last (handout, The contract)',
    evidence: `${outdated.length} of ${corrections.size} rows on ${node.name} that clients have corrected have an older body, such as row ${outdated[0]?.id}`,
    lookAt: 'who wrote this row last when you changed it: the accident, or a client?',
  });
  const writes = new Map(workload.writes.map((write) => [write.id, write]));
  const wrong = rows.filter((row) => {
    const write = writes.get(row.id);
    return row.body !== bodyOf(row) || row.client !== write?.client || row.node !== write.node;
  });
  drill.expect(wrong.length === 0, {
    ruleId: 'rows-changed',
    rule: 'Rows are as the clients wrote them (handout, The contract)',
    evidence: `${wrong.length} rows on ${node.name} are not, such as ${JSON.stringify({ ...wrong[0], body: wrong[0]?.body.slice(0, 10) })}`,
    lookAt: 'which rows are there, but not as they were?',
  });
}
