/**
 * Helpers that abort a benchmark when an operation does not complete, so that it reports no result.
 */
import { type Cluster, type Rule, seconds } from 'faultlab';

const ENDS: Rule = {
  id: 'benchmark',
  kind: 'liveness',
  text: 'Each operation of the benchmark ends.',
};

/** Ends the benchmark without a result. */
export const abortBenchmark = (cluster: Cluster, evidence: string): never =>
  cluster.violate(ENDS, evidence);

/** Runs until `isDone` holds. Ends the benchmark if that takes longer than `withinMs`. */
export function awaitOperation(cluster: Cluster, isDone: () => boolean, withinMs: number): void {
  if (!cluster.runUntil(isDone, withinMs))
    abortBenchmark(cluster, `an operation had not ended after ${seconds(withinMs)}`);
}
