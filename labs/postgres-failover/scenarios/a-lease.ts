/** Part A: the primary holds a lease. When it dies, the standby with all the data takes over. */
import { lsnToBytes, type PgServer, type ServerScenario, sleep } from 'faultlab';
import {
  CLUSTER,
  expectConverged,
  expectPrimary,
  expectRejoined,
  type FailoverContext,
  runWithControllers,
} from '../checks/failover.ts';

const stablePrimary: ServerScenario = {
  id: 'A1',
  title: 'as long as the primary works no other server takes over, whatever the others do',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'who renews the lease, and how does everybody else know?',
  run: (drill) =>
    runWithControllers(drill, async (context) => {
      const { members, workload } = context;
      const crashed = drill.seed % 2 === 1 ? 'n2' : 'n3';
      await members.crash(crashed);
      drill.note(`the machine of ${crashed} is gone`);
      await expectPrimary(context, ['n1'], `with ${crashed} gone`);
      await sleep(2 * members.leaseMs);
      await members.boot(crashed);
      drill.note(`the machine of ${crashed} is back`);
      await expectRejoined(context);
      const acks = workload.with('ok');
      // A new timeline on n1 means that it was deposed, and then elected again.
      const takeover = acks.find(
        ({ node, timeline }) => node !== 'n1' || timeline !== acks[0]?.timeline,
      );
      drill.expect(takeover === undefined, {
        ruleId: 'needless-takeover',
        rule: 'While the primary works it stays the primary (handout, The contract)',
        evidence: `${takeover?.node} was promoted to timeline ${takeover?.timeline} and acknowledged number ${takeover?.id}, though n1 was well throughout`,
        lookAt: 'from what moment does a controller that has just started count the lease?',
      });
      await expectConverged(context, 'what did each commit wait for?');
    }),
};

async function receivedLsn(standby: PgServer): Promise<bigint> {
  const [row] = await standby.sql<{ lsn: string | null }>(
    'SELECT pg_last_wal_receive_lsn() AS lsn',
  );
  return lsnToBytes(row?.lsn ?? '0/0');
}

/** One standby falls behind, while the other one lets commits go on. */
async function leaveBehind(
  { drill, workload }: FailoverContext,
  lagging: PgServer,
  upToDate: PgServer,
) {
  const { links } = drill.cluster;
  links.cut('n1', lagging.name);
  drill.note(`${lagging.name} receives nothing from n1 any more`);
  const acknowledgedBefore = workload.acknowledged;
  await drill.assume(`${lagging.name} to lack writes`, async () => {
    return (
      workload.acknowledged > acknowledgedBefore + 20 &&
      (await receivedLsn(upToDate)) > (await receivedLsn(lagging)) + 2000n
    );
  });
}

/** The primary is back before its lease has run out, with a controller that remembers nothing. */
async function rebootPrimary(context: FailoverContext): Promise<void> {
  const { drill, members } = context;
  const all = ['n1', 'n2', 'n3'];
  await expectRejoined(context);
  const { name } = await expectPrimary(context, all, 'with all machines back');
  await members.crash(name);
  await members.boot(name);
  drill.note(`the machine of ${name} has lost its power, and is back at once`);
  await expectPrimary(context, all, `after the reboot of ${name}`);
}

const primaryDies: ServerScenario = {
  id: 'A2',
  title: 'the machine of the primary dies: the standby with all the data takes over',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'which of the two standbys had the last commit?',
  run: (drill) =>
    runWithControllers(drill, async (context) => {
      const { members } = context;
      const [n2, n3] = drill.cluster.standbys as [PgServer, PgServer];
      const [upToDate, lagging] = drill.seed % 2 === 1 ? [n3, n2] : [n2, n3];
      await leaveBehind(context, lagging, upToDate);
      members.pauseController(upToDate.name);
      await members.crash('n1');
      drill.note(`the machine of n1 is gone, and the controller of ${upToDate.name} is slow`);
      await sleep(1.6 * members.leaseMs);
      members.resumeController(upToDate.name);
      await expectPrimary(context, ['n2', 'n3'], 'after the death of n1');
      drill.cluster.links.heal();
      await members.boot('n1');
      drill.note('the machine of n1 is back');
      if (drill.seed % 2 === 0) await rebootPrimary(context);
      await expectConverged(context, 'which of the two standbys had the last commit?');
    }),
};

export default [stablePrimary, primaryDies];
