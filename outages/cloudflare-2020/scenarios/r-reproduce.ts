/**
 * Part R: the trigger. A store can be read-only for many reasons. In this one nothing is down and a
 * majority can always agree, but it elects a new leader again and again.
 */
import type { Cluster, TriggerBudget } from 'faultlab';
import { triggerBudget } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { expectCause, scheduleTrigger, triggerEndMs } from '../../../labs/kit/outages.ts';
import { clauses } from '../checks/clauses.ts';
import { describeElections, formatPercent } from '../checks/evidence.ts';
import {
  ELECTIONS_MIN,
  FAILED_PERCENT_MIN,
  HEALTHY_PERCENT,
  LASTING_LEADER_MS,
  OUTAGE_MIN_MS,
  RECOVERY_MS,
} from '../checks/limits.ts';
import { Store } from '../checks/store.ts';
import type { PartialPartitionContract } from '../checks/types.ts';
import type { FaultEvent, Trigger } from '../contract.ts';

const TIME_RANGES = { atMs: [10_000, 20_000], forMs: [0, 60_000] } as const;
const MEMBER_RANGE = [1, 5] as const;

export const BUDGET: TriggerBudget = {
  eventsMax: 4,
  kinds: {
    cut: { a: MEMBER_RANGE, b: MEMBER_RANGE, ...TIME_RANGES },
    isolate: { a: MEMBER_RANGE, ...TIME_RANGES },
    hang: { a: MEMBER_RANGE, ...TIME_RANGES },
    slow: { byMs: [0, 3000], ...TIME_RANGES },
  },
};

interface TriggerResult {
  readonly store: Store;
  readonly events: Trigger;
  /** The start and the end of the time in which all events of the trigger are active. */
  readonly fromMs: number;
  readonly untilMs: number;
  readonly electionCount: number;
}

/** Runs until the first event of the trigger ends, and checks that many reports failed. */
function runTrigger(cluster: Cluster<PartialPartitionContract>): TriggerResult {
  const store = new Store(cluster);
  const events = scheduleTrigger(cluster, BUDGET, (event: Trigger[number]) =>
    store.injectFault(event),
  );
  expectValidMembers(cluster, events);
  const fromMs = Math.max(...events.map(({ atMs }) => atMs));
  const untilMs = Math.min(...events.map(({ atMs, forMs }) => atMs + forMs));
  cluster.run(Math.min(...events.map(({ atMs }) => atMs)) - 1);
  cluster.sometimes('all is written before', store.writtenPercent(5000) >= HEALTHY_PERCENT);
  cluster.run(Math.max(fromMs, untilMs) - cluster.nowMs);
  const failedPercent = 100 - store.writtenPercent(fromMs);
  const electionCount = store.electionsSince(fromMs).length;
  const isLongEnough = untilMs - fromMs >= OUTAGE_MIN_MS;
  cluster.check(
    isLongEnough && failedPercent >= FAILED_PERCENT_MIN,
    clauses.notReadOnly,
    isLongEnough
      ? `from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(untilMs)} it was ${formatPercent(failedPercent)}; ${describeLeadership(store, fromMs)}`
      : `all of it holds for ${formatRoundedSeconds(Math.max(0, untilMs - fromMs))} only`,
  );
  return { store, events, fromMs, untilMs, electionCount };
}

function describeLeadership(store: Store, fromMs: number): string {
  const elections = store.electionsSince(fromMs);
  if (elections.length === 0)
    return store.isStillLeader(store.leader, fromMs)
      ? `${store.leader} led all the time`
      : `${store.leader} stopped leading, and nobody was elected`;
  return `${describeElections(store, fromMs)}, the last one ${store.leader} at ${formatRoundedSeconds(elections.at(-1)?.atMs ?? 0)}`;
}

/** The budget gives the ranges; it cannot say that members are whole numbers. */
function expectValidMembers(cluster: Cluster<PartialPartitionContract>, events: Trigger): void {
  const hasValidMembers = (event: FaultEvent) =>
    event.do === 'slow' ||
    (Number.isInteger(event.a) && (event.do !== 'cut' || hasValidSecondEndpoint(event)));
  const invalidEvent = events.find((event) => !hasValidMembers(event));
  cluster.check(
    invalidEvent === undefined,
    triggerBudget,
    `${JSON.stringify(invalidEvent)}: a and b are the numbers of members, 1 … 5, and a link has two ends`,
    { hint: 'between which two members is the link?' },
  );
}

const cutsLinkOf = (event: FaultEvent, member: number) =>
  event.do === 'cut' && (event.a === member || event.b === member);

const hasValidSecondEndpoint = ({ a, b }: { readonly a: number; readonly b: number }) =>
  Number.isInteger(b) && a !== b;

/** R1: leaders come and go, and the databases that depend on the store fail over needlessly. */
export function leaderChurn(cluster: Cluster<PartialPartitionContract>): void {
  const { store, events, fromMs, untilMs, electionCount } = runTrigger(cluster);
  const failedPercent = 100 - store.writtenPercent(fromMs);
  const recentElectionCount = store.electionsSince(untilMs - OUTAGE_MIN_MS).length;
  cluster.reportMetric(
    `${formatPercent(failedPercent)} of the reports not written; ${electionCount} leaders in ${formatRoundedSeconds(untilMs - fromMs)}; term ${store.term}`,
  );
  expectCause(cluster, clauses.otherCause, 'cut');
  const hub = [1, 2, 3, 4, 5].find((n) => events.every((event) => !cutsLinkOf(event, n)));
  cluster.check(
    hub === undefined,
    clauses.somebodyReachesAll,
    `n${hub} reaches all of them: chance has not elected it for ${formatRoundedSeconds(untilMs - fromMs)}, and once it does, it leads for good`,
  );
  cluster.check(
    recentElectionCount >= ELECTIONS_MIN,
    clauses.leadersStay,
    `in the last ${formatRoundedSeconds(OUTAGE_MIN_MS)} before ${formatRoundedSeconds(untilMs)} there were ${recentElectionCount}`,
  );
  cluster.check(
    store.promotions.length === 2,
    clauses.nobodyPromoted,
    `${store.promotions.length === 0 ? 'none did' : `only ${store.promotions[0]?.name} did`}`,
  );
  cluster.run(triggerEndMs(events) + RECOVERY_MS - cluster.nowMs);
  const writtenPercent = store.writtenPercent(cluster.nowMs - RECOVERY_MS / 2);
  cluster.check(
    writtenPercent >= HEALTHY_PERCENT,
    clauses.notOver,
    `at ${formatRoundedSeconds(cluster.nowMs)} it is ${formatPercent(writtenPercent)}`,
  );
}

/** The deadline for a lasting leader. Other members may win first by chance. */
const SETTLE_WITHIN_MS = 180_000;
const PAUSE_MS = 5000;

/** R2: with any one of the links intact, a member that all others hear becomes the leader. */
export function triggerIsMinimal(cluster: Cluster<PartialPartitionContract>): void {
  const { store, events } = runTrigger(cluster);
  cluster.run(triggerEndMs(events) + PAUSE_MS - cluster.nowMs);
  for (const omittedEvent of events) {
    const fromMs = cluster.nowMs;
    const remainingEvents = events.filter((event) => event !== omittedEvent);
    for (const event of remainingEvents) store.beginFault(event);
    const hasSettled = settlesWithin(cluster, store, SETTLE_WITHIN_MS);
    cluster.check(
      hasSettled,
      clauses.superfluous,
      `without ${describeFault(omittedEvent)}, ${describeLeadership(store, fromMs)}, and none has led for ${formatRoundedSeconds(LASTING_LEADER_MS)} by ${formatRoundedSeconds(cluster.nowMs)}`,
    );
    for (const event of remainingEvents) store.endFault(event);
    cluster.run(PAUSE_MS);
  }
}

function settlesWithin(
  cluster: Cluster<PartialPartitionContract>,
  store: Store,
  ms: number,
): boolean {
  const untilMs = cluster.nowMs + ms;
  cluster.run(LASTING_LEADER_MS);
  for (;;) {
    const sinceMs = cluster.nowMs - LASTING_LEADER_MS;
    const isLeaderStable = store.electionsSince(sinceMs).length === 0;
    if (isLeaderStable && store.writtenPercent(sinceMs) >= HEALTHY_PERCENT) return true;
    if (cluster.nowMs >= untilMs) return false;
    cluster.run(1000);
  }
}

function describeFault(event: FaultEvent): string {
  if (event.do === 'cut') return `the cut between n${event.a} and n${event.b}`;
  return event.do === 'slow' ? 'the slow messages' : `what happens to n${event.a}`;
}
