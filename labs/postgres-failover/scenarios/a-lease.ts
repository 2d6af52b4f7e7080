/** Part A: the primary holds a lease. When it dies, the standby with all the data takes over. */
import { lsnToBytes, type NodeId, type PgServer, type ServerScenario, sleep } from 'faultlab';
import { receivedLsn } from '../../kit/postgres.ts';
import { clauses } from '../checks/clauses.ts';
import {
  CLUSTER,
  expectConverged,
  expectNoTakeover,
  expectPrimary,
  expectRejoined,
  type FailoverFixture,
  runWithControllers,
} from '../checks/failover.ts';
import {
  bootAll,
  crashAll,
  loseFirstRenewal,
  loseNextPut,
  loseRenewalReply,
  reboot,
} from '../checks/faults.ts';

/** Gives each standby a false sign that n1 is dead, while n1 goes on renewing its lease. */
async function raiseFalseAlarms(fixture: FailoverFixture, paused: NodeId): Promise<void> {
  const { ctx, members } = fixture;
  const { links } = ctx.cluster;
  const cutOff = paused === 'n2' ? 'n3' : 'n2';
  members.pauseController(paused);
  links.cut('n1', cutOff);
  links.reset('n1', cutOff);
  ctx.note(`the controller of ${paused} stands still, and ${cutOff} receives nothing from n1`);
  await sleep(2 * members.leaseMs);
  members.resumeController(paused);
  links.heal();
  ctx.note(`the controller of ${paused} goes on, and ${cutOff} reaches n1 again`);
  // A needless takeover needs time to show.
  await sleep(members.leaseMs);
  await expectRejoined(fixture);
  await expectPrimary(fixture, ['n1', 'n2', 'n3'], `with ${cutOff} connected again`);
}

/** A standby sees no renewal for a while, because it cannot read the lease. */
async function cutStandbyFromStore(fixture: FailoverFixture, standby: NodeId): Promise<void> {
  const { ctx, members } = fixture;
  const all = ['n1', 'n2', 'n3'];
  members.isolateStore(standby);
  ctx.note(`the store of ${standby} is cut off; its server is not`);
  await sleep(2 * members.leaseMs);
  await expectPrimary(fixture, all, `with the store of ${standby} cut off`);
  members.store.links.heal();
  for (const peer of all) if (peer !== standby) members.store.links.reset(standby, peer);
  ctx.note('the network is whole');
  await sleep(members.leaseMs);
  await expectRejoined(fixture);
  await expectPrimary(fixture, all, `with the store of ${standby} back`);
}

const stablePrimary: ServerScenario = {
  id: 'A1',
  title: 'as long as the primary works no other server takes over, whatever the others do',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'who renews the lease, and how does everybody else know?',
  run(ctx) {
    if (ctx.seed % 3 === 2) loseFirstRenewal(ctx);
    return runWithControllers(ctx, async (fixture) => {
      const { members, workload } = fixture;
      const crashed = ctx.seed % 2 === 1 ? 'n2' : 'n3';
      await members.crash(crashed);
      ctx.note(`the machine of ${crashed} is gone`);
      await expectNoTakeover(fixture, `with ${crashed} gone`);
      await sleep(2 * members.leaseMs);
      await loseRenewalReply(fixture);
      await sleep(members.leaseMs);
      await members.boot(crashed);
      ctx.note(`the machine of ${crashed} is back`);
      await expectRejoined(fixture);
      await expectNoTakeover(fixture, `with ${crashed} back`);
      if (ctx.seed % 3 === 0) await cutStandbyFromStore(fixture, crashed);
      else await raiseFalseAlarms(fixture, crashed);
      const acks = workload.with('ok');
      // A new timeline on n1 means that it was deposed, and then elected again.
      const takeover = acks.find(
        ({ node, timeline }) => node !== 'n1' || timeline !== acks[0]?.timeline,
      );
      if (takeover) await fixture.stalls.assumeNoStall();
      const evidence = `${takeover?.node} was promoted to timeline ${takeover?.timeline} and acknowledged number ${takeover?.id}, though n1 was well throughout`;
      ctx.check(takeover === undefined, clauses.needlessTakeover, evidence);
      await expectConverged(fixture, 'what did each commit wait for?');
    });
  },
};

const receivedBytes = async (standby: PgServer) => lsnToBytes(await receivedLsn(standby));

/** Makes one standby lag while the other keeps confirming commits. */
async function makeStandbyLag(
  { ctx, workload }: FailoverFixture,
  lagging: PgServer,
  upToDate: PgServer,
) {
  const { links } = ctx.cluster;
  links.cut('n1', lagging.name);
  ctx.note(`${lagging.name} receives nothing from n1 any more`);
  const acknowledgedBefore = workload.acknowledged;
  await ctx.assume(`${lagging.name} to lack writes`, async () => {
    return (
      workload.acknowledged > acknowledgedBefore + 20 &&
      (await receivedBytes(upToDate)) > (await receivedBytes(lagging)) + 2000n
    );
  });
}

/** Advances a standby's LSN until it gains a digit, so that comparing LSNs as text goes wrong. */
async function writeUntilLongerLsn({ ctx }: FailoverFixture, standby: PgServer): Promise<void> {
  const longerLsn = '0/1000000';
  await ctx.assume(`${standby.name} to receive ${longerLsn}`, async () => {
    await ctx.node('n1').sql('SELECT pg_switch_wal() WHERE pg_current_wal_lsn() < $1', [longerLsn]);
    return (await receivedBytes(standby)) > lsnToBytes(longerLsn);
  });
  ctx.note(`${standby.name} has received more than ${longerLsn}`);
}

/** Reboots the primary before its lease expires. Its controller loses all in-memory state. */
async function rebootPrimary(fixture: FailoverFixture): Promise<void> {
  const all = ['n1', 'n2', 'n3'];
  await expectRejoined(fixture);
  const { name } = await expectPrimary(fixture, all, 'with all machines back');
  await reboot(fixture, name);
  await expectPrimary(fixture, all, `after the reboot of ${name}`);
}

async function rebootAll(fixture: FailoverFixture): Promise<void> {
  await expectRejoined(fixture);
  await crashAll(fixture);
  await bootAll(fixture);
  await expectPrimary(fixture, ['n1', 'n2', 'n3'], 'after the reboot of all machines');
}

/** Crashes n1, and lets the standby that lags notice it first. */
async function crashPrimaryAndPause(fixture: FailoverFixture, upToDate: NodeId): Promise<void> {
  const { ctx, members } = fixture;
  members.pauseController(upToDate);
  await members.crash('n1');
  ctx.note(`the machine of n1 is gone, and the controller of ${upToDate} is slow`);
  if (ctx.seed % 3 === 2) {
    loseNextPut(ctx);
    // Long enough to catch a controller that stops waiting for the other standby after a timeout.
    await sleep(6 * members.leaseMs);
  } else {
    // The standby that lags has time to vote both before and after its reboot.
    await sleep(3 * members.leaseMs);
    await reboot(fixture, upToDate === 'n2' ? 'n3' : 'n2');
    await sleep(2 * members.leaseMs);
  }
  members.resumeController(upToDate);
}

/** Crashes n1 and a standby, which forgets how much it has received. */
async function crashPrimaryAndReboot({ ctx, members }: FailoverFixture, upToDate: NodeId) {
  await Promise.all([members.crash('n1'), members.crash(upToDate)]);
  await members.boot(upToDate);
  ctx.note(`the machines of n1 and ${upToDate} have crashed, and ${upToDate} is back`);
}

const primaryDies: ServerScenario = {
  id: 'A2',
  title: 'the machine of the primary dies: the standby with all the data takes over',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'which of the two standbys had the last commit?',
  run: (ctx) =>
    runWithControllers(ctx, async (fixture) => {
      const { members } = fixture;
      const [n2, n3] = ctx.cluster.standbys as [PgServer, PgServer];
      const [upToDate, lagging] = ctx.seed % 2 === 1 ? [n3, n2] : [n2, n3];
      await makeStandbyLag(fixture, lagging, upToDate);
      if (ctx.seed % 3 === 1) await writeUntilLongerLsn(fixture, upToDate);
      if (ctx.seed % 3 === 0) await crashPrimaryAndReboot(fixture, upToDate.name);
      else await crashPrimaryAndPause(fixture, upToDate.name);
      await expectPrimary(fixture, ['n2', 'n3'], 'after the death of n1');
      ctx.intercept(undefined);
      ctx.cluster.links.heal();
      await members.boot('n1');
      ctx.note('the machine of n1 is back');
      if (ctx.seed % 2 === 0) await rebootPrimary(fixture);
      else if (ctx.seed % 3 === 0) await rebootAll(fixture);
      await expectConverged(fixture, 'which of the two standbys had the last commit?');
    }),
};

export default [stablePrimary, primaryDies];
