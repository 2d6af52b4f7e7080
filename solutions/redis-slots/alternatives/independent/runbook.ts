/**
 * Moves slots while clients use them. Everything is one forward migration, in which the owner's
 * copy of a key wins, as that is the one that clients see. So `repair` never brings hidden keys
 * back to their slot: it brings the slot to them.
 */
import { type CommandArg, type RedisCluster, SLOTS, slotOf } from 'faultlab/redis-cluster';
import { execute } from './client.ts';
import { MISSING_KEYS_LIST } from './contract.ts';
import { type Master, ownerOf, readMasters, untilAgreed } from './topology.ts';

export { execute };

const BATCH_KEYS = 64;
const MIGRATE_TIMEOUT_MS = 9000;

/** Afterwards the node `name` owns the slot, and has all its keys. */
export async function moveSlot(cluster: RedisCluster, slot: number, name: string): Promise<void> {
  await closeOpenSlots(cluster);
  const masters = await readMasters(cluster);
  const source = ownerOf(masters, slot);
  const target = masters.find(({ node }) => node.name === name);
  if (!source || !target) throw new Error(`${name} or the owner of slot ${slot} is down`);
  if (source !== target) await migrate(cluster, [slot], source, target);
}

/** Repairs a failed migration. Afterwards no slot is open, and clients find every key. */
export async function repair(cluster: RedisCluster): Promise<void> {
  await closeOpenSlots(cluster);
  const missing = await execute(cluster, ['LRANGE', MISSING_KEYS_LIST, 0, -1]);
  if (missing.outcome !== 'ok' || !Array.isArray(missing.reply)) {
    throw new Error(`cannot read the list ${MISSING_KEYS_LIST}`);
  }
  for (const slot of new Set(missing.reply.map(slotOf))) await consolidateSlot(cluster, slot);
}

/** Moves all slots off the node `name`, stops it, and removes it from the cluster. */
export async function retire(cluster: RedisCluster, name: string): Promise<void> {
  await closeOpenSlots(cluster);
  const masters = await readMasters(cluster);
  const leaving = masters.find(({ node }) => node.name === name);
  if (!leaving) throw new Error(`${name} is down`);
  const staying = masters.filter((master) => master !== leaving);
  const smallest = staying.reduce((a, b) => (b.slots.length < a.slots.length ? b : a));
  await migrate(cluster, leaving.slots, leaving, smallest);
  await leaving.node.stop();
  await Promise.all(staying.map(({ node }) => node.command('CLUSTER', 'FORGET', leaving.id)));
}

/** Repairs the slots that are importing, migrating, or claimed by nobody. */
async function closeOpenSlots(cluster: RedisCluster): Promise<void> {
  const masters = await readMasters(cluster);
  const claimed = new Set(masters.flatMap(({ slots }) => slots));
  const open = new Set(masters.flatMap((master) => master.open.map(({ slot }) => slot)));
  for (let slot = 0; slot < SLOTS; slot++) {
    if (open.has(slot) || !claimed.has(slot)) await consolidateSlot(cluster, slot);
  }
}

/** Takes a slot to each node that has keys of it, and closes it on the others. */
async function consolidateSlot(cluster: RedisCluster, slot: number): Promise<void> {
  await untilEpochsAgreed(cluster);
  const masters = await readMasters(cluster);
  let owner = ownerOf(masters, slot) ?? (await assignUnownedSlot(cluster, masters, slot));
  // The target of an open move comes first, because clients are already sent there.
  const move = owner.open.find((open) => open.slot === slot);
  const targetId = move?.state === 'migrating' ? move.peer : undefined;
  const others = masters
    .filter((master) => master !== owner)
    .sort((a, b) => Number(b.id === targetId) - Number(a.id === targetId));
  for (const other of others) {
    // Newer versions show the keys of a slot only while they own or import it.
    await setSlot(other, slot, 'IMPORTING', owner.id);
    if (other.id === targetId || (await keysIn(other, slot)).length > 0) {
      await migrate(cluster, [slot], owner, other);
      owner = other;
    }
    await setSlot(other, slot, 'STABLE');
  }
}

/** Gives a slot that nobody claims to the node that imports it, or else to any. */
async function assignUnownedSlot(
  cluster: RedisCluster,
  masters: Master[],
  slot: number,
): Promise<Master> {
  const importer = masters.find(({ open }) =>
    open.some((move) => move.slot === slot && move.state === 'importing'),
  );
  const owner = importer ?? masters[0];
  if (!owner) throw new Error('all nodes are down');
  await owner.node.command('CLUSTER', 'BUMPEPOCH');
  await assign(cluster, [slot], owner);
  return owner;
}

async function migrate(
  cluster: RedisCluster,
  slots: readonly number[],
  source: Master,
  target: Master,
): Promise<void> {
  if (source.slots.every((slot) => slots.includes(slot))) {
    // A master that loses its last slot would turn into a replica, and refuse SETSLOT.
    await source.node.command('CONFIG', 'SET', 'cluster-allow-replica-migration', 'no');
  }
  const { host, port } = target.node.address;
  const args = [host, port, '', 0, MIGRATE_TIMEOUT_MS, 'REPLACE', 'AUTH', cluster.password];
  for (const slot of slots) {
    await setSlot(target, slot, 'IMPORTING', source.id);
    await setSlot(source, slot, 'MIGRATING', target.id);
    for (let keys = await keysIn(source, slot); keys.length; keys = await keysIn(source, slot)) {
      await source.node.command('MIGRATE', ...args, 'KEYS', ...keys);
    }
  }
  await assign(cluster, slots, target);
}

/** Tells the new owner, and then all others at once. */
async function assign(
  cluster: RedisCluster,
  slots: readonly number[],
  owner: Master,
): Promise<void> {
  // The new owner needs the highest config epoch, so it must first know all the others.
  await untilEpochsAgreed(cluster);
  const others = (await readMasters(cluster)).filter(({ id }) => id !== owner.id);
  for (const slot of slots) {
    await setSlot(owner, slot, 'NODE', owner.id);
    await Promise.all(others.map((other) => setSlot(other, slot, 'NODE', owner.id)));
  }
  const moved = new Set(slots);
  await untilAgreed(cluster, 'the owner', (member) => member.slots.filter((n) => moved.has(n)));
}

function untilEpochsAgreed(cluster: RedisCluster): Promise<void> {
  return untilAgreed(cluster, 'the epochs', ({ epoch }) => epoch);
}

async function setSlot({ node }: Master, slot: number, ...args: CommandArg[]): Promise<void> {
  await node.command('CLUSTER', 'SETSLOT', slot, ...args);
}

function keysIn({ node }: Master, slot: number): Promise<string[]> {
  return node.command<string[]>('CLUSTER', 'GETKEYSINSLOT', slot, BATCH_KEYS);
}
