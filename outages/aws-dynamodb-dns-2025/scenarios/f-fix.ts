/**
 * Part F: an enactor may pause at any point, for any length of time, and continue as if nothing had
 * happened. The seed chooses the point, so that no race window is small enough to pass.
 */
import type { WireMessage } from 'faultlab';
import { without } from '../../../labs/kit/nodes.ts';
import { awaitMessage, watchMessages } from '../../../labs/kit/watch.ts';
import { type ControlPlane, PLANNER } from '../checks/control-plane.ts';
import { ENVELOPE } from '../checks/envelope.ts';
import { RATE_WINDOW_MS, STALE_MAX_MS } from '../checks/limits.ts';
import { extendGracePeriod, watchRecords, withoutDeadlines } from '../checks/records.ts';
import type { DnsCluster } from '../checks/types.ts';
import type { Change } from '../contract.ts';
import {
  LOSS_DURATION_MS,
  stallAfterDroppedLeaseRequest,
  stallAfterRenewals,
  stallAtCall,
  stallDuringHandovers,
  stallWithoutPlanner,
  stallWithoutSuccessor,
} from './f-handovers.ts';

const WARM_UP_MS = 60_000;
const STEADY_STATE_MS = 300_000;
const ENACTOR_DOWNTIME_MS = 300_000;
const OBSERVE_AFTER_MS = 30_000;
/**
 * The time allowed for one stall, which begins within about two rounds and lasts up to eleven
 * generations.
 */
const STALL_MS = 90_000;
const REPLIES_MAX = 14;
const STALL_COUNT = 8;
/** After this long a plan is outdated beyond the limit, and usually not yet removed. */
const OUTDATED_AFTER_MS = 42_000;
/** Within this time a new plan is published, and an enactor sees it. */
const NEXT_PLAN_MS = 10_000;
/** Long enough for a resumed enactor to read a record and change it. */
const REMOVAL_DELAY_MS = 400;
/** Long enough to take a lease and read the plans. */
const TWO_CALLS_MS = 300;

const READ_METHODS = new Set(['plans', 'record', 'lease']);
export const isRead = ({ method }: WireMessage) => READ_METHODS.has(method);
export const isChange = ({ method }: WireMessage) => method === 'change';
const matchAny = () => true;

type MessagePredicate = (message: WireMessage) => boolean;

/**
 * One enactor after another pauses while a reply to it is in flight, and then continues with what
 * it read.
 */
export function survivesStalls(matches: MessagePredicate) {
  return (cluster: DnsCluster): void => {
    const controlPlane = watchRecords(cluster);
    cluster.run(WARM_UP_MS);
    cluster.runCase('one enactor after another stalls', () =>
      stallManyTimes(cluster, controlPlane, matches),
    );
  };
}

/**
 * Injects stalls that end about when the plans they began with are removed, which is when they do
 * most harm.
 */
function stallManyTimes(
  cluster: DnsCluster,
  controlPlane: ControlPlane,
  matches: MessagePredicate = isChange,
): void {
  const { rng } = cluster;
  const runningEnactors = controlPlane.enactors.filter((enactor) => cluster.isUp(enactor));
  for (let i = 0; i < STALL_COUNT; i++) {
    const enactor = runningEnactors[i % runningEnactors.length] as string;
    const [replyNumber, generations, extraMs] = [
      rng.int(1, REPLIES_MAX),
      rng.int(10, 11),
      rng.real(0, 300),
    ];
    const untilMs = cluster.nowMs + STALL_MS;
    if (awaitReply(cluster, enactor, replyNumber, matches))
      controlPlane.stallUntil(enactor, controlPlane.newestPlan, generations, extraMs);
    cluster.run(Math.max(0, untilMs - cluster.nowMs));
    // A stall that began late must end first, as the contract keeps another enactor running.
    cluster.runUntil(() => !cluster.isPaused(enactor), STALL_MS);
  }
}

/** Runs until the `nth` matching reply to this enactor is in flight. It may never get as many. */
const awaitReply = (cluster: DnsCluster, enactor: string, nth: number, matches: MessagePredicate) =>
  awaitMessage(
    cluster,
    (message) => message.kind === 'reply' && message.to === enactor && matches(message),
    STALL_MS,
    nth,
  ) !== undefined;

/** One enactor pauses for a long time, at a random point. */
export function survivesLongStall(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  const forMs = cluster.rng.real(30_000, 600_000);
  if (awaitReply(cluster, 'e1', cluster.rng.int(1, REPLIES_MAX), matchAny))
    controlPlane.stall('e1', forMs);
  cluster.run(forMs + OBSERVE_AFTER_MS);
  cluster.runCase('an enactor goes on just before its plan is removed', () =>
    resumeBeforeRemoval(cluster, controlPlane, stallAtCall(cluster, 'plans')),
  );
  cluster.runCase('an enactor goes on just before its plan is removed', () =>
    resumeBeforeRemoval(cluster, controlPlane, stallAfterDroppedLeaseRequest(cluster)),
  );
  cluster.runCase('the planner stops during a stall', () =>
    stallWithoutPlanner(cluster, controlPlane),
  );
  cluster.runCase('nobody takes over from a stalled enactor', () => stallWithoutSuccessor(cluster));
  cluster.runCase('one enactor after another stalls', () => stallManyTimes(cluster, controlPlane));
}

/**
 * An enactor has read the plans. It resumes just before the newest of them is removed, however few
 * plans the submission keeps. The delay of the removal simulates a short pause of its sender.
 */
function resumeBeforeRemoval(
  cluster: DnsCluster,
  controlPlane: ControlPlane,
  stalledEnactor: string | undefined,
): void {
  if (stalledEnactor === undefined) return;
  const plan = controlPlane.newestPlan;
  const removals = cluster.delay(
    {
      request: 'remove',
      where: ({ args }) => args.plan === plan,
      label: `removals of plan ${plan}`,
    },
    REMOVAL_DELAY_MS,
  );
  cluster.runUntil(() => removals.count > 0, LOSS_DURATION_MS);
  cluster.markChart(`${stalledEnactor} goes on`);
  cluster.resume(stalledEnactor);
  cluster.run(NEXT_PLAN_MS);
  removals.end();
}

/** Two enactors pause, at different points and for different times. */
export function survivesTwoStalls(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  cluster.after(cluster.rng.real(0, 5000), () => controlPlane.stall('e1', 90_000));
  cluster.after(cluster.rng.real(0, 5000), () => controlPlane.stall('e2', 70_000));
  cluster.run(90_000 + OBSERVE_AFTER_MS);
  cluster.runCase('an enactor goes on when the lease is free', () =>
    stallDuringHandovers(cluster, controlPlane),
  );
  cluster.runCase('an enactor stalls just after it renews the lease', () =>
    stallAfterRenewals(cluster, controlPlane),
  );
  cluster.runCase('one enactor after another stalls', () => stallManyTimes(cluster, controlPlane));
}

/** One enactor crashes permanently with its availability zone, and the other two continue. */
export function survivesLostEnactor(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  const crashedEnactor = cluster.rng.pick(controlPlane.enactors);
  cluster.markChart(`${crashedEnactor} is gone for good`);
  cluster.crash(crashedEnactor);
  cluster.run(OBSERVE_AFTER_MS);
  cluster.runCase('one enactor after another stalls', () => stallManyTimes(cluster, controlPlane));
}

/** A record that has lost its addresses must be repaired, whatever the cause. */
export function repairsRecords(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(WARM_UP_MS);
  cluster.runCase('the plan in use is deleted', () => deleteAndAwaitRepair(cluster, controlPlane));
  cluster.run(OBSERVE_AFTER_MS);
  cluster.runCase('one enactor after another stalls', () => stallManyTimes(cluster, controlPlane));
}

/**
 * A repair is a change like any other: its enactor pauses just when it has learnt of an empty
 * record.
 */
export function survivesStalledRepair(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  const isRefused: MessagePredicate = ({ body }) => body === 'inconsistent';
  const readsRecord: MessagePredicate = ({ method }) => method === 'record';
  for (const matches of [isRefused, readsRecord, isRefused, isRefused]) {
    controlPlane.deletePlanInUse();
    extendGracePeriod(cluster);
    const reply = awaitMessage(cluster, (m) => m.kind === 'reply' && matches(m), NEXT_PLAN_MS);
    if (reply !== undefined) controlPlane.stall(reply.to, OUTDATED_AFTER_MS);
    extendGracePeriod(cluster);
    cluster.run(OUTDATED_AFTER_MS + NEXT_PLAN_MS);
  }
}

/**
 * Simulates an enactor that pauses after its last look at the clock: the change is sent, and
 * arrives late.
 */
export function survivesLateChanges(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  const untilMs = cluster.nowMs + 2 * STALL_MS;
  while (cluster.nowMs < untilMs) {
    const late = cluster.delay({ request: 'change' }, OUTDATED_AFTER_MS, { chance: 0.2, times: 1 });
    cluster.runUntil(() => late.count > 0, STALL_MS);
    late.end();
    // Each delayed change costs its enactor a round. An enactor that works alone, under a lease,
    // needs complete rounds in between.
    cluster.run(2 * NEXT_PLAN_MS);
  }
  cluster.runCase('a repair arrives late', () => delayRepair(cluster, controlPlane));
}

/**
 * Delays a repair, then stops the planner, so that the repair's plan is outdated but still exists.
 */
function delayRepair(cluster: DnsCluster, controlPlane: ControlPlane): void {
  let latePlan: number | undefined;
  cluster.run(STALE_MAX_MS);
  const isRepair = ({ body }: { body: Change }) => {
    if (body.repair && controlPlane.removedBy(body.plan) === undefined) latePlan = body.plan;
    return latePlan !== undefined;
  };
  cluster.delay({ request: 'change', where: isRepair }, STALL_MS, {
    times: 1,
    forMs: STALE_MAX_MS,
  });
  controlPlane.deletePlanInUse();
  extendGracePeriod(cluster);
  if (!cluster.runUntil(() => latePlan !== undefined, STALE_MAX_MS)) return;

  extendGracePeriod(cluster);
  cluster.runUntil(
    () => controlPlane.newestPlan !== latePlan && controlPlane.emptyRecords.length === 0,
    STALE_MAX_MS,
  );
  controlPlane.injectFault({ do: 'stop-planner', atMs: cluster.nowMs, forMs: STALL_MS });
  cluster.run(STALL_MS + NEXT_PLAN_MS);
}

/**
 * No later plan can hide a mistake: the last one stays in use, and the enactor that began to apply
 * it is killed.
 */
export function survivesWithoutPlanner(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  stopPlannerAfterNextPlan(cluster, controlPlane, ENVELOPE.longestFaultMs);
  controlPlane.killFirstToEnact(controlPlane.newestPlan);
  cluster.run(ENVELOPE.longestFaultMs + OBSERVE_AFTER_MS);
  cluster.runCase('the plan in use is deleted', () => deleteAndAwaitRepair(cluster, controlPlane));
  killAllButOne(cluster, controlPlane);
  cluster.markChart('the planner stops');
  cluster.pause(PLANNER);
  runUntilMaxBackoff(cluster);
  cluster.markChart('the planner goes on');
  cluster.resume(PLANNER);
  cluster.run(STALE_MAX_MS + NEXT_PLAN_MS);
}

/** Several enactors would mask an excessive backoff by waking at different times. */
function killAllButOne(cluster: DnsCluster, controlPlane: ControlPlane): void {
  const [survivor, ...others] = controlPlane.enactors.filter((enactor) => cluster.isUp(enactor));
  cluster.markChart(`all enactors but ${survivor} are gone`);
  for (const enactor of others) cluster.crash(enactor);
  cluster.run(STALE_MAX_MS);
}

/** Lets a backoff reach its cap, and returns just after a call, as the longest delay begins. */
function runUntilMaxBackoff(cluster: DnsCluster): void {
  cluster.run(LOSS_DURATION_MS);
  const countCalls = () => cluster.count('requests', 'plans') + cluster.count('requests', 'lease');
  const callsBefore = countCalls();
  cluster.runUntil(() => countCalls() > callsBefore, STALL_MS);
  cluster.run(TWO_CALLS_MS);
}

/** All enactors are down, so the plan in use is one of the oldest when they start again. */
export function catchesUp(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  runWithoutEnactors(cluster, controlPlane);
  cluster.markChart('all enactors start again');
  for (const enactor of controlPlane.enactors) cluster.restart(enactor);
  cluster.run(STALE_MAX_MS + OBSERVE_AFTER_MS);
  cluster.runCase('the plan in use is deleted', () => deleteAndAwaitRepair(cluster, controlPlane));
  cluster.runCase('a plan is deleted while an enactor catches up', () =>
    deleteWhileCatchingUp(cluster, controlPlane),
  );
  cluster.runCase('an enactor stalls in a long clean-up', () =>
    stallDuringLongCleanUp(cluster, controlPlane),
  );
  cluster.runCase('a change from before the downtime arrives', () =>
    deliverOldChangeAfterRead(cluster, controlPlane),
  );
  cluster.runCase('the last clean-up is lost', () => loseLastCleanUp(cluster, controlPlane));
}

/**
 * A change from before the downtime arrives just after e1 has read that record, so the endpoint has
 * an old plan, and no enactor has read the record since it got that plan.
 */
function deliverOldChangeAfterRead(cluster: DnsCluster, controlPlane: ControlPlane): void {
  const delayMs = ENACTOR_DOWNTIME_MS + NEXT_PLAN_MS;
  let endpoint: string | undefined;
  const isUpdate = ({ body }: { body: Change }) => {
    if (body.plan > controlPlane.recordOf(body.endpoint).plan) endpoint = body.endpoint;
    return endpoint !== undefined;
  };
  cluster.delay({ request: 'change', where: isUpdate }, delayMs, { times: 1, forMs: STALE_MAX_MS });
  const laterChanges = cluster.drop({
    request: 'change',
    where: () => endpoint !== undefined,
    label: 'later changes',
  });
  const isDelayed = cluster.runUntil(() => endpoint !== undefined, STALE_MAX_MS);
  laterChanges.end();
  if (!isDelayed) return;
  runWithoutEnactors(cluster, controlPlane);
  cluster.markChart(`all enactors start again; e1 will stall once it has read ${endpoint}`);
  cluster.drop({ from: without(controlPlane.enactors, 'e1') }, { forMs: STALE_MAX_MS });
  const stop = watchMessages(
    cluster,
    ({ kind, method, args }) => {
      if (kind !== 'reply' || method !== 'record' || args.endpoint !== endpoint) return;
      stop();
      cluster.after(0, () => controlPlane.stall('e1', NEXT_PLAN_MS));
    },
    STALE_MAX_MS,
  );
  for (const enactor of controlPlane.enactors) cluster.restart(enactor);
  withoutDeadlines(cluster, () => cluster.run(STALE_MAX_MS));
  cluster.run(STALE_MAX_MS + NEXT_PLAN_MS);
}

/** A backlog of plans tempts an enactor to take a longer lease, which locks the others out. */
function stallDuringLongCleanUp(cluster: DnsCluster, controlPlane: ControlPlane): void {
  runWithoutEnactors(cluster, controlPlane);
  cluster.markChart('all enactors start again');
  for (const enactor of controlPlane.enactors) cluster.restart(enactor);
  const stalledEnactor = stallAtCall(cluster, 'remove');
  // The successor first waits for the lease, and then has the whole backlog to remove.
  extendGracePeriod(cluster, STALE_MAX_MS);
  cluster.run(STALL_MS);
  if (stalledEnactor === undefined) return;
  cluster.markChart(`${stalledEnactor} goes on`);
  cluster.resume(stalledEnactor);
  cluster.run(NEXT_PLAN_MS);
}

/** Plans have piled up, and all endpoints have the last one, so no change leads to a clean-up. */
function loseLastCleanUp(cluster: DnsCluster, controlPlane: ControlPlane): void {
  runWithoutEnactors(cluster, controlPlane);
  cluster.markChart('the planner stops, and all enactors start again');
  cluster.pause(PLANNER);
  cluster.drop({ method: 'remove' }, { forMs: STALE_MAX_MS });
  for (const enactor of controlPlane.enactors) cluster.restart(enactor);
  withoutDeadlines(cluster, () => cluster.run(STALE_MAX_MS));

  cluster.run(STALE_MAX_MS + NEXT_PLAN_MS);
}

function runWithoutEnactors(cluster: DnsCluster, controlPlane: ControlPlane): void {
  cluster.markChart('all enactors are killed');
  for (const enactor of controlPlane.enactors) cluster.crash(enactor);
  extendGracePeriod(cluster, ENACTOR_DOWNTIME_MS);
  cluster.run(ENACTOR_DOWNTIME_MS);
}

/** The new plan is deleted once one endpoint has it, so the others keep a very old one. */
function deleteWhileCatchingUp(cluster: DnsCluster, controlPlane: ControlPlane): void {
  runWithoutEnactors(cluster, controlPlane);
  cluster.markChart('e1 starts again');
  cluster.restart('e1');
  let hasChanged = false;
  cluster.onEmit((...[, name]) => {
    hasChanged ||= name === 'changed';
  });
  cluster.runUntil(() => hasChanged, STALE_MAX_MS);
  controlPlane.deletePlanInUse();
  // A second enactor could update the endpoints by chance, so the others restart after this round.
  extendGracePeriod(cluster, NEXT_PLAN_MS);
  cluster.run(NEXT_PLAN_MS);
  cluster.markChart('the other enactors start again');
  for (const enactor of controlPlane.enactors) if (!cluster.isUp(enactor)) cluster.restart(enactor);
  cluster.run(STALE_MAX_MS + 1000);
}

function deleteAndAwaitRepair(cluster: DnsCluster, controlPlane: ControlPlane): void {
  controlPlane.deletePlanInUse();
  extendGracePeriod(cluster);
  cluster.run(STALE_MAX_MS + 1000);
}

/**
 * Calls of one kind get no answer for longer than plans are usually kept. Finally the same happens
 * with the planner stopped, so that no later plan can hide a missed update.
 */
export function survivesLostCalls(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(OBSERVE_AFTER_MS);
  const dropMessages = (label: string, forMs: number, where: MessagePredicate) => {
    cluster.drop({ where, label }, { forMs });
    extendGracePeriod(cluster, forMs);
    cluster.run(forMs + STALE_MAX_MS + NEXT_PLAN_MS);
  };
  const endpoint = `endpoint-${cluster.rng.int(1, 12)}`;
  const targetsEndpoint = ({ args }: WireMessage) => Object(args).endpoint === endpoint;
  const isLostChange = (message: WireMessage) => isChange(message) && targetsEndpoint(message);
  dropMessages(`changes of ${endpoint}`, LOSS_DURATION_MS, isLostChange);
  dropMessages(`all calls about ${endpoint}`, LOSS_DURATION_MS, targetsEndpoint);
  for (const method of ['plans', 'remove', 'lease'])
    dropMessages(`calls of ${method}`, STALE_MAX_MS, (message) => message.method === method);
  dropMessages('answers to changes', STALE_MAX_MS, (m) => isChange(m) && m.kind === 'reply');
  // Several lengths keep a long backoff from ending just in time by chance.
  for (const forMs of [
    ENVELOPE.longestFaultMs,
    STALL_MS,
    cluster.rng.int(STALL_MS, LOSS_DURATION_MS),
  ])
    dropMessages('all calls of the enactors', forMs, ({ method }) => method !== 'publish');
  cluster.run(RATE_WINDOW_MS);
  stopPlannerAfterNextPlan(cluster, controlPlane, STALL_MS);
  dropMessages(`changes of ${endpoint}`, STALE_MAX_MS, isLostChange);
  cluster.run(STALE_MAX_MS);
  cluster.runCase('the plan in use is deleted', () => deleteAndAwaitRepair(cluster, controlPlane));
  controlPlane.deletePlanInUse();
  dropMessages('repairs', NEXT_PLAN_MS, ({ args }) => Object(args).repair === true);
  cluster.runCase('the calls of the last enactor are lost', () =>
    loseCallsOfLastEnactor(cluster, controlPlane),
  );
}

function loseCallsOfLastEnactor(cluster: DnsCluster, controlPlane: ControlPlane): void {
  killAllButOne(cluster, controlPlane);
  const loss = cluster.drop({ from: controlPlane.enactors, label: 'all its calls' });
  withoutDeadlines(cluster, () => runUntilMaxBackoff(cluster));
  loss.end();
  cluster.run(STALE_MAX_MS + NEXT_PLAN_MS);
}

function stopPlannerAfterNextPlan(
  cluster: DnsCluster,
  controlPlane: ControlPlane,
  forMs: number,
): void {
  const finalPlan = controlPlane.newestPlan + 1;
  cluster.runUntil(() => controlPlane.newestPlan === finalPlan, NEXT_PLAN_MS);
  controlPlane.injectFault({ do: 'stop-planner', atMs: cluster.nowMs, forMs });
}

/**
 * In normal operation plans arrive everywhere, old ones are removed, and requests are few. The
 * scenario then injects stalls.
 */
export function normalOperation(cluster: DnsCluster): void {
  const controlPlane = watchRecords(cluster);
  cluster.run(STEADY_STATE_MS);
  const requestsPerS = (1000 * cluster.count('requests')) / STEADY_STATE_MS;
  const { newestPlan } = controlPlane;
  cluster.reportMetric(
    `${requestsPerS.toFixed(1)} requests a second, ${controlPlane.planCount} of ${newestPlan} plans kept`,
  );
  cluster.runCase('one enactor after another stalls', () => stallManyTimes(cluster, controlPlane));
}
