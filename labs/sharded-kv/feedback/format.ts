/** Formats shards, configurations, timestamps, transactions and outputs. */

import type { Cluster, OutputFormattersOf } from 'faultlab';
import type { ShardedKvContract } from '../checks/types.ts';
import { type Config, type Shard, type Step, TICKS, type Timestamp } from '../contract.ts';

/** Formats a list of shards: `shards 0, 3`. */
export const formatShards = (list: readonly Shard[]) =>
  list.length === 0 ? 'no shard' : `shard${list.length === 1 ? '' : 's'} ${list.join(', ')}`;

/** Formats the owners and splits of a configuration: `config 3 (pppppqqqqqp, shard 10 from d5)`. */
export const formatConfig = ({ num, shards, splits = [] }: Config) => {
  const owners = shards.map((owner) => owner ?? '–').join('');
  return `config ${num} (${[owners, ...splits.map(({ at, shard }) => `shard ${shard} from ${at}`)].join(', ')})`;
};

/**
 * Formats outputs for traces and stories: `p2 applied 17: config 3, serves shards 0, 1`. A
 * submission may emit malformed values.
 */
export const outputFormatters: OutputFormattersOf<ShardedKvContract> = {
  applied: ({ index, num, serving }) => {
    const list = Array.isArray(serving) ? formatShards(serving) : JSON.stringify(serving);
    return `applied ${index}: config ${num}, serves ${list}`;
  },
  configured: ({ index, num, owners }) => `applied ${index}: config ${num} (${owners})`,
};

/** Formats a timestamp relative to the true start of the run: `12345 ms + 3`. */
export const formatHlc = ({ epochMs }: Pick<Cluster, 'epochMs'>, at: Timestamp): string => {
  const ticks = at % TICKS;
  return `${((at - ticks) / TICKS - epochMs).toFixed(0)} ms${ticks === 0 ? '' : ` + ${ticks}`}`;
};

/** Formats the steps of a transaction: `get d, append e "3."`. */
export const formatSteps = (steps: readonly Step[]) =>
  steps
    .map((step) => (step.kind === 'get' ? `get ${step.key}` : `append ${step.key} "${step.value}"`))
    .join(', ');
