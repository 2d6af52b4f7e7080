/** Calls an async method of a node from a synchronous scenario, and waits for its result later. */
import type { NodeId } from '../node.ts';
import { seconds } from '../results/text.ts';
import type { ArgumentsOfMethod, Contract, MethodOf, ResultOfMethod } from '../trace/contract.ts';
import type { Cluster, RequestOutcome } from './interface.ts';

/** A call that {@link beginCall} has begun. */
export interface PendingCall<Result> {
  readonly isDone: boolean;
  /** Runs the cluster until the call has resolved. The run fails if it rejects or takes longer. */
  result(withinMs?: number): Result;
}

/** Begins a call, without letting time pass. */
export function beginCall<C extends Contract, M extends MethodOf<C>>(
  cluster: Cluster<C>,
  node: NodeId,
  method: M,
  ...args: ArgumentsOfMethod<C, M>
): PendingCall<Awaited<ResultOfMethod<C, M>>> {
  const startMs = cluster.nowMs;
  let outcome: RequestOutcome<Awaited<ResultOfMethod<C, M>>> | undefined;
  cluster.request(node, method, args, (requestOutcome) => {
    outcome = requestOutcome;
  });
  return {
    get isDone() {
      return outcome !== undefined;
    },
    result(withinMs = 10_000) {
      cluster.runUntil(() => outcome !== undefined, withinMs);
      if (outcome?.ok) return outcome.value;
      const statusText = outcome
        ? `rejected: ${outcome.error}${outcome.where}`
        : `still waits at ${seconds(cluster.nowMs)}`;
      return cluster.fail({
        kind: 'liveness',
        ruleId: 'call-resolves',
        rule: 'A call that the scenario waits for resolves in time',
        evidence: `${method} on ${node}, called at ${seconds(startMs)}, ${statusText}`,
      });
    },
  };
}
