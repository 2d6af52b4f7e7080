/** The regions and the cuts that a repair must withstand. */
import type { Envelope } from 'faultlab';
import { DEFAULT_SETTINGS } from './region.ts';

/** Servers in a larger region renew half as often, which keeps the load at a fifth of capacity. */
const LARGER_REGION_SETTINGS = { ...DEFAULT_SETTINGS, renewEveryMs: 60_000 };
const LARGER_MEMBERSHIP_SETTINGS = {
  ...LARGER_REGION_SETTINGS,
  answerMs: 2 * DEFAULT_SETTINGS.answerMs,
};

export const DEFAULT_REGION = { nodes: { s: 100, m: 1 }, settings: DEFAULT_SETTINGS };
export const MORE_SERVERS = { nodes: { s: 200, m: 1 }, settings: LARGER_REGION_SETTINGS };
export const LARGER_MEMBERSHIPS = {
  nodes: DEFAULT_REGION.nodes,
  settings: LARGER_MEMBERSHIP_SETTINGS,
};
/**
 * A region in which answering every server once takes 24 s of each minute. That leaves so little
 * headroom that it is tested with only one brief cut, and is not in the envelope.
 */
export const LARGEST_REGION = { nodes: MORE_SERVERS.nodes, settings: LARGER_MEMBERSHIP_SETTINGS };

/** The regions of the envelope, in the order of its sizes. */
export const REGIONS = [DEFAULT_REGION, MORE_SERVERS, LARGER_MEMBERSHIPS] as const;

export const LONGEST_CUT_MS = 600_000;

export type Cut = {
  /** How many servers are cut off: all of them, if the region has fewer. */
  readonly servers: number;
  readonly seconds: number;
};

export const ENVELOPE: Envelope<Cut> = {
  sizes: [DEFAULT_REGION.nodes, MORE_SERVERS.nodes, LARGER_MEMBERSHIPS.nodes],
  roles: { s: 'storage server', m: 'metadata service' },
  // Servers must be told when their network is back, so cuts are inputs rather than faults.
  faults: {},
  longestFaultMs: LONGEST_CUT_MS,
  inputs: {
    servers: [1, 20, 60, 200, 200, 200],
    seconds: [0.1, 2, 5, 15, 25, 40, 55, 70, 100, 130, LONGEST_CUT_MS / 1000],
  },
  inputLabels: {
    servers: 'In part F it cuts the network, again and again, and cuts overlap. Servers in one cut',
    seconds: 'Seconds that a cut lasts',
  },
};
