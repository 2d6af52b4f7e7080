/**
 * Part F: an enactor may pause at any point, for any length of time, and continue as if nothing had
 * happened. The seed chooses the point, so that no race window is small enough to pass.
 */
import type { WireMessage } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import type { ControlPlane } from '../checks/control-plane.ts';
import { ENVELOPE } from '../checks/envelope.ts';
import {
  allowCatchingUp,
  expectFewRequests,
  STALE_MAX_MS,
  watchRecords,
} from '../checks/records.ts';
import type { DnsCluster } from '../checks/types.ts';
import { awaitCall, stallDuringHandovers } from './f-handovers.ts';

const WARM_UP_MS = 60_000;
const QUIET_MS = 300_000;
/** How long calls are dropped: long enough to publish more plans than may be kept. */
const LOST_MS = 260_000;
const OBSERVE_AFTER_MS = 30_000;
/** A stall begins within two rounds or so, and lasts eleven generations. */
const STALL_MS = 90_000;
const REPLIES_MAX = 14;
const STALLS = 8;
/** After this long a plan is outdated beyond the limit, and usually not yet removed. */
const OUTDATED_AFTER_MS = 42_000;
/** Within this time a new plan is published, and an enactor sees it. */
const NEXT_PLAN_MS = 10_000;
/** Long enough for a resumed enactor to read a record and change it. */
const REMOVAL_DELAY_MS = 400;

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
  return (cluster: DnsCluster): void => {
    const control = watchRecords(cluster);
    cluster.run(WARM_UP_MS);
    stallManyTimes(cluster, control, matches);
  };
}

/**
 * Injects stalls that end about when the plans they began with are removed, which is when they do
 * most harm.
 */
function stallManyTimes(
  cluster: DnsCluster,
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
    cluster.run(STALL_MS);
  }
}

/** One enactor pauses for a long time, at a random point. */
export function survivesLongStall(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  const forMs = cluster.draw.real(30_000, 600_000);
  const stall = () => control.stall('e1', forMs);
  control.beforeReply('e1', cluster.draw.int(1, REPLIES_MAX), isAny, stall);
  cluster.run(forMs + OBSERVE_AFTER_MS + 30_000);
  stallUntilRemoval(cluster, control);
  stallManyTimes(cluster, control);
}

/**
 * An enactor reads the plans, and resumes just before the newest of them is removed, however few
 * plans the submission keeps. The delay of the removal simulates a short pause of its sender.
 */
function stallUntilRemoval(cluster: DnsCluster, control: ControlPlane): void {
  const late = awaitCall(cluster, 'plans', { isLost: false });
  if (late === undefined) return;
  const plan = control.newestPlan;
  cluster.markChart(`${late} stalls`);
  cluster.pause(late);
  let isRemoving = false;
  cluster.filter(({ kind, method, args }) => {
    if (kind !== 'request' || method !== 'remove' || Object(args).plan !== plan) return undefined;
    isRemoving = true;
    return REMOVAL_DELAY_MS;
  });
  cluster.runUntil(() => isRemoving, LOST_MS);
  cluster.markChart(`${late} goes on`);
  cluster.resume(late);
  cluster.run(NEXT_PLAN_MS);
}

/** Two enactors pause, at different points and for different times. */
export function survivesTwoStalls(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  cluster.after(cluster.draw.real(0, 5000), () => control.stall('e1', 90_000));
  cluster.after(cluster.draw.real(0, 5000), () => control.stall('e2', 70_000));
  cluster.run(90_000 + OBSERVE_AFTER_MS);
  stallDuringHandovers(cluster, control);
  stallManyTimes(cluster, control);
}

/** One enactor crashes permanently with its availability zone, and the other two continue. */
export function survivesLostEnactor(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  const lost = cluster.draw.pick(control.enactors);
  cluster.markChart(`${lost} is gone for good`);
  cluster.crash(lost);
  cluster.run(OBSERVE_AFTER_MS);
  stallManyTimes(cluster, control);
}

/** A record that has lost its addresses must be repaired, whatever the cause. */
export function repairsRecords(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  deleteAndAwaitRepair(cluster, control);
  cluster.run(OBSERVE_AFTER_MS);
  stallManyTimes(cluster, control);
}

/**
 * A repair is a change like any other: its enactor pauses just when it has learnt of an empty
 * record.
 */
export function survivesStalledRepair(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  const isRefused: MessagePredicate = ({ body }) => body === 'inconsistent';
  const readsRecord: MessagePredicate = ({ method }) => method === 'record';
  for (const matches of [isRefused, readsRecord, isRefused, isRefused]) {
    let hasStalled = false;
    control.deletePlanInUse();
    allowCatchingUp(cluster);
    cluster.filter((message) => {
      if (hasStalled || message.kind !== 'reply' || !matches(message)) return undefined;
      hasStalled = true;
      cluster.after(0, () => control.stall(message.to, OUTDATED_AFTER_MS));
      return undefined;
    });
    cluster.runUntil(() => hasStalled, NEXT_PLAN_MS);
    allowCatchingUp(cluster);
    cluster.run(OUTDATED_AFTER_MS + NEXT_PLAN_MS);
  }
}

/**
 * Simulates an enactor that pauses after its last look at the clock: the change is sent, and
 * arrives late.
 */
export function survivesLateChanges(cluster: DnsCluster): void {
  watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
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
  cluster.run(2 * STALL_MS);
}

/**
 * No later plan can hide a mistake: the last one stays in use, and the enactor that began to apply
 * it is killed.
 */
export function survivesWithoutPlanner(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  stopPlannerAfterNextPlan(cluster, control, QUIET_MS);
  control.killFirstToEnact(control.newestPlan);
  cluster.run(QUIET_MS + OBSERVE_AFTER_MS);
  deleteAndAwaitRepair(cluster, control);
}

/** All enactors are down, so the plan in use is one of the oldest when they start again. */
export function catchesUp(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  runWithoutEnactors(cluster, control);
  cluster.markChart('all enactors start again');
  for (const enactor of control.enactors) cluster.restart(enactor);
  cluster.run(STALE_MAX_MS + OBSERVE_AFTER_MS);
  deleteAndAwaitRepair(cluster, control);
  deleteWhileCatchingUp(cluster, control);
}

function runWithoutEnactors(cluster: DnsCluster, control: ControlPlane): void {
  cluster.markChart('all enactors are killed');
  for (const enactor of control.enactors) cluster.crash(enactor);
  allowCatchingUp(cluster, QUIET_MS);
  cluster.run(QUIET_MS);
}

/** The new plan is deleted once one endpoint has it, so the others keep a very old one. */
function deleteWhileCatchingUp(cluster: DnsCluster, control: ControlPlane): void {
  runWithoutEnactors(cluster, control);
  cluster.markChart('e1 starts again');
  cluster.restart('e1');
  let hasChanged = false;
  cluster.onEmit((...[, name]) => {
    hasChanged ||= name === 'changed';
  });
  cluster.runUntil(() => hasChanged, STALE_MAX_MS);
  control.deletePlanInUse();
  // A second enactor could update the endpoints by chance, so the others restart after this round.
  allowCatchingUp(cluster, NEXT_PLAN_MS);
  cluster.run(NEXT_PLAN_MS);
  cluster.markChart('the other enactors start again');
  for (const enactor of control.enactors) if (!cluster.isUp(enactor)) cluster.restart(enactor);
  cluster.run(STALE_MAX_MS + 1000);
}

function deleteAndAwaitRepair(cluster: DnsCluster, control: ControlPlane): void {
  control.deletePlanInUse();
  allowCatchingUp(cluster);
  cluster.run(STALE_MAX_MS + 1000);
}

/**
 * Calls of one kind get no answer for longer than plans are usually kept. Finally the same happens
 * with the planner stopped, so that no later plan can hide a missed update.
 */
export function survivesLostCalls(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  const lose = (what: string, forMs: number, matches: MessagePredicate) => {
    cluster.markChart(`${what} are lost for ${formatRoundedSeconds(forMs)}`);
    cluster.filter((message) => (matches(message) ? 'drop' : undefined));
    allowCatchingUp(cluster, forMs);
    cluster.run(forMs);
    cluster.filter(undefined);
    cluster.run(STALE_MAX_MS + NEXT_PLAN_MS);
  };
  const endpoint = `endpoint-${cluster.draw.int(1, 12)}`;
  const isAbout = ({ args }: WireMessage) => Object(args).endpoint === endpoint;
  const isLostChange = (message: WireMessage) => isChange(message) && isAbout(message);
  lose(`changes of ${endpoint}`, LOST_MS, isLostChange);
  lose(`all calls about ${endpoint}`, LOST_MS, isAbout);
  for (const method of ['plans', 'remove', 'lease'])
    lose(`calls of ${method}`, STALE_MAX_MS, (message) => message.method === method);
  lose('answers to changes', STALE_MAX_MS, (m) => isChange(m) && m.kind === 'reply');
  // Several lengths keep a long backoff from ending just in time by chance.
  for (const forMs of [ENVELOPE.longestFaultMs, STALL_MS, cluster.draw.int(STALL_MS, LOST_MS)])
    lose('all calls of the enactors', forMs, ({ method }) => method !== 'publish');
  expectFewRequests(cluster, WARM_UP_MS);
  stopPlannerAfterNextPlan(cluster, control, STALL_MS);
  lose(`changes of ${endpoint}`, STALE_MAX_MS, isLostChange);
  cluster.run(STALE_MAX_MS);
  deleteAndAwaitRepair(cluster, control);
  control.deletePlanInUse();
  lose('repairs', NEXT_PLAN_MS, ({ args }) => Object(args).repair === true);
}

function stopPlannerAfterNextPlan(cluster: DnsCluster, control: ControlPlane, forMs: number): void {
  const last = control.newestPlan + 1;
  cluster.runUntil(() => control.newestPlan === last, NEXT_PLAN_MS);
  control.injectFault({ do: 'stop-planner', atMs: cluster.nowMs, forMs });
}

/**
 * In normal operation plans arrive everywhere, old ones are removed, and requests are few. The
 * scenario then injects stalls.
 */
export function normalOperation(cluster: DnsCluster): void {
  const control = watchRecords(cluster);
  const perS = expectFewRequests(cluster, QUIET_MS);
  const { newestPlan } = control;
  cluster.reportMetric(
    `${perS.toFixed(1)} requests a second, ${control.planCount} of ${newestPlan} plans kept`,
  );
  stallManyTimes(cluster, control);
}
