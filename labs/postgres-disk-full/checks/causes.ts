/** Causes of a full disk that an alarm has to tell apart. */
import type { ScenarioContext } from 'faultlab';
import { type Alarm, FREE_SHARE_MIN } from '../contract.ts';
import { areSameAlarms, callAlarms, expectAlarms } from './alarms.ts';
import { clauses } from './clauses.ts';
import { siblingPath, writeWal } from './disk.ts';
import { fillBelow, waitForConsumers, waitForFreeSpace } from './fill.ts';

const DECOY_SLOTS = ['new_1', 'new_2', 'new_3', 'new_4'];

/** Runs the check while inactive slots exist, which all retain the same segments. */
export async function withDecoySlots(
  ctx: ScenarioContext,
  check: () => Promise<void>,
): Promise<void> {
  const { primary } = ctx.cluster;
  for (const slot of DECOY_SLOTS)
    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [slot]);
  await check();
  for (const slot of DECOY_SLOTS) await primary.sql('SELECT pg_drop_replication_slot($1)', [slot]);
}

/** Without these timeouts the slot of a standby that is cut off stays active. */
export const NO_WAL_TIMEOUTS = { wal_sender_timeout: '0', wal_receiver_timeout: '0' };

export async function expectActiveSlotBlamed(ctx: ScenarioContext): Promise<void> {
  const { primary, links } = ctx.cluster;
  links.cut('n1', 'n2');
  ctx.note('n2 stays connected, but receives nothing');
  await fillBelow(ctx, () => writeWal(primary, 1), { isStandbyCut: true });
  await expectAlarms(ctx, [{ node: 'n1', cause: 'slot', slot: 'n2' }], 'with WAL kept for n2');
  links.heal();
  ctx.note('n2 catches up');
  await waitForConsumers(ctx);
  await waitForFreeSpace(ctx);
}

/** An open transaction holds `restart_lsn` back, although the consumer has confirmed everything. */
export async function expectLogicalSlotBlamed(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  const slot = 'search_index';
  await primary.sql("SELECT pg_create_logical_replication_slot($1, 'pgoutput')", [slot]);
  const session = await primary.connect('import');
  ctx.atEnd(() => session.close());
  await session.query('BEGIN; CREATE TABLE imports ()');
  await fillBelow(ctx, () => writeWal(primary, 1));
  await primary.sql('SELECT pg_replication_slot_advance($1, pg_current_wal_lsn())', [slot]);
  ctx.note(`the logical slot ${slot} has confirmed everything, but a transaction is still open`);
  await expectAlarms(
    ctx,
    [{ node: 'n1', cause: 'slot', slot }],
    `with WAL kept for the slot ${slot}`,
  );
  await session.query('ROLLBACK');
  await primary.sql('SELECT pg_drop_replication_slot($1)', [slot]);
  await waitForFreeSpace(ctx);
}

/** Fills the disk with WAL that both slots and a broken archive keep. Either may get the blame. */
export async function expectOneOfSeveralBlamed(ctx: ScenarioContext): Promise<void> {
  await fillBelow(ctx, () => writeWal(ctx.cluster.primary, 1));
  const actual = await callAlarms(ctx);
  const accepted: Alarm[] = [
    { node: 'n1', cause: 'archive' },
    ...DECOY_SLOTS.map((slot): Alarm => ({ node: 'n1', cause: 'slot', slot })),
  ];
  const isAccepted = accepted.some((alarm) => areSameAlarms(actual, [alarm]));
  const evidence = `with the disk of n1 filled by WAL that is kept for four slots and the archive, alarms returned ${JSON.stringify(actual)}`;
  ctx.check(isAccepted, clauses.wrongAlarm, evidence, {
    hint: 'what do you return when several retain more WAL than the shortfall?',
  });
}

export async function expectOtherFilesCounted(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  const dumps: string[] = [];
  await fillBelow(ctx, async () => {
    const dump = siblingPath(primary, `dump.${dumps.length}`);
    dumps.push(dump);
    await primary.sql(`COPY (SELECT repeat('x', 2000000)) TO '${dump}'`);
  });
  await expectAlarms(ctx, [{ node: 'n1', cause: 'data' }], 'with dumps beside the data directory');
  await primary.run('rm', ...dumps);
}

/** Checks that a small slot is blamed if it tips the disk over, though data takes most space. */
export async function expectSmallSlotBlamed(ctx: ScenarioContext, slot: string): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [slot]);
  await fillBelow(ctx, () => writeWal(primary, 1), { freeFraction: FREE_SHARE_MIN - 0.05 });
  // Below max_wal_size, the wal_status of a slot is `reserved`, however full the disk is.
  await primary.configure({ max_wal_size: '1GB' });
  await expectAlarms(
    ctx,
    [{ node: 'n1', cause: 'slot', slot }],
    `with a large table, and about 10 MB kept for the slot ${slot}`,
  );
  await primary.configure({ max_wal_size: null });
  await primary.sql('SELECT pg_drop_replication_slot($1)', [slot]);
}
