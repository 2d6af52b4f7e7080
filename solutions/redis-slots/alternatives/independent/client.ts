/**
 * A cluster client that looks the owner of a slot up before its first command, and from then on
 * learns from MOVED. A command is sent again only if it has certainly not run.
 */
import {
  type RedisCluster,
  RedisError,
  type RedisNode,
  type RedisSession,
  sleep,
  slotOf,
} from 'faultlab/redis-cluster';
import { type Command, REFUSALS_MAX, type Result } from './contract.ts';
import { ownerOf, readMasters } from './topology.ts';

const BACKOFF_STEP_MS = 25;
const RETRYABLE = /^(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|LOADING|BUSY) /;

const ownerPorts = new Map<number, number>();

/** Executes a command at most once. */
export async function execute(cluster: RedisCluster, command: Command): Promise<Result> {
  const slot = slotOf(command[1]);
  let askPort: number | undefined;
  for (let attempt = 0; attempt < REFUSALS_MAX; attempt++) {
    if (attempt > 1) await sleep(attempt * BACKOFF_STEP_MS);
    const port = askPort ?? ownerPorts.get(slot) ?? (await discoverOwner(cluster, slot));
    if (port === undefined) continue;
    const result = await send(cluster.nodeAt(port), command, askPort !== undefined);
    if (!(result instanceof RedisError)) return result;
    const [, redirect, nextPort] = /^(MOVED|ASK) .*:(\d+)$/.exec(result.reply) ?? [];
    askPort = redirect === 'ASK' ? Number(nextPort) : undefined;
    if (redirect === 'MOVED') ownerPorts.set(slot, Number(nextPort));
    if (result.code === 'unreachable') await discoverOwner(cluster, slot);
  }
  // Not `fail`, which would say that a later attempt cannot succeed.
  return { outcome: 'unknown' };
}

async function discoverOwner(cluster: RedisCluster, slot: number): Promise<number | undefined> {
  const port = ownerOf(await readMasters(cluster).catch(() => []), slot)?.node.address.port;
  if (port !== undefined) ownerPorts.set(slot, port);
  return port;
}

/** Resolves to the error if another attempt is safe, and can help. */
async function send(
  node: RedisNode,
  command: Command,
  isAsking: boolean,
): Promise<Result | RedisError> {
  let session: RedisSession | undefined;
  let wasSent = false;
  try {
    session = await node.connect();
    if (isAsking) await session.command('ASKING');
    wasSent = true;
    return { outcome: 'ok', reply: await session.command(...command) };
  } catch (error) {
    if (!(error instanceof RedisError)) throw error;
    if (!wasSent || error.code === 'unreachable' || RETRYABLE.test(error.reply)) return error;
    return { outcome: error.code === 'refused' ? 'fail' : 'unknown' };
  } finally {
    await session?.close();
  }
}
