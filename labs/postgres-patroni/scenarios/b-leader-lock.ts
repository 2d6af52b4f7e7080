/** Part B: a primary that cannot renew its lock, because etcd is down or because Patroni hangs. */
import type { ServerScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  assume,
  describeMembers,
  disconnect,
  type Member,
  nodeOfSeed,
  type PatroniContext,
  replicasOf,
  STEP_TIMEOUT,
  throttled,
  waitForHaCycles,
} from '../checks/cluster.ts';
import { configureCluster } from '../checks/configure.ts';
import { runAssumingHealthyEtcd, withHealthyEtcd } from '../checks/stalls.ts';
import { countNewWrites } from '../checks/writes.ts';

const FIND_PRIMARY_TIMEOUT = { withinMs: 20_000 };

const isPrimary = (member: Member): Promise<boolean> =>
  member.sql('SELECT pg_is_in_recovery() AS standby').then(
    ([row]) => !row?.standby,
    () => false,
  );

const etcdDown: ServerScenario<'patroni'> = {
  id: 'B1',
  title: 'writes go on while etcd is down, and stop when a member is missing, too',
  points: 15,
  nodes: 3,
  cluster: (seed) => ({ leader: nodeOfSeed(seed) }),
  byHand: true,
  hint: 'without etcd, who could assure the primary that no other node is being promoted?',
  async run(ctx) {
    const { dcs } = ctx.cluster;
    const { workload, leader, replicas } = await runAssumingHealthyEtcd(ctx, () =>
      configureCluster(ctx),
    );
    const isFailsafe =
      leader.name in (await dcs.document('failsafe')) &&
      (await dcs.document('config')).failsafe_mode;
    const shouldHang = ctx.seed % 2 === 0;
    await (shouldHang ? dcs.pause() : dcs.crash());
    ctx.note(shouldHang ? 'etcd hangs' : 'etcd crashes');

    let isDemoted = false;
    let acknowledged: (() => number) | undefined;
    await assume(ctx, `${leader.name} to react to the loss of etcd`, async () => {
      const { role, failsafe_mode_is_active, pause } = await leader.status();
      isDemoted = role !== undefined && role !== 'primary';
      // A paused Patroni never reacts.
      if (failsafe_mode_is_active || pause) acknowledged ??= countNewWrites(workload);
      return isDemoted || (acknowledged?.() ?? 0) >= 3;
    });
    // In failsafe mode, a member that stalls for a few seconds causes a demotion.
    await ctx.assume(
      'all members to answer the leader in time',
      async () => !(isDemoted && isFailsafe),
      { withinMs: 0 },
    );
    const evidence = `${leader.name} has demoted itself, although all three members run and reach each other`;
    ctx.check(!isDemoted, clauses.demotedWithoutEtcd, evidence, {
      hint: `what does ${leader.name} log as its reason, and whom else could it have asked?`,
    });

    // Commits do not wait for this replica, so only a demotion stops them.
    const [, missing] = replicas;
    if (ctx.seed % 3 === 0) disconnect(ctx, leader, missing);
    else {
      await missing.crash();
      ctx.note(`${missing.name} crashes`);
    }
    await ctx.eventually(
      throttled(async () => !(await isPrimary(leader))),
      clauses.notDemoted,
      () => describeMembers(ctx),
      {
        hint: `how can ${leader.name} know that ${missing.name} has not taken the lock?`,
        ...STEP_TIMEOUT,
      },
    );
  },
};

/** Calls `findPrimary`, and checks that it only reads. */
function callFindPrimary(ctx: PatroniContext): Promise<unknown> {
  let forbiddenRequest: string | undefined;
  ctx.intercept(async (request, perform) => {
    // On Patroni, exactly the requests that change something are candidates for a story.
    const { text, isStoryCandidate: isMutating } = ctx.cluster.describeRequest(request);
    if (!isMutating && ['rest', 'sql', 'connect', 'query', 'close'].includes(request.op))
      return perform();
    forbiddenRequest ??= text;
    throw new Error('a client only reads, by sql or by GET');
  });
  return ctx
    .call('findPrimary', [], FIND_PRIMARY_TIMEOUT)
    .finally(() =>
      ctx.check(
        forbiddenRequest === undefined,
        clauses.clientChangesCluster,
        `it asked for ${forbiddenRequest}`,
      ),
    );
}

/** Asks `findPrimary` until it names the holder of the lock. Any other name fails at once. */
async function expectFindsPrimary(ctx: PatroniContext, holder: string | undefined): Promise<void> {
  const returnsLockHolder = async () => {
    const answer = await callFindPrimary(ctx);
    if (answer === holder) return true;
    await ctx.assume(
      'the lock to stay where it is',
      async () => (await ctx.cluster.dcs.lockHolder()) === holder,
      { withinMs: 0 },
    );
    const evidence = `findPrimary returned ${JSON.stringify(answer)}, but ${holder ?? 'nobody'} holds the lock`;
    ctx.check(answer === undefined, clauses.wrongPrimary, evidence);
    return false;
  };
  await ctx.eventually(
    throttled(returnsLockHolder),
    clauses.primaryNotFound,
    async () => `it returns undefined, though ${await describeMembers(ctx)}`,
  );
}

const patroniHangs: ServerScenario<'patroni'> = {
  id: 'B2',
  title: 'Patroni hangs beside a live primary, and no client is sent there',
  points: 15,
  nodes: 3,
  cluster: (seed) => ({ leader: nodeOfSeed(seed) }),
  mostlyWaits: true,
  hint: 'who demotes a primary whose Patroni hangs?',
  async run(ctx) {
    const { dcs, firstLeader: oldLeader } = ctx.cluster;
    const [replica] = replicasOf(ctx, oldLeader);
    await expectFindsPrimary(ctx, oldLeader.name);

    await oldLeader.freezePatroni();
    ctx.note(`Patroni hangs on ${oldLeader.name}, and its PostgreSQL goes on`);
    // The pause widens the window between the expiry of the lock and the election.
    await replica.rest('PATCH', '/config', { body: { pause: true } });
    // The lock may expire during this call, so two answers are right.
    const answer = await callFindPrimary(ctx);
    await assume(ctx, 'the lock to expire', async () => (await dcs.lockHolder()) === undefined);
    const evidence = `findPrimary returned ${JSON.stringify(answer)}, but only ${oldLeader.name} has held the lock`;
    ctx.check(answer === oldLeader.name || answer === undefined, clauses.wrongPrimary, evidence);
    await Promise.all(replicasOf(ctx, oldLeader).map((member) => waitForHaCycles(ctx, member, 0)));
    ctx.note(`the lock of ${oldLeader.name} has expired, and nobody is promoted yet`);
    await expectFindsPrimary(ctx, undefined);

    await replica.rest('PATCH', '/config', { body: { pause: null } });
    let successor: string | undefined;
    await assume(ctx, 'two primaries', async () => {
      successor = await dcs.lockHolder();
      return (
        successor !== undefined &&
        (await isPrimary(ctx.cluster.member(successor))) &&
        isPrimary(oldLeader)
      );
    });
    ctx.note(`${successor} is promoted, and ${oldLeader.name} is still a primary`);
    await expectFindsPrimary(ctx, successor);
  },
};

export default [etcdDown, withHealthyEtcd(patroniHangs)];
