/** Formats outputs for traces and stories. */

import type { OutputFormattersOf } from 'faultlab';
import { formatShards } from '../checks/format.ts';
import type { ShardedKvContract } from '../checks/types.ts';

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
