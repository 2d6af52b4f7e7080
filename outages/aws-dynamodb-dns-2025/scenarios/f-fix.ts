/**
 * Part F: an enactor may pause at any point, for any length of time, and continue as if nothing had
 * happened. The seed chooses the point, so that no race window is small enough to pass.
 */
import type { Cluster, WireMessage } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { ControlPlane } from '../checks/control-plane.ts';
import type { DnsRaceContract } from '../checks/types.ts';

const WARM_UP_MS = 60_000;
const STALE_MAX_MS = 30_000;
const PLANS_MAX = 50;
const QUIET_MS = 300_000;
const OBSERVE_AFTER_MS = 30_000;
/** A stall begins within two rounds or so, and lasts eleven generations. */
const STALL_MS = 90_000;
const REPLIES_MAX = 14;
const STALLS = 8;
/** After this long a plan is outdated beyond the limit, and usually not yet removed. */
const OUTDATED_AFTER_MS = 42_000;
/** Within this time a new plan is published, and an enactor sees it. */
const NEXT_PLAN_MS = 10_000;

const ROLLBACK_QUESTION =
  'this change has set the endpoint back: what would have made the service refuse it?';

const READ_METHODS = new Set(['plans', 'record', 'lease']);
export const isRead = ({ method }: WireMessage) => READ_METHODS.has(method);
export const isChange = ({ method }: WireMessage) => method === 'change';
const isAny = () => true;

type MessagePredicate = (message: WireMessage) => boolean;

/**
 * One enactor after another pauses while a reply to it is in flight, and then continues with what
 * it read.
 */
export function survivesStalls(matches: MessagePredicate) {
  return (cluster: Cluster<DnsRaceContract>): void => {
    const control = new ControlPlane(cluster);
    runChecked(cluster, control, WARM_UP_MS);
    stallManyTimes(cluster, control, matches);
  };
}

/**
 * Injects stalls that end about when the plans they began with are removed, which is when they do
 * most harm.
 */
function stallManyTimes(
  cluster: Cluster<DnsRaceContract>,
  control: ControlPlane,
  matches: MessagePredicate = isChange,
): void {
  const { draw } = cluster;
  const running = control.enactors.filter((enactor) => cluster.isUp(enactor));
  for (let i = 0; i < STALLS; i++) {
    const enactor = running[i % running.length] as string;
    const [n, generations, extraMs] = [
      draw.int(1, REPLIES_MAX),
      draw.int(10, 11),
      draw.real(0, 300),
    ];
    control.beforeReply(enactor, n, matches, () => {
      control.stallUntil(enactor, control.newestPlan, generations, extraMs);
    });
    runChecked(cluster, control, STALL_MS);
  }
}

/** One enactor pauses for a long time, at a random point. */
export function survivesLongStall(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, WARM_UP_MS);
  const forMs = cluster.draw.real(30_000, 600_000);
  const stall = () => control.stall('e1', forMs);
  control.beforeReply('e1', cluster.draw.int(1, REPLIES_MAX), isAny, stall);
  runChecked(cluster, control, forMs + OBSERVE_AFTER_MS + 30_000);
  stallManyTimes(cluster, control);
}

/** Two enactors pause, at different points and for different times. */
export function survivesTwoStalls(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, WARM_UP_MS);
  cluster.after(cluster.draw.real(0, 5000), () => control.stall('e1', 90_000));
  cluster.after(cluster.draw.real(0, 5000), () => control.stall('e2', 70_000));
  runChecked(cluster, control, 90_000 + OBSERVE_AFTER_MS);
  stallManyTimes(cluster, control);
}

/** One enactor crashes permanently with its availability zone, and the other two continue. */
export function survivesLostEnactor(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, WARM_UP_MS);
  const lost = cluster.draw.pick(control.enactors);
  cluster.markChart(`${lost} is gone for good`);
  cluster.crash(lost);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  stallManyTimes(cluster, control);
}

/** A record that has lost its addresses must be repaired, whatever the cause. */
export function repairsRecords(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, WARM_UP_MS);
  control.deletePlanInUse();
  expectRepaired(cluster, control, cluster.nowMs);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  stallManyTimes(cluster, control);
}

/**
 * A repair is a change like any other: its enactor pauses just when it has learnt of an empty
 * record.
 */
export function survivesStalledRepair(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  const isRefused: MessagePredicate = ({ body }) => body === 'inconsistent';
  const readsRecord: MessagePredicate = ({ method }) => method === 'record';
  for (const matches of [isRefused, readsRecord, isRefused, isRefused]) {
    const deletedAtMs = cluster.nowMs;
    let hasStalled = false;
    control.deletePlanInUse();
    cluster.filter((message) => {
      if (hasStalled || message.kind !== 'reply' || !matches(message)) return undefined;
      hasStalled = true;
      cluster.after(0, () => control.stall(message.to, OUTDATED_AFTER_MS));
      return undefined;
    });
    cluster.runUntil(() => hasStalled, NEXT_PLAN_MS);
    expectRepaired(cluster, control, deletedAtMs);
    runChecked(cluster, control, OUTDATED_AFTER_MS + NEXT_PLAN_MS);
  }
}

/**
 * Simulates an enactor that pauses after its last look at the clock: the change is sent, and
 * arrives late.
 */
export function survivesLateChanges(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  let notBeforeMs = 0;
  cluster.filter((message) => {
    const isTarget =
      message.kind === 'request' && isChange(message) && cluster.nowMs >= notBeforeMs;
    if (!isTarget || !cluster.draw.chance(0.2)) return undefined;
    // Each delayed change costs its enactor a round. An enactor that works alone, under a lease,
    // needs complete rounds in between.
    notBeforeMs = cluster.nowMs + 2 * NEXT_PLAN_MS;
    cluster.after(0, () =>
      cluster.markChart(
        `a change of ${message.from} will arrive ${formatRoundedSeconds(OUTDATED_AFTER_MS)} late`,
      ),
    );
    return OUTDATED_AFTER_MS;
  });
  runChecked(cluster, control, 2 * STALL_MS);
}

/**
 * No later plan can hide a mistake: the last one stays in use, and the enactor that began to apply
 * it is killed.
 */
export function survivesWithoutPlanner(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  const last = control.newestPlan + 1;
  cluster.runUntil(() => control.newestPlan === last, NEXT_PLAN_MS);
  control.injectFault({ do: 'stop-planner', atMs: cluster.nowMs, forMs: QUIET_MS });
  control.killFirstToEnact(last);
  runChecked(cluster, control, QUIET_MS + OBSERVE_AFTER_MS);
  control.deletePlanInUse();
  expectRepaired(cluster, control, cluster.nowMs);
}

/** All enactors are away, so the plan in use is one of the oldest when they start again. */
export function catchesUp(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  cluster.markChart('all enactors are killed');
  for (const enactor of control.enactors) cluster.crash(enactor);
  cluster.run(QUIET_MS);
  cluster.markChart('all enactors start again');
  for (const enactor of control.enactors) cluster.restart(enactor);
  cluster.runUntil(() => control.emptyRecords.length > 0, STALE_MAX_MS);
  expectAddresses(cluster, control);
  runChecked(cluster, control, OBSERVE_AFTER_MS);
  control.deletePlanInUse();
  expectRepaired(cluster, control, cluster.nowMs);
}

function expectRepaired(
  cluster: Cluster<DnsRaceContract>,
  control: ControlPlane,
  deletedAtMs: number,
): void {
  cluster.runUntil(() => control.emptyRecords.length === 0, STALE_MAX_MS);
  const [empty] = control.emptyRecords;
  cluster.expect(empty === undefined, {
    ruleId: 'not-mended',
    rule: `An endpoint without addresses has some again within ${formatRoundedSeconds(STALE_MAX_MS)} (handout, The limits)`,
    evidence: `${formatRoundedSeconds(cluster.nowMs - deletedAtMs)} after plan ${empty?.plan} was deleted, ${control.emptyRecords.length} endpoints still have it, ${empty?.endpoint} among them; ${control.inconsistentRefusals} changes were refused`,
    lookAt: 'what does an enactor do when its change is refused as inconsistent?',
  });
}

/**
 * In normal operation plans arrive everywhere, old ones are removed, and requests are few. The
 * scenario then injects stalls.
 */
export function normalOperation(cluster: Cluster<DnsRaceContract>): void {
  const control = new ControlPlane(cluster);
  runChecked(cluster, control, QUIET_MS);
  const perS = (1000 * cluster.count('requests')) / QUIET_MS;
  const { newestPlan } = control;
  cluster.reportMetric(
    `${perS.toFixed(1)} requests a second, ${control.planCount} of ${newestPlan} plans kept`,
  );
  cluster.expect(perS <= 40, {
    ruleId: 'too-many-requests',
    rule: 'In normal operation there are at most 40 requests a second (handout, The limits)',
    evidence: `${perS.toFixed(1)} requests a second`,
    lookAt: 'what does an enactor ask for when nothing has changed?',
  });
  stallManyTimes(cluster, control);
}

/** Runs for `ms`. Addresses are checked after each event, the other limits every second. */
function runChecked(cluster: Cluster<DnsRaceContract>, control: ControlPlane, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.runUntil(() => control.emptyRecords.length > 0, 1000);
    expectAddresses(cluster, control);
    const { endpoint, plan, previousPlan, by, atMs, forMs } = control.stalestRecord;
    cluster.expect(forMs <= STALE_MAX_MS, {
      ruleId: 'stale-record',
      about: { keys: [endpoint] },
      rule: `An endpoint is never outdated for longer than ${formatRoundedSeconds(STALE_MAX_MS)} (handout, The limits)`,
      evidence: `at ${formatRoundedSeconds(cluster.nowMs)} ${endpoint} has plan ${plan}, given by ${by} at ${formatRoundedSeconds(atMs)} in place of ${previousPlan}; the next one was published ${formatRoundedSeconds(forMs)} earlier, the newest is ${control.newestPlan}`,
      lookAt:
        plan < previousPlan
          ? ROLLBACK_QUESTION
          : 'what keeps the enactors that run from giving it the newest plan?',
    });
    cluster.expect(control.planCount <= PLANS_MAX, {
      ruleId: 'plans-kept',
      rule: `At most ${PLANS_MAX} plans are kept (handout, The limits)`,
      evidence: `at ${formatRoundedSeconds(cluster.nowMs)} there are ${control.planCount} plans`,
      lookAt: 'who removes the plans that nobody needs?',
    });
  }
}

function expectAddresses(cluster: Cluster<DnsRaceContract>, control: ControlPlane): void {
  const [empty] = control.emptyRecords;
  if (empty === undefined) return;
  const { endpoint, plan, previousPlan, by, atMs, newest } = empty;
  cluster.fail({
    kind: 'safety',
    ruleId: 'empty-record',
    about: { keys: [endpoint] },
    rule: 'An endpoint always has addresses (handout, The limits)',
    evidence: `${endpoint} was given plan ${plan} by ${by} at ${formatRoundedSeconds(atMs)}, when ${newest} was the newest; at ${formatRoundedSeconds(cluster.nowMs)} that plan is gone, removed by ${control.removedBy(plan)}`,
    lookAt:
      plan < previousPlan
        ? ROLLBACK_QUESTION
        : 'how does clean-up know that no endpoint has a plan?',
  });
}
