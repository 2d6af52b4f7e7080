/** Part C: the second primary fails before the first one has rejoined. */
import { type ServerScenario, sleep } from 'faultlab';
import { CLUSTER, expectConverged, expectPrimary, runWithControllers } from '../checks/failover.ts';
import { bootWithTornBackup } from '../checks/faults.ts';

const LOOK_AT = 'of two histories, which holds what was acknowledged last: the longer one?';

const secondFailure: ServerScenario = {
  id: 'C1',
  title: 'the second primary dies as well, and the first comes back with the longer log',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: LOOK_AT,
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
      const second = await expectPrimary(fixture, ['n2', 'n3'], 'after n1 was cut off');
      const third = second.name === 'n2' ? 'n3' : 'n2';
      ctx.cluster.links.cut(second.name, third);
      ctx.note(`${third} receives nothing from ${second.name} any more`);
      await sleep(members.leaseMs / 3);
      await members.crash(second.name);
      members.heal();
      members.resumeController('n1');
      ctx.note(`the machine of ${second.name} is gone; n1 is back`);
      await expectPrimary(fixture, ['n1', 'n2', 'n3'], `after the death of ${second.name}`);
      await bootWithTornBackup(fixture, second.name);
      await expectConverged(fixture, LOOK_AT);
    }),
};

export default [secondFailure];
