/** Random plans: clients read and write a few keys with whatever context they have, while faults come and go. */
import { type Actions, type Cluster, type Draw, type NodeId, planned, type StepOf } from 'faultlab';
import { calm, powerFailure } from '../kit/faults.ts';
import { BOOT_MS, clientsIn } from './clients.ts';
import { type Level, OWNERS } from './contract.ts';
import type { Get } from './history.ts';
import { isRunning, placesOf } from './placement.ts';

const DURATION_MS = 4000;
const TAIL_MS = 400;

interface Ask {
  readonly client: number;
  readonly what: 'get' | 'put' | 'delete';
  readonly key: string;
  /** Of the called node in the preference list. */
  readonly place: number;
  readonly level: Level;
}

const actions = {
  blackout: (cluster) => powerFailure(cluster),
  ask(cluster, { client, what, key, place, level }: Ask) {
    if (!cluster.nodes.some((node) => isRunning(cluster, node))) return;
    const node = placesOf(cluster, key)[place] as NodeId;
    if (!isRunning(cluster, node)) return;
    const gets = cluster.state<Get[]>(`gets of ${key} by ${client}`, () => []);
    const over = gets.findLast(({ answer }) => answer?.ok);
    if (what === 'get') gets.push(clientsIn(cluster).beginGet(node, key, level));
    else clientsIn(cluster).beginPut(node, key, level, { over, deletes: what === 'delete' });
  },
} satisfies Actions;

type Steps = StepOf<typeof actions>[];

interface Workload {
  readonly levels: readonly Level[];
  readonly hasDeletes?: boolean;
}

function drawCalls(draw: Draw, { levels, hasDeletes }: Workload): Steps {
  const steps: Steps = [];
  const firstKey = draw.int(1000, 9000);
  for (let atMs = BOOT_MS; atMs < DURATION_MS; atMs += draw.pick([1, 5, 30, 80])) {
    const level = draw.pick(levels);
    // Keys go out of use, so that later calls do not repair all that a fault has left.
    const key = `cart${firstKey + Math.floor(atMs / 1500) + draw.int(0, 1)}`;
    const what = draw.pick<Ask['what']>(['get', 'get', 'put', hasDeletes ? 'delete' : 'put']);
    const place = draw.int(0, level === 'sloppy' ? 4 : OWNERS - 1);
    steps.push({ atMs, do: 'ask', client: draw.int(1, 3), what, key, place, level });
  }
  return steps;
}

function drawFaults(draw: Draw, nodes: readonly NodeId[]): Steps {
  const profile = {
    dropChance: draw.pick([0, 0.05, 0.2]),
    duplicateChance: draw.pick([0, 0.2]),
    tailChance: draw.pick([0, 0.15]),
    tailMs: TAIL_MS,
  };
  const steps: Steps = [
    { atMs: 0, do: 'network', profile },
    { atMs: 0, do: 'disk', node: draw.pick(nodes), profile: { fsyncMs: 20 } },
  ];
  for (let atMs = draw.int(200, 600); atMs < DURATION_MS; atMs += draw.int(200, 800)) {
    const [node, second, ...rest] = draw.shuffle(nodes) as [NodeId, NodeId, ...NodeId[]];
    const endMs = atMs + draw.int(200, 1200);
    const heal = { atMs: endMs, do: 'heal' } as const;
    steps.push(
      ...draw.pick<Steps>([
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
        [{ atMs, do: 'blackout' }],
      ]),
    );
  }
  return steps;
}

/** A random scenario. After the faults comes `expectAtRest`, and then each key has to work at the last of `levels`. */
export const storm = (workload: Workload, expectAtRest?: (cluster: Cluster) => void) => ({
  nodes: 5,
  seeds: { test: 5, grade: 20 },
  ...planned(actions, (draw, cast) => [
    ...drawCalls(draw, workload),
    ...drawFaults(draw, Object.values(cast)),
  ]),
  run(cluster: Cluster) {
    cluster.markChart('all faults are over');
    calm(cluster, (node) => cluster.disk(node, { fsyncMs: 1 }));
    cluster.run(TAIL_MS + BOOT_MS);
    expectAtRest?.(cluster);
    const clients = clientsIn(cluster);
    for (const key of clients.histories.keys()) {
      const [a, b] = placesOf(cluster, key);
      const over = clients.get(a, key, 'all');
      clients.put(b, key, workload.levels.at(-1) as Level, {
        over,
        deletes: workload.hasDeletes ?? false,
      });
      clients.get(a, key, 'all');
    }
  },
});
