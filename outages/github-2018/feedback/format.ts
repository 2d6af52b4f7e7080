/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { RegionFailoverContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<RegionFailoverContract> = {
  promoted: ({ epoch }) => `is promoted, epoch ${epoch}`,
  diverged: ({ from }) => `cannot follow ${from}: it has other writes`,
  'set-aside': ({ writes }) => `sets ${writes.length} writes aside`,
  discarded: ({ writes }) => `forgets ${writes.length} writes`,
  written: ({ write, by, tookMs }) => `has ${write} written by ${by} in ${tookMs} ms`,
  failed: ({ write }) => `cannot write ${write}`,
};
