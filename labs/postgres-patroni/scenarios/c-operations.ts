/** Part C: an election that Patroni refuses, and a restart that it leaves to the operator. */

import { lsnToBytes, type ServerScenario, sleep, type Workload } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { isDown } from '../../kit/incidents.ts';
import { currentWalLsn, hasReceived, hasReplayed } from '../../kit/postgres.ts';
import { clauses } from '../checks/clauses.ts';
import {
  assume,
  CALL_TIMEOUT,
  disconnect,
  expectHealthy,
  type Member,
  nodeOfSeed,
  type PatroniContext,
  replicasOf,
  syncReplicaNames,
  waitForHaCycles,
} from '../checks/cluster.ts';
import { prepareNextDay } from '../checks/next-day.ts';
import { withHealthyEtcd } from '../checks/stalls.ts';
import { assumeWrites, expectWrites, startClient } from '../checks/writes.ts';

const MAX_CONNECTIONS = 80;
const SLOW_START_MS = 15_000;

/** Where the best copy of the data is, when the repair begins. Each replica gets its turn. */
const CASES = [
  'on the old primary',
  'on the synchronous replica',
  'on a running replica',
  'on a replica that has not replayed it',
  'on the only running replica',
  'on the old primary, with all nodes down',
  'on the asynchronous replica',
  'on a replica that has restarted',
] as const;

const needsSynchronousMode = (latestDataLocation: (typeof CASES)[number]) =>
  latestDataLocation === 'on the synchronous replica' ||
  latestDataLocation === 'on the asynchronous replica';

/** Leaves both replicas further behind than `maximum_lag_on_failover`, as etcd records it. */
async function exceedMaximumLag(ctx: PatroniContext, leader: Member): Promise<void> {
  await leader.sql("SELECT pg_logical_emit_message(true, 'batch', repeat('x', 2000000))");
  await waitForHaCycles(ctx, leader, 1);
  ctx.plant(
    'both replicas are cut off, and fall further behind than maximum_lag_on_failover allows',
  );
}

/** Writes WAL until LSNs gain a digit, so that as text they sort before the earlier ones. */
function writeUntilLongerLsn(ctx: PatroniContext, leader: Member): Promise<void> {
  return assume(ctx, 'positions to get another digit', async () => {
    await leader.sql("SELECT pg_logical_emit_message(true, 'batch', ''), pg_switch_wal()");
    return lsnToBytes(await currentWalLsn(leader)) >= lsnToBytes('0/1000000');
  });
}

/** Stops the client, and waits until this replica has received all of its writes. */
async function drainTo(ctx: PatroniContext, workload: Workload, replica: Member): Promise<void> {
  await workload.stop();
  const end = await currentWalLsn(ctx.cluster.firstLeader);
  await assume(ctx, `${replica.name} to catch up`, () => hasReceived(replica, end));
}

/**
 * Blocks a replica's replay with a reader, which disconnects at the repair's first mutating
 * request.
 */
async function blockReplay(ctx: PatroniContext, replica: Member): Promise<void> {
  const { firstLeader: leader } = ctx.cluster;
  await leader.sql('CREATE TABLE report ()');
  const end = await currentWalLsn(leader);
  await assume(ctx, `${replica.name} to replay ${end}`, () => hasReplayed(replica, end));
  const reader = await replica.connect('report');
  ctx.atEnd(() => reader.close());
  await reader.query('BEGIN; SELECT FROM report');
  await leader.sql('DROP TABLE report');
  ctx.plant(`${replica.name} goes on receiving, but its replay waits for a reader`);
  ctx.intercept(async (request, perform) => {
    const { isStoryCandidate: isMutating } = ctx.cluster.describeRequest(request);
    if (isMutating) await reader.close();
    return perform();
  });
}

/** Lets replicas that are started together with the old primary win the race for the lock. */
function delayStartOf(ctx: PatroniContext, leader: Member): void {
  let isReplicaStarted = false;
  ctx.intercept(async ({ node, op }, perform) => {
    if (op !== 'start' && op !== 'restart') return perform();
    if (node !== leader.name) {
      isReplicaStarted = true;
      return perform();
    }
    const deadlineMs = performance.now() + SLOW_START_MS;
    do await sleep(250);
    while (
      isReplicaStarted &&
      performance.now() < deadlineMs &&
      !(await ctx.cluster.dcs.lockHolder())
    );
    return perform();
  });
}

/** The replicas lack the last writes, but so few that Patroni would elect either of them. */
async function crashAllMembers(ctx: PatroniContext, workload: Workload): Promise<void> {
  const { firstLeader: leader, members, dcs } = ctx.cluster;
  await Promise.all(replicasOf(ctx, leader).map((replica) => replica.crash()));
  await assumeWrites(ctx, workload);
  await leader.crash();
  ctx.plant(
    `both replicas crash, and a moment later ${leader.name}, the primary`,
    isDown(...members),
  );
  await workload.stop();
  for (const { name } of members) await dcs.expireLease(name);
  await assume(ctx, 'the lock to expire', async () => (await dcs.lockHolder()) === undefined);
  delayStartOf(ctx, leader);
}

/**
 * Patroni answers 412 while the candidate is not ready. Injecting that reply keeps the verdict
 * independent of the race.
 */
function refuseFirstFailover(ctx: PatroniContext): void {
  ctx.intercept(async ({ node, op, args: [method, path] }, perform) => {
    if (op !== 'rest' || method !== 'POST' || path !== '/failover') return perform();
    ctx.intercept(undefined);
    ctx.note(`${node} refuses the first failover, as if it came too early`);
    return { status: 412, body: 'failover is not possible: no good candidates have been found' };
  });
}

/** The survivor has every write, but Patroni cannot know that, as it was not synchronous. */
async function wipeAllBut(
  ctx: PatroniContext,
  workload: Workload,
  survivor: Member,
): Promise<void> {
  const { firstLeader: leader, dcs } = ctx.cluster;
  await drainTo(ctx, workload, survivor);
  // The leader goes first, or it would make the survivor synchronous.
  const victims = [leader, ...replicasOf(ctx, leader).filter((replica) => replica !== survivor)];
  for (const victim of victims) await victim.wipe();
  for (const { name } of victims) await dcs.expireLease(name);
  ctx.plant(
    `${leader.name}, the primary, and its synchronous replica lose their disks`,
    isDown(...victims),
  );
  ctx.plant(
    `${survivor.name} was not synchronous, so in synchronous_mode Patroni does not promote it`,
  );
  await waitForHaCycles(ctx, survivor, 1);
  await assume(ctx, 'nobody to take the lock', async () => (await dcs.lockHolder()) === undefined);
  refuseFirstFailover(ctx);
}

/** Ends with no leader, and with one disk that holds every acknowledged write. */
async function loseLeader(ctx: PatroniContext, workload: Workload): Promise<void> {
  const { firstLeader: leader, dcs, links } = ctx.cluster;
  const latestDataLocation = pickBySeed(ctx, CASES);
  const replicas = replicasOf(ctx, leader);
  if (needsSynchronousMode(latestDataLocation)) {
    await assume(
      ctx,
      'a synchronous replica',
      async () => (await syncReplicaNames(ctx)).length > 0,
    );
    if ((await syncReplicaNames(ctx)).includes(replicas[0].name)) replicas.reverse();
  } else if (ctx.seed % 2 === 0) replicas.reverse();
  const [behind, ahead] = replicas;
  await assume(ctx, `${behind.name} to have the table`, () =>
    ctx.cluster.writes.read(behind.name).then(
      () => true,
      () => false,
    ),
  );
  if (latestDataLocation === 'on the old primary, with all nodes down')
    return crashAllMembers(ctx, workload);
  if (latestDataLocation === 'on the asynchronous replica')
    return wipeAllBut(ctx, workload, behind);
  if (latestDataLocation === 'on a replica that has not replayed it') {
    await blockReplay(ctx, ahead);
    await assumeWrites(ctx, workload);
  }
  disconnect(ctx, leader, behind);
  if (latestDataLocation === 'on a running replica') await writeUntilLongerLsn(ctx, leader);
  await assumeWrites(ctx, workload);

  if (latestDataLocation === 'on the old primary') {
    disconnect(ctx, leader, ahead);
    await assumeWrites(ctx, workload);
    await exceedMaximumLag(ctx, leader);
    await leader.crash();
    ctx.plant(`${leader.name}, the primary, crashes`, isDown(leader));
  } else if (latestDataLocation === 'on the synchronous replica') {
    await leader.wipe();
    await ahead.crash();
    await dcs.expireLease(ahead.name);
    ctx.plant(
      `${leader.name}, the primary, loses its disk, and ${ahead.name} crashes`,
      isDown(leader, ahead),
    );
    ctx.plant(`${behind.name} lacks writes and is not synchronous, so Patroni does not promote it`);
  } else {
    await drainTo(ctx, workload, ahead);
    disconnect(ctx, leader, ahead);
    await exceedMaximumLag(ctx, leader);
    await leader.wipe();
    ctx.plant(`${leader.name}, the primary, loses its disk`, isDown(leader));
  }
  if (latestDataLocation === 'on a replica that has restarted') {
    await ahead.restart();
    ctx.plant(`${ahead.name} restarts, and forgets how much it has received`);
  }
  const isBehindDown = latestDataLocation === 'on the only running replica';
  if (isBehindDown) {
    // A decoy: a stopped node with data, which Patroni will not elect either.
    await behind.crash();
    await dcs.expireLease(behind.name);
    ctx.plant(`${behind.name} crashes`, isDown(behind));
  }
  links.heal();
  await workload.stop();
  await dcs.expireLease(leader.name);
  await waitForHaCycles(ctx, isBehindDown ? ahead : behind, 1);
  await assume(ctx, 'nobody to take the lock', async () => (await dcs.lockHolder()) === undefined);
  ctx.note('the links are whole again, and nobody takes the lock');
}

const noLeader: ServerScenario<'patroni'> = {
  id: 'C1',
  title: 'nobody is promoted, and the repair brings back the best copy of the data',
  points: 20,
  nodes: 3,
  seeds: { test: CASES.length, grade: CASES.length },
  cluster: (seed) => ({
    leader: nodeOfSeed(seed),
    config: { synchronous_mode: needsSynchronousMode(pickBySeed({ seed }, CASES)) },
  }),
  byHand: true,
  incident: {
    symptom: 'All writes fail: clients find no server that takes them.',
    rules: 'The dynamic configuration is afterwards as it was before.',
  },
  hint: 'why does no replica take the lock, and which disk holds the most?',
  async run(ctx) {
    const nextDay = await prepareNextDay(ctx);
    const workload = await startClient(ctx, ctx.cluster.firstLeader);
    await loseLeader(ctx, workload);
    await ctx.repair(CALL_TIMEOUT);
    const leader = await expectHealthy(ctx);
    await ctx.expectNoLostWrites(
      workload,
      leader.name,
      `which disk held these writes when ${leader.name} was promoted?`,
    );
    await nextDay.expectSameConfig();
    await nextDay.expectLasting(leader, replicasOf(ctx, leader));
  },
};

/** Adds columns that record which server, and which incarnation of it, wrote each row. */
const RECORD_WRITER_SQL = `ALTER TABLE writes ADD port int DEFAULT inet_server_port(),
  ADD started timestamptz DEFAULT pg_postmaster_start_time()`;
const WRITERS_SQL = 'SELECT port FROM writes GROUP BY port, started ORDER BY min(id)';

/** A leader that is stopped may lose the race for the lock, which looks like a switchover. */
async function expectLeaderNotStopped(
  ctx: PatroniContext,
  action: () => Promise<unknown>,
): Promise<void> {
  let stoppedLeader: string | undefined;
  ctx.intercept(async ({ node, op }, perform) => {
    if (['stop', 'restart'].includes(op) && node === (await ctx.cluster.dcs.lockHolder()))
      stoppedLeader = node;
    return perform();
  });
  await action();
  const evidence = `${stoppedLeader} was stopped while it held the leader lock`;
  ctx.check(stoppedLeader === undefined, clauses.oneSwitchover, evidence);
}

const rollingRestart: ServerScenario<'patroni'> = {
  id: 'C2',
  title: `max_connections rises to ${MAX_CONNECTIONS} on all nodes, with one switchover and no loss`,
  points: 15,
  nodes: 3,
  // With every seed, only one of the replicas can take over.
  cluster: (seed) => ({
    leader: nodeOfSeed(seed),
    config: { synchronous_mode: seed % 2 === 0 },
    tags: { [nodeOfSeed(seed + 1)]: { nofailover: seed % 2 === 1 } },
  }),
  byHand: true,
  hint: 'where does Patroni take this setting from, and which replica may take over?',
  async run(ctx) {
    const { members, firstLeader } = ctx.cluster;
    const nextDay = await prepareNextDay(ctx);
    const workload = await startClient(ctx, firstLeader);
    await firstLeader.sql(RECORD_WRITER_SQL);
    // The members publish their states, which a runbook reads first.
    await waitForHaCycles(ctx, firstLeader, 1);
    await expectLeaderNotStopped(ctx, () =>
      ctx.repair({ name: 'raiseMaxConnections', args: [MAX_CONNECTIONS], ...CALL_TIMEOUT }),
    );
    const leader = await expectHealthy(ctx);
    for (const member of members) {
      const [row] = await member.sql('SHOW max_connections');
      const { pending_restart } = await member.status();
      ctx.check(
        Number(row?.max_connections) === MAX_CONNECTIONS,
        clauses.settingNotApplied,
        `${member.name} runs with ${row?.max_connections}, not ${MAX_CONNECTIONS}, and has ${pending_restart ? 'a' : 'no'} pending restart`,
        {
          hint: `was ${member.name} restarted, and did its Patroni know of the new value by then?`,
        },
      );
    }
    await expectWrites(ctx, workload, {
      when: 'after the change',
      hint: 'what do commits wait for?',
    });
    await workload.stop();
    await ctx.expectNoLostWrites(
      workload,
      leader.name,
      'had the old primary shut down before the promotion?',
    );
    const writers = (await leader.sql(WRITERS_SQL)).map(
      ({ port }) => members.find((member) => member.port === port)?.name,
    );
    const steps = writers.map((name, i) =>
      name === writers[i - 1] ? `${name} after a restart` : name,
    );
    ctx.check(
      writers.length === 2 && writers[0] !== writers[1],
      clauses.oneSwitchover,
      `the writes were taken by ${steps.join(', then by ')}`,
    );
    await nextDay.expectSameConfig('max_connections');
    await nextDay.expectLasting(leader, replicasOf(ctx, leader));
  },
};

export default [noLeader, rollingRestart].map(withHealthyEtcd);
