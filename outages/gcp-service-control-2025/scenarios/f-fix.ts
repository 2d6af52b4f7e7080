/**
 * Part F: invalid data must not crash a task, and the region must survive a crash of all tasks
 * anyway. The crash is then varied in one dimension at a time.
 */
import type { Cluster } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { DEFAULT_REGION } from '../checks/envelope.ts';
import { PROBED_WITHIN_MS, writePolicy } from '../checks/episodes.ts';
import { monitoredRegion } from '../checks/quota-decisions.ts';
import { crashOneTask, expectRecovery, RECOVERY_MS } from '../checks/recovery.ts';
import { BLANK_ROW } from '../checks/region.ts';
import type { ServiceControlContract } from '../checks/types.ts';

const WARM_UP_MS = 60_000;

type RegionCluster = Cluster<ServiceControlContract>;

/** All tasks crash at once, and most are back in time. */
export function recoversFromCrash({ settings, withinMs } = DEFAULT_REGION) {
  return (cluster: RegionCluster): void => {
    const region = monitoredRegion(cluster, settings);
    cluster.run(WARM_UP_MS);
    region.restart(region.tasks);
    expectRecovery(cluster, withinMs);
  };
}

/** The tasks that are the first to start are lost for good. */
export function losesStartingTasks(cluster: RegionCluster): void {
  const region = monitoredRegion(cluster);
  cluster.run(WARM_UP_MS);
  region.restart(region.tasks);
  cluster.run(20_000);
  region.crashTasksInPhase('start');
  expectRecovery(cluster, RECOVERY_MS.afterSecondFault);
}

/** A policy is blank for a while; then another is changed correctly. */
export function blankPolicy(cluster: RegionCluster): void {
  const region = monitoredRegion(cluster);
  cluster.run(WARM_UP_MS);
  region.injectFault({ do: 'blank-policy', atMs: cluster.nowMs, forMs: 120_000 });
  cluster.run(60_000);
  // Tasks that restart now have never seen a valid version of the policy.
  region.restart(region.tasks.slice(0, 10));
  const restartedAtMs = cluster.nowMs;
  expectRecovery(cluster, RECOVERY_MS.tenTasks);
  cluster.run(Math.max(0, restartedAtMs + 90_000 - cluster.nowMs));
  writePolicy(cluster, { row: 3, quota: 5 });
  region.restart(region.tasks);
  expectRecovery(cluster, RECOVERY_MS.allTasks);
}

/**
 * Tasks start while a policy is blank; afterwards that very policy gets quotas at both ends of the
 * range.
 */
export function blankIsCorrected(cluster: RegionCluster): void {
  const region = monitoredRegion(cluster);
  region.injectFault({ do: 'blank-policy', atMs: 0, forMs: 80_000 });
  cluster.run(15_000);
  region.restart(region.tasks.slice(0, 20));
  cluster.run(90_000);
  writePolicy(cluster, { row: BLANK_ROW, quota: 5000 });
  writePolicy(cluster, { row: BLANK_ROW, quota: 0 });
}

/**
 * Admission requests go unanswered. Then, in a second crash, tasks are lost while they wait for
 * their turn.
 */
export function recoversTwice(cluster: RegionCluster): void {
  const region = monitoredRegion(cluster);
  region.injectFault({ do: 'stop-datastore', atMs: 0, forMs: 20_000 });
  region.restart(region.tasks);
  cluster.run(20_000);
  expectRecovery(cluster, RECOVERY_MS.afterSecondFault);
  cluster.run(90_000);
  region.restart(region.tasks);
  cluster.run(10_000);
  region.crashTasksInPhase('wait');
  expectRecovery(cluster, RECOVERY_MS.afterSecondFault);
}

/** A task forgets its failures after a minute of service, so only the quick crashes add up. */
const SINGLE_CRASH_CASES = [
  { times: 3, afterMs: 90_000 },
  { times: 12, afterMs: 10_000 },
  { times: 12, afterMs: 500 },
];

/** A task that crashes alone is back soon. Then all tasks crash. */
export function singleCrash(cluster: RegionCluster): void {
  const region = monitoredRegion(cluster);
  const [task = ''] = region.tasks;
  const { times, afterMs } = pickBySeed(cluster, SINGLE_CRASH_CASES);
  for (let i = 0; i < times; i++) {
    cluster.run(afterMs);
    crashOneTask(cluster, task);
  }
  region.restart(region.tasks);
  expectRecovery(cluster, RECOVERY_MS.allTasks);
  cluster.runCase('the last tasks to return crash alone', () => crashStragglers(cluster));
}

/** The last tasks to return have backed off the most. Once all serve, each crashes alone. */
function crashStragglers(cluster: RegionCluster): void {
  const region = monitoredRegion(cluster);
  const stragglers = region.tasks.filter((task) => !region.isServing(task));
  if (!cluster.runUntil(() => region.servingShare === 1, RECOVERY_MS.tenTasks)) return;
  cluster.run(PROBED_WITHIN_MS);
  for (const task of stragglers) crashOneTask(cluster, task);
}
