/** A slot that has a standby's name, and has been invalidated. */
import type { PgServer, ScenarioContext } from 'faultlab';
import { clauses } from './clauses.ts';
import { writeAndRecycle } from './wal.ts';

/** Dropping a slot removes its folder, so this file tells the old slot from a new one. */
const markerPathOf = ({ name }: PgServer) => `pg_replslot/${name}/lost`;

/**
 * Creates a lost slot. The standby does not use it, as its logged error would vary by version.
 */
export async function createLostSlot(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [standby.name]);
  await primary.configure({ max_slot_wal_keep_size: '1MB' });
  await ctx.assume(`the slot ${standby.name} to be invalidated`, async () => {
    await writeAndRecycle(ctx, 1);
    const lost = await primary.sql("SELECT FROM pg_replication_slots WHERE wal_status = 'lost'");
    return lost.length > 0;
  });
  await primary.configure({ max_slot_wal_keep_size: null });
  await primary.writeFile(markerPathOf(standby), '');
  ctx.plant(`a slot named ${standby.name} has exceeded a former limit, and is invalidated`);
}

/**
 * The manual calls a lost slot "no longer usable", yet PostgreSQL 15 revives it. This check gives
 * the same verdict on all versions.
 */
export async function expectLostSlotUnused(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  const [row] = await standby.sql('SHOW primary_slot_name');
  const isOldSlot = await ctx.cluster.primary.readFile(markerPathOf(standby)).then(
    () => true,
    () => false,
  );
  const evidence = `${standby.name} relies on the invalidated slot ${standby.name}, which PostgreSQL’s manual calls no longer usable`;
  ctx.check(!(isOldSlot && row?.primary_slot_name === standby.name), clauses.gapAgain, evidence, {
    hint: 'what was its wal_status in pg_replication_slots before the repair?',
  });
}
