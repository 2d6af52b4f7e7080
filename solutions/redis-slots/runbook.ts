/** Repairs interrupted slot migrations by completing them, and retires nodes. */
import { type RedisCluster, slotOf } from 'faultlab/redis-cluster';
import { execute } from './client.ts';
import { MISSING_KEYS_LIST } from './contract.ts';
import {
  keysOn,
  type Master,
  mastersOf,
  moveSlot,
  ownerOf,
  setSlot,
  waitForGossip,
} from './move.ts';

export { execute, moveSlot };

export async function repair(cluster: RedisCluster): Promise<void> {
  await finishHalfClosedSlots(cluster);
  await closeOpenSlots(cluster);
  const missingKeys = await execute(cluster, ['LRANGE', MISSING_KEYS_LIST, 0, -1]);
  if (missingKeys.outcome !== 'ok') throw new Error(`${MISSING_KEYS_LIST} cannot be read`);
  for (const key of missingKeys.reply as string[]) await recoverOrphanedKeys(cluster, slotOf(key));
}

/** Finishes migrations in which all keys have moved, but only one node got `SETSLOT NODE`. */
async function finishHalfClosedSlots(cluster: RedisCluster): Promise<void> {
  const masters = await mastersOf(cluster);
  for (const master of masters) {
    for (const { slot, state } of master.open) {
      const owner = masters.find(({ slots }) => slots.includes(slot));
      if (state === 'migrating' && owner !== master) await setSlot(master, slot, 'STABLE');
      if (state === 'importing' && owner === undefined) {
        await setSlot(master, slot, 'NODE', master.id);
        await waitForGossip(cluster, slot, master);
      }
    }
  }
}

async function closeOpenSlots(cluster: RedisCluster): Promise<void> {
  const masters = await mastersOf(cluster);
  for (const master of masters) {
    // Either end of a move may be the only one that knows of it.
    for (const { slot, state, peer } of master.open) {
      const importer = state === 'importing' ? master : masters.find(({ id }) => id === peer);
      if (importer) await moveSlot(cluster, slot, importer.node.name);
    }
  }
}

/** Collects a slot's orphaned keys by migrating the slot to each node that has some. */
async function recoverOrphanedKeys(cluster: RedisCluster, slot: number): Promise<void> {
  for (const other of await mastersOf(cluster)) {
    const owner = ownerOf(await mastersOf(cluster), slot);
    if (other.id === owner.id) continue;
    // Newer versions of Redis show the keys of a foreign slot only while they import it.
    await setSlot(other, slot, 'IMPORTING', owner.id);
    const orphanedKeys = await keysOn(other, slot);
    if (orphanedKeys.length > 0) await moveSlot(cluster, slot, other.node.name);
    await setSlot(other, slot, 'STABLE');
  }
}

export async function retire(cluster: RedisCluster, name: string): Promise<void> {
  const masters = await mastersOf(cluster);
  const retired = masters.find(({ node }) => node === cluster.node(name)) as Master;
  const rest = masters.filter((master) => master !== retired);
  for (const [i, slot] of retired.slots.entries()) {
    const target = rest[i % rest.length] as Master;
    await moveSlot(cluster, slot, target.node.name);
  }
  await retired.node.stop();
  for (const { node } of rest) await node.command('CLUSTER', 'FORGET', retired.id);
}
