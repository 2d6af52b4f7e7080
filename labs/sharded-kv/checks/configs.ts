/** Checks the configurations that the controllers return to operators. */

import type { Cluster } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Change, Config } from '../contract.ts';
import { formatConfig } from '../feedback/format.ts';
import { splitsKey } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';
import { describeOperation, shardWorkload } from './workload.ts';

export const isSameConfig = (a: Config, b: Config) =>
  `${a.shards}` === `${b.shards}` &&
  Object.keys(a.groups).sort().join() === Object.keys(b.groups).sort().join() &&
  splitsKey(a) === splitsKey(b);

export const formatWithGroups = (config: Config) =>
  `${formatConfig(config)} with the groups ${Object.keys(config.groups).sort().join(', ') || '(none)'}`;

/**
 * Checks that every configuration that a client received is the one in the log with that number,
 * and that no later request returned an older one.
 */
export function expectConsistentConfigs(cluster: Cluster<ShardedKvContract>): void {
  const { controlResults, observed } = shardWorkload(cluster);
  for (const { client, input, config, returnAt } of controlResults) {
    const committedConfig = observed.configs[config.num];
    cluster.expect(committedConfig !== undefined && isSameConfig(committedConfig, config), {
      kind: 'safety',
      ruleId: 'config-differs',
      rule: 'A configuration that exists never changes (contract, Config)',
      evidence: `${client}: ${describeOperation(input)} gave ${formatWithGroups(config)} at ${formatSeconds(returnAt)}; the log made ${committedConfig ? formatWithGroups(committedConfig) : 'none with that number'}`,
      hint: 'from which state is the answer taken, and is it committed?',
    });
  }
  // A query that returns a number other than the one requested counts as a query for the latest.
  const latestConfigResults = controlResults.filter(
    ({ input, config }) => input.kind !== 'query' || input.num !== config.num,
  );
  for (const { client, input, config, callAt } of latestConfigResults) {
    if (input.kind !== 'query' || input.num < 0 || config.num < input.num) continue;
    const didConfigExist = controlResults.some(
      (earlier) => earlier.returnAt < callAt && earlier.config.num >= input.num,
    );
    cluster.expect(!didConfigExist, {
      kind: 'safety',
      ruleId: 'config-differs',
      rule: 'A query for a number that exists gets that configuration (contract, Query)',
      evidence: `${client}: ${describeOperation(input)} began at ${formatSeconds(callAt)}, when that configuration existed, and gave config ${config.num}`,
      hint: 'when does a controller decide that it has no such number, and what has it applied by then?',
    });
  }
  for (const later of latestConfigResults)
    for (const earlier of latestConfigResults) {
      if (earlier.returnAt >= later.callAt || earlier.config.num <= later.config.num) continue;
      cluster.fail({
        kind: 'safety',
        ruleId: 'config-stale',
        rule: 'A client that asks for the latest configuration gets it (contract, Query)',
        evidence: `${later.client}: ${describeOperation(later.input)} began at ${formatSeconds(later.callAt)} and gave config ${later.config.num}; ${earlier.client} had been told of config ${earlier.config.num} at ${formatSeconds(earlier.returnAt)}`,
        hint: 'how does a controller know that it still leads, and that it has applied everything?',
      });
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
  cluster.expect(actual === expected, {
    kind: 'safety',
    ruleId: 'wrong-config',
    rule: 'A configuration has the groups that have joined and not left, with their replicas (contract, Config)',
    evidence: `${describeOperation(change)} made the groups ${actual}, not ${expected}`,
    hint: 'which changes make a configuration, and what is in it?',
  });
  if (change.kind !== 'move') return;
  cluster.expect(`${after.shards}` === `${before.shards.with(change.shard, change.group)}`, {
    kind: 'safety',
    ruleId: 'move-ignored',
    rule: 'A move gives one shard to another group, and changes nothing else (contract, Change)',
    evidence: `${describeOperation(change)} made ${formatConfig(after)} from ${formatConfig(before)}`,
  });
}
