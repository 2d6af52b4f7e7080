/** Checks that the timestamp guarantees of part E hold for the versions that transactions write. */

import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Timestamp } from '../contract.ts';
import { formatHlc } from '../feedback/format.ts';
import { aboutOperations } from '../feedback/suspects.ts';
import { timestampWorkload } from './timestamp-workload.ts';
import { type CompletedTransaction, listOf, transactionWorkload } from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';

interface Append {
  readonly transaction: CompletedTransaction;
  readonly key: string;
  readonly value: string;
}

export function expectTimesOfTransactions(cluster: Cluster<ShardedKvContract>): void {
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
      const held = read.values[read.keys.indexOf(key)];
      if (held === undefined) continue;
      const { client, at, returnAt } = transaction;
      const isShown = listOf(held).includes(Number.parseInt(value, 10));
      const isStale = !isShown && read.mustBeCurrent && returnAt < read.callAt;
      const isMisplaced = at !== undefined && isShown !== at <= read.at;
      if (!isStale && !isMisplaced) continue;
      const time = at === undefined ? '' : `, with the time ${formatHlc(cluster, at)}`;
      cluster.fail({
        kind: 'safety',
        about: aboutOperations([key], transaction, read),
        evidence: `${read.client} read ${key} at ${formatHlc(cluster, read.at)} (asked ${formatSeconds(read.callAt)}), and it ${isShown ? 'had' : 'lacked'} "${value}"; ${client} was told at ${formatSeconds(returnAt)} that it had appended that${time}`,
        ...(isMisplaced ? MISPLACED : STALE),
      });
    }
}

const MISPLACED = {
  ruleId: 'snapshot-inconsistent',
  rule: 'A snapshot at a time shows the transactions up to then, and no others (contract, Committed)',
  lookAt:
    'at which time did each shard promise, at which did it write, and what was the client told?',
};

const STALE = {
  ruleId: 'snapshot-stale',
  rule: 'A snapshot shows every write that was acknowledged before it was asked for (contract, TimedKv)',
  lookAt:
    'a client may be answered before all parts know: what does a snapshot make of their locks?',
};

/** Checks that the appends in the last value read of each key have increasing times. */
function expectVersionOrder(cluster: Cluster<ShardedKvContract>, appends: readonly Append[]) {
  const { steps = [], values = [] } = transactionWorkload(cluster).completed.at(-1) ?? {};
  const byNumber = new Map(appends.map((append) => [Number.parseInt(append.value, 10), append]));
  for (const [i, { key }] of steps.entries()) {
    let before: (Append & { readonly at: Timestamp }) | undefined;
    for (const append of listOf(values[i] ?? '').flatMap((number) => byNumber.get(number) ?? [])) {
      const { transaction, value } = append;
      const { at } = transaction;
      if (at === undefined) continue;
      if (before !== undefined && before.transaction !== transaction && at <= before.at)
        cluster.fail({
          kind: 'safety',
          ruleId: 'versions-backwards',
          about: aboutOperations([key], before.transaction, transaction),
          rule: 'The versions of a key have increasing times (handout, Part E)',
          evidence: `${key}: "${before.value}" was appended with the time ${formatHlc(cluster, before.at)}, and then "${value}" with ${formatHlc(cluster, at)}`,
          lookAt:
            'which time does a part promise, and which of the promised times does the commit get?',
        });
      before = { ...append, at };
    }
  }
}

/** Checks that what a client writes, in a transaction or not, is later than all that it has seen. */
function expectSessionOrder(cluster: Cluster<ShardedKvContract>): void {
  const { reads, writes } = timestampWorkload(cluster);
  const calls = [
    ...reads.map((read) => ({ ...read, written: undefined })),
    ...writes.map((write) => ({ ...write, written: write.key })),
    ...transactionWorkload(cluster).completed.map((transaction) => {
      const written = transaction.steps.find(({ kind }) => kind === 'append')?.key;
      return { ...transaction, written };
    }),
  ].sort((a, b) => a.callAt - b.callAt);
  const latestSeen = new Map<NodeId, Timestamp>();
  for (const call of calls) {
    const { client, at, written, callAt } = call;
    if (at === undefined) continue;
    const seen = latestSeen.get(client) ?? 0;
    if (written !== undefined && at <= seen)
      cluster.fail({
        kind: 'safety',
        ruleId: 'time-backwards',
        about: aboutOperations([written], call),
        rule: 'What a client writes has a time after all that it has seen (contract, TimedKv)',
        evidence: `${client} wrote ${written} at ${formatHlc(cluster, at)} (asked ${formatSeconds(callAt)}); it had been told of ${formatHlc(cluster, seen)} before`,
        lookAt:
          'how does the time of a commit depend on what its client has seen, and the reverse?',
      });
    latestSeen.set(client, Math.max(seen, at));
  }
}
