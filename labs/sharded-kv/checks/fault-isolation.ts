/** Checks that snapshots and transactions do not wait for nodes that they have no need of. */
import type { Cluster, Task } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { clauses } from './clauses.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { CONTROLLERS, nodesOf } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { shardWorkload } from './workload.ts';

interface Probe {
  /** Such as `a snapshot of c1`. */
  readonly name: string;
  readonly start: () => Task;
}

/** Checks that an operation ends during a fault that does not concern it. */
export function expectUnaffected(
  cluster: Cluster<ShardedKvContract>,
  { name, start }: Probe,
  faultDescription: string,
): void {
  const task = start();
  cluster.check(
    cluster.runUntil(() => task.status === 'done', ANSWER_WITHIN_MS),
    clauses.othersStuck,
    `${faultDescription}, and ${name} has not ended in ${ANSWER_WITHIN_MS} ms`,
  );
  cluster.run(1);
}

/**
 * Runs an operation while the controllers are down. Its client must already have cached the
 * configuration.
 */
export function expectWorksWithoutControllers(
  cluster: Cluster<ShardedKvContract>,
  probe: Probe,
): void {
  crashAll(cluster, nodesOf(cluster, CONTROLLERS));
  expectUnaffected(cluster, probe, 'the controllers are down, no shard has moved');
  restartAll(cluster);
  shardWorkload(cluster).awaitLeaders();
}
