/**
 * The faults that a repair must withstand. Feature files go stale, so bad ones must be rare, and
 * faults come one at a time, as episodes.
 */
import type { Envelope } from 'faultlab';
import { BAD_FILES, type BadFile } from './files.ts';

export const NODES = { e: 70, g: 1, d: 1 };

const EVENTS = [
  'files are bad',
  'good files have up to 20 features',
  'all bots are new',
  'a quarter of the edges restart',
  'three edges are gone for good',
] as const;

export type Episode = {
  readonly event: (typeof EVENTS)[number];
  /** How many copies of each feature the query returns from now on. */
  readonly copies: number;
  readonly badFile: BadFile;
  readonly badInARow: number;
  readonly goodFeatures: number;
};

export const ENVELOPE: Envelope<Episode> = {
  sizes: [NODES],
  roles: { e: 'edge', g: 'generator', d: 'database' },
  faults: {},
  longestFaultMs: 60_000,
  inputs: {
    event: ['files are bad', 'files are bad', 'files are bad', ...EVENTS],
    copies: [1, 2, 3, 4],
    badFile: Object.keys(BAD_FILES) as BadFile[],
    badInARow: [1, 1, 2],
    goodFeatures: [13, 20],
  },
  inputLabels: {
    copies: 'Times that the query finds each feature',
    event: 'Again and again',
    badFile: 'A bad file has one of these',
  },
};
