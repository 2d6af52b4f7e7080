/** Checks that the timestamp guarantees of part E hold for the versions that transactions write. */

import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Timestamp } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatHlc } from './format.ts';
import { findingSubject } from './suspects.ts';
import { timestampWorkload } from './timestamp-workload.ts';
import {
  type CompletedTransaction,
  parseList,
  transactionWorkload,
} from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';

interface Append {
  readonly transaction: CompletedTransaction;
  readonly key: string;
  readonly value: string;
}

export function expectTransactionTimestamps(cluster: Cluster<ShardedKvContract>): void {
  const appends = transactionWorkload(cluster).completed.flatMap((transaction) =>
    transaction.steps.flatMap((step) => (step.kind === 'append' ? { transaction, ...step } : [])),
  );
  expectSnapshotsAgree(cluster, appends);
  expectVersionOrder(cluster, appends);
  expectSessionOrder(cluster);
}

/** Checks that a snapshot shows the appends up to its time, and those acknowledged before it. */
function expectSnapshotsAgree(cluster: Cluster<ShardedKvContract>, appends: readonly Append[]) {
  for (const read of timestampWorkload(cluster).reads)
    for (const { transaction, key, value } of appends) {
      const readValue = read.values[read.keys.indexOf(key)];
      if (readValue === undefined) continue;
      const { client, at, returnAt } = transaction;
      const isVisible = parseList(readValue).includes(Number.parseInt(value, 10));
      const isStale = !isVisible && read.mustBeCurrent && returnAt < read.callAt;
      const isInconsistent = at !== undefined && isVisible !== at <= read.at;
      if (!isStale && !isInconsistent) continue;
      const time = at === undefined ? '' : `, with the time ${formatHlc(cluster, at)}`;
      cluster.violate(
        isInconsistent ? clauses.snapshotInconsistent : clauses.snapshotStale,
        `${read.client} read ${key} at ${formatHlc(cluster, read.at)} (asked ${formatSeconds(read.callAt)}), and it ${isVisible ? 'had' : 'lacked'} "${value}"; ${client} was told at ${formatSeconds(returnAt)} that it had appended that${time}`,
        { about: findingSubject([key], transaction, read) },
      );
    }
}

/** Checks that the appends in the last value read of each key have increasing times. */
function expectVersionOrder(cluster: Cluster<ShardedKvContract>, appends: readonly Append[]) {
  const { steps = [], values = [] } = transactionWorkload(cluster).completed.at(-1) ?? {};
  const appendByValue = new Map(
    appends.map((append) => [Number.parseInt(append.value, 10), append]),
  );
  for (const [i, { key }] of steps.entries()) {
    let previous: (Append & { readonly at: Timestamp }) | undefined;
    for (const append of parseList(values[i] ?? '').flatMap(
      (number) => appendByValue.get(number) ?? [],
    )) {
      const { transaction, value } = append;
      const { at } = transaction;
      if (at === undefined) continue;
      if (previous !== undefined && previous.transaction !== transaction && at <= previous.at)
        cluster.violate(
          clauses.versionsBackwards,
          `${key}: "${previous.value}" was appended with the time ${formatHlc(cluster, previous.at)}, and then "${value}" with ${formatHlc(cluster, at)}`,
          { about: findingSubject([key], previous.transaction, transaction) },
        );
      previous = { ...append, at };
    }
  }
}

/**
 * Checks that what a client writes, in a transaction or not, is later than all that it has seen.
 */
function expectSessionOrder(cluster: Cluster<ShardedKvContract>): void {
  const { reads, writes } = timestampWorkload(cluster);
  const calls = [
    ...reads.map((read) => ({ ...read, writtenKey: undefined })),
    ...writes.map((write) => ({ ...write, writtenKey: write.key })),
    ...transactionWorkload(cluster).completed.map((transaction) => {
      const writtenKey = transaction.steps.find(({ kind }) => kind === 'append')?.key;
      return { ...transaction, writtenKey };
    }),
  ].sort((a, b) => a.callAt - b.callAt);
  const latestSeen = new Map<NodeId, Timestamp>();
  for (const call of calls) {
    const { client, at, writtenKey, callAt } = call;
    if (at === undefined) continue;
    const seenTimestamp = latestSeen.get(client) ?? 0;
    if (writtenKey !== undefined && at <= seenTimestamp)
      cluster.violate(
        clauses.timeBackwards,
        `${client} wrote ${writtenKey} at ${formatHlc(cluster, at)} (asked ${formatSeconds(callAt)}); it had been told of ${formatHlc(cluster, seenTimestamp)} before`,
        { about: findingSubject([writtenKey], call) },
      );
    latestSeen.set(client, Math.max(seenTimestamp, at));
  }
}
