/**
 * Faults of a minority of followers, one after another. The leader keeps its majority, so no
 * election can mask a leader that stops retrying a follower or leaks its in-flight window.
 */

import { type NodeId, sortNodes } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { lastEntryIndexOf, lastEntryIndexOfMessage } from './steps.ts';
import type { RaftCluster, RaftMessage } from './types.ts';
import { workloadOf } from './workload.ts';

const DELAY_MS = 700;

export interface FollowerFault {
  /** The description that follows the node names in the trace annotation. */
  readonly text: string;
  begin(cluster: RaftCluster, minority: readonly NodeId[]): void;
}

type FilterAction = 'drop' | number | { duplicateAfterMs: number };

/** A fault that filters the messages from or to the minority. */
const messageFault = (
  text: string,
  chooseAction: (
    m: RaftMessage,
    isInbound: boolean,
    cluster: RaftCluster,
  ) => FilterAction | undefined,
): FollowerFault => ({
  text,
  begin: (cluster, minority) =>
    cluster.filter((m) => {
      const isInbound = minority.includes(m.to);
      return isInbound === minority.includes(m.from)
        ? undefined
        : chooseAction(m, isInbound, cluster);
    }),
});

const isSnapshot = (m: RaftMessage) => m.method === 'installSnapshot';
const carriesLog = (m: RaftMessage) =>
  isSnapshot(m) || (m.method === 'appendEntries' && lastEntryIndexOf(m.args) > 0);

export const FOLLOWER_FAULTS: readonly FollowerFault[] = [
  {
    text: 'cut off',
    begin: (cluster, minority) => cluster.partition(minority, without(cluster.nodes, ...minority)),
  },
  {
    text: 'paused',
    begin(cluster, minority) {
      for (const node of minority) cluster.pause(node);
    },
  },
  messageFault('nothing arrives', (_, isInbound) => (isInbound ? 'drop' : undefined)),
  messageFault('nothing gets out', (_, isInbound) => (isInbound ? undefined : 'drop')),
  messageFault('entries are lost', (m, isInbound) =>
    isInbound && lastEntryIndexOfMessage(m) > 0 ? 'drop' : undefined,
  ),
  messageFault('only heartbeats arrive', (m, isInbound) =>
    isInbound && carriesLog(m) ? 'drop' : undefined,
  ),
  messageFault('only heartbeats are answered', (m, isInbound) =>
    !isInbound && carriesLog(m) ? 'drop' : undefined,
  ),
  messageFault('all but heartbeats is late', (m, isInbound) =>
    isInbound && carriesLog(m) ? DELAY_MS : undefined,
  ),
  messageFault('replies are late', (m, isInbound) =>
    !isInbound && m.kind === 'reply' ? DELAY_MS : undefined,
  ),
  messageFault('half of the messages are lost', (_m, _isInbound, { rng }) =>
    rng.chance(0.5) ? 'drop' : undefined,
  ),
  messageFault('messages overtake each other', (_m, _isInbound, { rng }) =>
    rng.int(1, rng.pick([10, 60, 400])),
  ),
  messageFault('messages arrive again later', (_m, _isInbound, { rng }) => ({
    duplicateAfterMs: rng.int(1, DELAY_MS),
  })),
];

/** The largest minority that does not include the leader. */
export const minorityWithout = (cluster: RaftCluster, leader: NodeId) =>
  without(cluster.nodes, leader).slice(0, Math.floor((cluster.nodes.length - 1) / 2));

/**
 * Goes through all faults, while commands come. After each, the minority must catch up without a
 * further command. `afterCommand` runs between commands, and `afterFault` once the minority has
 * caught up.
 */
export function injectIntoMinority(
  cluster: RaftCluster,
  hooks: {
    readonly afterCommand?: (leader: NodeId) => void;
    readonly afterFault?: (description: string) => void;
  } = {},
): void {
  const workload = workloadOf(cluster);
  const { rng } = cluster;
  for (const fault of rng.shuffle(FOLLOWER_FAULTS)) {
    const minority = minorityWithout(cluster, workload.awaitLeader());
    const description = `${sortNodes(minority)}: ${fault.text}`;
    cluster.note(description);
    fault.begin(cluster, minority);
    const gapMs = rng.pick([5, 30, 70]);
    for (let commands = rng.pick([1, 5, 12]); commands > 0; commands--) {
      const leader = workload.leader();
      if (leader !== undefined) workload.propose(leader);
      cluster.run(gapMs);
      if (leader !== undefined) hooks.afterCommand?.(leader);
    }
    cluster.run(rng.pick([0, 0, 600]));
    cluster.filter(undefined);
    cluster.heal();
    for (const node of minority) cluster.resume(node);
    workload.expectCaughtUp();
    hooks.afterFault?.(description);
  }
}
