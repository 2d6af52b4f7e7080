/** Permissions change shard by shard, so good and bad files alternate until all are bad. */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [{ do: 'change-permissions', shards: 10, atMs: 60_000, everyMs: 120_000 }];

export default trigger;
