/** Part C: a commit on two of three nodes. */
import { type Drill, type ServerScenario, sleep } from 'faultlab';
import { CLUSTER, destroyPrimary, expectFailover, expectFollowers } from '../checks/failover.ts';

async function setUp(drill: Drill) {
  const { primary } = drill.cluster;
  const workload = await drill.workload({ to: () => primary.name, clients: 3 });
  await drill.assume('some writes', async () => workload.acknowledged > 20);
  await drill.call('makeDurable');
  drill.note('makeDurable returned');
  const acknowledgedBefore = workload.acknowledged;
  await drill.eventually(async () => workload.acknowledged > acknowledgedBefore + 10, {
    ruleId: 'writes-stand',
    rule: 'With all nodes up, writes continue (handout, The contract)',
    evidence: () =>
      `only ${workload.acknowledged - acknowledgedBefore} writes have been acknowledged since makeDurable`,
    lookAt: 'is every name that a commit waits for the name of a standby?',
  });
  return workload;
}

const oneAway: ServerScenario = {
  id: 'C1',
  title: 'with any one standby away writes continue; with both away none is acknowledged',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'for how many standbys does a commit wait, and for which?',
  async run(drill) {
    const { standbys } = drill.cluster;
    const workload = await setUp(drill);
    const order = drill.seed % 2 === 1 ? [...standbys] : [...standbys].reverse();
    for (const standby of order) {
      await standby.crash();
      drill.note(`${standby.name} is down`);
      const acknowledgedBefore = workload.acknowledged;
      await drill.eventually(async () => workload.acknowledged > acknowledgedBefore + 10, {
        ruleId: 'writes-stand',
        rule: 'With one standby away writes continue (handout, The contract)',
        evidence: () =>
          `with ${standby.name} down, ${workload.acknowledged - acknowledgedBefore} writes were acknowledged`,
        lookAt: 'which standbys may stand in for each other?',
      });
      await standby.start();
      drill.note(`${standby.name} is back`);
      await drill.cluster.streaming(standbys.map(({ name }) => name));
    }
    for (const standby of standbys) await standby.crash();
    drill.note('both standbys are down');
    // Writes that were in flight when the second standby died may still be acknowledged.
    await sleep(300);
    const acknowledgedBefore = workload.acknowledged;
    await sleep(1500);
    const [now] = await drill.cluster.primary.sql(
      "SELECT current_setting('synchronous_commit') AS level, current_setting('synchronous_standby_names') AS names",
    );
    drill.expect(workload.acknowledged === acknowledgedBefore, {
      ruleId: 'one-node-commit',
      rule: 'A commit is on two nodes before it is acknowledged (handout, The contract)',
      evidence: `${workload.acknowledged - acknowledgedBefore} writes were acknowledged while n1 was alone, with synchronous_commit = ${now?.level} and synchronous_standby_names = '${now?.names}'`,
      lookAt: 'for whom did these commits wait?',
    });
    for (const standby of standbys) await standby.start();
  },
};

const nothingLost: ServerScenario = {
  id: 'C2',
  title: 'the primary dies in the middle of writes, and nothing that was acknowledged is lost',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'which standby had the last commit?',
  async run(drill) {
    const { primary, standbys, links } = drill.cluster;
    const workload = await setUp(drill);
    const slow = standbys[drill.seed % 2];
    if (slow === undefined) throw new Error('two standbys are needed');
    links.cut(primary.name, slow.name);
    drill.note(`the link to ${slow.name} is cut`);
    const acknowledgedBefore = workload.acknowledged;
    await drill.eventually(async () => workload.acknowledged > acknowledgedBefore + 30, {
      ruleId: 'writes-stand',
      rule: 'With one standby away writes continue (handout, The contract)',
      evidence: () =>
        `with ${slow.name} cut off, ${workload.acknowledged - acknowledgedBefore} writes were acknowledged`,
      lookAt: 'which standbys may stand in for each other?',
    });
    await destroyPrimary(drill, workload);
    await workload.stop();
    const chosen = await expectFailover(drill, await drill.call('failover'), standbys);
    await drill.expectNoLostWrites(workload, chosen.name, 'which standby had the last commit?');
    await expectFollowers(
      drill,
      chosen,
      standbys.filter((node) => node !== chosen),
    );
    const unknown = workload.with('unknown').length;
    drill.reportMetric(
      `${workload.acknowledged} acknowledged writes kept, ${unknown} of unknown outcome`,
    );
  },
};

export default [oneAway, nothingLost];
