/** What a repair must withstand. Each fault has limits of its own, so faults come one by one. */
import type { Envelope } from 'faultlab';
import { LONG_PARTITION_MS } from './failovers.ts';

export const NODES = { e: 3, w: 2, k: 1, a: 2 };

const FAULTS = [
  'the East is cut off',
  'the primary dies',
  'the primary dies during a cut',
  'a replica dies',
  'the controller does not reach the primary',
] as const;

export type Episode = {
  readonly fault: (typeof FAULTS)[number];
  readonly partitionS: number;
  /** Whether some replicas get nothing from the primary at the time. */
  readonly hasLaggingReplicas: boolean;
  readonly droppedCommand: 'none' | 'promote' | 'setAside' | 'rejoin';
};

export const ENVELOPE: Envelope<Episode> = {
  sizes: [NODES],
  roles: { e: 'eastern database', w: 'western database', k: 'controller', a: 'application' },
  faults: {},
  longestFaultMs: LONG_PARTITION_MS,
  inputs: {
    fault: ['the East is cut off', 'the primary dies', ...FAULTS],
    partitionS: [3, 9, 20, 43, 70, 100, 115, 125, 190, 300],
    hasLaggingReplicas: [false, true],
    droppedCommand: ['none', 'promote', 'setAside', 'rejoin'],
  },
  inputLabels: { fault: 'One after another', partitionS: 'Seconds that a cut lasts' },
};
