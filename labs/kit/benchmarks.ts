/** For benchmarks: an operation that does not end must give no figure. */
import { type Cluster, seconds } from 'faultlab';

export const abandonBenchmark = (cluster: Cluster, evidence: string): never =>
  cluster.fail({
    kind: 'liveness',
    ruleId: 'benchmark',
    rule: 'Each operation of the benchmark ends',
    evidence,
  });

/** Runs until `isDone` holds. Ends the benchmark if that takes longer than `withinMs`. */
export function awaitOperation(cluster: Cluster, isDone: () => boolean, withinMs: number): void {
  if (!cluster.runUntil(isDone, withinMs))
    abandonBenchmark(cluster, `an operation had not ended after ${seconds(withinMs)}`);
}
