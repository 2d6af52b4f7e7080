/** Formats shards, configurations, timestamps and transactions. */

import type { Cluster } from 'faultlab';
import { type Config, type Shard, type Step, TICKS, type Timestamp } from '../contract.ts';

/** Formats a list of shards: `shards 0, 3`. */
export const formatShards = (list: readonly Shard[]) =>
  list.length === 0 ? 'no shard' : `shard${list.length === 1 ? '' : 's'} ${list.join(', ')}`;

/** Formats the owners and splits of a configuration: `config 3 (pppppqqqqqp, shard 10 from d5)`. */
export const formatConfig = ({ num, shards, splits = [] }: Config) => {
  const owners = shards.map((owner) => owner ?? '–').join('');
  return `config ${num} (${[owners, ...splits.map(({ at, shard }) => `shard ${shard} from ${at}`)].join(', ')})`;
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
