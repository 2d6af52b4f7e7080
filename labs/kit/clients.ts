/** Helpers for driving the clients of a lab and checking their results. */
import type { Cluster, NodeId, RequestOutcome } from 'faultlab';
import { storeRules } from './store-rules.ts';

/**
 * The value that an operation resolved to. Fails the run if it was rejected. `operationText`
 * names the operation, as in `c2: get domi`.
 */
export function expectResolved(
  cluster: Cluster,
  outcome: RequestOutcome,
  operationText: string,
): unknown {
  if (outcome.ok) return outcome.value;
  return cluster.violate(
    storeRules.rejected,
    `${operationText} was rejected with ${outcome.error}${outcome.where}`,
    {
      hint: outcome.error.startsWith('RpcError')
        ? 'who catches the RpcError of a call that timed out?'
        : 'what throws there, and which promise does it reject?',
    },
  );
}

/**
 * Runs each client in a closed loop for `ms`, starting at a random time within `startWithinMs`.
 * `invoke` starts one operation and calls `next` when the following one is due. This function
 * only schedules; it does not advance virtual time.
 */
export function runClosedLoop(
  cluster: Cluster,
  clients: readonly NodeId[],
  { ms, startWithinMs = 20 }: { readonly ms: number; readonly startWithinMs?: number },
  invoke: (client: NodeId, next: () => void) => void,
): void {
  const endMs = cluster.nowMs + ms;
  for (const client of clients) {
    const next = () => {
      if (cluster.nowMs < endMs) invoke(client, next);
    };
    cluster.after(cluster.rng.int(0, startWithinMs), next);
  }
}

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

/**
 * Starts one operation and waits for its result, while other clients keep running. Returns
 * undefined after `withinMs`.
 */
export function awaitResult<Result>(
  cluster: Cluster,
  withinMs: number,
  start: (onResult: (result: Result) => void) => void,
): Result | undefined {
  const results: Result[] = [];
  // The checker treats an operation that begins at the instant another ends as concurrent.
  cluster.run(1);
  start((result) => results.push(result));
  cluster.runUntil(() => results.length > 0, withinMs);
  return results[0];
}
