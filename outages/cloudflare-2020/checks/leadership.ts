/** The checks of part F: leader stability, failover and write availability. */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { without } from '../../../labs/kit/nodes.ts';
import { clauses } from './clauses.ts';
import {
  describeElections,
  formatPercent,
  hintForDeposedLeader,
  hintForNoSuccessor,
} from './evidence.ts';
import { AFTER_HEAL_MS, AFTER_HEAL_PERCENT, HEALTHY_PERCENT } from './limits.ts';
import { type Link, Store } from './store.ts';
import type { PartialPartitionContract } from './types.ts';

const FIRST_LEADER_MS = 30_000;
export const WARM_UP_MS = 4000;
export const CUT_MS = 20_000;
/** The time in which a member that can reach a majority must become the leader. */
export const NEW_LEADER_MS = 15_000;
export const STABLE_LEADER_MS = 12_000;
const FAILOVER_MS = 5000;
/** A database judges its primary by the reports of this time. */
const PROMOTION_WINDOW_MS = 20_000;

/** The members by number: the leader first, the others in an order drawn by the seed. */
export function membersLeaderFirst(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
): readonly [number, number, number, number, number] {
  const leader = Number(store.leader.slice(1));
  const followers = cluster.rng.shuffle([1, 2, 3, 4, 5]).filter((n) => n !== leader);
  return [leader, ...followers] as [number, number, number, number, number];
}

/** The store of this run. The first call sets it up. */
export function storeOf(
  cluster: Cluster<PartialPartitionContract>,
  options?: { hasWorkload: boolean },
): Store {
  return cluster.state('store', () => new Store(cluster, options));
}

/** Starts the store and waits for a leader. F5 checks how soon an election has to succeed. */
export function startStore(
  cluster: Cluster<PartialPartitionContract>,
  options?: { hasWorkload: boolean },
): Store {
  const store = storeOf(cluster, options);
  const hasLeader = cluster.runUntil(() => store.elections.length > 0, FIRST_LEADER_MS);
  cluster.check(hasLeader, clauses.noLeader, `nobody does, and the highest term is ${store.term}`);
  cluster.run(WARM_UP_MS);
  return store;
}

/**
 * Cuts links so that the leader keeps a majority, and checks that it stays leader. This is the
 * incident itself, so many scenarios begin or end with it.
 */
export function expectLeaderSurvives(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  links: readonly Link[],
  forMs = CUT_MS,
): void {
  const fromMs = cluster.nowMs;
  store.cut(links, forMs);
  cluster.run(forMs);
  expectWriteAvailability(cluster, store, fromMs);
  expectNoElection(cluster, store, fromMs);
  expectRecoveryAfterHeal(cluster, store, fromMs);
}

/** Checks that writes succeed after the links that were cut at `fromMs` have healed. */
export function expectRecoveryAfterHeal(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  fromMs: number,
): void {
  cluster.run(AFTER_HEAL_MS);
  const writtenPercent = store.writtenPercent(cluster.nowMs - AFTER_HEAL_MS);
  cluster.check(
    writtenPercent >= AFTER_HEAL_PERCENT,
    clauses.badReturn,
    `from ${formatRoundedSeconds(cluster.nowMs - AFTER_HEAL_MS)} to ${formatRoundedSeconds(cluster.nowMs)} it was ${formatPercent(writtenPercent)}; ${describeElections(store, fromMs)}`,
    { about: { sinceMs: cluster.nowMs - AFTER_HEAL_MS } },
  );
}

/** Cuts all links but those of `hub` and, with `leaderHearsAll`, those into the old leader. */
export function expectHubLeads(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  hub: number,
  { leaderHearsAll = false } = {},
): void {
  const spokes = [1, 2, 3, 4, 5].filter((n) => n !== hub);
  const links = spokes.flatMap((a) => spokes.filter((b) => a < b).map((b): Link => [a, b]));
  store.cut(links, NEW_LEADER_MS + STABLE_LEADER_MS);
  if (leaderHearsAll) {
    cluster.markChart(`${store.leader} still hears all members`);
    cluster.healLink(without(store.members, store.leader), store.leader);
  }
  const cutAtMs = cluster.nowMs;
  expectNewLeader(cluster, store, `only n${hub} reaches a majority`);
  // No rival can win, so the hub has no reason to give up its first term. Only a rival that was
  // already in a later term can force it to (§5.1).
  const election = store
    .electionsSince(cutAtMs)
    .find((election) => election.name === `n${hub}` && !store.isSuperseded(election));
  if (election) expectNoElection(cluster, store, election.atMs + 1);
}

/** Checks that a member with a majority soon becomes the leader, and stays. */
export function expectNewLeader(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  situation: string,
): void {
  const previousLeader = store.leader;
  cluster.run(NEW_LEADER_MS);
  const fromMs = cluster.nowMs;
  cluster.run(STABLE_LEADER_MS);
  const writtenPercent = store.writtenPercent(fromMs);
  const writeSummary = store.hasWorkload
    ? `${formatPercent(writtenPercent)} of the reports were written`
    : 'there was nothing to write';
  cluster.check(
    store.hasWorkload ? writtenPercent >= HEALTHY_PERCENT : store.leader !== previousLeader,
    clauses.idleLeader,
    `${situation}; ${previousLeader} led before. From ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)} ${writeSummary}; ${describeElections(store, fromMs - NEW_LEADER_MS)}`,
    {
      about: { sinceMs: fromMs - NEW_LEADER_MS },
      hint: hintForNoSuccessor(store, previousLeader, fromMs - NEW_LEADER_MS),
    },
  );
  expectNoElection(cluster, store, fromMs);
}

/** Crashes the leader, and then its successor. The databases must be reporting. */
export function expectFailovers(cluster: Cluster<PartialPartitionContract>, store: Store): void {
  for (let crashCount = 1; crashCount <= 2; crashCount++) {
    const fromMs = cluster.nowMs;
    store.crash(store.leader);
    cluster.run(2 * FAILOVER_MS);
    const gapMs = store.longestWriteGapMs(fromMs);
    cluster.check(
      gapMs <= FAILOVER_MS,
      clauses.slowFailover,
      `after ${formatRoundedSeconds(fromMs)} no report was written for ${formatRoundedSeconds(gapMs)}; ${5 - crashCount} of 5 members are left; ${describeElections(store, fromMs)}`,
      { about: { sinceMs: fromMs } },
    );
  }
}

export function expectWriteAvailability(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  fromMs: number,
): void {
  const writtenPercent = store.writtenPercent(fromMs);
  cluster.check(
    writtenPercent >= HEALTHY_PERCENT,
    clauses.deadLinks,
    `from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)} it was ${formatPercent(writtenPercent)}; ${describeElections(store, fromMs)}`,
    { about: { sinceMs: fromMs }, hint: hintForDeposedLeader(store, fromMs) },
  );
  // A promotion may still be due to the reports that failed before the links died.
  const promotion = store.promotions.find(
    ({ atMs }) => atMs >= fromMs && !store.hasFailuresBetween(atMs - PROMOTION_WINDOW_MS, fromMs),
  );
  if (promotion === undefined) return;
  cluster.violate(
    clauses.promoted,
    `the replica of ${promotion.name} was promoted at ${formatRoundedSeconds(promotion.atMs)}`,
    { about: { sinceMs: fromMs, atMs: promotion.atMs } },
  );
}

export function expectNoElection(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  fromMs: number,
): void {
  const [firstElection] = store.electionsSince(fromMs);
  const timeRange = `from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)}`;
  cluster.check(
    firstElection === undefined && store.isStillLeader(store.leader, fromMs),
    clauses.needlessElection,
    firstElection === undefined
      ? `${timeRange} ${store.leader} stopped leading, and nobody was elected`
      : `${timeRange} ${describeElections(store, fromMs)}; the first of them was ${firstElection.name} at ${formatRoundedSeconds(firstElection.atMs)}, in term ${firstElection.term}`,
    { about: { sinceMs: fromMs }, hint: hintForDeposedLeader(store, fromMs) },
  );
}
