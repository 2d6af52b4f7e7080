/** Migrates one slot, idempotently. Each node is ready before clients are redirected to it. */
import {
  type Member,
  parseClusterNodes,
  type RedisCluster,
  type RedisNode,
  until,
} from 'faultlab/redis-cluster';

const BATCH = 100;
const MIGRATE_TIMEOUT_MS = 9000;

/** A node, and what it says about itself. */
export interface Master extends Member {
  readonly node: RedisNode;
}

const viewOf = async (node: RedisNode) =>
  parseClusterNodes(await node.command<string>('CLUSTER', 'NODES'));

export function mastersOf({ nodes }: RedisCluster): Promise<Master[]> {
  return Promise.all(nodes.map(async (node) => ({ ...(await viewOf(node))[0], node })));
}

export function ownerOf(masters: readonly Master[], slot: number): Master {
  const owner = masters.find(({ slots }) => slots.includes(slot));
  if (owner) return owner;
  throw new Error(`no node owns slot ${slot}`);
}

export const setSlot = ({ node }: Master, slot: number, ...state: string[]) =>
  node.command('CLUSTER', 'SETSLOT', slot, ...state);

export const keysOn = ({ node }: Master, slot: number) =>
  node.command<string[]>('CLUSTER', 'GETKEYSINSLOT', slot, BATCH);

export async function moveSlot(cluster: RedisCluster, slot: number, name: string): Promise<void> {
  const masters = await mastersOf(cluster);
  const source = ownerOf(masters, slot);
  const target = masters.find(({ node }) => node === cluster.node(name)) as Master;
  if (source === target) return;
  await setSlot(target, slot, 'IMPORTING', source.id);
  await setSlot(source, slot, 'MIGRATING', target.id);
  for (let keys = await keysOn(source, slot); keys.length > 0; keys = await keysOn(source, slot))
    await migrate(cluster, source.node, target.node, keys);
  for (const master of [target, source]) await setSlot(master, slot, 'NODE', target.id);
  await waitForGossip(cluster, slot, target);
}

/** Waits until gossip has spread the new owner, and the epoch that the next move must exceed. */
export async function waitForGossip(
  cluster: RedisCluster,
  slot: number,
  target: Master,
): Promise<void> {
  for (const node of cluster.nodes) {
    const knows = async () =>
      (await viewOf(node)).some(({ id, slots }) => id === target.id && slots.includes(slot));
    await until(`${node.name} knows the new owner`, knows, { withinMs: 45_000, everyMs: 100 });
  }
}

async function migrate(
  { password }: RedisCluster,
  from: RedisNode,
  to: RedisNode,
  keys: readonly string[],
): Promise<void> {
  const { host, port } = to.address;
  // If both nodes have a key, clients have been using the owner's copy, so that one wins.
  const options = ['REPLACE', 'AUTH', password];
  await from.command('MIGRATE', host, port, '', 0, MIGRATE_TIMEOUT_MS, ...options, 'KEYS', ...keys);
}
