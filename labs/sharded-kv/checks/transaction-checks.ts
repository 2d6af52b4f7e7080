/** The final checks of scenarios with transactions. */

import type { Cluster } from 'faultlab';
import { clauses } from './clauses.ts';
import { formatHlc } from './format.ts';
import { findingSubject } from './suspects.ts';
import { timestampWorkload } from './timestamp-workload.ts';
import { expectTransactionTimestamps } from './transaction-timestamps.ts';
import { transactionWorkload } from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';
import { keysInFourShards, shardWorkload } from './workload.ts';

/** Checks that every snapshot shows all writes of a transaction or none. */
function expectAtomicSnapshots(cluster: Cluster<ShardedKvContract>): void {
  const { completed } = transactionWorkload(cluster);
  for (const read of timestampWorkload(cluster).reads)
    for (const transaction of completed) {
      const appends = transaction.steps.flatMap((step) => {
        const i = read.keys.indexOf(step.key);
        if (step.kind === 'get' || i < 0) return [];
        return [{ step, isVisible: `.${read.values[i]}`.includes(`.${step.value}`) }];
      });
      const [visible, invisible] = [true, false].map((isVisible) =>
        appends.find((append) => append.isVisible === isVisible),
      );
      if (visible === undefined || invisible === undefined) continue;
      cluster.violate(
        clauses.halfATransaction,
        `${read.client} read ${read.keys.join(', ')} at ${formatHlc(cluster, read.at)} and saw that ${transaction.client} had appended "${visible.step.kind === 'append' && visible.step.value}" to ${visible.step.key}, and not yet "${invisible.step.kind === 'append' && invisible.step.value}" to ${invisible.step.key}`,
        { about: findingSubject([visible.step.key, invisible.step.key], transaction, read) },
      );
    }
}

/** Ends every scenario with transactions: checks them before and after a power failure. */
export function runTransactionChecks(
  cluster: Cluster<ShardedKvContract>,
  keys: readonly string[] = keysInFourShards(cluster),
): void {
  const txns = transactionWorkload(cluster);
  txns.settle();
  timestampWorkload(cluster).settle();
  shardWorkload(cluster).settle();
  shardWorkload(cluster).expectConverged();
  const { reader } = shardWorkload(cluster);
  txns.runFinalChecks(reader, keys);
  expectAtomicSnapshots(cluster);
  expectTransactionTimestamps(cluster);
  timestampWorkload(cluster).expectRepeatable();
  shardWorkload(cluster).expectQuorumAndFailOver(reader);
  txns.expectAllVisible(reader, keys);
}
