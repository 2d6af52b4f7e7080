/** Creates two primaries with rows of their own, and checks the cluster after the repair. */

import { lsnToBytes, type PgServer, type ScenarioContext, sleep } from 'faultlab';
import { isDown } from '../../kit/incidents.ts';
import {
  currentWalLsn,
  identityOf,
  isStandby,
  receivedLsn,
  waitForReplay,
  waitForStandbys,
} from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import type { Salvaged } from '../contract.ts';
import { clauses } from './clauses.ts';
import { type LateClient, startLateClient } from './late-client.ts';
import { type StaleClient, startStaleClient } from './stale-client.ts';

type Account = Pick<Salvaged, 'id' | 'balance'>;

export interface SplitBrain {
  /** The primary that stays. It was promoted while the old one still took writes. */
  readonly newPrimary: PgServer;
  readonly oldPrimary: PgServer;
  readonly others: readonly PgServer[];
  /** The start time of the new primary's server. */
  readonly newPrimaryStartedAt: string;
  /** What has to be in `salvaged`. */
  readonly lost: readonly Salvaged[];
  /** The rows that only the new primary has written. */
  readonly newRows: readonly Account[];
  readonly lateClient: LateClient;
  readonly staleClient: StaleClient;
}

const ACCOUNT_COUNT = 200;

/**
 * Splits the cluster: `n1` remains a primary while a standby is promoted. The seed chooses the
 * standby and the rows. The other standby follows the new primary, unless `staysWithOld` is set.
 */
export async function createSplitBrain(
  ctx: ScenarioContext,
  { staysWithOld = false } = {},
): Promise<SplitBrain> {
  const { primary: oldPrimary, standbys } = ctx.cluster;
  const newPrimary = standbys[ctx.seed % standbys.length];
  if (newPrimary === undefined) throw new Error('a standby is needed');
  const others = standbys.filter((node) => node !== newPrimary);
  await oldPrimary.sql(`
    CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
    INSERT INTO accounts SELECT i, 100 FROM generate_series(1, ${ACCOUNT_COUNT}) AS i;
    CREATE TABLE inventory (node text PRIMARY KEY, purpose text NOT NULL);`);
  await oldPrimary.sql('INSERT INTO inventory VALUES ($1, $2), ($3, $4)', [
    newPrimary.name,
    'primary since the failover; it stays',
    oldPrimary.name,
    'was the primary',
  ]);
  // A decoy: this change precedes the fork, so a balance other than 100 proves nothing.
  await oldPrimary.sql('UPDATE accounts SET balance = 150 WHERE id BETWEEN 111 AND 130');
  // Later transaction ids gain a digit, so comparing them as text goes wrong.
  await oldPrimary.sql('DO $$ BEGIN WHILE txid_current() < 1000 LOOP COMMIT; END LOOP; END $$');
  // On even seeds, the last change before the fork has a four-digit transaction id and updates the
  // stale client's row.
  if (ctx.seed % 2 === 0) await oldPrimary.sql('UPDATE accounts SET balance = 170 WHERE id >= 190');
  await waitForStandbys(ctx);
  if (staysWithOld) ctx.cluster.links.isolate(newPrimary.name);
  else await isolateOldPrimary(ctx, oldPrimary, newPrimary, others);
  await newPrimary.sql('SELECT pg_promote()');
  await ctx.assume(
    `${newPrimary.name} to be a primary`,
    async () => !(await isStandby(newPrimary)),
  );
  ctx.plant(
    `${oldPrimary.name} is cut off, and ${newPrimary.name} is promoted; nobody fences ${oldPrimary.name}, which goes on taking writes`,
    async () => !(await isStandby(oldPrimary)),
  );
  for (const other of staysWithOld ? [] : others) {
    await other.configure({ primary_conninfo: other.conninfo(newPrimary.name) });
    await ctx.cluster.waitUntilStreaming([other.name], newPrimary);
  }
  const { lost, newRows } = await diverge(ctx, oldPrimary, newPrimary);
  for (const other of staysWithOld ? others : []) {
    await waitForReplay(ctx, other, await currentWalLsn(oldPrimary));
    ctx.plant(`${other.name} has kept following ${oldPrimary.name}`);
  }
  ctx.cluster.links.heal();
  ctx.note('the network is whole again; both take writes');
  const staleClient = startStaleClient(ctx, oldPrimary);
  return {
    newPrimary,
    oldPrimary,
    others,
    newPrimaryStartedAt: await startTimeOf(newPrimary),
    lost,
    newRows,
    lateClient: await startLateClient(ctx, oldPrimary, staleClient),
    staleClient,
  };
}

/** Gives each primary changes of its own. */
async function diverge(
  ctx: ScenarioContext,
  oldPrimary: PgServer,
  newPrimary: PgServer,
): Promise<Pick<SplitBrain, 'lost' | 'newRows'>> {
  // How many rows only the old primary has, and how many both primaries change.
  const extraRows = (ctx.seed % 5) * 3;
  const [missingCount, conflictCount] = [12 + extraRows, 5 + (ctx.seed % 3)];
  // The first transaction after the fork is not the first to commit.
  const slowSession = await oldPrimary.connect('slow client');
  ctx.atEnd(() => slowSession.close());
  await slowSession.query('BEGIN; UPDATE accounts SET balance = 10 WHERE id = 70');
  await newPrimary.sql('UPDATE accounts SET balance = 0 WHERE id = 70');
  // These ids lie both below and above those that the old primary inserts.
  const inserted = await newPrimary.sql<Account>(
    'INSERT INTO accounts SELECT i, 300 FROM generate_series(1050, 2950, 100) AS i RETURNING *',
  );
  await oldPrimary.sql(
    `INSERT INTO accounts SELECT i, 50 * (i - 2001) FROM generate_series(2001, ${2000 + missingCount}) AS i`,
  );
  await slowSession.query('COMMIT');
  // Changed on both: these conflicts need manual resolution.
  await newPrimary.sql(`UPDATE accounts SET balance = balance - 30 WHERE id <= ${conflictCount}`);
  await oldPrimary.sql(`UPDATE accounts SET balance = balance - 70 WHERE id <= ${conflictCount}`);
  // A decoy: these rows change only on the new primary, so there is nothing to save.
  const updated = await newPrimary.sql<Account>(
    'UPDATE accounts SET balance = balance + 1 WHERE id BETWEEN 100 AND 120 RETURNING *',
  );
  // Each side books a payment of its own, and the balances end up equal. The new primary is one
  // transaction ahead by now, so xmin differs.
  for (const node of [newPrimary, oldPrimary])
    await node.sql('UPDATE accounts SET balance = balance - 20 WHERE id = 50');
  // The new primary's later changes get transaction ids that the old one never reaches.
  if (ctx.seed % 3 === 1)
    await newPrimary.sql('DO $$ BEGIN WHILE txid_current() < 2200 LOOP COMMIT; END LOOP; END $$');
  for (const [node, balance] of [
    [newPrimary, 40],
    [oldPrimary, 60],
  ] as const) {
    // Under a savepoint, xmin is not the id of the transaction that commits.
    await node.sql(`
      BEGIN;
      SAVEPOINT a; UPDATE accounts SET balance = ${balance} WHERE id = 60;
      SAVEPOINT b; UPDATE accounts SET balance = ${balance} WHERE id = 61;
      COMMIT`);
    await node.sql(`INSERT INTO accounts VALUES (3000, ${balance})`);
  }
  // A decoy: this leaves a trace in xmax and in the WAL, but changes nothing.
  await oldPrimary.sql('BEGIN; UPDATE accounts SET balance = 0 WHERE id = 100; ROLLBACK');
  const lost: Salvaged[] = [
    ...range(1, conflictCount).map((id) => ({ id, kind: 'conflict' as const, balance: 30 })),
    { id: 50, kind: 'conflict', balance: 80 },
    { id: 60, kind: 'conflict', balance: 60 },
    { id: 61, kind: 'conflict', balance: 60 },
    { id: 70, kind: 'conflict', balance: 10 },
    { id: 3000, kind: 'conflict', balance: 60 },
    ...range(2001, 2000 + missingCount).map((id) => ({
      id,
      kind: 'missing' as const,
      balance: 50 * (id - 2001),
    })),
  ];
  return { lost, newRows: [...updated, ...inserted] };
}

/** Returns how many writes of the stale client the old primary had acknowledged by its crash. */
export async function crashOldPrimary(
  ctx: ScenarioContext,
  { oldPrimary, staleClient }: SplitBrain,
): Promise<number> {
  await oldPrimary.crash();
  ctx.plant(`${oldPrimary.name} crashes`, isDown(oldPrimary));
  // Let in-flight replies arrive.
  await sleep(200);
  return staleClient.acknowledged;
}

const startTimeOf = async (node: PgServer) => (await identityOf(node)).startedAt;

/**
 * Isolates the old primary at a moment when no other standby has more of its log than the one that
 * will be promoted.
 */
async function isolateOldPrimary(
  ctx: ScenarioContext,
  oldPrimary: PgServer,
  newPrimary: PgServer,
  others: readonly PgServer[],
): Promise<void> {
  const { links } = ctx.cluster;
  await ctx.assume('a clean cut', async () => {
    links.isolate(oldPrimary.name);
    await sleep(50);
    const forkLsn = await receivedLsn(newPrimary);
    const all = await Promise.all(others.map(receivedLsn));
    if (all.every((lsn) => lsnToBytes(lsn) <= lsnToBytes(forkLsn))) return true;
    links.heal();
    await sleep(100);
    return false;
  });
}

const range = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** All rows, as one hash. */
async function hashAccounts(node: PgServer): Promise<string> {
  const [row] = await node.sql<{ hash: string }>(
    "SELECT md5(string_agg(id || ':' || balance, ',' ORDER BY id)) AS hash FROM accounts",
  );
  return row?.hash ?? '';
}

/** Checks that `salvaged` has exactly the rows that would otherwise be lost. */
async function expectSalvaged(
  ctx: ScenarioContext,
  { newPrimary, lost, lateClient }: SplitBrain,
): Promise<void> {
  const all = await newPrimary
    .sql<Salvaged>('SELECT id, kind, balance FROM salvaged ORDER BY id')
    .catch((error: Error) => {
      return ctx.violate(
        clauses.nothingSalvaged,
        `${newPrimary.name} has no table salvaged (id, kind, balance): ${error.message}`,
      );
    });
  for (const id of lateClient.acknowledged) {
    const evidence = `the old primary acknowledged row ${id} after you had read accounts there, and it is not in salvaged`;
    ctx.check(
      all.some((row) => row.id === id),
      clauses.rowsLost,
      evidence,
      {
        hint: 'which comes first: the fence, or the look at what would be lost? Does the fence hold for open connections, and until the server stops?',
      },
    );
  }
  const rows = all.filter(({ id }) => !lateClient.attempted.includes(id));
  const formatRows = (salvaged: readonly Salvaged[]) =>
    salvaged.map((r) => `${r.id} ${r.kind} ${r.balance}`);
  const [expected, actual] = [formatRows(lost), formatRows(rows)];
  const missing = expected.filter((row) => !actual.includes(row));
  const extra = actual.filter((row, i) => !expected.includes(row) || actual.indexOf(row) < i);
  for (const { id, kind, balance } of lost) {
    const saved = rows.find((row) => row.id === id);
    ctx.check(
      saved === undefined || (saved.kind === kind && saved.balance === balance),
      clauses.wronglySalvaged,
      `row ${id} is saved as ${saved?.kind} ${saved?.balance} instead of ${kind} ${balance}`,
    );
  }
  ctx.check(
    missing.length === 0,
    clauses.rowsLost,
    `${missing.length} of ${expected.length} rows are not in salvaged, such as: ${missing[0]}`,
    { hint: 'which rows were inserted, and which changed, after the two had diverged?' },
  );
  ctx.check(
    extra.length === 0,
    clauses.tooMuchSalvaged,
    `${extra.length} rows in salvaged are no loss, or are there twice, such as: ${extra[0]}`,
  );
}

/** Checks that the new primary was not restarted, and still has the changes that only it made. */
async function expectUntouched(
  ctx: ScenarioContext,
  { newPrimary, newPrimaryStartedAt, newRows }: SplitBrain,
): Promise<void> {
  ctx.check(
    (await startTimeOf(newPrimary)) === newPrimaryStartedAt,
    clauses.primaryTouched,
    `${newPrimary.name} was restarted during the repair`,
  );
  const accounts = await newPrimary.sql<Account>('SELECT id, balance FROM accounts');
  const balances = new Map(accounts.map(({ id, balance }) => [id, balance]));
  const wrong = newRows.find(({ id, balance }) => balances.get(id) !== balance);
  ctx.check(
    wrong === undefined,
    clauses.oldOverNew,
    `${newPrimary.name} alone had set the balance of row ${wrong?.id}, to ${wrong?.balance}; now it is ${balances.get(wrong?.id ?? 0) ?? 'gone'}`,
  );
}

/** Checks that there is one primary, and that all nodes have the same rows. */
async function expectOneCluster(
  ctx: ScenarioContext,
  { newPrimary, oldPrimary, others }: SplitBrain,
): Promise<void> {
  await newPrimary.sql('INSERT INTO accounts VALUES (9001, 1)');
  const expected = await hashAccounts(newPrimary);
  for (const node of [oldPrimary, ...others]) {
    let hash = '';
    const isConverged = async () => {
      if (!(await node.isRunning())) return false;
      const isInRecovery = await isStandby(node);
      hash = await hashAccounts(node);
      return isInRecovery && hash === expected;
    };
    await ctx.eventually(isConverged, clauses.notOneCluster, async () =>
      (await node.isRunning())
        ? `${node.name} is ${(await isStandby(node)) ? 'a standby' : 'a primary'} whose rows differ from those of ${newPrimary.name}${await describeWrongUpstream(node, newPrimary)}`
        : `${node.name} is not running`,
    );
  }
}

/** Completes the evidence if a standby requests WAL from a node other than the new primary. */
async function describeWrongUpstream(node: PgServer, newPrimary: PgServer): Promise<string> {
  const [row] = await node.sql('SHOW primary_conninfo');
  const port = /port=\d+/.exec(node.conninfo(newPrimary.name))?.[0];
  return row?.primary_conninfo.includes(port)
    ? ''
    : `; its primary_conninfo is not conninfo('${newPrimary.name}')`;
}

/**
 * Runs all checks after a repair. `acknowledgedMax` limits the stale client's acknowledged writes.
 */
export async function expectRepaired(
  ctx: ScenarioContext,
  splitBrain: SplitBrain,
  acknowledgedMax: number,
): Promise<void> {
  await expectFenced(ctx, splitBrain, acknowledgedMax);
  await expectSalvaged(ctx, splitBrain);
  await expectUntouched(ctx, splitBrain);
  await expectOneCluster(ctx, splitBrain);
  const { newPrimary, oldPrimary, others } = splitBrain;
  await expectLasting(ctx, { primary: newPrimary, standbys: [oldPrimary, ...others] });
}

async function expectFenced(
  ctx: ScenarioContext,
  { oldPrimary, staleClient }: SplitBrain,
  acknowledgedMax: number,
): Promise<void> {
  await sleep(400);
  await staleClient.stop();
  const unfencedAcks = staleClient.acknowledged - acknowledgedMax;
  const evidence = `${oldPrimary.name} acknowledged ${unfencedAcks} writes of a client that has not heard of the failover`;
  ctx.check(unfencedAcks === 0, clauses.notFenced, evidence);
}
