/**
 * How `lab up` runs a submission as real processes. This lab has no client, so the gateway is one:
 * it calls an owner of the key, at the level `quorum`.
 */
import type { Live, LiveClient, NodeId } from 'faultlab';
import { type GetResult, OWNERS, type PutResult } from './contract.ts';

const LEVEL = 'quorum';

async function ownersOf(client: LiveClient, key: string): Promise<readonly NodeId[]> {
  for (const node of client.nodes) {
    const lists = await client
      .callNode<NodeId[][]>(node, 'preferenceLists', [key])
      .catch(() => undefined);
    if (lists?.[0]) return lists[0].slice(0, OWNERS);
  }
  return client.refuse('no node answers');
}

/** Asks one owner after another. */
async function read(client: LiveClient, key: string) {
  const owners = await ownersOf(client, key);
  for (const owner of client.nodes.filter((node) => owners.includes(node))) {
    const result = await client
      .callNode<GetResult>(owner, 'get', key, LEVEL)
      .catch(() => undefined);
    if (result?.ok) return { ...result, owner };
    client.avoid(owner);
  }
  return client.refuse(`none of the owners ${owners.join(', ')} has reached a quorum`);
}

export const live: Live = {
  nodes: 5,
  guarantee: 'regular',
  get: async (client, key) => (await read(client, key)).values,
  /** Replaces all siblings that it has read. */
  async put(client, key, value) {
    const { owner, context, values } = await read(client, key);
    client.replaces(values);
    const result = await client.callNode<PutResult>(owner, 'put', key, value, context, LEVEL);
    if (!result.ok) throw new Error(`${owner} says "maybe"`);
  },
  row: () => ({ role: 'replica', takesWrites: true }),
};
