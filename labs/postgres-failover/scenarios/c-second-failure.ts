/** Part C: the second primary fails before the first one has rejoined. */
import { type NodeId, type ServerScenario, sleep } from 'faultlab';
import {
  CLUSTER,
  expectConverged,
  expectPrimary,
  type FailoverFixture,
  runWithControllers,
} from '../checks/failover.ts';
import { bootWithTornBackup, pauseBeforePromotion, reboot } from '../checks/faults.ts';

const HINT = 'of two histories, which holds what was acknowledged last: the longer one?';

const expectSuccessor = (fixture: FailoverFixture) =>
  expectPrimary(fixture, ['n2', 'n3'], 'after n1 was cut off');

function reconnectOldPrimary({ ctx, members }: FailoverFixture): void {
  members.heal();
  members.resumeController('n1');
  ctx.note('n1 is back');
}

/** Cuts n1's successor off from its only standby. Returns the successor. */
async function isolateSuccessor(fixture: FailoverFixture): Promise<NodeId> {
  const { ctx, members } = fixture;
  const { name } = await expectSuccessor(fixture);
  const standby = name === 'n2' ? 'n3' : 'n2';
  ctx.cluster.links.cut(name, standby);
  ctx.note(`${standby} receives nothing from ${name} any more`);
  await sleep(members.leaseMs / 3);
  return name;
}

/** Leaves n1's successor on a timeline that no other server has seen. Returns the successor. */
async function pauseAfterPromotion(fixture: FailoverFixture): Promise<NodeId | undefined> {
  const { ctx } = fixture;
  const held = await pauseBeforePromotion(fixture);
  if (!held) return undefined;
  ctx.cluster.links.isolate(held.node);
  ctx.note(
    `the server of ${held.node} is cut off; its controller promotes it, and stands still again`,
  );
  await held.release();
  return held.node;
}

async function crashSuccessor(fixture: FailoverFixture, successor: NodeId): Promise<void> {
  await fixture.members.crash(successor);
  fixture.ctx.note(`the machine of ${successor} is gone`);
  reconnectOldPrimary(fixture);
  await expectPrimary(fixture, ['n1', 'n2', 'n3'], `after the death of ${successor}`);
  await bootWithTornBackup(fixture, successor);
}

/** n1 misses two elections, so its log is older than that of any voter in the second. */
async function rebootSuccessor(fixture: FailoverFixture): Promise<void> {
  const { name } = await expectSuccessor(fixture);
  await reboot(fixture, name);
  await expectPrimary(fixture, ['n2', 'n3'], `after the reboot of ${name}`);
  reconnectOldPrimary(fixture);
}

const secondFailure: ServerScenario = {
  id: 'C1',
  title: 'the second primary dies as well, and the first comes back with the longer log',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  hint: HINT,
  run: (ctx) =>
    runWithControllers(ctx, async (fixture) => {
      const { members } = fixture;
      members.isolate('n1');
      members.pauseController('n1');
      ctx.note('n1 is cut off, and its controller stands still; clients still reach it');
      // The log of n1 grows, although no standby confirms any of it.
      await ctx
        .node('n1')
        .sql(
          "SELECT pg_logical_emit_message(false, 'idle', repeat('x', 8000)) FROM generate_series(1, 200)",
        );
      if (ctx.seed % 3 === 2) await rebootSuccessor(fixture);
      else {
        const promoted = ctx.seed % 3 === 0 ? await pauseAfterPromotion(fixture) : undefined;
        await crashSuccessor(fixture, promoted ?? (await isolateSuccessor(fixture)));
      }
      await expectConverged(fixture, HINT);
    }),
};

export default [secondFailure];
