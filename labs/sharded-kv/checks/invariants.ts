/**
 * The invariants: replicas of a log have the same state, a shard has one owner, and groups pass
 * through configurations in order.
 */

import type { Invariant, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { monotonicApply } from '../../kit/state-machines.ts';
import type { GroupId, Shard, Split } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatShards } from './format.ts';
import { type AppliedOutput, type GroupState, groupOf } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';

/** Describes the first field in which two reports differ: `num is 0, not 1`. */
function describeDifference(replica: object, other: unknown): string {
  for (const [field, value] of Object.entries(replica)) {
    const [actual, expected] = [value, (other as Record<string, unknown>)[field]].map((part) =>
      JSON.stringify(part),
    );
    if (field !== 'digest' && actual !== expected) return `${field} is ${actual}, not ${expected}`;
  }
  return 'the same configuration and shards, but other keys or values';
}

const servedBy = (report: object) =>
  new Set('serving' in report ? (report.serving as number[]) : []);

interface Report {
  readonly node: NodeId;
  readonly digest: number | string;
  readonly atMs: number;
  readonly value: object;
}

/** A replicated state machine is deterministic (Raft §2): the same log gives the same state. */
function sameStatePerIndex(): Invariant<ShardedKvContract> {
  /** The first report of each index, by group. */
  const firstReports = new Map<GroupId, Report[]>();
  const lastApplied = new Map<NodeId, number>();
  /** The index of the last snapshot that each node restored in this incarnation. */
  const restoredIndexes = new Map<NodeId, number>();
  return {
    name: 'one-state',
    onBoot(node) {
      lastApplied.delete(node);
      restoredIndexes.delete(node);
    },
    onEmit(node, name, value, context) {
      const { index } = value;
      if (index > (lastApplied.get(node) ?? 0) + 1) restoredIndexes.set(node, index);
      lastApplied.set(node, index);
      const digest = name === 'applied' ? value.digest : JSON.stringify(value);
      const reports = firstReports.get(groupOf(node)) ?? [];
      firstReports.set(groupOf(node), reports);
      const firstReport = reports[index];
      reports[index] ??= { node, digest, atMs: context.nowMs, value };
      if (firstReport === undefined || firstReport.digest === digest) return;
      const restoredNode = [node, firstReport.node].find(
        (replica) => (restoredIndexes.get(replica) ?? Number.POSITIVE_INFINITY) <= index,
      );
      const restoreNote =
        restoredNode === undefined
          ? ''
          : `; ${restoredNode} had restored the snapshot of index ${restoredIndexes.get(restoredNode)}`;
      context.violate(
        clauses.oneState,
        `after index ${index}, ${node} has another state at ${formatSeconds(context.nowMs)} than ${firstReport.node} had at ${formatSeconds(firstReport.atMs)}: ${describeDifference(value, firstReport.value)}${restoreNote}`,
        {
          hint:
            restoredNode === undefined
              ? undefined
              : 'what does save leave out, or restore keep from before?',
          about: { shards: [...servedBy(value).symmetricDifference(servedBy(firstReport.value))] },
        },
      );
    },
  };
}

/**
 * At every event, each key is served by at most one group, and only by its owner. A group's state
 * is that of its most advanced replica, since a lagging one cannot commit.
 */
function singleOwner(): Invariant<ShardedKvContract> {
  /** The owner of each shard, by configuration number. */
  const ownersByConfigNum = new Map<number, string>();
  /** All splits so far. Each configuration has a prefix of them. */
  let splits: readonly Split[] = [];
  /** Each group as of the entry that last changed its configuration or its shards. */
  const states = new Map<GroupId, GroupState>();
  const lastIndexes = new Map<GroupId, number>();
  return {
    name: 'one-owner',
    onEmit(node, name, value, context) {
      if (name === 'configured') {
        const { num, owners, splits: reportedSplits = [] } = value;
        ownersByConfigNum.set(num, owners);
        if (reportedSplits.length > splits.length) splits = reportedSplits;
        return;
      }
      const report = value;
      const group = groupOf(node);
      if (report.index <= (lastIndexes.get(group) ?? 0)) return;
      lastIndexes.set(group, report.index);
      const previous = states.get(group);
      if (
        previous &&
        report.num === previous.num &&
        areSameShards(report.serving, previous.serving)
      )
        return;
      states.set(group, { ...report, node, atMs: context.nowMs });
      const num = previous?.num ?? 0;
      if (report.num !== num && report.num !== num + 1) {
        context.violate(
          clauses.configSkipped,
          `group ${group} went from config ${num} to ${report.num} at ${formatSeconds(context.nowMs)} (index ${report.index}, first on ${node})`,
        );
      }
      const owners = ownersByConfigNum.get(report.num);
      const unownedShards = report.serving.filter((shard) => owners?.[shard] !== group);
      if (report.num > 0 && owners !== undefined && unownedShards.length > 0) {
        context.violate(
          clauses.notOwner,
          `at ${formatSeconds(context.nowMs)} group ${group} is at config ${report.num} and serves ${formatShards(unownedShards)}, which that config gives to ${unownedShards.map((shard) => owners[shard]).join(', ')}`,
          { about: { shards: unownedShards } },
        );
      }
      const halfServedSplits = splits.filter(
        ({ of, shard }) =>
          previous?.serving.includes(of) &&
          !hasShard(shard, ownersByConfigNum.get(previous.num)) &&
          hasShard(shard, owners) &&
          !(report.serving.includes(of) && report.serving.includes(shard)),
      );
      if (halfServedSplits[0] !== undefined) {
        const { of, shard } = halfServedSplits[0];
        context.violate(
          clauses.halfAShard,
          `at ${formatSeconds(context.nowMs)} group ${group} comes to config ${report.num}, in which ${formatShards([shard])} is made of ${formatShards([of])}, and serves ${formatShards(report.serving)}`,
          { about: { shards: [shard, of] } },
        );
      }
      const groupShards = servedShards(report, splits, ownersByConfigNum);
      for (const [other, state] of states) {
        if (other === group) continue;
        const otherShards = servedShards(state, splits, ownersByConfigNum);
        const overlap = groupShards.filter((shard) => otherShards.includes(shard));
        if (overlap.length === 0) continue;
        context.violate(
          clauses.twoOwners,
          `at ${formatSeconds(context.nowMs)} group ${group} (config ${report.num}) serves ${formatShards(overlap)}, and so does ${other} (config ${state.num}, since ${formatSeconds(state.atMs)})`,
          { about: { shards: overlap } },
        );
      }
    },
  };
}

const areSameShards = (a: readonly Shard[], b: readonly Shard[]): boolean =>
  a.length === b.length && a.every((shard, i) => shard === b[i]);

/** Whether a configuration has this shard. An unreported one is assumed to have shards 0 to 9. */
const hasShard = (shard: Shard, owners = '0123456789') => shard < owners.length;

/**
 * The shards that a group serves, in terms of the latest splits: a shard that it has not split yet
 * counts as all of its parts.
 */
function servedShards(
  { num, serving }: AppliedOutput,
  splits: readonly Split[],
  ownersByConfigNum: ReadonlyMap<number, string>,
): Shard[] {
  const shards = new Set(serving);
  for (const { of, shard } of splits)
    if (!hasShard(shard, ownersByConfigNum.get(num)) && shards.has(of)) shards.add(shard);
  return [...shards];
}

/** Creates the invariants of one run. */
export const invariants = (): Invariant<ShardedKvContract>[] => [
  sameStatePerIndex(),
  singleOwner(),
  monotonicApply(),
];
