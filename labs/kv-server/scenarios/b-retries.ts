/**
 * Part B, continued: many operations, or a long time, between two attempts of one put. A server
 * that remembers its replies, so that no client needs `maybe`, must not forget them too soon.
 */

import { type NodeId, randomName, type Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import { LONG_WAIT_MS, MESSAGE_DELAY_MS_MAX } from '../checks/limits.ts';
import { SWARM_SEEDS } from '../checks/seeds.ts';
import { isPut } from '../checks/single-faults.ts';
import type { KvServerCluster, KvServerContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';
import { SERVER } from '../contract.ts';
import { callSwarm } from './h-swarm.ts';

/**
 * The client puts a key of its own `count` times, one put after the other, for up to `withinMs`.
 */
function putSeries(cluster: KvServerCluster, client: NodeId, count: number, withinMs: number) {
  const key = randomName(cluster, `own-${client}`);
  const endMs = cluster.nowMs + withinMs;
  let version = 0;
  const putNext = () => {
    if (version === count || cluster.nowMs >= endMs) return;
    kvWorkload(cluster).put(client, key, version, () => {
      version++;
      putNext();
    });
  };
  putNext();
  cluster.runUntil(() => version === count, withinMs);
}

/** Two puts fail on retry. Their delayed first attempts arrive once their versions match. */
const delayFirstAttempts = (putsBetween: number) => (cluster: KvServerCluster) => {
  const { c1, c2 } = cluster.ids;
  const workload = kvWorkload(cluster);
  const keys = [randomName(cluster, 'a'), randomName(cluster, 'b')];
  const putAll = (client: NodeId, version: number) => {
    for (const key of keys) {
      workload.put(client, key, version);
      workload.awaitPendingCalls(2 * MESSAGE_DELAY_MS_MAX);
    }
  };
  putAll(c2, 0);
  const delayedKeys = new Set<string>();
  cluster.filter((message) => {
    if (message.kind !== 'request' || message.method !== 'put') return undefined;
    const key = message.args?.key;
    if (message.from !== c1 || !keys.includes(key) || delayedKeys.has(key)) return undefined;
    delayedKeys.add(key);
    cluster.note(`the first request of ${c1} to put ${key} takes ${MESSAGE_DELAY_MS_MAX} ms`);
    return MESSAGE_DELAY_MS_MAX;
  });
  putAll(c1, 2);
  putSeries(cluster, c1, putsBetween, MESSAGE_DELAY_MS_MAX / 2);
  putAll(c2, 1);
  cluster.run(MESSAGE_DELAY_MS_MAX);
};

/** A put happens. Its replies are lost, while other puts of the same client get theirs. */
function dropRepliesToOnePut(cluster: KvServerCluster): void {
  const { c1 } = cluster.ids;
  const key = randomName(cluster, 'a');
  cluster.filter((message) =>
    message.kind === 'reply' && message.method === 'put' && message.args?.key === key
      ? 'drop'
      : undefined,
  );
  cluster.note(`all replies to the put of ${key} are lost`);
  kvWorkload(cluster).put(c1, key, 0);
  putSeries(cluster, c1, 1100, 15_000);
  cluster.run(1000);
  cluster.filter(undefined);
  cluster.note('replies arrive again');
}

/** A put happens, and its client is cut off before the reply arrives. All others go on. */
function disconnectClientAfterPut(cluster: KvServerCluster): void {
  const { c1, c2 } = cluster.ids;
  const key = randomName(cluster, 'a');
  cluster.filter((message) => (isPut(message, 'reply') && message.to === c1 ? 'drop' : undefined));
  cluster.note(`the reply to the put of ${c1} is lost`);
  kvWorkload(cluster).put(c1, key, 0);
  cluster.runUntil(() => cluster.faultCount('filtered') > 0, 100);
  cluster.cut(c1, SERVER);
  cluster.run(LONG_WAIT_MS);
  kvWorkload(cluster).put(c2, key, 1);
  for (const client of without(cluster.clients, c1)) putSeries(cluster, client, 100, 2000);
  cluster.filter(undefined);
  cluster.heal();
}

const RETRY_CASES = [
  delayFirstAttempts(0),
  delayFirstAttempts(1),
  delayFirstAttempts(150),
  dropRepliesToOnePut,
  disconnectClientAfterPut,
];

export const retryScenarios: readonly Scenario<KvServerContract>[] = [
  {
    id: 'B9',
    title: 'the answer to a put is true, however much happens between its attempts',
    points: 2,
    nodes: { n: 1, c: 12 },
    seeds: seedsFor(RETRY_CASES),
    hint: 'what does each attempt of this put find when it arrives?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      pickBySeed(cluster, RETRY_CASES)(cluster);
      workload.awaitPendingCalls();
      workload.readAllKeys();
      workload.expectLinearizable();
    },
  },
  {
    id: 'B10',
    title: 'the answers are true under any mix of faults',
    points: 2,
    seeds: SWARM_SEEDS,
    ...callSwarm,
  },
];
