/** Random plans: a bad network, slow disks, and faults that end by themselves, while the nodes are asked all the time. */
import {
  type Actions,
  type Cluster,
  type Draw,
  endAfter,
  type NodeId,
  type NodeIds,
  planned,
  type StepOf,
} from 'faultlab';
import { calm, cutBetween, powerFailure } from '../kit/faults.ts';
import { without } from '../kit/nodes.ts';
import { replicasIn } from './contract.ts';
import { read } from './reads.ts';
import { decide, leaders, propose } from './workload.ts';

/** Strikes the leader if there is one and `isAimed`, else `node`. */
interface Blow {
  readonly node: NodeId;
  readonly isAimed: boolean;
  readonly forMs: number;
}

const blow =
  (begin: (cluster: Cluster, node: NodeId) => () => void) =>
  (cluster: Cluster, { node, isAimed, forMs }: Blow) => {
    const [target = node] = isAimed ? leaders(cluster) : [];
    endAfter(cluster, forMs, begin(cluster, target));
  };

const BLOWS = {
  down: blow((cluster, node) => {
    cluster.crash(node);
    return () => cluster.restart(node);
  }),
  asleep: blow((cluster, node) => {
    cluster.pause(node);
    return () => cluster.resume(node);
  }),
  alone: blow((cluster, node) => {
    cluster.isolate(node);
    return () => cluster.heal();
  }),
  /** Its proposals reach one acceptor, and stay there. */
  withOne: blow((cluster, node) => {
    cutBetween(cluster, [node], without(cluster.nodes, node, cluster.ids.a1));
    return () => cluster.heal();
  }),
};

const actions = {
  ...BLOWS,
  /** Otherwise a single value is chosen before the first fault strikes. */
  loseAccepts(cluster) {
    cluster.note('most accepts are lost');
    cluster.filter(({ kind, method }) =>
      kind === 'request' && method === 'accept' && cluster.draw.chance(0.7) ? 'drop' : undefined,
    );
  },
  blackout: (cluster) => powerFailure(cluster),
  decide(cluster) {
    for (const node of cluster.nodes) if (node.startsWith('p')) decide(cluster, node);
  },
  propose(cluster) {
    for (const node of leaders(cluster)) propose(cluster, node);
  },
  read(cluster) {
    for (const node of replicasIn(cluster.nodes)) read(cluster, node);
  },
} satisfies Actions;

interface Storm {
  readonly durationMs: number;
  readonly asks: readonly ('decide' | 'propose' | 'read')[];
  readonly hasBlackouts?: boolean;
}

function drawStorm(draw: Draw, cast: NodeIds, { durationMs, asks, hasBlackouts }: Storm) {
  const nodes = Object.values<NodeId>(cast);
  const profile = {
    dropChance: draw.pick([0, 0.1, 0.25]),
    duplicateChance: draw.pick([0, 0.2]),
    tailChance: draw.pick([0.02, 0.3]),
    tailMs: draw.pick([60, 400]),
  };
  const steps: StepOf<typeof actions>[] = [
    { atMs: 0, do: 'network', profile },
    { atMs: 0, do: 'disk', node: draw.pick(nodes), profile: { fsyncMs: draw.pick([1, 20]) } },
  ];
  if (asks.includes('decide')) steps.push({ atMs: 0, do: 'loseAccepts' });
  const share = (least: number, most: number) => Math.ceil(durationMs * draw.real(least, most));
  for (let atMs = 5; atMs < durationMs; atMs += share(0.005, 0.03))
    steps.push({ atMs, do: draw.pick(asks) });
  for (let atMs = share(0, 0.1); atMs < durationMs; atMs += share(0.04, 0.2)) {
    const kind = draw.pick(Object.keys(BLOWS) as (keyof typeof BLOWS)[]);
    if (hasBlackouts && draw.chance(0.25)) steps.push({ atMs, do: 'blackout' });
    else
      steps.push({
        atMs,
        do: kind,
        node: draw.pick(nodes),
        isAimed: draw.chance(0.6),
        forMs: share(0.04, 0.3),
      });
  }
  return steps;
}

export const storm = (options: Storm) => ({
  seeds: { test: 8, grade: 40 },
  ...planned(actions, (draw, cast) => drawStorm(draw, cast, options)),
});

/** All faults are over, and what was late has arrived. */
export function recover(cluster: Cluster): void {
  calm(cluster, (node) => {
    cluster.disarm(node);
    cluster.disk(node, { fsyncMs: 1 });
  });
  cluster.run(700);
}

export const DIRECTED = { test: 3, grade: 15 };
