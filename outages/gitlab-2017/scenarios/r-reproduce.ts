/**
 * Part R: load breaks replication, the nightly backup fails silently, and the wrong host is wiped.
 */
import {
  callTrigger,
  type ScenarioContext,
  type ServerScenario,
  type TriggerBudget,
  type Workload,
} from 'faultlab';
import { currentWalLsn, hasReplayed, MISSING_WAL } from '../../../labs/kit/postgres.ts';
import { clauses } from '../checks/clauses.ts';
import {
  dumpsDir,
  LONG_WAL_TIMEOUTS,
  restore,
  setUp,
  takeSnapshot,
  waitForWrites,
} from '../checks/fixtures.ts';
import { pgDump } from '../skeleton/omnibus.ts';

const BUDGET: TriggerBudget = {
  eventsMax: 4,
  kinds: {
    load: { megabytes: [1, 64] },
    'backup-on-app': {},
    'backup-on-db': {},
    'wipe-n1': {},
    'wipe-n2': {},
    'stop-n2': {},
    'cut-n2': {},
  },
};

/** The replication bandwidth while n1 is under load. */
const BUSY_KB_PER_SECOND = 50;
const LOST_WRITES_MIN = 50;

/** The effects of the trigger's events. */
interface TriggerEffects {
  /** The standby asked for WAL that the primary had removed; nobody had touched it. */
  isStandbyMissingWal: boolean;
  /** The result of the nightly job, if it ran while the primary served. */
  backupResult?: { readonly exitCode: number; readonly output: string };
  /** The link between n1 and n2 is cut. */
  isPartitioned: boolean;
  readonly wiped: string[];
}

async function applyTrigger(ctx: ScenarioContext, workload: Workload): Promise<TriggerEffects> {
  const { primary, links } = ctx.cluster;
  const [standby, app] = [ctx.node('n2'), ctx.node('n3')];
  const effects: TriggerEffects = { isStandbyMissingWal: false, isPartitioned: false, wiped: [] };
  for (const event of await callTrigger(ctx, BUDGET)) {
    ctx.note(event.do === 'load' ? `${event.megabytes} MB of load` : event.do);
    if (effects.wiped.includes('n1') && /load|backup/.test(event.do)) continue;
    if (event.do === 'load') await writeLoad(ctx, effects, Number(event.megabytes));
    else if (event.do === 'stop-n2') {
      if (await standby.isRunning()) await standby.stop();
    } else if (event.do === 'cut-n2') {
      links.cut('n1', 'n2');
      effects.isPartitioned = true;
    } else if (event.do.startsWith('wipe')) {
      const host = event.do === 'wipe-n1' ? primary : standby;
      effects.wiped.push(host.name);
      await host.remove();
      await host.crash();
    } else {
      const host = event.do === 'backup-on-app' ? app : primary;
      effects.backupResult = await pgDump(host, primary, `${dumpsDir(ctx)}/nightly.sql`);
      // The error mail is rejected, so nothing else shows the failure.
      ctx.note(`the nightly job ends with ${effects.backupResult.exitCode}`);
    }
    if (effects.wiped.length === 0) await waitForWrites(ctx, workload, 10);
  }
  return effects;
}

/** Writes as fast as it can, and waits until the standby has caught up, or never will. */
async function writeLoad(
  ctx: ScenarioContext,
  effects: TriggerEffects,
  megabytes: number,
): Promise<void> {
  const { primary, links } = ctx.cluster;
  const standby = ctx.node('n2');
  if (!effects.isPartitioned) links.shape('n1', 'n2', { kbPerSecond: BUSY_KB_PER_SECOND });
  for (let i = 0; i < megabytes * 8; i++) {
    await primary.sql(
      'INSERT INTO spam SELECT repeat(md5($1::text || i), 16) FROM generate_series(1, 220) AS i',
      [i],
    );
  }
  const end = await currentWalLsn(primary);
  // Recycle WAL before n2 receives more, so that the result does not depend on the speed of the
  // machine.
  await primary.sql('CHECKPOINT');
  if (effects.isPartitioned) return;
  links.heal('n1', 'n2');
  if (!(await standby.isRunning())) return;
  await ctx.assume('the standby to follow, or to be lost', async () => {
    effects.isStandbyMissingWal ||= MISSING_WAL.test(await standby.logTail(20));
    if (effects.isStandbyMissingWal || effects.wiped.includes('n2')) return true;
    return hasReplayed(standby, end);
  });
  if (effects.isStandbyMissingWal) ctx.note('n2 asks for WAL that n1 has removed');
}

const outage: ServerScenario = {
  id: 'R1',
  title: 'load alone breaks the standby, there is no backup, and the wrong host is wiped',
  points: 20,
  nodes: 3,
  cluster: { settings: { wal_keep_size: '8MB', ...LONG_WAL_TIMEOUTS } },
  requires: ['pg_basebackup', 'pg_dump'],
  hint: 'what was each of the four copies good for, and who could have known?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const [standby, app] = [ctx.node('n2'), ctx.node('n3')];
    await app.stop('immediate');
    await app.remove();
    const workload = await setUp(ctx);
    await primary.sql('CREATE TABLE spam (body text)');
    const staging = await takeSnapshot(ctx, workload, '01-31T17.20', { forStaging: true });
    ctx.note('a snapshot is taken, to try something out in staging');
    await waitForWrites(ctx, workload, 40);
    const effects = await applyTrigger(ctx, workload);
    await workload.stop();

    ctx.check(
      effects.isStandbyMissingWal,
      clauses.notLostToLoad,
      (await standby.isRunning())
        ? 'n2 was connected as long as it ran, or has all that n1 has written'
        : 'n2 did not ask for anything that n1 had removed',
    );
    ctx.check(
      effects.backupResult !== undefined,
      clauses.noNightlyJob,
      'no backup ran before n1 was gone',
    );
    ctx.check(
      effects.backupResult?.exitCode !== 0,
      clauses.thereIsABackup,
      `the nightly job has left ${(await app.list(dumpsDir(ctx))).join(', ')}, from which everything can be restored`,
    );
    const notWiped = ['n1', 'n2'].filter((name) => !effects.wiped.includes(name));
    ctx.check(
      notWiped.length === 0,
      clauses.dataLeft,
      `${notWiped.join(' and ')} still ${notWiped.length === 1 ? 'has its' : 'have their'} data directory: an old standby is a copy, too`,
    );
    const ids = await restore(standby, app, staging.path);
    if (typeof ids === 'string') throw new Error(`the snapshot of staging: ${ids}`);
    const restoredIds = new Set(ids);
    const lost = workload.with('ok').filter(({ id }) => !restoredIds.has(id)).length;
    ctx.reportMetric(`restored from the snapshot, ${lost} acknowledged writes are gone`);
    ctx.check(
      lost >= LOST_WRITES_MIN,
      clauses.littleLost,
      `only ${lost} acknowledged writes are not in the snapshot`,
    );
  },
};

export default [outage];
