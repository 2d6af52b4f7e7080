/** Part B: the old primary is still running, and does not know that it has been replaced. */
import { type NodeId, type ServerScenario, sleep } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  acksSince,
  CLUSTER,
  expectConverged,
  expectNoAcks,
  expectPrimary,
  expectRejoined,
  type FailoverFixture,
  runWithControllers,
} from '../checks/failover.ts';
import {
  bootAll,
  crashAll,
  healBeforeDetach,
  holdStoreWrite,
  pauseBeforePromotion,
} from '../checks/faults.ts';

const HINT = 'who confirmed the old primary’s commits after the new one was chosen?';

const pausedControllers: ServerScenario = {
  id: 'B1',
  title: 'controllers are paused while servers continue: another takes over, and no commit is lost',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  hint: HINT,
  run: (ctx) =>
    runWithControllers(ctx, async (fixture) => {
      const { members } = fixture;
      const slowStandby = ctx.seed % 2 === 1 ? 'n3' : 'n2';
      const isCutOff = ctx.seed % 3 === 1;
      if (isCutOff) {
        ctx.cluster.links.cut('n1', slowStandby);
        ctx.note(`${slowStandby} receives nothing from n1 any more`);
      }
      const releaseWrite = isCutOff ? undefined : await holdStoreWrite(fixture, 'n1');
      members.pauseController('n1');
      members.pauseController(slowStandby);
      ctx.note(`the controllers of n1 and ${slowStandby} stand still; their servers go on`);
      await sleep(2 * members.leaseMs);
      members.resumeController(slowStandby);
      ctx.note(`the controller of ${slowStandby} goes on`);
      if (isCutOff) await healBeforeDetach(fixture, slowStandby);
      await expectPrimary(fixture, ['n2', 'n3'], 'after the controller of n1 stood still');
      members.resumeController('n1');
      ctx.note('the controller of n1 goes on');
      if (releaseWrite) {
        ctx.note('the write that n1 began before its pause reaches the store');
        releaseWrite();
      }
      await expectConverged(fixture, HINT);
    }),
};

/**
 * The winner of an election is replaced before it promotes. Returns false if no promotion was
 * intercepted.
 */
async function promoteTooLate(fixture: FailoverFixture): Promise<boolean> {
  const { ctx, members, workload } = fixture;
  const held = await pauseBeforePromotion(fixture);
  if (!held) return false;
  const { node, release } = held;
  members.heal();
  ctx.note('the network is whole');
  const others = ['n1', 'n2', 'n3'].filter((name) => name !== node);
  await expectPrimary(fixture, others, `after the controller of ${node} stood still`);
  const sinceMs = workload.nowMs;
  ctx.note(`the controller of ${node} promotes its server, and stands still again`);
  await release();
  await sleep(members.leaseMs / 3);
  const acks = acksSince(fixture, [node], sinceMs);
  const evidence = `${node} was promoted after another server had taken over, and acknowledged ${acks.length} writes`;
  ctx.check(acks.length === 0, clauses.twoPrimaries, evidence, {
    hint: 'for whom does a commit wait between the promotion and your next step?',
  });
  members.resumeController(node);
  ctx.note(`the controller of ${node} goes on`);
  return true;
}

const partitionedPrimary: ServerScenario = {
  id: 'B2',
  title:
    'the primary is cut off with its clients, wholly or from the store only: one history remains',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'what answers do clients of the old primary get, and what becomes of its rows?',
  run: (ctx) =>
    runWithControllers(ctx, async (fixture) => {
      const { members } = fixture;
      if (ctx.seed % 2 === 1) members.isolate('n1');
      else members.isolateStore('n1');
      const isolatedPart = ctx.seed % 2 === 1 ? 'the machine of n1' : 'the store of n1';
      ctx.note(`${isolatedPart} is cut off; clients still reach n1`);
      const hasTakenOver = ctx.seed % 3 === 0 && (await promoteTooLate(fixture));
      if (!hasTakenOver) {
        await expectPrimary(fixture, ['n2', 'n3'], `after ${isolatedPart} was cut off`);
        members.heal();
        ctx.note('the network is whole');
      }
      await expectConverged(
        fixture,
        'what answers do clients of the old primary get, and what becomes of its rows?',
      );
    }),
};

/** The primary keeps its lease, and has nobody to confirm its commits. */
async function expectNoAcksWithoutStandbys(fixture: FailoverFixture): Promise<void> {
  const { ctx, members, workload } = fixture;
  const { links, standbys } = ctx.cluster;
  links.isolate('n1');
  for (const { name } of standbys) links.reset('n1', name);
  const sinceMs = workload.nowMs;
  ctx.note('the server of n1 loses both standbys; the store is whole');
  await sleep(1.5 * members.leaseMs);
  const unreplicated = acksSince(fixture, ['n1'], sinceMs);
  const evidence = `n1 acknowledged ${unreplicated.length} writes while no other server could hear of them`;
  ctx.check(unreplicated.length === 0, clauses.oneNodeCommit, evidence);
  links.heal();
  await expectPrimary(fixture, ['n1', 'n2', 'n3'], 'with the standbys back');
}

/** Replaces n1 as the primary. Returns a standby of its successor. */
async function failOver(fixture: FailoverFixture): Promise<NodeId> {
  const { ctx, members } = fixture;
  await members.crash('n1');
  ctx.note('the machine of n1 is gone');
  const { name } = await expectPrimary(fixture, ['n2', 'n3'], 'after the death of n1');
  await members.boot('n1');
  ctx.note('the machine of n1 is back');
  await expectRejoined(fixture);
  return name === 'n2' ? 'n3' : 'n2';
}

function partitionStore({ ctx, members }: FailoverFixture): void {
  for (const { name } of ctx.cluster.nodes) members.isolateStore(name);
  ctx.note('the members of the store cannot reach each other; the servers can');
}

async function healStore(fixture: FailoverFixture): Promise<void> {
  const { ctx, members } = fixture;
  members.heal();
  ctx.note('the network is whole');
  await expectPrimary(fixture, ['n1', 'n2', 'n3'], 'with the store back');
}

/** The machines crash before any controller can react, so each disk still holds its old role. */
async function rebootWithoutMajority(fixture: FailoverFixture): Promise<void> {
  await expectRejoined(fixture);
  partitionStore(fixture);
  await crashAll(fixture);
  await expectNoAcks(
    fixture,
    'the store lost its majority and all machines crashed, and they booted without it',
    'in which role does a server start before its controller has read the lease?',
    async () => {
      await bootAll(fixture);
      await sleep(2 * fixture.members.leaseMs);
    },
  );
  await healStore(fixture);
}

const noMajority: ServerScenario = {
  id: 'B3',
  title: 'without a standby, or a majority of the store, nobody acknowledges until they are back',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'what does a primary that cannot renew its lease know?',
  run: (ctx) =>
    runWithControllers(ctx, async (fixture) => {
      const { members } = fixture;
      if (ctx.seed % 3 === 1) await expectNoAcksWithoutStandbys(fixture);
      // With the primary's controller paused, only the standbys can act, and the other way round.
      let paused: NodeId | undefined;
      if (ctx.seed % 3 === 2) paused = 'n1';
      if (ctx.seed % 3 === 0) paused = await failOver(fixture);
      if (paused) {
        members.pauseController(paused);
        ctx.note(`the controller of ${paused} stands still`);
      }
      partitionStore(fixture);
      const hint =
        paused === 'n1'
          ? 'who confirms the commits of n1, and what does their controller know of its lease?'
          : 'what does a primary that cannot renew its lease know?';
      await expectNoAcks(fixture, 'no two members of the store could reach each other', hint);
      if (paused) {
        members.resumeController(paused);
        ctx.note(`the controller of ${paused} goes on`);
      }
      await healStore(fixture);
      if (ctx.seed % 3 === 1) await rebootWithoutMajority(fixture);
      await expectConverged(fixture, hint);
    }),
};

export default [pausedControllers, partitionedPrimary, noMajority];
