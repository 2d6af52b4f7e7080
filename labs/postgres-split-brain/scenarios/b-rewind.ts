/** Part B: the old primary rejoins by copying only the blocks that differ. */
import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { waitForStandbys } from '../../kit/postgres.ts';
import { clauses } from '../checks/clauses.ts';
import { crashOldPrimary, createSplitBrain, expectRepaired } from '../checks/split-brain.ts';

/** The most that may be sent to the old primary: enough for the differences, not for all data. */
const REJOIN_MB_MAX = 20;
const BULK_MB = 24;

const CASES = [
  { keepsWal: true, crashes: false },
  { keepsWal: false, crashes: false },
  { keepsWal: false, crashes: true },
];

/** Makes the next checkpoint of a primary recycle all the WAL that it has written so far. */
async function stopKeepingWal(ctx: ScenarioContext, node: PgServer): Promise<void> {
  await node.configure({ wal_keep_size: '0' });
  await node.sql('SELECT pg_switch_wal()');
  await node.sql('UPDATE accounts SET balance = balance WHERE id = 199');
  ctx.note(`${node.name} has begun a new WAL segment, and its wal_keep_size is 0`);
}

const rewind: ServerScenario = {
  id: 'B1',
  title: 'the old one comes back by copying what differs, not everything',
  points: 30,
  nodes: 3,
  cluster: { settings: { wal_keep_size: '64MB' } },
  requires: ['pg_rewind'],
  byHand: true,
  hint: 'which blocks differ, and which tool finds out?',
  async run(ctx) {
    const { primary, links } = ctx.cluster;
    await primary.sql(`
      CREATE TABLE bulk AS SELECT i, repeat(md5(i::text), 30) AS body
      FROM generate_series(1, ${BULK_MB * 1000}) AS i`);
    // The WAL of this table is no longer needed, and any of it that is retained would be copied
    // along with the differences. While it is streaming, a new connection can time out on a busy
    // machine, so poll n1 over the existing connection.
    const isReplicated = async () => {
      const caughtUpSql =
        'SELECT FROM pg_stat_replication WHERE pg_current_wal_lsn() - replay_lsn < 1e5';
      return (await primary.sql(caughtUpSql)).length >= 2;
    };
    await ctx.assume('the standbys to have the table', isReplicated, { withinMs: 60_000 });
    // Only the repair may cause a checkpoint on n1 after the split, however long a person takes.
    await primary.configure({ max_wal_size: '1GB', checkpoint_timeout: '1d' });
    for (const node of ctx.cluster.nodes) {
      await waitForStandbys(ctx);
      await node.configure({ wal_keep_size: '6MB' });
      await node.sql('CHECKPOINT');
    }
    const splitBrain = await createSplitBrain(ctx);
    const { newPrimary, oldPrimary, others } = splitBrain;
    const { keepsWal, crashes } = pickBySeed(ctx, CASES);
    if (!keepsWal) await stopKeepingWal(ctx, oldPrimary);
    const acknowledged = crashes ? await crashOldPrimary(ctx, splitBrain) : undefined;
    const receivedBytes = () =>
      [newPrimary, ...others].reduce(
        (sum, { name }) => sum + links.bytes(name, oldPrimary.name),
        0,
      );
    const before = receivedBytes();
    await ctx.repair();
    await expectRepaired(ctx, splitBrain, acknowledged ?? splitBrain.staleClient.acknowledged);
    const megabytes = (receivedBytes() - before) / 1024 / 1024;
    const traffic = `${megabytes.toFixed(1)} MB went to ${oldPrimary.name}`;
    ctx.reportMetric(`${traffic}; a copy of everything is more than 40 MB`);
    ctx.check(megabytes <= REJOIN_MB_MAX, clauses.copiedAll, traffic);
  },
};

export default [rewind];
