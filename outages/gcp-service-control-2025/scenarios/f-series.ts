/** Part F: policies and crashes in series, which find what a repair handles only once. */
import type { Cluster } from 'faultlab';
import { caseOf } from '../../../labs/kit/cases.ts';
import { ALL_TASKS, SLOW, USUAL } from '../checks/envelope.ts';
import { type Crash, crash, type Disturbance, write } from '../checks/episodes.ts';
import { watchedRegion } from '../checks/judgements.ts';
import { PROBES, QUOTA } from '../checks/policies.ts';
import type { ServiceControlContract } from '../checks/types.ts';

/**
 * Quotas at and next to the usage of the probes; blanks in the first row, in the last, and after a
 * row that lets nobody pass; changes during a blank; and a start of all tasks in the midst of it.
 */
export function manyPolicies(cluster: Cluster<ServiceControlContract>): void {
  write(cluster, { row: 3, quota: PROBES.within });
  write(cluster, { row: 6, quota: 0 });
  write(cluster, { row: 7, quota: 'blank' });
  write(cluster, { row: 3, quota: PROBES.within + 1 });
  write(cluster, { row: 0, quota: 'blank' });
  write(cluster, { row: 19, quota: 'blank' });
  crash(cluster, { tasks: ALL_TASKS, withinMs: USUAL.withinMs });
  write(cluster, { row: 0, quota: PROBES.beyond });
  write(cluster, { row: 6, quota: 1_000_000 });
  write(cluster, { row: 6, quota: 'blank' });
  write(cluster, { row: 7, quota: QUOTA });
  write(cluster, { row: 7, quota: 'blank' });
  write(cluster, { row: 7, quota: 0 });
}

const ofAll = (what: Disturbance, afterMs: number) => ({
  tasks: ALL_TASKS,
  disturbance: { what, afterMs },
});
const ALL = { tasks: ALL_TASKS };
const ALONE = { tasks: 1 };

export const CRASH_SERIES: readonly (typeof USUAL & {
  readonly crashes: readonly Omit<Crash, 'withinMs'>[];
})[] = [
  {
    ...USUAL,
    crashes: [
      ofAll('tasks are lost while they start', 3000),
      ofAll('tasks are lost while they start', 20_000),
      ALONE,
      ALL,
    ],
  },
  { ...USUAL, crashes: [ofAll('or for 300 s', 20_000), ALONE, { tasks: 10 }] },
  {
    ...USUAL,
    crashes: [
      ofAll('those that are back or starting crash again', 60_000),
      ofAll('the datastore is silent for 20 s', 3000),
      ALL,
    ],
  },
  { ...SLOW, crashes: [ALL, ALONE, ALL] },
];

/** Consecutive seeds take the series in turn. */
export function manyCrashes(cluster: Cluster<ServiceControlContract>): void {
  const { settings, withinMs, crashes } = caseOf(cluster, CRASH_SERIES);
  watchedRegion(cluster, settings);
  for (const each of crashes) crash(cluster, { ...each, withinMs });
}
