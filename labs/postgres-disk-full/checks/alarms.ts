/** Calls `alarms`, and checks what it returns. */
import type { PgServer, ScenarioContext } from 'faultlab';
import { type Alarm, FREE_SHARE_MIN } from '../contract.ts';
import { clauses } from './clauses.ts';
import { DISK_MB, formatPercent, freeDiskFraction, siblingPath } from './disk.ts';

/**
 * Lists the slots and the settings of the configuration files. The LSN of n2's slot is omitted,
 * because it advances by itself.
 */
async function listSlotsAndSettings(node: PgServer): Promise<string[]> {
  const rows = await node.sql<{ item: string }>(
    `SELECT concat('the slot ', slot_name, CASE WHEN slot_name <> 'n2' THEN ' at ' || restart_lsn::text END) AS item
     FROM pg_replication_slots
     UNION ALL SELECT format('%s = %L', name, setting) FROM pg_file_settings`,
  );
  return rows.map(({ item }) => item);
}

export async function callAlarms(ctx: ScenarioContext): Promise<readonly Alarm[]> {
  const before = await listSlotsAndSettings(ctx.cluster.primary);
  const actual = await ctx.call<readonly Alarm[]>('alarms');
  const after = await listSlotsAndSettings(ctx.cluster.primary);
  const changes = [
    ...before.filter((item) => !after.includes(item)).map((item) => `no longer has ${item}`),
    ...after.filter((item) => !before.includes(item)).map((item) => `now has ${item}`),
  ];
  ctx.check(changes.length === 0, clauses.alarmActs, `after alarms, n1 ${changes.join(', and ')}`);
  return actual;
}

export function areSameAlarms(actual: unknown, expected: readonly Alarm[]): boolean {
  return (
    Array.isArray(actual) &&
    actual.length === expected.length &&
    expected.every((alarm, i) => {
      const { node, cause, slot } = (actual[i] ?? {}) as Partial<Alarm>;
      return node === alarm.node && cause === alarm.cause && slot === alarm.slot;
    })
  );
}

export async function expectAlarms(
  ctx: ScenarioContext,
  expected: readonly Alarm[],
  when: string,
): Promise<void> {
  const actual = await callAlarms(ctx);
  const formatAlarms = (alarms: unknown) =>
    JSON.stringify(alarms) === '[]' ? 'no alarm' : JSON.stringify(alarms);
  const free = formatPercent(await freeDiskFraction(ctx.cluster.primary));
  ctx.check(
    areSameAlarms(actual, expected),
    expected.length === 0 ? clauses.falseAlarm : clauses.wrongAlarm,
    `${when}, with ${free} of the disk of n1 free: ${formatAlarms(actual)} instead of ${formatAlarms(expected)}`,
    {
      hint:
        expected.length === 0
          ? 'does what you measure tell how much room is left?'
          : 'how many bytes does each slot keep now, if any, and how many wait for the archive?',
    },
  );
}

/** Accepts any cause: just below the threshold, even the lag of n2 can exceed the shortfall. */
export async function expectSomeAlarm(ctx: ScenarioContext): Promise<void> {
  const actual = await callAlarms(ctx);
  ctx.check(
    Array.isArray(actual) && actual.length === 1,
    clauses.wrongAlarm,
    `with ${formatPercent(await freeDiskFraction(ctx.cluster.primary))} of the disk of n1 free, alarms returned ${JSON.stringify(actual)}`,
    { hint: 'below which share of free space is an alarm due?' },
  );
}

/** Checks both sides of the threshold. It fills with a file, as WAL segments are too coarse. */
export async function expectExactThreshold(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  const dump = siblingPath(primary, 'dump');
  for (const target of [FREE_SHARE_MIN + 0.003, FREE_SHARE_MIN - 0.003]) {
    const sizeKb = Math.round(((await freeDiskFraction(primary)) - target) * DISK_MB * 1024);
    await primary.sql(
      `COPY (SELECT repeat('x', 1023) FROM generate_series(1, ${sizeKb})) TO '${dump}'`,
    );
    const before = await freeDiskFraction(primary);
    const actual = await callAlarms(ctx);
    const after = await freeDiskFraction(primary);
    await primary.run('rm', dump);
    // The server may have begun a new segment meanwhile.
    if ([before, after].some((free) => Math.abs(free - target) > 0.001)) continue;
    const shouldAlarm = target < FREE_SHARE_MIN;
    ctx.check(
      Array.isArray(actual) && actual.length === (shouldAlarm ? 1 : 0),
      shouldAlarm ? clauses.wrongAlarm : clauses.falseAlarm,
      `with ${(100 * after).toFixed(1)} % of the disk of n1 free, alarms returned ${JSON.stringify(actual)}`,
      { hint: 'what do you measure, and is it rounded before you compare it?' },
    );
  }
}
