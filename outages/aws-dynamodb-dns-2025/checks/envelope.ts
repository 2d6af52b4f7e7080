/**
 * The faults that a repair must withstand. At least one enactor must always run, so they are
 * injected in sequence, one per `Episode`.
 */
import type { Envelope } from 'faultlab';

export const NODES = { d: 1, p: 1, e: 3 };

const FAULTS = [
  'an enactor stalls',
  'an enactor is killed',
  'a call gets no answer',
  'its enactor also stalls',
  'a change arrives much later',
  'the planner stops',
  'somebody deletes a plan in use',
] as const;

export type Episode = {
  readonly fault: (typeof FAULTS)[number];
  /** The fault hits the enactor that makes the `nth` next call of this kind. */
  readonly callKind: 'any' | 'plans' | 'record' | 'change' | 'remove' | 'lease' | 'refusal';
  readonly nth: number;
  readonly forS: number;
  /** The time until the next episode. */
  readonly gapS: number;
};

export const ENVELOPE: Envelope<Episode> = {
  sizes: [NODES],
  roles: { d: 'DNS service', p: 'planner', e: 'enactor' },
  faults: {},
  longestFaultMs: 600_000,
  inputs: {
    fault: [...FAULTS, 'an enactor stalls', 'an enactor stalls'],
    callKind: ['any', 'any', 'plans', 'record', 'change', 'change', 'remove', 'lease', 'refusal'],
    nth: [1, 1, 2, 5, 12],
    forS: [1, 3, 15, 33, 38, 42, 48, 55, 120, 600],
    gapS: [0, 2, 10, 35, 60],
  },
  inputLabels: { fault: 'Again and again, and at any point', forS: 'Seconds that a fault lasts' },
};
