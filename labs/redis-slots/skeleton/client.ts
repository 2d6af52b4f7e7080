/** Part A: a client that finds its keys while they move. You write this. */
import { type RedisCluster, slotOf } from 'faultlab/redis-cluster';
import type { Command, Result } from './contract.ts';

/** Executes a command at most once. Module-level variables persist between calls. */
export async function execute(cluster: RedisCluster, command: Command): Promise<Result> {
  // TODO(A): ask any node, and read `reply` of the RedisError: MOVED, ASK or TRYAGAIN.
  cluster.log(`${command[1]} is in slot ${slotOf(command[1])}`);
  return { outcome: 'unknown' };
}
