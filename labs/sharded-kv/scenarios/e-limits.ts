/** Part E, continued: reads near the end of the version retention period, and the swarm. */

import type { Cluster, Scenario } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { TIMESTAMP_MIXES } from '../checks/envelope.ts';
import { fillLogs } from '../checks/interruptions.ts';
import { nodesOf, observedState } from '../checks/observed-state.ts';
import { LONG_RUN_SEEDS, SWARM_SEEDS } from '../checks/seeds.ts';
import { shardSwarm } from '../checks/swarm.ts';
import { runTimestampChecks } from '../checks/timestamp-steps.ts';
import { timestampWorkload } from '../checks/timestamp-workload.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { keysInFourShards, shardWorkload } from '../checks/workload.ts';
import { type GroupId, HISTORY_MS, shardOf, type Timestamp } from '../contract.ts';

/** More versions than a count-based retention limit is likely to keep. */
const VERSION_COUNT = 110;
/** A store with commit wait writes fewer versions in this time. */
const WRITE_PHASE_MS = 2000;

/** Reads all keys at each time, and the first key alone: a refusal by another shard hides its value. */
function readAtEach(
  cluster: Cluster<ShardedKvContract>,
  times: readonly Timestamp[],
  keys: readonly [string, ...string[]],
): void {
  const { c2 } = cluster.ids;
  const timestampOps = timestampWorkload(cluster);
  for (const at of times)
    for (const keysToRead of [[keys[0]], keys]) {
      timestampOps.snapshotAt(c2, at, keysToRead);
      timestampOps.wait(c2);
    }
}

/** Reads, moves the shard of the first key, and reads from its new owner, which it returns. */
function readAroundMove(
  cluster: Cluster<ShardedKvContract>,
  times: readonly Timestamp[],
  keys: readonly [string, ...string[]],
): GroupId {
  readAtEach(cluster, times, keys);
  const shard = shardOf(keys[0]);
  const newOwner = observedState(cluster).latestConfig.shards[shard] === 'p' ? 'q' : 'p';
  shardWorkload(cluster).handOver(shard, newOwner);
  readAtEach(cluster, times, keys);
  return newOwner;
}

export const timestampLimits: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'E8',
    title: 'a read at an old time shows what was there, or is refused once that may be gone',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'which versions does a shard drop, and how does it know later that it has?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const timestampOps = timestampWorkload(cluster);
      const [hotKey, coldKey, otherKey, unwrittenKey] = keysInFourShards(cluster);
      // A key may be asked for twice.
      const keys = [hotKey, otherKey, coldKey, unwrittenKey, hotKey] as const;
      shardWorkload(cluster).join('p', 'q');
      const times = [coldKey, hotKey, otherKey].map((key) => timestampOps.writeAndWait(c1, key));
      const startMs = timestampOps.writes[0]?.callAt ?? 0;
      const runUntilAge = (ms: number) => cluster.run(Math.max(0, startMs + ms - cluster.nowMs));
      for (let i = 0; i < VERSION_COUNT && cluster.nowMs < startMs + WRITE_PHASE_MS; i++) {
        // Each write may make this snapshot restart.
        if (!timestampOps.isBusy(c2)) timestampOps.snapshot(c2, [hotKey]);
        timestampOps.writeAndWait(c1, hotKey);
      }
      timestampOps.wait(c2);
      readAroundMove(cluster, times, keys);
      runUntilAge(0.94 * HISTORY_MS);
      timestampOps.write(c1, hotKey);
      runUntilAge(0.95 * HISTORY_MS);
      timestampOps.snapshotAt(c2, times[2] ?? 0, keys);
      timestampOps.settle();
      runUntilAge(1.4 * HISTORY_MS);
      for (const key of [hotKey, otherKey]) timestampOps.writeAndWait(c1, key);
      cluster.note('times are read whose versions may be gone');
      timestampOps.mayRefuse = true;
      const owner = readAroundMove(cluster, times, keys);
      cluster.note(`${owner} restarts from a snapshot without the dropped versions`);
      fillLogs(cluster, [owner]);
      crashAll(cluster, nodesOf(cluster, owner));
      restartAll(cluster);
      readAtEach(cluster, times, keys);
      timestampOps.mayRefuse = false;
      // All times that this client has seen are too old by now.
      timestampOps.snapshot(c2, keys);
      runTimestampChecks(cluster);
    },
  },
  {
    id: 'E9',
    title: 'under any mix of faults, moves and jumps of clocks, every snapshot is consistent',
    points: 1,
    seeds: SWARM_SEEDS,
    hint: 'which shard is the missing version in, and who owned and led it then?',
    ...shardSwarm({ kinds: TIMESTAMP_MIXES }),
  },
];
