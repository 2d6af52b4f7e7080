/** Part F: series of policy writes and crashes, to catch repairs that work only once. */
import type { Cluster } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { ALL_TASKS, DEFAULT_REGION, SLOW_REGION } from '../checks/envelope.ts';
import {
  type CrashEpisode,
  correctPolicy,
  crashTasks,
  PROBED_WITHIN_MS,
  type RecoveryFault,
  writePolicy,
} from '../checks/episodes.ts';
import { PROBES, QUOTA } from '../checks/policies.ts';
import { monitoredRegion } from '../checks/quota-decisions.ts';
import type { ServiceControlContract } from '../checks/types.ts';

/**
 * Covers quotas at and next to the probes' usage; blanks in the first row, the last row and the row
 * after a quota of 0; writes while another row is blank; and a restart of all tasks midway.
 */
function blanksAndLimits(cluster: Cluster<ServiceControlContract>): void {
  writePolicy(cluster, { row: 3, quota: PROBES.within });
  writePolicy(cluster, { row: 6, quota: 0 });
  writePolicy(cluster, { row: 7, quota: 'blank' });
  writePolicy(cluster, { row: 3, quota: PROBES.within + 1 });
  writePolicy(cluster, { row: 0, quota: 'blank' });
  writePolicy(cluster, { row: 19, quota: 'blank' });
  crashTasks(cluster, { tasks: ALL_TASKS, withinMs: DEFAULT_REGION.withinMs });
  writePolicy(cluster, { row: 0, quota: PROBES.beyond });
  writePolicy(cluster, { row: 6, quota: 1_000_000 });
  writePolicy(cluster, { row: 6, quota: 'blank' });
  // This task cannot know how high the quota was, so a guess locks a large customer out.
  crashTasks(cluster, { tasks: 1, withinMs: DEFAULT_REGION.withinMs });
  writePolicy(cluster, { row: 7, quota: QUOTA });
  writePolicy(cluster, { row: 7, quota: 'blank' });
  writePolicy(cluster, { row: 7, quota: 0 });
}

/**
 * Corrections within seconds, returns to an earlier quota, and a row that is blank again and again.
 */
function quickCorrections(cluster: Cluster<ServiceControlContract>): void {
  correctPolicy(cluster, { row: 19, quota: 0, to: QUOTA, afterMs: 3000 });
  correctPolicy(cluster, { row: 19, quota: 5000, to: 0, afterMs: 3000 });
  for (const finalQuota of [0, 5000, 5000, PROBES.within, QUOTA, 0])
    correctPolicy(cluster, { row: 19, quota: 'blank', to: finalQuota, afterMs: PROBED_WITHIN_MS });
  // A write to another row does not supersede this one: tasks must apply both.
  monitoredRegion(cluster).setQuota(6, 0);
  cluster.run(3000);
  writePolicy(cluster, { row: 19, quota: QUOTA });
}

/** Most policies are blank at once, in the end all of them, and tasks start meanwhile. */
function mostPoliciesBlank(cluster: Cluster<ServiceControlContract>): void {
  const region = monitoredRegion(cluster);
  const setBlank = (row: number) => {
    region.setBlank(row);
    cluster.run(PROBED_WITHIN_MS);
  };
  for (let row = 0; row < 15; row++) setBlank(row);
  crashTasks(cluster, { tasks: 10, withinMs: DEFAULT_REGION.withinMs });
  writePolicy(cluster, { row: 14, quota: 0 });
  writePolicy(cluster, { row: 19, quota: 5000 });
  writePolicy(cluster, { row: 17, quota: 0 });
  for (const row of [14, 17, 15, 16, 18, 19]) setBlank(row);
  crashTasks(cluster, { tasks: 1, withinMs: DEFAULT_REGION.withinMs });
}

export const POLICY_SERIES = [blanksAndLimits, quickCorrections, mostPoliciesBlank];

export function runPolicySeries(cluster: Cluster<ServiceControlContract>): void {
  pickBySeed(cluster, POLICY_SERIES)(cluster);
}

const crashAllThen = (fault: RecoveryFault, afterMs: number) => ({
  tasks: ALL_TASKS,
  recoveryFault: { what: fault, afterMs },
});
const EVERY_TASK = { tasks: ALL_TASKS };
const ONE_TASK = { tasks: 1 };

export const CRASH_SERIES: readonly (typeof DEFAULT_REGION & {
  readonly crashes: readonly Omit<CrashEpisode, 'withinMs'>[];
})[] = [
  {
    ...DEFAULT_REGION,
    crashes: [
      crashAllThen('tasks are lost while they start', 3000),
      crashAllThen('tasks are lost while they start', 20_000),
      ONE_TASK,
      EVERY_TASK,
    ],
  },
  { ...DEFAULT_REGION, crashes: [crashAllThen('or for 300 s', 20_000), ONE_TASK, { tasks: 10 }] },
  {
    ...DEFAULT_REGION,
    crashes: [
      crashAllThen('those that are back or starting crash again', 60_000),
      crashAllThen('the datastore is silent for 20 s', 3000),
      EVERY_TASK,
    ],
  },
  { ...SLOW_REGION, crashes: [EVERY_TASK, ONE_TASK, EVERY_TASK] },
  {
    ...DEFAULT_REGION,
    crashes: [
      crashAllThen('or for 300 s', 0),
      crashAllThen('or while they wait', 60_000),
      ONE_TASK,
    ],
  },
  {
    ...DEFAULT_REGION,
    crashes: [
      crashAllThen('those that are back or starting crash again', 3000),
      crashAllThen('or for 300 s', 60_000),
      { tasks: 40 },
    ],
  },
  // Stale queue entries from crashed tasks accumulate.
  {
    ...DEFAULT_REGION,
    crashes: Array.from({ length: 3 }, () => crashAllThen('or while they wait', 20_000)),
  },
  // The slots of lost tasks must expire even while another slot keeps changing hands.
  {
    ...DEFAULT_REGION,
    crashes: [3000, 20_000].map((afterMs) => crashAllThen('or all but one of these', afterMs)),
  },
  // A task that asks again while it holds a slot must not leak one.
  {
    ...DEFAULT_REGION,
    crashes: [
      ...[5, 3, 2, 1].map((tasks) => ({
        ...crashAllThen('or only those that start', 2000),
        tasks,
      })),
      EVERY_TASK,
    ],
  },
];

/** Seeds cycle through the series. */
export function runCrashSeries(cluster: Cluster<ServiceControlContract>): void {
  const { settings, withinMs, crashes } = pickBySeed(cluster, CRASH_SERIES);
  monitoredRegion(cluster, settings);
  for (const episode of crashes) crashTasks(cluster, { ...episode, withinMs });
}
