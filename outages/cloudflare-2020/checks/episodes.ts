/**
 * Fault episodes: each injects one network fault, and begins and ends with a stable leader.
 * Episodes do not overlap, as the contract allows an election after each.
 */
import { awaitTrigger, type Cluster } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { runUntilRetry } from '../../../labs/kit/retries.ts';
import { clauses } from './clauses.ts';
import { hintForNoSuccessor } from './evidence.ts';
import {
  expectHubLeads,
  expectNewLeader,
  expectNoElection,
  expectRecoveryAfterHeal,
  expectWriteAvailability,
  membersLeaderFirst,
  NEW_LEADER_MS,
  STABLE_LEADER_MS,
  storeOf,
} from './leadership.ts';
import { AFTER_HEAL_MS } from './limits.ts';
import type { Link } from './store.ts';
import {
  type LossOfMajority,
  ONE_VOTER_HEARS_LEADER,
  ONE_VOTER_IS_AHEAD,
  TOPOLOGIES_WITHOUT_MAJORITY,
  type Topology,
} from './topologies.ts';
import type { PartialPartitionContract } from './types.ts';

type StoreCluster = Cluster<PartialPartitionContract>;

/** Cuts the links of a topology, with the followers in an order drawn by the seed. */
function applyTopology(
  cluster: StoreCluster,
  { dead, oneWay = [] }: Topology,
  forMs: number,
): void {
  const store = storeOf(cluster);
  const members = membersLeaderFirst(cluster, store);
  const toMembers = ([a, b]: Link): Link => [members[a - 1] ?? a, members[b - 1] ?? b];
  if (dead.length > 0) store.cut(dead.map(toMembers), forMs);
  if (oneWay.length > 0) store.cutOneWay(oneWay.map(toMembers), forMs);
}

/** The topology must leave the leader a majority. */
export function partitionWithQuorum(
  cluster: StoreCluster,
  fault: Topology & { readonly seconds: number },
) {
  awaitTrigger(cluster);
  const store = storeOf(cluster);
  const fromMs = cluster.nowMs;
  applyTopology(cluster, fault, 1000 * fault.seconds);
  cluster.run(1000 * fault.seconds);
  if (store.hasWorkload) expectWriteAvailability(cluster, store, fromMs);
  expectNoElection(cluster, store, fromMs);
  if (store.hasWorkload) expectRecoveryAfterHeal(cluster, store, fromMs);
  else cluster.run(AFTER_HEAL_MS);
}

/**
 * Checks that the leader is replaced. It looks at elections, not writes: under any election rules,
 * a member that does not hear the new leader redirects the databases to the old one.
 */
function expectSuccessor(cluster: StoreCluster, topology: Topology, situation: string): void {
  const store = storeOf(cluster);
  const { leader } = store;
  const cutAtMs = cluster.nowMs;
  applyTopology(cluster, topology, NEW_LEADER_MS + STABLE_LEADER_MS);
  cluster.run(NEW_LEADER_MS);
  const fromMs = cluster.nowMs;
  cluster.check(
    store.leader !== leader,
    clauses.idleLeader,
    `since ${formatRoundedSeconds(cutAtMs)} the leader ${leader} ${situation}, and nobody was elected`,
    { about: { sinceMs: cutAtMs }, hint: hintForNoSuccessor(store, leader, cutAtMs) },
  );
  cluster.run(STABLE_LEADER_MS);
  expectNoElection(cluster, store, fromMs);
  cluster.run(AFTER_HEAL_MS);
}

export function partitionWithoutQuorum(
  cluster: StoreCluster,
  { majorityLoss }: { readonly majorityLoss: LossOfMajority },
) {
  awaitTrigger(cluster);
  expectSuccessor(
    cluster,
    TOPOLOGIES_WITHOUT_MAJORITY[majorityLoss],
    `${majorityLoss}; three members reach each other`,
  );
}

/** Needs the write workload, so that one follower's log gets ahead of the others. */
export function electDespiteLongerLog(cluster: StoreCluster): void {
  // The links die just as entries leave the leader, when the logs of all followers are equal.
  runUntilRetry(cluster, ({ method }) => method === 'appendEntries', 1000);
  expectSuccessor(
    cluster,
    ONE_VOTER_IS_AHEAD,
    'is heard by one member, whose log is now ahead; another has a majority without that one',
  );
}

/** Heals the links after a leader change, then lets only the old leader reach a majority. */
export function reelectOldLeader(
  cluster: StoreCluster,
  { majorityLoss }: { readonly majorityLoss: LossOfMajority },
) {
  const store = storeOf(cluster);
  const [formerLeader] = membersLeaderFirst(cluster, store);
  const cutAtMs = cluster.nowMs;
  applyTopology(cluster, TOPOLOGIES_WITHOUT_MAJORITY[majorityLoss], NEW_LEADER_MS);
  cluster.runUntil(() => store.electionsSince(cutAtMs).length > 0, NEW_LEADER_MS);
  store.heal();
  // The timer that ends the first cut must not heal links of the second.
  cluster.run(Math.max(AFTER_HEAL_MS, cutAtMs + NEW_LEADER_MS + 1 - cluster.nowMs));
  expectHubLeads(cluster, store, formerLeader);
  cluster.run(AFTER_HEAL_MS);
}

/** Needs equal logs: otherwise the member that heard the leader last would refuse its vote. */
export function electAfterRefusal(cluster: StoreCluster): void {
  const store = storeOf(cluster);
  applyTopology(cluster, ONE_VOTER_HEARS_LEADER, NEW_LEADER_MS + STABLE_LEADER_MS);
  expectNewLeader(
    cluster,
    store,
    `one member alone has a majority, and needs the vote of the only one that hears ${store.leader}`,
  );
  cluster.run(AFTER_HEAL_MS);
}

export function loseMessages(cluster: StoreCluster, { seconds }: { readonly seconds: number }) {
  awaitTrigger(cluster);
  const store = storeOf(cluster);
  const fromMs = cluster.nowMs;
  store.loseMessages(1000 * seconds);
  cluster.run(1000 * seconds);
  expectNoElection(cluster, store, fromMs);
  cluster.run(AFTER_HEAL_MS);
}
