/**
 * A client that returns `unknown` if in doubt. It writes once, to the master that a majority of the
 * Sentinels name, and polls with short WAITs on that connection until a replica has the entry.
 */
import { type RedisCluster, RedisError, type RedisSession } from 'faultlab/redis';
import { LEDGER, type Outcome } from './contract.ts';
import { findMaster } from './sentinels.ts';

const WAIT_MS = 500;
const WAITS_MAX = 5;

/** Adds an entry to the end of the ledger, at most once. */
export async function append(cluster: RedisCluster, entry: string): Promise<Outcome> {
  const master = await findMaster(cluster);
  const session = await master?.connect().catch(() => undefined);
  if (!session) return 'fail';
  try {
    await session.command('RPUSH', LEDGER, entry);
    return (await isReplicated(session)) ? 'ok' : 'unknown';
  } catch (error) {
    if (!(error instanceof RedisError)) throw error;
    return error.code === 'no-answer' ? 'unknown' : 'fail';
  } finally {
    await session.close();
  }
}

/** Never throws: an error of WAIT says nothing about the write before it. */
async function isReplicated(session: RedisSession): Promise<boolean> {
  for (let waits = 0; waits < WAITS_MAX; waits++) {
    const replicas = await session.command<number>('WAIT', 1, WAIT_MS).catch(() => undefined);
    if (replicas === undefined) return false;
    if (replicas > 0) return true;
  }
  return false;
}
