/** What the running nodes say about the cluster. Each is the authority on its own slots. */
import {
  type Member,
  parseClusterNodes,
  type RedisCluster,
  type RedisNode,
  until,
} from 'faultlab/redis-cluster';

const GOSSIP_POLLING = { withinMs: 20_000, everyMs: 100 };

/** A node as it sees itself, with its view of all members. */
export interface Master extends Member {
  readonly node: RedisNode;
  readonly members: readonly Member[];
}

export async function readMasters(cluster: RedisCluster): Promise<Master[]> {
  const masters = await Promise.all(
    cluster.nodes.map(async (node) => {
      if (!(await node.isRunning())) return [];
      const members = parseClusterNodes(await node.command<string>('CLUSTER', 'NODES'));
      return [{ ...members[0], node, members }];
    }),
  );
  return masters.flat();
}

export function ownerOf<T extends Member>(members: readonly T[], slot: number): T | undefined {
  return members.find(({ slots }) => slots.includes(slot));
}

/** Waits until all running nodes agree on `fieldOf` for every member. */
export async function untilAgreed(
  cluster: RedisCluster,
  what: string,
  fieldOf: (member: Member) => unknown,
): Promise<void> {
  const digestOf = ({ members }: Master) =>
    String(members.map((member) => `${member.id} ${fieldOf(member)}`).sort());
  const isAgreed = async () => new Set((await readMasters(cluster)).map(digestOf)).size === 1;
  await until(`all nodes agree on ${what}`, isAgreed, GOSSIP_POLLING);
}
