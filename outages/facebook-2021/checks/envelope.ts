/**
 * The faults that a repair must withstand. Some site must stay reachable, so they come one at a
 * time, as episodes.
 */
import type { Envelope } from 'faultlab';

export const NODES = { s: 30, d: 3 };

const CHANGES = [
  'any sites are cut off or come back',
  'sites stop or start',
  'data centres lose power or get it back',
  'questions between sites are all lost or arrive again',
] as const;

export type Episode = {
  readonly change: (typeof CHANGES)[number];
  /** The share of the running sites that is cut off, rounded down. */
  readonly cutShare: number;
  /** Which sites of the list are hit. */
  readonly selection: 'any' | 'first' | 'last';
  readonly sitesDown: number;
  readonly dataCentres: number;
  /** The time until the next episode. */
  readonly durationS: number;
};

export const ENVELOPE: Envelope<Episode> = {
  sizes: [NODES],
  roles: { s: 'site', d: 'data centre' },
  faults: {},
  longestFaultMs: 400_000,
  inputs: {
    change: [CHANGES[0], CHANGES[0], CHANGES[0], ...CHANGES],
    cutShare: [0, 0.13, 0.45, 0.45, 0.6, 0.97, 1, 1],
    selection: ['any', 'first', 'last'],
    sitesDown: [0, 10, 17, 22],
    dataCentres: [1, 2, 3],
    durationS: [3, 10, 25, 70, 70, 70],
  },
  inputLabels: { change: 'Again and again', dataCentres: 'Data centres with power' },
};
