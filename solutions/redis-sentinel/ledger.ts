/**
 * A client that returns `ok` only when two machines have the entry, and `fail` only when none can
 * have it.
 */
import type { RedisCluster, RedisError, RedisSession } from 'faultlab/redis';
import { LEDGER, type Outcome } from './contract.ts';
import { masterOf } from './sentinels.ts';

const WAIT_TIMEOUT_MS = 1000;

export async function append(cluster: RedisCluster, entry: string): Promise<Outcome> {
  const master = await masterOf(cluster);
  const session = await master?.connect().catch(() => undefined);
  if (session === undefined) return 'fail';
  return write(session, entry).finally(() => session.close());
}

async function write(session: RedisSession, entry: string): Promise<Outcome> {
  try {
    await session.command('RPUSH', LEDGER, entry);
  } catch (error) {
    return (error as RedisError).code === 'no-answer' ? 'unknown' : 'fail';
  }
  // The master has the entry now, and a failed WAIT does not roll it back.
  const ackCount = await session.command<number>('WAIT', 1, WAIT_TIMEOUT_MS).catch(() => 0);
  return ackCount >= 1 ? 'ok' : 'unknown';
}
