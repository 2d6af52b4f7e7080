/** Checks the results of a lab's clients. */
import type { Cluster } from 'faultlab';
import { storeRules } from './store-rules.ts';

/** Checks the result of a client that runs alone, which needs no linearizability search. */
export function expectSequentialResult(
  cluster: Cluster,
  operationText: string,
  results: { readonly actual: unknown; readonly expected: unknown },
  hint: string,
): void {
  const [actual, expected] = [results.actual, results.expected].map((result) =>
    JSON.stringify(result),
  );
  const evidence = `${operationText} gave ${actual}, not ${expected}`;
  cluster.check(actual === expected, storeRules.oneClient, evidence, { hint });
}
