/**
 * Faults with a duration. Once a scenario has ended all faults, their scheduled repairs are
 * cancelled: a late repair could undo what the scenario has done since, and fail a correct program.
 */
import type { Cluster } from './interface.ts';

const faultStateOf = (cluster: Cluster) =>
  cluster.state('faults that end', () => ({ haveEnded: false }));

/** Calls `end` after `forMs` of virtual time, unless {@link endFaults} has been called by then. */
export function endAfter(cluster: Cluster, forMs: number, end: () => void): void {
  const faults = faultStateOf(cluster);
  cluster.after(forMs, () => {
    if (!faults.haveEnded) end();
  });
}

/** Cancels every pending and future {@link endAfter}. The caller must repair all faults itself. */
export function endFaults(cluster: Cluster): void {
  faultStateOf(cluster).haveEnded = true;
}
