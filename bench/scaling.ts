/**
 * Checks that the cost of a virtual second grows linearly with the number of nodes, from 3 to 60:
 * from 12 to 60 nodes, events per node and CPU time per event each grow by at most 1.5 ×.
 * Groups of three replicas, each with a client that writes and reads its shards, and three
 * controllers. Run: npm run bench -- scaling
 */
import { join } from 'node:path';
import type { Cluster, NodeId, Scenario } from 'faultlab';
import { ROOT } from '../grader/os/paths.ts';
import { openSession } from '../grader/runners/simulation/open.ts';
import { ALL_SHARDS, keyIn, shardWorkload } from '../labs/sharded-kv/checks/workload.ts';
import lab from '../labs/sharded-kv/lab.ts';

const TARGET_RATIO = 1.5;
const VIRTUAL_MS = 3000;
const GROUP_IDS = [...'abdefghijlmnopqrstu'];

/** Three controllers, `groups` groups of three replicas, and a client for each. */
function nodeCounts(groups: number): Record<string, number> {
  const replicas = Object.fromEntries(GROUP_IDS.slice(0, groups).map((groupId) => [groupId, 3]));
  return { k: 3, ...replicas, c: Math.max(1, groups) };
}

function workload(groups: number): Scenario {
  return {
    id: 'bench',
    title: `${groups} groups`,
    points: 1,
    nodes: nodeCounts(groups),
    hint: '',
    run(cluster) {
      const kvWorkload = shardWorkload(cluster);
      if (groups > 0) {
        kvWorkload.join(...GROUP_IDS.slice(0, groups));
        kvWorkload.expectConverged();
      }
      for (const client of cluster.clients) if (groups > 0) runClient(cluster, client);
      cluster.run(VIRTUAL_MS);
    },
  };
}

/** Reads and writes short values on a few keys, so that no key or group grows over time. */
function runClient(cluster: Cluster, client: NodeId): void {
  const kvWorkload = shardWorkload(cluster);
  const invokeNext = () => {
    if (cluster.nowMs >= VIRTUAL_MS) return;
    const key = keyIn(cluster, cluster.rng.pick(ALL_SHARDS));
    const scheduleNext = () => cluster.after(cluster.rng.int(5, 35), invokeNext);
    if (cluster.rng.chance(0.5)) kvWorkload.invoke(client, { kind: 'get', key }, scheduleNext);
    else
      kvWorkload.invoke(client, { kind: 'put', key, value: kvWorkload.newValue() }, scheduleNext);
  };
  cluster.after(cluster.rng.int(0, 20), invokeNext);
}

const uses = { raft: join(ROOT, 'solutions', 'raft') };
const session = await openSession(lab, join(ROOT, 'solutions', lab.slug), {
  uses,
  runTimeoutMs: Number.POSITIVE_INFINITY,
});

interface Cost {
  /** CPU time per virtual second, the best of a few. */
  readonly cpuMs: number;
  /** Events per virtual second: the same on every machine. */
  readonly events: number;
}

async function measure(groups: number, seeds: number): Promise<Cost> {
  let lowestCost: Cost = { cpuMs: Number.POSITIVE_INFINITY, events: 0 };
  for (let seed = 1; seed <= seeds; seed++) {
    const startUsage = process.cpuUsage();
    const { result } = await session.run(workload(groups), seed);
    if (result.verdict !== 'passed') throw new Error(JSON.stringify(result));
    const { user, system } = process.cpuUsage(startUsage);
    const virtualSeconds = result.virtualMs / 1000;
    const cpuMs = (user + system) / 1000 / virtualSeconds;
    if (cpuMs < lowestCost.cpuMs) lowestCost = { cpuMs, events: result.events / virtualSeconds };
  }
  return lowestCost;
}

const seeds = Number(process.env.SEEDS ?? 5);
const costs = new Map<number, Cost>();
await measure(3, 3);
for (const groups of [0, 1, 3, 6, 9, 14, 19]) {
  const nodes = 3 + 3 * groups;
  const cost = await measure(groups, seeds);
  costs.set(nodes, cost);
  const [cpu, events] = [cost.cpuMs.toFixed(1).padStart(6), cost.events.toFixed(0).padStart(6)];
  const [eventsPerNode, usPerEvent] = [cost.events / nodes, (1000 * cost.cpuMs) / cost.events];
  console.log(
    `${String(nodes).padStart(2)} nodes ${cpu} ms and ${events} events per virtual second:` +
      ` ${eventsPerNode.toFixed(0).padStart(4)} events per node, ${usPerEvent.toFixed(0)} µs each`,
  );
}
const formatRatio = (metric: (cost: Cost, nodes: number) => number) =>
  (metric(costs.get(60) as Cost, 60) / metric(costs.get(12) as Cost, 12)).toFixed(2);
console.log(
  `60 nodes to 12: events per node  ${formatRatio(({ events }, n) => events / n)} ×   (bar ${TARGET_RATIO})`,
);
console.log(
  `                CPU per event    ${formatRatio((c) => c.cpuMs / c.events)} ×   (bar ${TARGET_RATIO})`,
);
session.close();
