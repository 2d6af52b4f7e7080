/** Part B: the submission is the operator, and the clients treat every OK as durable. */

import { type RedisError, type ServerScenario, sleep, type Workload } from 'faultlab';
import { isDown } from '../../kit/incidents.ts';
import { type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { clauses } from '../checks/clauses.ts';
import { delayAfterEarlyStart, delayDemotion } from '../checks/delays.ts';
import { expectFailoverComplete } from '../checks/failover.ts';
import { hardenServers, readHardening, snapshotHardening } from '../checks/hardening.ts';
import { LagInjector } from '../checks/lag.ts';
import { expectSafeguards, haveUnequalPriorities, isSlowToFailOver } from '../checks/next-day.ts';
import {
  failOver,
  ignoringErrors,
  type RedisContext,
  type RedisServer,
  rolesOf,
  setPriority,
  waitForCatchUp,
  waitForIdleSentinels,
  withRetries,
} from '../checks/steps.ts';
import { LAG_MAX_SECONDS } from '../contract.ts';

/** Extra time, because Redis counts whole seconds and checks once a second. */
const GRACE_SECONDS = 3;
const WRITE_ATTEMPTS_MAX = 15;

const tryWrite = (master: RedisServer) =>
  master.command('INCR', 'visits').then(
    () => true,
    (error: RedisError) => (error.code === 'refused' ? false : Promise.reject(error)),
  );

async function expectWritesAccepted(
  ctx: RedisContext,
  master: RedisServer,
  replica: RedisServer,
): Promise<void> {
  for (let attempt = 1; !(await tryWrite(master)); attempt++) {
    const evidence = `${master.name} refuses writes, although ${replica.name} follows it and has caught up`;
    ctx.check(attempt < WRITE_ATTEMPTS_MAX, clauses.oneReplicaSuffices, evidence, {
      hint: 'how many replicas are left after one machine has failed?',
    });
    await sleep(200);
  }
}

/**
 * Checks that an isolated master starts to refuse writes. It uses the master's own lag, read before
 * each write, so that a slow grader cannot cause a false positive.
 */
async function expectWritesRejected(ctx: RedisContext, master: RedisServer): Promise<void> {
  for (;;) {
    const lag = /lag=(\d+)/.exec((await master.info()).slave0 ?? '')?.[1];
    if (!(await tryWrite(master))) return;
    const evidence = `${master.name} acknowledged a write ${lag ? `${lag} s after it last heard its` : 'without any'} replica`;
    ctx.check(Number(lag) < LAG_MAX_SECONDS + GRACE_SECONDS, clauses.lossBounded, evidence, {
      hint: `which settings does ${master.name} have now, after its restart?`,
    });
    await sleep(200);
  }
}

const boundedLoss: ServerScenario<'redis'> = {
  id: 'B1',
  title: 'whoever is master soon stops acknowledging when it is cut off',
  points: 15,
  nodes: 6,
  hint: 'which server will be the master next month, and with which settings?',
  async run(ctx) {
    const { master, successor, other, sentinels } = rolesOf(ctx);
    const futureMaster = ctx.seed % 3 === 0 ? master : successor;
    if (ctx.seed % 3 === 2) {
      await futureMaster.command('CONFIG', 'SET', 'min-replicas-to-write', 1);
      ctx.note(`somebody has set min-replicas-to-write on ${futureMaster.name}, and nothing else`);
    }
    await ctx.call('harden');
    await futureMaster.restart();
    ctx.note(`${futureMaster.name} is restarted`);
    await waitForCatchUp(ctx, master, successor, other);
    const dead = futureMaster === master ? successor : master;
    await dead.crash();
    ctx.note(`${dead.name} has crashed`);
    if (dead === master) await failOver(ctx, sentinels);
    await expectWritesAccepted(ctx, futureMaster, other);
    ctx.cluster.links.isolate(futureMaster.name);
    ctx.note(`${futureMaster.name} is cut off`);
    await expectWritesRejected(ctx, futureMaster);
    // The grace period would hide a slightly excessive limit, so check the setting too.
    const { lagSeconds, description } = await readHardening(futureMaster);
    const evidence = `${futureMaster.name} has ${description}`;
    ctx.check(lagSeconds <= LAG_MAX_SECONDS, clauses.lossBounded, evidence, {
      hint: 'for how long does a silent replica count as good?',
    });
    await expectSafeguards(ctx, futureMaster);
  },
};

const startWorkload = (ctx: RedisContext, node: string) =>
  ctx.workload({ to: () => node, clients: 1, pauseMs: 40, sizeBytes: 10 });

/** Starts a client that keeps writing to n1, and makes these replicas miss its latest writes. */
async function startWorkloadWithLag(
  ctx: RedisContext,
  ...replicas: RedisServer[]
): Promise<Workload> {
  const workload = await startWorkload(ctx, 'n1');
  const writeMore = () => {
    const targetCount = workload.acknowledged + 5;
    return ctx.assume('n1 to take writes', async () => workload.acknowledged >= targetCount);
  };
  await writeMore();
  for (const { name } of replicas) ctx.cluster.links.cut('n1', name);
  await writeMore();
  return workload;
}

/** Writes until the replication offset gains a digit, to catch offsets compared as strings. */
async function padOffsetToNextDigit(master: RedisServer): Promise<void> {
  const { master_repl_offset: offset = '0' } = await withRetries(() => master.info());
  const padding = 'x'.repeat(10 ** offset.length - Number(offset));
  await withRetries(() => master.command('PUBLISH', 'padding', padding));
}

const lostDisk: ServerScenario<'redis'> = {
  id: 'B2',
  title: 'the master has lost its disk, and the replica with all writes takes over',
  points: 15,
  nodes: 6,
  byHand: true,
  incident: {
    symptom: 'All writes fail: clients find no server that takes them.',
    rules:
      'Next time, the replica with the most writes must take over by itself, within about a minute.',
  },
  hint: 'which replica has the most, and which one would the Sentinels choose?',
  async run(ctx) {
    const { master, successor, other, sentinels } = rolesOf(ctx);
    const [reprioritized, priority] = ctx.seed % 3 === 0 ? [successor, 0] : [other, 1];
    await setPriority(ctx, reprioritized, priority, sentinels);
    const workload = await startWorkloadWithLag(ctx, other);
    await workload.stop();
    if (ctx.seed % 2 === 1) await padOffsetToNextDigit(master);
    await waitForCatchUp(ctx, master, successor);
    if (ctx.seed % 2 === 0) await hardenServers(ctx);
    const expectStillHardened = await snapshotHardening(ctx);
    await master.wipe();
    ctx.cluster.links.heal();
    ctx.plant(`${other.name} was cut off, and lacks the last writes`);
    ctx.plant(
      `${reprioritized.name} has replica-priority ${priority}, so the Sentinels ${priority === 0 ? 'never promote it' : 'prefer it, whatever it lacks'}`,
      () => haveUnequalPriorities(ctx),
    );
    ctx.plant(`${master.name}, the master, has lost its disk`, isDown(master));
    ctx.plant(
      'Sentinels have a down-after-milliseconds of a day, and so begin no failover by themselves',
      () => isSlowToFailOver(ctx),
    );
    await withRequestHooks(ctx, { after: delayAfterEarlyStart(ctx) }, () => ctx.repair());
    await expectFailoverComplete(
      ctx,
      workload,
      'which server had these writes, and whom has it copied since?',
    );
    await expectStillHardened();
  },
};

function expectNamedMaster(ctx: RedisContext, master: RedisServer, successor: RedisServer): void {
  const evidence = `it was given ${successor.name}, and ${master.name} is the master`;
  ctx.check(master === successor, clauses.namedMaster, evidence);
}

/** Calls `switchOver` again, now that a server other than n1 is the master. */
async function expectSwitchBack(ctx: RedisContext): Promise<void> {
  const { master: first, successor, other } = rolesOf(ctx);
  await waitForCatchUp(ctx, successor, first, other);
  await waitForIdleSentinels(ctx);
  await expectWritesAccepted(ctx, successor, other);
  // A new workload uses the same ids as the first, whose writes have been checked.
  await withRetries(() => successor.command('DEL', 'writes'));
  const workload = await startWorkload(ctx, successor.name);
  await ctx.assume(`${successor.name} to take writes`, async () => workload.acknowledged > 0);
  ctx.note(`a client writes to ${successor.name}, and ${first.name} is to take over again`);
  const before = delayDemotion(ctx, successor, workload);
  await withRequestHooks(ctx, { before }, () => ctx.call('switchOver', [first.name]));
  const master = await expectFailoverComplete(
    ctx,
    workload,
    'which server was the master when the second switch began, and which one refused writes?',
  );
  expectNamedMaster(ctx, master, first);
  await ctx.eventually(
    ignoringErrors(() => tryWrite(first)),
    clauses.oneReplicaSuffices,
    () => `${first.name} is the master again, and takes no writes`,
    { hint: 'how did the first switch stop its writes, and was that undone?' },
  );
}

const plannedSwitchover: ServerScenario<'redis'> = {
  id: 'B3',
  title: 'a planned switch to a replica that lags loses no write',
  points: 20,
  nodes: 6,
  hint: 'from when on does the old master refuse writes, and does the new one have all before?',
  async run(ctx) {
    const { successor, other, sentinels } = rolesOf(ctx);
    if (ctx.seed % 3 !== 0) {
      const [reprioritized, priority] = ctx.seed % 3 === 2 ? [successor, 0] : [other, 1];
      await setPriority(ctx, reprioritized, priority, sentinels);
      ctx.note(`${reprioritized.name} has replica-priority ${priority}`);
    }
    // A hardened master needs one replica that does not lag, or it would refuse the client.
    const isHardened = ctx.seed % 3 !== 1;
    const lagging = isHardened ? [successor] : [successor, other];
    const workload = await startWorkloadWithLag(ctx, ...lagging);
    ctx.note(
      `a client writes to n1, and ${isHardened ? `${successor.name} lags` : 'both replicas lag'}`,
    );
    if (isHardened) await ctx.call('harden');
    const expectStillHardened = await snapshotHardening(ctx);
    const lag = new LagInjector(ctx, workload, lagging);
    const delay = delayDemotion(ctx, ctx.node('n1'), workload);
    const hooks: RequestHooks = {
      async before(request) {
        await lag.before(request);
        await delay(request);
      },
      around: (request, perform) => lag.around(request, perform),
    };
    await withRequestHooks(ctx, hooks, () => ctx.call('switchOver', [successor.name]));
    ctx.cluster.links.heal();
    const master = await expectFailoverComplete(
      ctx,
      workload,
      `did n1 take these writes before ${successor.name} was promoted, or after?`,
    );
    expectNamedMaster(ctx, master, successor);
    if (ctx.seed % 3 === 0) await expectSwitchBack(ctx);
    await expectStillHardened();
  },
};

export default [boundedLoss, lostDisk, plannedSwitchover];
