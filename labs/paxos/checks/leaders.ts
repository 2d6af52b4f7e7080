/** Finds out which replica leads, and checks that there is a properly elected, stable leader. */

import { type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import { isBelow, NO_BALLOT, type ReplicaState } from '../contract.ts';
import { clauses } from './clauses.ts';
import { PROGRESS_TIMEOUT_MS } from './envelope.ts';
import { formatBallot } from './format.ts';
import { historyOf } from './history.ts';
import type { PaxosCluster } from './types.ts';
import { countRequests } from './workload.ts';

export const runningReplicas = (cluster: PaxosCluster) =>
  historyOf(cluster).replicas.filter((node) => cluster.isUp(node) && !cluster.isPaused(node));

export const followersOf = (cluster: PaxosCluster, leader: NodeId) =>
  without(historyOf(cluster).replicas, leader);

export function stateOf(cluster: PaxosCluster, node: NodeId): ReplicaState {
  const { role = 'follower', ballot } = cluster.inspect(node) ?? {};
  return { role, ballot: ballot ?? NO_BALLOT };
}

/** The ballot in which a replica leads, as text; undefined if it does not lead. */
export function leaderBallotOf(cluster: PaxosCluster, node: NodeId): string | undefined {
  const { role, ballot } = stateOf(cluster, node);
  return role === 'leader' ? formatBallot(ballot) : undefined;
}

/** The replicas that claim to be leader, highest ballot first. */
export function leaders(cluster: PaxosCluster, replicas = runningReplicas(cluster)): NodeId[] {
  return replicas
    .map((node) => ({ node, state: stateOf(cluster, node) }))
    .filter(({ state }) => state.role === 'leader')
    .sort((a, b) => (isBelow(a.state.ballot, b.state.ballot) ? 1 : -1))
    .map(({ node }) => node);
}

/** `r1 leader 3.r1 applied 7, r2 …` */
export function describeReplicas(
  cluster: PaxosCluster,
  replicas = runningReplicas(cluster),
): string {
  const states = replicas.map((node) => {
    const { role, ballot } = stateOf(cluster, node);
    const roleText = role === 'follower' ? role : `${role} ${formatBallot(ballot)}`;
    return `${node} ${roleText} applied ${historyOf(cluster).logOf(node).length}`;
  });
  return states.join(', ');
}

/** A replica that claims to lead must have promises of a majority for the ballot that it shows. */
export function expectElected(cluster: PaxosCluster, leader: NodeId): void {
  const history = historyOf(cluster);
  const { ballot } = stateOf(cluster, leader);
  const promises = ballot.node === leader ? history.promisesFor(ballot) : [];
  const promisingAcceptors = new Set(promises.map(({ acceptor }) => acceptor));
  if (promisingAcceptors.size >= history.majority) return;
  cluster.violate(
    clauses.leaderWithoutMajority,
    `${leader} says that it leads in ballot ${JSON.stringify(ballot)}; of ${history.acceptors.length} acceptors, it has a promise for that from ${sortNodes(promisingAcceptors).join(',') || 'none'}`,
  );
}

/** Runs until one of these replicas leads. Returns false on timeout. */
export const awaitLeader = (cluster: PaxosCluster, replicas = runningReplicas(cluster)) =>
  cluster.runUntil(() => leaders(cluster, replicas).length > 0, PROGRESS_TIMEOUT_MS);

export function expectLeader(cluster: PaxosCluster, replicas = runningReplicas(cluster)): NodeId {
  const { nowMs } = cluster;
  const describeRequests = countRequests(cluster);
  awaitLeader(cluster, replicas);
  const [leader] = leaders(cluster, replicas);
  if (leader === undefined)
    return cluster.violate(
      clauses.noLeader,
      `no leader from ${formatSeconds(nowMs)} to ${formatSeconds(cluster.nowMs)}: ${describeReplicas(cluster, replicas)}; ${describeRequests()}`,
      { about: { nodes: replicas, sinceMs: nowMs } },
    );
  expectElected(cluster, leader);
  return leader;
}

/** One of `connected` must lead, although those in `withoutQuorum` still talk to them. */
export function expectTakeover(
  cluster: PaxosCluster,
  { connected, withoutQuorum }: Readonly<Record<'connected' | 'withoutQuorum', NodeId[]>>,
): void {
  const { nowMs } = cluster;
  if (awaitLeader(cluster, connected)) return;
  cluster.violate(
    clauses.noTakeover,
    `${withoutQuorum} reached the replicas, but no majority of the acceptors; none of ${connected} led from ${formatSeconds(nowMs)} to ${formatSeconds(cluster.nowMs)}: ${describeReplicas(cluster)}`,
    { about: { sinceMs: nowMs } },
  );
}

/**
 * Waits for the aftermath of faults to end. They can leave a higher ballot at a few acceptors,
 * which may depose the leader at any time. Returns false if such a ballot remains.
 */
export function awaitStableBallot(cluster: PaxosCluster): boolean {
  const history = historyOf(cluster);
  const ballotBefore = history.highestBallot;
  if (cluster.runUntil(() => history.highestBallot !== ballotBefore, PROGRESS_TIMEOUT_MS))
    cluster.run(2 * PROGRESS_TIMEOUT_MS);
  return !isBelow(stateOf(cluster, expectLeader(cluster)).ballot, history.highestBallot);
}

/** Checks that no prepare is sent for `forMs`, given no faults or reads. `workload` may propose. */
export function expectOneLeader(cluster: PaxosCluster, forMs: number, workload = () => {}): void {
  const { nowMs } = cluster;
  const ballotBefore = historyOf(cluster).highestBallot;
  const prepares: { readonly from: NodeId; readonly atMs: number }[] = [];
  cluster.onSend(({ kind, method, from, to }) => {
    if (kind === 'request' && method === 'prepare' && historyOf(cluster).acceptors.includes(to))
      prepares.push({ from, atMs: cluster.nowMs });
  });
  workload();
  cluster.run(nowMs + forMs - cluster.nowMs);
  const [first] = prepares;
  if (first !== undefined)
    cluster.violate(
      clauses.phaseOneAgain,
      `there was no fault from ${formatSeconds(nowMs)} on, but prepare was sent ${prepares.length} times, first by ${first.from} at ${formatSeconds(first.atMs)}; ${describeReplicas(cluster)}`,
      {
        hint:
          historyOf(cluster).highestBallot === ballotBefore
            ? 'no ballot is new: for which slots, and for how long, does a promise hold?'
            : 'what made a replica begin a new ballot, and how does it know that its leader lives?',
        about: { nodes: [first.from], atMs: first.atMs },
      },
    );
  if (leaders(cluster).length !== 1)
    cluster.violate(
      clauses.notOneLeader,
      `there was no fault from ${formatSeconds(nowMs)} to ${formatSeconds(cluster.nowMs)}; ${describeReplicas(cluster)}`,
    );
}
