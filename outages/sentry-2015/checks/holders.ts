/** Sessions and slots that hold freezing back. */

import type { PgServer, ScenarioContext } from 'faultlab';
import { isInTransaction } from '../../../labs/kit/incidents.ts';
import type { Holder } from '../contract.ts';
import { HALF_OF_WRAPAROUND, nextXid } from './wraparound.ts';

export const RETIRED_STANDBY_SLOT = 'old_datacenter';

/** Byte offsets in a slot's state file: `ReplicationSlotOnDisk` in PostgreSQL's slot.c. */
const OFFSETS = { checksum: 4, checksummedPart: 8, xmin: 88, catalogXmin: 92 };
const CRC32C_POLYNOMIAL = 0x82f63b78;

/** Runs statements in a transaction that stays open. */
export async function holdLocks(
  ctx: ScenarioContext,
  application: string,
  statements: string,
): Promise<Holder> {
  const session = await ctx.cluster.primary.connect(application);
  ctx.atEnd(() => session.close());
  const { rows } = await session.query<{ pid: number }>(
    `BEGIN; ${statements}; SELECT pg_backend_pid() AS pid`,
  );
  const pid = rows[0]?.pid ?? 0;
  ctx.plant(
    `session ${pid} stays in its transaction after ${statements}`,
    isInTransaction(ctx.cluster.primary, pid),
  );
  return { kind: 'session', pid };
}

/**
 * Creates an active slot, which inherits `catalog_xmin` from an old one. No consumer can stream
 * from an old slot after `pg_resetwal`, but a temporary slot is active for as long as its session
 * lasts.
 */
export async function connectStuckConsumer(ctx: ScenarioContext): Promise<Holder> {
  const name = 'audit_feed';
  const session = await ctx.cluster.primary.connect('audit report');
  ctx.atEnd(() => session.close());
  await session.query("SELECT pg_create_logical_replication_slot($1, 'test_decoding', true)", [
    name,
  ]);
  await assumeOldSlot(ctx, name);
  ctx.note(`the consumer of ${name} is connected, and confirms nothing`);
  return { kind: 'slot', name };
}

/**
 * Creates the slot that a standby with `hot_standby_feedback` leaves behind. There is no second
 * node, so `xmin` is written to the slot's file, which the server reads at its next start.
 * The slot has a `catalogXmin` if the standby has a logical slot of its own.
 */
export async function createStandbySlot(
  node: PgServer,
  name: string,
  { xmin, catalogXmin = 0 }: { xmin?: number; catalogXmin?: number } = {},
): Promise<void> {
  await node.sql('SELECT pg_create_physical_replication_slot($1, true)', [name]);
  const path = `pg_replslot/${name}/state`;
  const [row] = await node.sql<{ state: Uint8Array }>('SELECT pg_read_binary_file($1) AS state', [
    path,
  ]);
  const state = Uint8Array.from(row?.state ?? []);
  const fields = new DataView(state.buffer);
  fields.setUint32(OFFSETS.xmin, xmin ?? (await nextXid(node)), true);
  fields.setUint32(OFFSETS.catalogXmin, catalogXmin, true);
  fields.setUint32(OFFSETS.checksum, crc32c(state.subarray(OFFSETS.checksummedPart)), true);
  // `writeFile` takes only text.
  const [object] = await node.sql('SELECT lo_from_bytea(0, $1) AS oid', [state]);
  await node.sql('SELECT lo_export($1, $2)', [object?.oid, path]);
}

function crc32c(bytes: Uint8Array): number {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? CRC32C_POLYNOMIAL : 0);
  }
  return ~crc >>> 0;
}

export async function assumeOldSlot(ctx: ScenarioContext, name: string): Promise<void> {
  const rows = await ctx.cluster.primary.sql(
    `SELECT FROM pg_replication_slots
     WHERE slot_name = $1 AND greatest(age(xmin), age(catalog_xmin)) > $2`,
    [name, HALF_OF_WRAPAROUND],
  );
  await ctx.assume(`the slot ${name} to be old`, async () => rows.length > 0, { withinMs: 0 });
}
