/**
 * Random plans: clients read and write a few keys with their latest context while faults come and
 * go.
 */

import { type Actions, definePlan, type NodeId, type Rng, type StepOf } from 'faultlab';
import { healAll, powerFailure } from '../../kit/faults.ts';
import { type Level, OWNERS } from '../contract.ts';
import type { Get } from './history.ts';
import { isRunning, preferenceListOf } from './placement.ts';
import { RANDOM_SEEDS } from './seeds.ts';
import type { LeaderlessCluster } from './types.ts';
import { BOOT_MS, workloadOf } from './workload.ts';

const DURATION_MS = 4000;
const TAIL_LATENCY_MS = 400;

interface OperationStep {
  readonly client: number;
  readonly what: 'get' | 'put' | 'delete';
  readonly key: string;
  /** The index of the called node in the key's preference list. */
  readonly place: number;
  readonly level: Level;
}

const actions = {
  powerCycle: (cluster) => powerFailure(cluster),
  invoke(cluster, { client, what, key, place: index, level }: OperationStep) {
    if (!cluster.nodes.some((node) => isRunning(cluster, node))) return;
    const node = preferenceListOf(cluster, key)[index] as NodeId;
    if (!isRunning(cluster, node)) return;
    const gets = cluster.state<Get[]>(`gets of ${key} by ${client}`, () => []);
    const contextFrom = gets.findLast(({ completion }) => completion?.ok);
    if (what === 'get') gets.push(workloadOf(cluster).beginGet(node, key, level));
    else
      workloadOf(cluster).beginPut(node, key, level, { contextFrom, isDelete: what === 'delete' });
  },
} satisfies Actions;

type Steps = StepOf<typeof actions>[];

interface CallMix {
  readonly levels: readonly Level[];
  readonly hasDeletes?: boolean;
}

function drawCalls(rng: Rng, { levels, hasDeletes }: CallMix): Steps {
  const steps: Steps = [];
  const firstKey = rng.int(1000, 9000);
  for (let atMs = BOOT_MS; atMs < DURATION_MS; atMs += rng.pick([1, 5, 30, 80])) {
    const level = rng.pick(levels);
    // The key range moves over time, so that later calls do not repair all damage from a fault.
    const key = `cart${firstKey + Math.floor(atMs / 1500) + rng.int(0, 1)}`;
    const what = rng.pick<OperationStep['what']>([
      'get',
      'get',
      'put',
      hasDeletes ? 'delete' : 'put',
    ]);
    const index = rng.int(0, level === 'sloppy' ? 4 : OWNERS - 1);
    steps.push({ atMs, do: 'invoke', client: rng.int(1, 3), what, key, place: index, level });
  }
  return steps;
}

function drawFaults(rng: Rng, nodes: readonly NodeId[]): Steps {
  const profile = {
    dropChance: rng.pick([0, 0.05, 0.2]),
    duplicateChance: rng.pick([0, 0.2]),
    tailChance: rng.pick([0, 0.15]),
    tailMs: TAIL_LATENCY_MS,
  };
  const steps: Steps = [
    { atMs: 0, do: 'network', profile },
    { atMs: 0, do: 'disk', node: rng.pick(nodes), profile: { fsyncMs: 20 } },
  ];
  for (let atMs = rng.int(200, 600); atMs < DURATION_MS; atMs += rng.int(200, 800)) {
    const [node, second, ...rest] = rng.shuffle(nodes) as [NodeId, NodeId, ...NodeId[]];
    const endMs = atMs + rng.int(200, 1200);
    const heal = { atMs: endMs, do: 'heal' } as const;
    steps.push(
      ...rng.pick<Steps>([
        [
          { atMs, do: 'crash', node },
          { atMs: endMs, do: 'restart', node },
        ],
        [
          { atMs, do: 'pause', node },
          { atMs: endMs, do: 'resume', node },
        ],
        [{ atMs, do: 'isolate', node }, heal],
        [{ atMs, do: 'partition', groups: [[node, second], rest] }, heal],
        [{ atMs, do: 'cut', from: rest, to: [node, second] }, heal],
        [{ atMs, do: 'powerCycle' }],
      ]),
    );
  }
  return steps;
}

/**
 * A random scenario. After the faults it runs `expectAfterRecovery`, and then checks that each key
 * can still be written at the last level in `mix.levels`.
 */
export const randomScenario = (
  mix: CallMix,
  expectAfterRecovery?: (cluster: LeaderlessCluster) => void,
) => ({
  nodes: 5,
  seeds: RANDOM_SEEDS,
  ...definePlan(actions, (rng, ids) => [
    ...drawCalls(rng, mix),
    ...drawFaults(rng, Object.values(ids)),
  ]),
  run(cluster: LeaderlessCluster) {
    cluster.markChart('all faults are over');
    healAll(cluster, (node) => cluster.disk(node, { fsyncMs: 1 }));
    cluster.run(TAIL_LATENCY_MS + BOOT_MS);
    expectAfterRecovery?.(cluster);
    const workload = workloadOf(cluster);
    for (const key of workload.histories.keys()) {
      const [a, b] = preferenceListOf(cluster, key);
      const contextFrom = workload.get(a, key, 'all');
      workload.put(b, key, mix.levels.at(-1) as Level, {
        contextFrom,
        isDelete: mix.hasDeletes ?? false,
      });
      workload.get(a, key, 'all');
    }
  },
});
