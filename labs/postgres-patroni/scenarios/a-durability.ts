/** Part A: synchronous mode, and strict mode. */
import type { ServerScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  assume,
  disconnect,
  type Member,
  nodeOfSeed,
  type PatroniContext,
  syncReplicaNames,
  waitForHaCycles,
} from '../checks/cluster.ts';
import { configureCluster } from '../checks/configure.ts';
import { prepareNextDay } from '../checks/next-day.ts';
import { withHealthyEtcd } from '../checks/stalls.ts';
import { acknowledgesCommits, expectWrites } from '../checks/writes.ts';

/**
 * In synchronous mode, Patroni cannot fail over until it has recorded the new synchronous replica.
 */
function waitForSyncReplica(ctx: PatroniContext, replica: Member): Promise<void> {
  return assume(ctx, `${replica.name} to be the synchronous replica`, async () => {
    const isSynchronousMode = Boolean((await ctx.cluster.dcs.document('sync')).leader);
    return !isSynchronousMode || (await syncReplicaNames(ctx)).join() === replica.name;
  });
}

const failover: ServerScenario<'patroni'> = {
  id: 'A1',
  title: 'a failover loses no acknowledged commit',
  points: 20,
  nodes: 3,
  cluster: (seed) => ({ leader: nodeOfSeed(seed) }),
  byHand: true,
  hint: 'which replica is sure to have every commit, and how does Patroni know it?',
  async run(ctx) {
    const { links, dcs } = ctx.cluster;
    const nextDay = await prepareNextDay(ctx, { isSynchronous: true });
    const { workload, leader, replicas } = await configureCluster(ctx);
    if (ctx.seed % 2 === 0) replicas.reverse();
    const [behind, ahead] = replicas;
    disconnect(ctx, leader, behind);
    await expectWrites(ctx, workload, {
      when: `with ${behind.name} cut off`,
      hint: 'who chooses another replica when the one that commits wait for is gone?',
    });
    await waitForSyncReplica(ctx, ahead);

    links.cut(leader.name, ahead.name);
    ctx.note(`the link to ${ahead.name} is cut, too`);
    await acknowledgesCommits(ctx, workload, leader);
    // The leader publishes its position, by which the replicas measure their lag.
    await waitForHaCycles(ctx, leader, 1);
    await leader.crash();
    links.heal();

    // The replica that lags gets the first chance to take the lock.
    await ahead.freezePatroni();
    await dcs.expireLease(leader.name);
    ctx.note(`${leader.name} crashes, and its lock expires while ${ahead.name} stalls`);
    await waitForHaCycles(ctx, behind, 1);
    await ahead.thawPatroni();
    await expectWrites(ctx, workload, {
      when: `since ${leader.name} has died`,
      hint: 'what reason do the replicas log for not taking the lock?',
    });
    await workload.stop();
    const successor = workload.with('ok').at(-1)?.node as string;
    ctx.note(`${successor} is the new primary`);
    await ctx.expectNoLostWrites(
      workload,
      successor,
      `did these commits wait for a replica, and what allowed ${successor} to be promoted without them?`,
    );
    await nextDay.expectLasting(ctx.cluster.member(successor), []);
  },
};

const noReplicas: ServerScenario<'patroni'> = {
  id: 'A2',
  title: 'with no replica left, no commit is acknowledged',
  points: 15,
  nodes: 3,
  cluster: (seed) => ({ leader: nodeOfSeed(seed) }),
  byHand: true,
  hint: 'what does Patroni do to synchronous_standby_names when the last replica is gone?',
  async run(ctx) {
    const nextDay = await prepareNextDay(ctx, { isSynchronous: true });
    const { workload, leader, replicas } = await configureCluster(ctx);
    if (ctx.seed % 2 === 0) replicas.reverse();
    const [dead, partitioned] = replicas;
    await dead.crash();
    ctx.note(`${dead.name} crashes`);
    disconnect(ctx, leader, partitioned);
    await assume(
      ctx,
      `${leader.name} to have no replica`,
      async () => (await leader.sql('SELECT FROM pg_stat_replication')).length === 0,
    );
    await waitForHaCycles(ctx, leader, 2);
    const [settings] = await leader.sql(
      "SELECT current_setting('synchronous_standby_names') AS names, current_setting('synchronous_commit') AS level",
    );
    ctx.check(
      !(await acknowledgesCommits(ctx, workload, leader)),
      clauses.oneNodeCommit,
      `${leader.name} acknowledges commits alone, with synchronous_standby_names = '${settings?.names}' and synchronous_commit = ${settings?.level}`,
    );
    ctx.cluster.links.heal();
    ctx.note(`the link to ${partitioned.name} heals`);
    await expectWrites(ctx, workload, {
      when: `although ${partitioned.name} is back`,
      hint: 'how many replicas does a commit wait for, and which?',
    });
    await nextDay.expectLasting(leader, [partitioned]);
  },
};

export default [failover, noReplicas].map(withHealthyEtcd);
