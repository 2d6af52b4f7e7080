/** The faults that interrupt a change. They demand no progress: only the invariants judge them. */
import type { NodeId } from 'faultlab';
import { crashAll, restartAll } from '../../../kit/faults.ts';
import { without } from '../../../kit/nodes.ts';
import { isVoter } from '../configurations.ts';
import { observationsOf } from '../observations.ts';
import { operatorOf } from '../operator.ts';
import { leadersOf } from '../steps.ts';
import type { RaftCluster, RaftMessage } from '../types.ts';

/** Without faults, a message arrives within this time. */
const LATENCY_MS = 25;
/** The heartbeat interval and election timeout at the upper end of what the Raft lab suggests. */
const HEARTBEAT_MS = 110;
export const ELECTION_TIMEOUT_MS = 600;
const FSYNC_MS = { fast: 1, slow: 30 };

export const drawSubset = ({ rng }: RaftCluster, nodes: readonly NodeId[]) =>
  nodes.filter(() => rng.chance(0.5));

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
  const { rng } = cluster;
  const nodesWithLostAcks = rng.pick<readonly NodeId[]>([
    [],
    [],
    drawSubset(cluster, receivers),
    receivers,
  ]);
  const slowDiskNodes = rng.pick([[], [], [leader], drawSubset(cluster, receivers)]);
  for (const node of slowDiskNodes) cluster.disk(node, { fsyncMs: FSYNC_MS.slow });
  cluster.partition([leader, ...receivers]);
  const losses = cluster.drop({
    where: (m) =>
      !isHeartbeat(m) &&
      (m.kind === 'reply' ? nodesWithLostAcks.includes(m.from) : !receivers.includes(m.to)),
    label: `entries to all but {${receivers}}${nodesWithLostAcks.length > 0 ? `, and acknowledgements of ${nodesWithLostAcks},` : ''}`,
  });
  cluster.run(LATENCY_MS);
  if (rng.chance(0.5)) {
    cluster.heal();

    cluster.run(HEARTBEAT_MS);
  }
  losses.end();
  for (const node of slowDiskNodes) cluster.disk(node, { fsyncMs: FSYNC_MS.fast });
}

/**
 * Snapshots some servers at their applied index, at the last committed configuration, or just
 * before it.
 */
export function takeSnapshots(cluster: RaftCluster): void {
  const { rng, nodes } = cluster;
  const { index } = observationsOf(cluster).entries.committedConfiguration;
  const maxIndex = rng.pick([Infinity, Infinity, Infinity, index, index - 1]);
  for (const node of rng.pick([nodes, nodes, drawSubset(cluster, nodes)]))
    operatorOf(cluster).snapshot(node, maxIndex);
}

/**
 * `receivers` get the leader's log and restart. Their replies to the next heartbeat reveal what
 * they persisted.
 */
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

/** For faults that a note has told already. */
const UNTOLD = { isTold: false };

/**
 * The leader restarts, and the first candidate's vote requests or their replies are late. Its other
 * messages are dropped, so either a rival campaigns in the same term or its votes arrive after that
 * term.
 */
export function forceContestedElection(cluster: RaftCluster): void {
  const { rng } = cluster;
  const delayedKind = rng.pick(['request', 'request', 'reply']);
  const canOtherCandidateWin = delayedKind === 'reply' || rng.chance(0.3);
  let firstCandidate: { readonly node: NodeId; readonly term: number } | undefined;
  cluster.heal();
  cluster.note(`each ${delayedKind} for the next candidate’s votes is late`);
  cluster.onSend((m) => {
    if (m.method === 'requestVote')
      firstCandidate ??= { node: m.args.candidateId, term: m.args.term };
  });
  const isLost = (m: RaftMessage) => {
    if (m.method !== 'requestVote')
      return m.from === firstCandidate?.node || (m.kind === 'reply' && m.method === 'timeoutNow');
    if (m.args.candidateId === firstCandidate?.node) return m.args.term !== firstCandidate.term;
    return m.kind === 'reply' && !canOtherCandidateWin;
  };
  const isLate = (m: RaftMessage) =>
    m.method === 'requestVote' &&
    m.kind === delayedKind &&
    m.args.candidateId === firstCandidate?.node;
  const faults = [
    cluster.drop({ where: isLost, label: 'messages that would end the contest' }),
    cluster.delay(isLate, () => rng.int(ELECTION_TIMEOUT_MS / 2, ELECTION_TIMEOUT_MS), UNTOLD),
  ];
  cluster.runUntil(() => firstCandidate !== undefined, LATENCY_MS);
  reboot(cluster, leadersOf(cluster));
  cluster.runUntil(() => firstCandidate !== undefined, ELECTION_TIMEOUT_MS);
  cluster.run(ELECTION_TIMEOUT_MS);
  for (const fault of faults) fault.end();
}

/** Lets the election timers of non-voters fire while no voter can win. */
export function timeOutNonVoters(cluster: RaftCluster): void {
  const voters = [...observationsOf(cluster).states].flatMap(([node, { configuration }]) =>
    isVoter(configuration, node) ? node : [],
  );
  if (without(cluster.nodes, ...voters).length === 0) return;
  cluster.heal();
  cluster.drop({ request: true, from: voters }, { forMs: ELECTION_TIMEOUT_MS });
  cluster.run(ELECTION_TIMEOUT_MS);
}

/** While `action` runs, messages are lost, late and repeated. None is left in flight afterwards. */
export function withUnreliableNetwork(cluster: RaftCluster, action: () => void): void {
  const { rng } = cluster;
  const endMs = cluster.nowMs + ELECTION_TIMEOUT_MS;
  cluster.note('messages are lost, late and repeated');
  const remainingMs = () => Math.floor(endMs - cluster.nowMs);
  const drawDelayMs = () => rng.int(1, remainingMs());
  let fate: 'lost' | 'late' | 'repeated' | undefined;
  /** The rule for losses sees each message first, and draws its fate for all three. */
  const drawFate = (m: RaftMessage) => {
    const isSpared =
      isHeartbeat(m) || remainingMs() < 1 || (m.method === 'appendEntries' && rng.chance(0.6));
    fate = isSpared ? undefined : rng.pick(['lost', 'late', 'late', 'repeated'] as const);
    return fate;
  };
  const faults = [
    cluster.drop((m) => drawFate(m) === 'lost', UNTOLD),
    cluster.delay(() => fate === 'late', drawDelayMs, UNTOLD),
    cluster.duplicate(() => fate === 'repeated', drawDelayMs, UNTOLD),
  ];
  action();
  for (const fault of faults) fault.end();
  cluster.run(Math.max(0, endMs - cluster.nowMs));
}
