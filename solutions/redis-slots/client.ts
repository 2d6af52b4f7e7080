/**
 * A client that caches MOVED, follows ASK for one command, and retries only what certainly has not
 * happened.
 */
import {
  type RedisCluster,
  type RedisError,
  type RedisNode,
  sleep,
  slotOf,
} from 'faultlab/redis-cluster';
import { type Command, REFUSALS_MAX, type Result } from './contract.ts';

const PAUSE_MS = 50;
const owners = new Map<number, RedisNode>();

export async function execute(cluster: RedisCluster, command: Command): Promise<Result> {
  const slot = slotOf(command[1]);
  let importer: RedisNode | undefined;
  for (let tries = 0; tries < REFUSALS_MAX; tries++) {
    try {
      const owner = owners.get(slot) ?? cluster.node('n1');
      const reply = await (importer
        ? sendWithAsking(importer, command)
        : owner.command(...command));
      return { outcome: 'ok', reply };
    } catch (error) {
      const { code, reply } = error as RedisError;
      if (code === 'no-answer') return { outcome: 'unknown' };
      const [kind, , , port = ''] = reply.split(/[ :]/);
      importer = kind === 'ASK' ? cluster.nodeAt(port) : undefined;
      if (kind === 'MOVED') owners.set(slot, cluster.nodeAt(port));
      else if (kind === 'TRYAGAIN') await sleep(PAUSE_MS);
      else if (kind !== 'ASK') break;
    }
  }
  return { outcome: 'fail' };
}

/** ASKING applies only to the next command on the same connection. */
async function sendWithAsking(node: RedisNode, command: Command): Promise<unknown> {
  const session = await node.connect();
  try {
    await session.command('ASKING');
    return await session.command(...command);
  } finally {
    await session.close();
  }
}
