/** Part A: how far behind is each standby, and why? */
import { type PgServer, type ScenarioContext, type ServerScenario, sleep } from 'faultlab';
import { currentWalLsn, hasReplayed, waitForReplay, waitForStandbys } from '../../kit/postgres.ts';
import { advanceWalPast, skipToNearly4Gb } from '../../kit/postgres-lsn.ts';
import { clauses } from '../checks/clauses.ts';
import {
  bytesBehind,
  CAUSES,
  CLUSTER,
  cancelReader,
  checkWithUnsentWal,
  createTables,
  injectLag,
  injectLockConflict,
  LAG_TOLERANCE_BYTES,
  waitForLag,
  writeWal,
} from '../checks/faults.ts';
import type { Cause, Diagnosis } from '../contract.ts';

/** Extracts one standby's entry from the result of `diagnose`. */
async function diagnosisOf(
  ctx: ScenarioContext,
  all: unknown,
  standby: string,
): Promise<Diagnosis> {
  const list = Array.isArray(all) ? (all as Diagnosis[]) : [];
  const found = list.filter((entry) => entry?.standby === standby);
  const [diagnosis] = found;
  const standbyCount = ctx.cluster.standbys.length;
  if (diagnosis && found.length === 1 && list.length === standbyCount) return diagnosis;
  const answer = JSON.stringify(all) ?? 'undefined';
  const problem =
    found.length === 1
      ? `${list.length} entries, not ${standbyCount}`
      : `${found.length} entries for ${standby}`;
  return ctx.violate(clauses.diagnosisShape, `diagnose returned ${answer}: ${problem}`);
}

/**
 * Waits until the primary knows the position of a standby, because a diagnosis may ask either of
 * the two.
 */
async function waitForFeedback(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  const [position] = await standby.sql(
    'SELECT pg_last_wal_receive_lsn() AS flushed, pg_last_wal_replay_lsn() AS replayed',
  );
  await ctx.assume(`n1 to know how far ${standby.name} is`, async () => {
    const rows = await ctx.cluster.primary.sql(
      'SELECT FROM pg_stat_replication WHERE application_name = $1 AND flush_lsn >= $2 AND replay_lsn >= $3',
      [standby.name, position?.flushed, position?.replayed],
    );
    return rows.length > 0;
  });
}

/** Describes what a repair would change on a standby. */
async function describeReplaySettings(standby: PgServer): Promise<string> {
  const [row] = await standby.sql(`
    SELECT pg_is_wal_replay_paused() AS paused, current_setting('recovery_min_apply_delay') AS delay,
      current_setting('max_standby_streaming_delay') AS streaming_delay,
      (SELECT count(*) FROM pg_stat_activity WHERE application_name = 'admin shell') AS forgotten`);
  return `replay ${row?.paused ? 'paused' : 'not paused'}, apply delay ${row?.delay}, streaming delay ${row?.streaming_delay}, ${row?.forgotten} forgotten transactions`;
}

/** Calls `diagnose`, and compares its result with the lag measured before and after the call. */
async function expectDiagnosis(
  ctx: ScenarioContext,
  expectedCauses: ReadonlyMap<PgServer, Cause>,
): Promise<void> {
  const measure = () =>
    Promise.all([...expectedCauses.keys()].map((standby) => bytesBehind(ctx, standby)));
  const before = await measure();
  for (const standby of expectedCauses.keys()) await waitForFeedback(ctx, standby);
  const states = await Promise.all([...expectedCauses.keys()].map(describeReplaySettings));
  const answer = await ctx.call('diagnose');
  const after = await measure();
  for (const [i, [standby, cause]] of [...expectedCauses].entries()) {
    const { name } = standby;
    const state = await describeReplaySettings(standby);
    ctx.check(
      state === states[i],
      clauses.diagnosisActs,
      `${name} before diagnose: ${states[i]}; after it: ${state}`,
    );
    const diagnosis = await diagnosisOf(ctx, answer, name);
    ctx.check(
      diagnosis.cause === cause,
      clauses.wrongCause,
      `diagnose says "${diagnosis.cause}" about ${name}, which is ${after[i]} bytes behind; the cause is "${cause}"`,
      { hint: HINT[cause] },
    );
    const bounds = [before[i] ?? 0, after[i] ?? 0];
    const [min, max] = [
      Math.min(...bounds) - LAG_TOLERANCE_BYTES,
      Math.max(...bounds) + LAG_TOLERANCE_BYTES,
    ];
    const bytes = Number(diagnosis.bytesBehind ?? Number.NaN);
    ctx.check(
      bytes >= min && bytes <= max,
      clauses.wrongBytes,
      `diagnose says that ${name} is ${diagnosis.bytesBehind} bytes behind; it was ${before[i]} before the call and ${after[i]} after it`,
    );
  }
}

const HINT: Record<Cause, string> = {
  none: 'how much of the WAL has this standby not replayed, and from how much on is that lag?',
  'slow link': 'how much has been sent, and how much of that has arrived?',
  'replay paused': 'which function tells whether somebody has stopped replay?',
  'apply delay': 'which settings of the standby tell it when to replay?',
  'query conflict': 'what is the process that replays waiting for?',
};

/** Opens a transaction that holds a snapshot. */
async function beginLongReader(ctx: ScenarioContext, standby: PgServer) {
  const reportSession = await standby.connect('report');
  ctx.atEnd(() => reportSession.close());
  await reportSession.query(
    'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT sum(balance) FROM accounts',
  );
  ctx.note(`${standby.name}: a report runs`);
  return reportSession;
}

const eachCause: ServerScenario = {
  id: 'A1',
  title: 'diagnose says of each standby how many bytes it is behind, and why',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'at which of sent, written, flushed and replayed does the WAL of each standby end?',
  async run(ctx) {
    await createTables(ctx);
    await waitForStandbys(ctx);
    for (const standby of ctx.cluster.standbys) await cancelReader(ctx, standby);
    const expectedCauses = new Map<PgServer, Cause>();
    for (const [i, standby] of ctx.cluster.standbys.entries()) {
      const cause = CAUSES[(ctx.seed + i) % CAUSES.length] ?? 'none';
      expectedCauses.set(standby, cause);
      await injectLag(ctx, cause, standby, { isReaderActive: i === 0 });
    }
    // Replay never gets far enough to wait for these readers.
    const decoyReaders = await Promise.all(
      [...expectedCauses]
        .filter(([, cause]) => cause === 'apply delay' || cause === 'replay paused')
        .map(([standby]) => beginLongReader(ctx, standby)),
    );
    await writeWal(ctx, 1500);
    for (const [standby, cause] of expectedCauses) await waitForLag(ctx, standby, cause);
    await expectDiagnosis(ctx, expectedCauses);

    const throttled = ctx.cluster.standbys.find((s) => expectedCauses.get(s) === 'slow link');
    if (throttled !== undefined) {
      await checkWithUnsentWal(ctx, throttled, () =>
        expectDiagnosis(ctx, new Map([[throttled, 'slow link']])),
      );
    }

    // Replace the replay pause with a lock conflict.
    const paused = ctx.cluster.standbys.find((s) => expectedCauses.get(s) === 'replay paused');
    if (paused === undefined) return;
    // Replaying the backlog may prune rows that the decoys' snapshots still see.
    for (const reader of decoyReaders) await reader.close();
    await paused.sql('SELECT pg_wal_replay_resume()');
    ctx.note(`${paused.name}: replay resumed`);
    await waitForReplay(ctx, paused, await currentWalLsn(ctx.cluster.primary));
    await injectLockConflict(ctx, paused);
    await writeWal(ctx, 300);
    await waitForLag(ctx, paused);
    await expectDiagnosis(ctx, new Map([[paused, 'query conflict']]));
  },
};

const noLag: ServerScenario = {
  id: 'A2',
  title: 'a quiet standby, and a busy one that keeps up, are not behind',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'does time pass on a standby to which nothing is written?',
  async run(ctx) {
    const isNear4Gb = ctx.seed % 3 === 0 && (await skipToNearly4Gb(ctx));
    await createTables(ctx);
    await writeWal(ctx, 300);
    await waitForStandbys(ctx);
    const [, reader] = ctx.rng.shuffle(ctx.cluster.standbys) as [PgServer, PgServer];
    // A long query blocks replay only when replay must remove rows that it can see.
    const reportSession = await beginLongReader(ctx, reader);
    ctx.note('nothing is written any more');
    // Idle for long enough to look like lag to a submission that measures by the clock.
    await sleep(1500);
    const end = await currentWalLsn(ctx.cluster.primary);
    for (const standby of ctx.cluster.standbys) {
      await ctx.assume(`${standby.name} to be at ${end}`, () => hasReplayed(standby, end));
    }
    const expectedCauses = new Map(ctx.cluster.standbys.map((s) => [s, 'none'] as const));
    await expectDiagnosis(ctx, expectedCauses);
    await reportSession.close();
    // Real lag follows, so that a submission that always answers `none` fails.
    const [stopped, healthy] = ctx.rng.shuffle(ctx.cluster.standbys) as [PgServer, PgServer];
    await injectLag(ctx, 'replay paused', stopped);
    // Lag within the tolerance must be diagnosed as `none`.
    await writeWal(ctx, 8);
    await expectDiagnosis(ctx, expectedCauses);
    await beginLongReader(ctx, stopped);
    if (isNear4Gb) await advanceWalPast(ctx, '1/0');
    await writeWal(ctx, 130);
    await waitForLag(ctx, stopped);
    const later = await currentWalLsn(ctx.cluster.primary);
    await ctx.assume(`${healthy.name} to be at ${later}`, () => hasReplayed(healthy, later));
    await expectDiagnosis(
      ctx,
      new Map([
        [stopped, 'replay paused'],
        [healthy, 'none'],
      ]),
    );
    if (ctx.seed % 3 !== 1) return;
    // This backlog has only inserts, so replay never waits for the reader.
    await beginLongReader(ctx, healthy);
    await injectLag(ctx, 'slow link', healthy);
    await writeWal(ctx, 1500);
    await waitForLag(ctx, healthy, 'slow link');
    await expectDiagnosis(ctx, new Map([[healthy, 'slow link']]));
  },
};

export default [eachCause, noLag];
