/** The clusters, faults and jobs that the contract allows. Each part adds faults to the last. */

import type { Envelope, WireMessage } from 'faultlab';
import { COORDINATOR, FILES, type Job } from '../contract.ts';
import {
  LONGEST_FAULT_MS,
  MESSAGE_DELAY_MS_MAX,
  SLOW_FSYNC_MS,
  SLOWDOWN_FACTOR,
} from './limits.ts';
import { isWorker, withWorkers } from './workers.ts';

/** One job of the swarm. */
export type JobInput = {
  readonly app: Job['app'];
  readonly maps: number;
  readonly words: number;
  readonly reduces: number;
};

const canBeDelayed = ({ from, to, method }: WireMessage) =>
  to === COORDINATOR ? isWorker(from) : to === FILES && method === 'rename';

export const partBEnvelope: Envelope<JobInput> = {
  sizes: [withWorkers(3), withWorkers(2), withWorkers(1), withWorkers(4), withWorkers(5)],
  roles: { m: 'coordinator', f: 'file service', w: 'worker' },
  faults: {
    crash: { nodeKinds: ['w'] },
    powerFailure: { nodeKinds: ['w'] },
    wipe: { nodeKinds: ['w'] },
    fullDisk: { nodeKinds: ['w'] },
    slowDisk: { nodeKinds: ['w'], maxMs: SLOW_FSYNC_MS },
    partition: {},
    oneWayCut: {},
    loss: {},
  },
  longestFaultMs: LONGEST_FAULT_MS,
  // The jobs are small, so that a single worker can redo a whole job within the deadline.
  inputs: {
    app: ['count', 'count', 'index'],
    maps: [1, 2, 3, 4],
    words: [0, 5, 50, 50, 50],
    reduces: [1, 1, 2, 3, 5],
  },
};

export const partCEnvelope: Envelope<JobInput> = {
  ...partBEnvelope,
  faults: {
    ...partBEnvelope.faults,
    pause: { nodeKinds: ['w'] },
    slowCpu: { nodeKinds: ['w'], minSpeed: 1 / SLOWDOWN_FACTOR },
    delay: {
      maxMs: MESSAGE_DELAY_MS_MAX,
      only: { text: 'renames and messages from workers to the coordinator', matches: canBeDelayed },
    },
  },
};

export const envelope: Envelope<JobInput> = {
  ...partCEnvelope,
  faults: {
    ...partCEnvelope.faults,
    crash: { nodeKinds: ['w', 'm'] },
    powerFailure: { nodeKinds: ['w', 'm'] },
    slowDisk: { nodeKinds: ['w', 'm'], maxMs: SLOW_FSYNC_MS },
  },
};
