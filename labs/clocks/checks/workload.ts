/** The workload of the clock programs (`l`, `v`, `h`), and the steps that all parts share. */

import { type Actions, type NodeId, type Rng, randomName, type StepOf } from 'faultlab';
import type { StampedEvent } from '../contract.ts';
import type { ClocksCluster } from './types.ts';

/** The events that the programs have reported, without those that were refused. */
export function eventsOf(cluster: ClocksCluster): StampedEvent<unknown>[] {
  return cluster.state('happened', () => {
    const events: StampedEvent<unknown>[] = [];
    cluster.onEmit((_node, name, value) => {
      if (name === 'happened' && value.stamp !== 'refused') events.push(value);
    });
    return events;
  });
}

/** Makes `count` local events happen on a node. */
export function tick(cluster: ClocksCluster, node: NodeId, count = 1): void {
  for (let i = 0; i < count; i++) cluster.invoke(node, 'local');
}

export function tickAll(cluster: ClocksCluster): void {
  for (const node of cluster.nodes) tick(cluster, node);
}

/** Sends a message, and gives it the time to arrive on a healthy network. */
export function send(cluster: ClocksCluster, from: NodeId, to: NodeId): void {
  cluster.invoke(from, 'send', to);
  cluster.run(25);
}

/** Has one node compare all pairs of events. The invariant checks each answer. */
export function compareAll(cluster: ClocksCluster, events: readonly StampedEvent<unknown>[]): void {
  cluster.sometimes('there are events to compare', events.length > 0);
  cluster.invoke(cluster.nodes[0] ?? '', 'compare', events);
}

/**
 * Up to four nodes sort the events, each from a different shuffle. The invariant compares the
 * results.
 */
export function sortOnNodes(cluster: ClocksCluster, events: readonly StampedEvent<unknown>[]) {
  for (const node of cluster.nodes.slice(0, 4))
    cluster.invoke(node, 'sort', cluster.rng.shuffle(events));
}

/** Every node reports its stamps once more, and the invariant checks that none has changed. */
export function reportStampsAgain(cluster: ClocksCluster): void {
  for (const node of cluster.nodes) cluster.invoke(node, 'remember');
}

/** Random strings, so that a submission can neither predict them nor infer their order. */
export const randomTexts = (cluster: ClocksCluster, count: number) =>
  Array.from({ length: count }, (_, i) => randomName(cluster, `text ${i}.`));

export const eventActions = {
  event: (cluster, { node }: { node: NodeId }) => void cluster.invoke(node, 'local'),
  message: (cluster, { from, to }: { from: NodeId; to: NodeId }) =>
    void cluster.invoke(from, 'send', to),
} satisfies Actions;

/** Draws the steps of a random plan. Each is a local event or a message to another node. */
export function drawEvents(rng: Rng, nodes: readonly NodeId[], count: number) {
  let atMs = 10;
  return Array.from({ length: count }, (): StepOf<typeof eventActions> => {
    // Some events fall into the same millisecond, some are far apart.
    atMs += rng.pick([0, 1, 3, 10, 40]);
    const [node = '', to = ''] = rng.shuffle(nodes);
    return rng.chance(0.6) ? { atMs, do: 'message', from: node, to } : { atMs, do: 'event', node };
  });
}

/** Lets messages in flight arrive after a random plan. A run in which none arrived is undecided. */
export function drainMessages(cluster: ClocksCluster): void {
  cluster.run(400);
  const hasArrived = eventsOf(cluster).some(({ kind }) => kind === 'receive');
  cluster.sometimes('a message has arrived', hasArrived);
}

/** Draws a network profile that drops, duplicates and reorders messages. */
export const drawNetwork = (rng: Rng): StepOf => ({
  atMs: 0,
  do: 'network',
  profile: {
    dropChance: rng.pick([0, 0.1, 0.3]),
    duplicateChance: rng.pick([0, 0.2]),
    tailChance: rng.pick([0.1, 0.4]),
    tailMs: rng.pick([60, 300]),
  },
});

/** A plan action that pauses a node for `ms`. */
export function pauseFor(cluster: ClocksCluster, { node, ms }: { node: NodeId; ms: number }): void {
  cluster.pause(node);
  cluster.after(ms, () => cluster.resume(node));
}

/** Gives a link a fixed latency of `ms`. */
export function setLinkLatency(cluster: ClocksCluster, from: NodeId, to: NodeId, ms: number): void {
  cluster.network({ minMs: ms, typicalMs: ms, tailChance: 0 }, { from, to });
}

/** Gives a link its usual latency again. */
export function restoreLink(cluster: ClocksCluster, from: NodeId, to: NodeId): void {
  cluster.network({ minMs: 1, typicalMs: 3 }, { from, to });
}
