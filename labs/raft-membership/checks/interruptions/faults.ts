/** The faults that interrupt a change. They demand no progress: only the invariants judge them. */
import type { NodeId } from 'faultlab';
import { crashAll, restartAll } from '../../../kit/faults.ts';
import { without } from '../../../kit/nodes.ts';
import { isVoter } from '../configurations.ts';
import { observedOf } from '../observed.ts';
import { operatorOf } from '../operator.ts';
import { leadersOf } from '../steps.ts';
import type { RaftCluster, RaftMessage } from '../types.ts';

/** On a calm network, a message arrives within this time. */
const LATENCY_MS = 25;
/** These are at the upper end of what the Raft lab suggests. */
const HEARTBEAT_MS = 110;
export const ELECTION_MS = 600;
const FSYNC_MS = { fast: 1, slow: 30 };

export const someOf = ({ draw }: RaftCluster, nodes: readonly NodeId[]) =>
  nodes.filter(() => draw.chance(0.5));

const isHeartbeat = (m: RaftMessage) => m.method === 'appendEntries' && m.args.entries.length === 0;

export function reboot(cluster: RaftCluster, nodes: readonly NodeId[]): void {
  crashAll(cluster, nodes);
  restartAll(cluster, nodes);
}

/** Only `receivers` get what the leader has just appended. The others may still get heartbeats. */
export function replicateOnlyTo(
  cluster: RaftCluster,
  leader: NodeId,
  receivers: readonly NodeId[],
): void {
  const { draw } = cluster;
  const unheard = draw.pick<readonly NodeId[]>([[], [], someOf(cluster, receivers), receivers]);
  const slow = draw.pick([[], [], [leader], someOf(cluster, receivers)]);
  for (const node of slow) cluster.disk(node, { fsyncMs: FSYNC_MS.slow });
  cluster.partition([leader, ...receivers]);
  cluster.filter((m) => {
    const arrives = m.kind === 'reply' ? !unheard.includes(m.from) : receivers.includes(m.to);
    return arrives || isHeartbeat(m) ? undefined : 'drop';
  });
  if (unheard.length > 0) cluster.note(`the acknowledgements of ${unheard} are lost`);
  cluster.run(LATENCY_MS);
  if (draw.chance(0.5)) {
    cluster.heal();
    cluster.note('the other servers get heartbeats, but no entries');
    cluster.run(HEARTBEAT_MS);
  }
  cluster.filter(undefined);
  for (const node of slow) cluster.disk(node, { fsyncMs: FSYNC_MS.fast });
}

/** Some servers take a snapshot: of all that they have applied, or at a configuration, or just before. */
export function takeSnapshots(cluster: RaftCluster): void {
  const { draw, nodes } = cluster;
  const { index } = observedOf(cluster).entries.committed;
  const upTo = draw.pick([Infinity, Infinity, Infinity, index, index - 1]);
  for (const node of draw.pick([nodes, nodes, someOf(cluster, nodes)]))
    operatorOf(cluster).snapshot(node, upTo);
}

/** `receivers` get the leader's log and restart. Then a heartbeat makes them show what they have kept. */
export function catchUpAndReboot(
  cluster: RaftCluster,
  leader: NodeId,
  receivers: readonly NodeId[],
): void {
  cluster.partition([leader, ...receivers]);
  cluster.run(2 * HEARTBEAT_MS);
  reboot(cluster, receivers);
  cluster.run(HEARTBEAT_MS);
}

/**
 * The leader restarts, and the first candidate's vote requests or their replies are late. Nobody hears
 * of it otherwise, so it gets a rival in its term, or its votes come when that term is over.
 */
export function contestElection(cluster: RaftCluster): void {
  const { draw } = cluster;
  const lateKind = draw.pick(['request', 'request', 'reply']);
  const canRivalWin = lateKind === 'reply' || draw.chance(0.3);
  let first: { readonly node: NodeId; readonly term: number } | undefined;
  cluster.heal();
  cluster.note(`each ${lateKind} for the next candidate’s votes is late`);
  cluster.filter((m) => {
    if (m.method !== 'requestVote')
      return m.from === first?.node || (m.kind === 'reply' && m.method === 'timeoutNow')
        ? 'drop'
        : undefined;
    const { candidateId, term } = m.args;
    first ??= { node: candidateId, term };
    if (candidateId !== first.node) return m.kind === 'request' || canRivalWin ? undefined : 'drop';
    if (term !== first.term) return 'drop';
    return m.kind === lateKind ? draw.int(ELECTION_MS / 2, ELECTION_MS) : undefined;
  });
  cluster.runUntil(() => first !== undefined, LATENCY_MS);
  reboot(cluster, leadersOf(cluster));
  cluster.runUntil(() => first !== undefined, ELECTION_MS);
  cluster.run(ELECTION_MS);
  cluster.filter(undefined);
}

/** The election timers of the servers that are no voters fire while nobody else can win. */
export function timeOutNonVoters(cluster: RaftCluster): void {
  const voters = [...observedOf(cluster).states].flatMap(([node, { configuration }]) =>
    isVoter(configuration, node) ? node : [],
  );
  if (without(cluster.nodes, ...voters).length === 0) return;
  cluster.heal();
  cluster.note('the requests of all voters are lost');
  cluster.filter(({ kind, from }) =>
    kind === 'request' && voters.includes(from) ? 'drop' : undefined,
  );
  cluster.run(ELECTION_MS);
  cluster.filter(undefined);
}

/** While `action` runs, messages are lost, late and repeated. None is left in flight afterwards. */
export function withUnreliableNetwork(cluster: RaftCluster, action: () => void): void {
  const { draw } = cluster;
  const endMs = cluster.nowMs + ELECTION_MS;
  cluster.note('messages are lost, late and repeated');
  cluster.filter((m) => {
    const leftMs = Math.floor(endMs - cluster.nowMs);
    if (isHeartbeat(m) || leftMs < 1) return undefined;
    if (m.method === 'appendEntries' && draw.chance(0.6)) return undefined;
    const delayMs = draw.int(1, leftMs);
    return draw.pick(['drop', delayMs, delayMs, { duplicateAfterMs: delayMs }] as const);
  });
  action();
  cluster.filter(undefined);
  cluster.run(Math.max(0, endMs - cluster.nowMs));
}
