/** Checks the configurations that the controllers return to operators. */

import type { Cluster, ViolationDetails } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Change, Config } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatConfig } from './format.ts';
import { splitsKey } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { type ControlResult, describeOperation, shardWorkload } from './workload.ts';

export const isSameConfig = (a: Config, b: Config) =>
  `${a.shards}` === `${b.shards}` &&
  Object.keys(a.groups).sort().join() === Object.keys(b.groups).sort().join() &&
  splitsKey(a) === splitsKey(b);

export const formatWithGroups = (config: Config) =>
  `${formatConfig(config)} with the groups ${Object.keys(config.groups).sort().join(', ') || '(none)'}`;

/** Points a finding at calls of the controllers, and at some shards of their configurations. */
const aboutCalls = (
  calls: readonly ControlResult[],
  shards: readonly number[] = [],
): ViolationDetails => ({
  about: {
    operations: calls.map(({ client, callId, callAt }) => ({ client, callId, callAtMs: callAt })),
    shards,
  },
});

/** Points a finding at the call that made `config`. */
export const aboutChange = (
  cluster: Cluster<ShardedKvContract>,
  config: Config,
  shards?: readonly number[],
) =>
  aboutCalls(
    shardWorkload(cluster).controlResults.filter((result) => result.config === config),
    shards,
  );

/** The shards whose owners differ between two lists. */
export const differingShards = (a: Config['shards'], b: Config['shards']) =>
  [...a.keys()].filter((shard) => a[shard] !== b[shard]);

/**
 * Checks that every configuration that a client received is the one in the log with that number,
 * and that no later request returned an older one.
 */
export function expectConsistentConfigs(cluster: Cluster<ShardedKvContract>): void {
  const { controlResults, observed } = shardWorkload(cluster);
  for (const result of controlResults) {
    const { client, input, config, returnAt } = result;
    const committedConfig = observed.configs[config.num];
    cluster.check(
      committedConfig !== undefined && isSameConfig(committedConfig, config),
      clauses.configDiffers,
      `${client}: ${describeOperation(input)} gave ${formatWithGroups(config)} at ${formatSeconds(returnAt)}; the log made ${committedConfig ? formatWithGroups(committedConfig) : 'none with that number'}`,
      aboutCalls([result]),
    );
  }
  // A query that returns a number other than the one requested counts as a query for the latest.
  const latestConfigResults = controlResults.filter(
    ({ input, config }) => input.kind !== 'query' || input.num !== config.num,
  );
  for (const result of latestConfigResults) {
    const { client, input, config, callAt } = result;
    if (input.kind !== 'query' || input.num < 0 || config.num < input.num) continue;
    const didConfigExist = controlResults.some(
      (earlier) => earlier.returnAt < callAt && earlier.config.num >= input.num,
    );
    cluster.check(
      !didConfigExist,
      clauses.configStale,
      `${client}: ${describeOperation(input)} began at ${formatSeconds(callAt)}, when that configuration existed, and gave config ${config.num}`,
      aboutCalls([result]),
    );
  }
  for (const later of latestConfigResults)
    for (const earlier of latestConfigResults) {
      if (earlier.returnAt >= later.callAt || earlier.config.num <= later.config.num) continue;
      cluster.violate(
        clauses.configStale,
        `${later.client}: ${describeOperation(later.input)} began at ${formatSeconds(later.callAt)} and gave config ${later.config.num}; ${earlier.client} had been told of config ${earlier.config.num} at ${formatSeconds(earlier.returnAt)}`,
        aboutCalls([earlier, later]),
      );
    }
}

/** `p: p1 p2 p3; q: q1 q2 q3`, in an order that does not depend on the program. */
const formatGroups = (groups: Config['groups']) =>
  Object.entries(groups)
    .map(([id, replicas]) => `${id}: ${[replicas].flat().sort().join(' ')}`)
    .sort()
    .join('; ') || '(none)';

/** Checks the groups after a change that was possible, and that a move has moved only its shard. */
export function expectChangeApplied(
  cluster: Cluster<ShardedKvContract>,
  before: Config,
  change: Change,
  after: Config,
): void {
  const members = Object.entries({
    ...before.groups,
    ...(change.kind === 'join' && change.groups),
  });
  const remainingGroups = members.filter(
    ([id]) => change.kind !== 'leave' || !change.groups.includes(id),
  );
  const [actual, expected] = [after.groups, Object.fromEntries(remainingGroups)].map(formatGroups);
  cluster.check(
    actual === expected,
    clauses.wrongConfig,
    `${describeOperation(change)} made the groups ${actual}, not ${expected}`,
    aboutChange(cluster, after),
  );
  if (change.kind !== 'move') return;
  const expectedOwners = before.shards.with(change.shard, change.group);
  cluster.check(
    `${after.shards}` === `${expectedOwners}`,
    clauses.moveIgnored,
    `${describeOperation(change)} made ${formatConfig(after)} from ${formatConfig(before)}`,
    aboutChange(cluster, after, differingShards(after.shards, expectedOwners)),
  );
}
