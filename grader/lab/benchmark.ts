/**
 * A benchmark measures what a correct solution costs, in one simulated run: operations one after
 * another without faults, and then one more after a fault. It earns no points. The metrics are
 * counts and virtual times, so they are the same on every machine.
 */

import type { Cluster } from '../cluster/interface.ts';
import type { NodeCounts } from '../sim/names.ts';
import type { AnyContract, Contract } from '../trace/contract.ts';

/** How a lab measures what a correct solution costs. */
export interface Benchmark<C extends Contract = AnyContract> {
  readonly nodes: NodeCounts;
  /** The name of one operation: `put`. */
  readonly operation: string;
  /** The number of operations to measure. @default 40 */
  readonly operations?: number;
  /** Runs until the cluster is ready, for example until it has a leader. This is not measured. */
  setUp?(cluster: Cluster<C>): void;
  /** Runs the operation with this index to completion, retrying as a client would. */
  operate(cluster: Cluster<C>, index: number): void;
  /** The fault to inject. `text` completes "Recovery after …": `the leader crashes`. */
  readonly fault?: { readonly text: string; inject(cluster: Cluster<C>): void };
  /** The reference's metrics, stored since students may not have it. A test keeps them current. */
  readonly reference: BenchmarkMetrics;
}

export interface BenchmarkMetrics {
  /** The number of requests and replies per operation, summed over all nodes. */
  readonly messages: number;
  /** The number of fsyncs per operation, summed over all nodes. */
  readonly fsyncs: number;
  /** The median duration of an operation. */
  readonly latencyMs: number;
  /** The time from the fault until the next operation has ended. */
  readonly recoveryMs?: number;
}
