/** F3: a standby is rebuilt, and the operator may have named the wrong host. */
import type { PgServer, ScenarioContext, ServerScenario, Workload } from 'faultlab';
import {
  currentWalLsn,
  identityOf,
  isStreaming,
  waitForReplay,
} from '../../../labs/kit/postgres.ts';
import { expectLasting } from '../../../labs/kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import { acceptsWrites, LONG_WAL_TIMEOUTS, setUp, waitForWrites } from '../checks/fixtures.ts';
import {
  callResync,
  expectRebuilt,
  expectReplicating,
  lagPastWalRetention,
  remainingWrites,
} from '../checks/resync.ts';

/** A server's system identifier and start time; undefined while it is down. */
async function describeIdentity(node: PgServer): Promise<string | undefined> {
  if (!(await node.isRunning())) return undefined;
  const { systemId, startedAt } = await identityOf(node);
  return `${systemId} since ${startedAt}`;
}

async function expectRefused(ctx: ScenarioContext, node: PgServer, role: string): Promise<void> {
  const before = await describeIdentity(node);
  const result = await callResync(ctx, node.name);
  ctx.check(
    'refused' in result && (await describeIdentity(node)) === before,
    clauses.wrongHost,
    `${node.name}, ${role}, was ${'refused' in result ? 'touched, and then refused' : 'rebuilt'}`,
    {
      hint: 'how do you know which node this is when it does not answer, or when names are out of date?',
    },
  );
}

const writeOnlyTo = (node: PgServer, id: number) =>
  node.sql("INSERT INTO writes VALUES ($1, 0, 'only here', $2)", [id, node.name]);

async function promote(ctx: ScenarioContext, node: PgServer): Promise<void> {
  await node.sql('SELECT pg_promote(false)');
  await ctx.assume(`${node.name} to be a primary`, () => acceptsWrites(node));
}

/** Another running primary does not necessarily have this node's data. */
async function expectSecondPrimarySpared(ctx: ScenarioContext, node: PgServer): Promise<void> {
  await ctx.assume(`${node.name} to have the tables`, async () => {
    return (await node.sql("SELECT FROM pg_class WHERE relname = 'writes'")).length > 0;
  });
  await promote(ctx, node);
  await writeOnlyTo(node, -1);
  ctx.note(`${node.name} is promoted by mistake, and takes a write`);
  await expectRefused(ctx, node, 'which serves beside another primary');
  await node.stop();
  ctx.note(`${node.name} is stopped`);
  await expectRefused(ctx, node, 'which is down with a write that no other node has');
}

/** Neither an older timeline nor `standby.signal` shows that the new primary has a node's data. */
async function expectOldPrimarySpared(
  ctx: ScenarioContext,
  node: PgServer,
  successor: PgServer,
): Promise<void> {
  const id = -2;
  // These dirty pages prolong the checkpoint that follows the promotion.
  await node.sql("INSERT INTO spam SELECT repeat('x', 1000) FROM generate_series(1, 1500)");
  await waitForReplay(ctx, successor, await currentWalLsn(node));
  await promote(ctx, successor);
  await writeOnlyTo(node, id);
  await node.crash();
  ctx.note(`${successor.name} is promoted; ${node.name} takes one more write, and crashes`);
  if (ctx.seed % 3 === 1) {
    // Neither control file shows the fork yet, as neither node has finished a checkpoint since.
    await node.writeFile('standby.signal', '');
    await expectRefused(ctx, node, 'which has standby.signal, and a write that no other node has');
    await node.remove('standby.signal');
  }
  // Put the successor ahead, so that comparing row counts or LSNs gives the wrong answer.
  for (const laterId of [-3, -4]) await writeOnlyTo(successor, laterId);
  await successor.sql('SELECT pg_switch_wal(); CHECKPOINT');
  await expectRefused(ctx, node, 'which crashed with a write that no other node has');
  ctx.check(
    (await remainingWrites(node)).includes(id),
    clauses.wrongHost,
    `resync of ${node.name} was refused, but the write that only it had is gone`,
    { hint: 'what has resync done before it refuses?' },
  );
  await node.stop();
  await node.configure({ primary_conninfo: '' });
  await node.writeFile('standby.signal', '');
  await node.start();
  if (ctx.seed % 3 === 2) await node.stop();
  ctx.note(`${node.name} is made a standby, and still has that write`);
  await expectRefused(ctx, node, 'a standby with a write that no other node has');
}

/** A stopped standby on an older timeline must still be rebuilt if it has not diverged. */
async function expectRebuiltAfterMissedFailover(
  ctx: ScenarioContext,
  { standby, successor, workload }: { standby: PgServer; successor: PgServer; workload: Workload },
): Promise<void> {
  const { primary } = ctx.cluster;
  await standby.stop();
  await primary.sql("INSERT INTO spam VALUES ('more')");
  await waitForReplay(ctx, successor, await currentWalLsn(primary));
  await primary.wipe();
  await promote(ctx, successor);
  ctx.note(
    `while ${standby.name} is down, ${primary.name} loses its disk and ${successor.name} is promoted`,
  );
  expectRebuilt(ctx, await callResync(ctx, standby.name), standby);
  await expectReplicating(ctx, { primary: successor, standby, workload });
}

const wrongHost: ServerScenario = {
  id: 'F3',
  title: 'the node that serves is never wiped, whatever it is called, even while it is down',
  points: 15,
  nodes: 3,
  // Only the scenario makes checkpoints. Otherwise n3 would lose its WAL along with the other
  // standby.
  cluster: { settings: { max_wal_size: '64MB', ...LONG_WAL_TIMEOUTS } },
  requires: ['pg_basebackup'],
  hint: 'how do you know which node this is when it does not answer, or when names are out of date?',
  async run(ctx) {
    const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((name) => ctx.node(name)) as [
      PgServer,
      PgServer,
      PgServer,
    ];
    const hasFailedOver = ctx.seed % 3 === 2;
    const [primary, staleStandby] = hasFailedOver ? [n2, n1] : [n1, n2];
    if (hasFailedOver) await failOverToN2(ctx);
    const workload = await setUp(ctx, () => primary.name);
    await primary.sql('CREATE TABLE spam (body text)');
    if (!hasFailedOver)
      await lagPastWalRetention(ctx, primary, staleStandby, { keepsRunning: ctx.seed % 3 === 0 });
    await ctx.assume('n3 to follow', async () => isStreaming(primary, n3));
    await expectRefused(ctx, n3, 'a standby that follows');
    await expectRefused(ctx, primary, 'which serves');
    await primary.stop();
    ctx.note(`${primary.name} is down for a moment, to change a setting`);
    await expectRefused(ctx, primary, 'which serves and is down for a moment');
    await primary.start();
    await waitForWrites(ctx, workload, 10);
    const result = await callResync(ctx, staleStandby.name);
    expectRebuilt(ctx, result, staleStandby);
    await expectReplicating(ctx, { primary, standby: staleStandby, workload });
    await expectLasting(ctx, { primary, standbys: [staleStandby, n3] });
    if (ctx.seed % 3 === 0) {
      await expectRebuiltAfterMissedFailover(ctx, { standby: n3, successor: n2, workload });
    } else {
      await expectSecondPrimarySpared(ctx, n3);
      await expectOldPrimarySpared(ctx, primary, staleStandby);
    }
  },
};

/** Fails over: n2 becomes the primary, n3 follows it, and n1 gets a new, empty disk. */
async function failOverToN2(ctx: ScenarioContext): Promise<void> {
  const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((name) => ctx.node(name));
  await n1?.crash();
  await n1?.remove();
  await n2?.sql('SELECT pg_promote()');
  await n3?.configure({ primary_conninfo: n3.conninfo('n2') });
  await ctx.cluster.waitUntilStreaming(['n3'], n2);
  ctx.note('since a failover n2 is the primary, and n1 has an empty disk');
}

export default [wrongHost];
