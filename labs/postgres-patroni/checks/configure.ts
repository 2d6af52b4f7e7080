/** The shared setup of the scenarios that test `configure`. */

import { clauses } from './clauses.ts';
import {
  CALL_TIMEOUT,
  expectHealthy,
  type PatroniContext,
  replicasOf,
  syncReplicaNames,
  waitForHaCycles,
} from './cluster.ts';
import { expectWrites, startClient } from './writes.ts';

const TIMERS = ['ttl', 'loop_wait', 'retry_timeout'];

/**
 * Calls `configure`, and waits until Patroni has applied it. The returned `replicas` list a
 * synchronous one first.
 */
export async function configureCluster(ctx: PatroniContext) {
  const { dcs, firstLeader } = ctx.cluster;
  const workload = await startClient(ctx, firstLeader);
  const before = await dcs.document('config');
  await ctx.repair({ name: 'configure', ...CALL_TIMEOUT });
  const after = await dcs.document('config');
  for (const timer of TIMERS) {
    const evidence = `${timer} was ${before[timer]}, and is now ${after[timer] ?? 'unset'}`;
    ctx.check(Number(after[timer]) === before[timer], clauses.timersChanged, evidence);
  }
  const leader = await expectHealthy(ctx);
  // One cycle loads the configuration, and the next one acts on it.
  await waitForHaCycles(ctx, leader, 2);
  await expectWrites(ctx, workload, {
    when: 'with all nodes up',
    hint: 'which replicas does a commit wait for?',
  });
  const replicas = replicasOf(ctx, leader);
  if ((await syncReplicaNames(ctx)).includes(replicas[1].name)) replicas.reverse();
  return { workload, leader, replicas };
}
