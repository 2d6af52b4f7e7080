/**
 * The set-up and the checks that all scenarios share: takeover, rejoin, and one primary at a time.
 */
import {
  type FailoverGroup,
  lsnToBytes,
  type NodeId,
  type PgServer,
  type Rule,
  type ScenarioContext,
  seconds,
  sleep,
  type Workload,
  type Write,
} from 'faultlab';
import { findUnflushedCommits } from '../../kit/postgres-next-day.ts';
import { clauses } from './clauses.ts';
import { describeRoles } from './format.ts';
import { StallDetector } from './stalls.ts';

const LEASE_MS = 1500;
/**
 * The time allowed from a fault to the first write that another server acknowledges, in lease
 * periods.
 */
export const TAKEOVER_LEASE_PERIODS = 6;
/** The time allowed until all three servers follow one primary again, in lease periods. */
const REJOIN_LEASE_PERIODS = 12;

export const CLUSTER = {
  nodeSettings: { n1: { synchronous_standby_names: 'ANY 1 (n2, n3)' } },
  settings: { wal_keep_size: '64MB' },
};

export interface FailoverFixture {
  readonly ctx: ScenarioContext;
  readonly members: FailoverGroup;
  readonly workload: Workload;
  readonly stalls: StallDetector;
}

/**
 * Starts three machines, each with a client that writes only to its own server, and then runs
 * `steps`.
 */
export async function runWithControllers(
  ctx: ScenarioContext,
  steps: (fixture: FailoverFixture) => Promise<void>,
): Promise<void> {
  const workload = await ctx.workload({
    to: (client) => `n${client}`,
    clients: 3,
    pauseMs: 20,
  });
  const members = await ctx.startFailoverGroup({ leaseMs: LEASE_MS, run: 'control' });
  const fixture = { ctx, members, workload, stalls: new StallDetector(ctx, members.leaseMs / 2) };
  ctx.note(`three machines, and a lease of ${(members.leaseMs / 1000).toFixed(1)} s`);
  await Promise.race([members.failure, runSteps(fixture, steps)]);
}

async function runSteps(
  fixture: FailoverFixture,
  steps: (fixture: FailoverFixture) => Promise<void>,
): Promise<void> {
  // The controllers have only just started, and have seen nothing yet.
  await sleep(1.5 * fixture.members.leaseMs);
  await expectNoTakeover(fixture, 'at the beginning');
  await steps(fixture);
}

/** What a missed deadline breaks, and how the failure is worded. */
interface LivenessViolation {
  readonly clause: Rule;
  readonly evidence: () => Promise<string>;
  readonly hint?: string;
}

/**
 * Checks a deadline of the contract, unless a stall may have expired the lease of a live primary.
 */
function expectWithinLeases(
  { ctx, members, stalls }: FailoverFixture,
  condition: () => Promise<boolean>,
  { clause, evidence, hint }: LivenessViolation,
  leases: number,
): Promise<void> {
  const withinMs = leases * members.leaseMs;
  return stalls.excuseIfStalled(ctx.eventually(condition, clause, evidence, { hint, withinMs }));
}

/** The writes that were invoked after `sinceMs` and acknowledged by one of these servers. */
export function acksSince(
  { workload }: FailoverFixture,
  nodes: readonly NodeId[],
  sinceMs: number,
): Write[] {
  return workload
    .with('ok')
    .filter(({ node, invokedAtMs }) => nodes.includes(node) && invokedAtMs > sinceMs);
}

/**
 * Checks that one of the candidates takes over, and returns it once it has acknowledged a few
 * writes.
 */
export async function expectPrimary(
  fixture: FailoverFixture,
  candidates: readonly NodeId[],
  when: string,
): Promise<PgServer> {
  const { ctx, workload, members } = fixture;
  const { leaseMs } = members;
  const sinceMs = workload.nowMs;
  const acks = () => acksSince(fixture, candidates, sinceMs);
  await expectWithinLeases(
    fixture,
    async () => acks().length >= 5,
    {
      clause: clauses.noTakeover,
      evidence: async () =>
        `${when}: ${acks().length} writes were acknowledged by ${candidates.join(' or ')}. ${await describeRoles(ctx)}`,
      hint:
        candidates.length === 1
          ? `if ${candidates[0]} is a standby now, who took its lease, and after how long a silence? If not, for whom do its commits wait?`
          : 'if there is no primary, what does the election wait for? If there is one, for whom do its commits wait?',
    },
    TAKEOVER_LEASE_PERIODS,
  );
  const [first] = acks();
  const elapsedMs = (first?.completedAtMs ?? 0) - sinceMs;
  ctx.note(`${first?.node} acknowledges, ${(elapsedMs / leaseMs).toFixed(1)} lease periods later`);
  if (elapsedMs > leaseMs / 10)
    ctx.reportMetric(`${when}: ${(elapsedMs / leaseMs).toFixed(1)} lease periods`);
  return ctx.node(first?.node ?? '');
}

/** Checks that n1 still acknowledges writes. */
export const expectNoTakeover = (fixture: FailoverFixture, when: string) =>
  expectPrimary(fixture, ['n1'], when);

/**
 * The final checks of every scenario: all three servers end up with one history, none of them lacks
 * an acknowledged write, and two primaries never acknowledged at the same time.
 */
export async function expectConverged(fixture: FailoverFixture, hint: string): Promise<void> {
  const { ctx, workload } = fixture;
  await expectRejoined(fixture);
  await workload.stop();
  expectOnePrimaryAtATime(fixture);
  await expectWithinLeases(
    fixture,
    async () => allCaughtUp(fixture, await currentPrimary(fixture)),
    rejoinViolation(fixture, 'hold the same'),
    REJOIN_LEASE_PERIODS,
  );
  for (const { name } of ctx.cluster.nodes) await ctx.expectNoLostWrites(workload, name, hint);
  for (const node of ctx.cluster.nodes) {
    const problem = await findUnflushedCommits(node);
    ctx.check(problem === undefined, clauses.notFlushed, problem ?? '');
  }
  const unknown = workload.with('unknown').length;
  ctx.reportMetric(
    `${workload.acknowledged} acknowledged writes kept, ${unknown} of unknown outcome`,
  );
}

async function currentPrimary({ ctx }: FailoverFixture): Promise<PgServer> {
  for (const node of ctx.cluster.nodes) if (await isPrimary(node)) return node;
  return ctx.cluster.primary;
}

async function isPrimary(node: PgServer): Promise<boolean> {
  if (!(await node.isRunning())) return false;
  const [row] = await node
    .sql<{ standby: boolean }>('SELECT pg_is_in_recovery() AS standby')
    .catch(() => []);
  return row?.standby === false;
}

/**
 * Asks the standby, because on the primary a base backup also appears as streaming under the
 * standby's name.
 */
async function isReceiving(standby: PgServer): Promise<boolean> {
  const rows = await standby
    .sql("SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'")
    .catch(() => []);
  return rows.length > 0;
}

async function allFollowOnePrimary({ ctx }: FailoverFixture): Promise<boolean> {
  const { nodes } = ctx.cluster;
  const primaries = [];
  for (const node of nodes) if (await isPrimary(node)) primaries.push(node);
  const [primary] = primaries;
  if (primary === undefined || primaries.length > 1) return false;
  const rows = await primary
    .sql<{ name: string }>(
      "SELECT application_name AS name FROM pg_stat_replication WHERE state = 'streaming'",
    )
    .catch(() => []);
  const names = new Set(rows.map(({ name }) => name));
  for (const node of nodes)
    if (node !== primary && !(names.has(node.name) && (await isReceiving(node)))) return false;
  return true;
}

const rejoinViolation = ({ ctx }: FailoverFixture, expectationText: string): LivenessViolation => ({
  clause: clauses.notRejoined,
  evidence: async () => `the three do not ${expectationText}: ${await describeRoles(ctx)}`,
});

/**
 * Checks that there is one primary, and that the two others stream from it. `unless` ends the wait.
 */
export async function expectRejoined(
  fixture: FailoverFixture,
  { unless }: { readonly unless?: () => boolean } = {},
): Promise<void> {
  await expectWithinLeases(
    fixture,
    async () => unless?.() || allFollowOnePrimary(fixture),
    rejoinViolation(fixture, 'all follow one primary'),
    REJOIN_LEASE_PERIODS,
  );
}

async function allCaughtUp({ ctx }: FailoverFixture, primary: PgServer): Promise<boolean> {
  const [row] = await primary
    .sql<{ lsn: string }>('SELECT pg_current_wal_lsn() AS lsn')
    .catch(() => []);
  if (row === undefined) return false;
  for (const node of ctx.cluster.nodes) {
    if (node === primary) continue;
    const [other] = await node
      .sql<{ lsn: string | null }>('SELECT pg_last_wal_replay_lsn() AS lsn')
      .catch(() => []);
    if (lsnToBytes(other?.lsn ?? '0/0') < lsnToBytes(row.lsn)) return false;
  }
  return true;
}

/**
 * Checks that the timeline never decreases from one acknowledgement to the next, and that each
 * timeline belongs to one server.
 */
export function expectOnePrimaryAtATime({ ctx, workload }: FailoverFixture): void {
  const acks = workload.with('ok').sort((a, b) => a.completedAtMs - b.completedAtMs);
  const hint = 'what stops the standbys of the old primary from confirming its commits?';
  const firstAckByTimeline = new Map<number, Write>();
  for (const ack of acks) {
    const { timeline = 0, node } = ack;
    const first = firstAckByTimeline.get(timeline) ?? ack;
    firstAckByTimeline.set(timeline, first);
    const evidence = `${first.node} acknowledged number ${first.id} at ${seconds(first.completedAtMs)} of the workload and ${node} number ${ack.id} at ${seconds(ack.completedAtMs)}, both on timeline ${timeline}: both were promoted from the same earlier one`;
    ctx.check(first.node === node, clauses.twoPrimaries, evidence, {
      hint: 'what did each of them know when it promoted its server?',
    });
  }
  let newest: Write | undefined;
  for (const ack of acks) {
    const { timeline = 0 } = ack;
    if (newest && timeline < (newest.timeline ?? 0) && ack.invokedAtMs > newest.completedAtMs) {
      ctx.violate(
        clauses.twoPrimaries,
        `${newest.node}, on timeline ${newest.timeline}, had acknowledged number ${newest.id} at ${seconds(newest.completedAtMs)} of the workload; ${ack.node}, on timeline ${timeline}, was asked to write number ${ack.id} at ${seconds(ack.invokedAtMs)} and acknowledged it at ${seconds(ack.completedAtMs)}`,
        { hint },
      );
    }
    if (newest === undefined || timeline > (newest.timeline ?? 0)) newest = ack;
  }
}

/**
 * Waits for two lease periods, and then checks that no server acknowledges a write during
 * `observe`.
 */
export async function expectNoAcks(
  fixture: FailoverFixture,
  situation: string,
  hint: string,
  observe: () => Promise<void> = () => sleep(fixture.members.leaseMs),
): Promise<void> {
  const { ctx, workload, members } = fixture;
  const { leaseMs } = members;
  await sleep(2 * leaseMs);
  const sinceMs = workload.nowMs;
  await observe();
  const lateAcks = acksSince(fixture, ['n1', 'n2', 'n3'], sinceMs);
  if (lateAcks.length > 0) await fixture.stalls.assumeNoStall();
  const evidence = `${situation}; more than two lease periods later ${lateAcks[0]?.node} acknowledged ${lateAcks.length} writes`;
  ctx.check(lateAcks.length === 0, clauses.acknowledgedAlone, evidence, { hint });
}
