/** The shared setup of the scenarios that test `configure`. */
import {
  awaitCycles,
  CALL,
  expectHealthy,
  type PatroniDrill,
  replicasOf,
  synchronousNames,
} from './cluster.ts';
import { expectWrites, startClient } from './writes.ts';

const TIMERS = ['ttl', 'loop_wait', 'retry_timeout'];

/**
 * Calls `configure`, and waits until Patroni has applied it. The returned `replicas` list a
 * synchronous one first.
 */
export async function configureCluster(drill: PatroniDrill) {
  const { dcs, firstLeader } = drill.cluster;
  const workload = await startClient(drill, firstLeader);
  const before = await dcs.document('config');
  await drill.repair({ name: 'configure', ...CALL });
  const after = await dcs.document('config');
  for (const timer of TIMERS) {
    drill.expect(Number(after[timer]) === before[timer], {
      ruleId: 'timers-changed',
      rule: 'ttl, loop_wait and retry_timeout are unchanged (handout, The contract)',
      evidence: `${timer} was ${before[timer]}, and is now ${after[timer] ?? 'unset'}`,
      lookAt: 'how long would a failover take now, and can any timer outlast every outage?',
    });
  }
  const leader = await expectHealthy(drill);
  // One cycle loads the configuration, and the next one acts on it.
  await awaitCycles(drill, leader, 2);
  await expectWrites(drill, workload, {
    when: 'with all nodes up',
    lookAt: 'which replicas does a commit wait for?',
  });
  const replicas = replicasOf(drill, leader);
  if ((await synchronousNames(drill)).includes(replicas[1].name)) replicas.reverse();
  return { workload, leader, replicas };
}
