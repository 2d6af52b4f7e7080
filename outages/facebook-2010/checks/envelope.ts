/** The sites and the episodes that a repair must withstand. */
import type { Envelope } from 'faultlab';
import type { Episode } from './episodes.ts';

export const DEFAULT_SITE = { nodes: { w: 100, m: 1, d: 1 }, settings: {} };
export const MORE_SERVERS = { nodes: { w: 200, m: 1, d: 1 }, settings: {} };
export const SLOW_DATABASE = { nodes: DEFAULT_SITE.nodes, settings: { queryMs: 800 } };

/**
 * The sites of the envelope, in the order of its sizes. The one with twenty values is not among
 * them: a web server there may not read a value for minutes, so each can change only once.
 */
export const SITES = [DEFAULT_SITE, SLOW_DATABASE, MORE_SERVERS] as const;

const LONGEST_FAULT_S = 60;

export const ENVELOPE: Envelope<Episode> = {
  sizes: [DEFAULT_SITE.nodes, SLOW_DATABASE.nodes, MORE_SERVERS.nodes],
  roles: { w: 'web server', m: 'cache', d: 'database' },
  // The faults of an episode must come in a certain order, so they are inputs.
  faults: {},
  longestFaultMs: 1000 * LONGEST_FAULT_S,
  inputs: {
    valueFault: [
      'an invalid value',
      'one that is corrected in the database only',
      'one that is corrected in the database only',
      'a damaged cache',
      'an empty cache',
      'a new value',
      'one that a damaged cache misses',
    ],
    concurrentFault: [
      'nothing',
      'the cache stops',
      'the database stops',
      'four times the pages',
      'up to four web servers crash as they query',
    ],
    seconds: [1, 4, 20, LONGEST_FAULT_S],
  },
  inputLabels: {
    valueFault: 'In part F one trouble follows another',
    concurrentFault: 'One of these happens meanwhile',
    seconds: 'Seconds that this lasts',
  },
};
