/**
 * Part A: experiments without faults, yours to write. Each is named after the guarantee that its
 * store lacks.
 */
import { type Experiment, read, write } from './contract.ts';

/** A worked example. It is well formed, and convicts no store. */
const example: Experiment = {
  operations: [
    { atMs: 0, client: 'c1', node: 'n1', do: [write('x', 1)] },
    // One operation can read several keys, in one instant.
    { atMs: 1000, client: 'c2', node: 'n2', do: [read('x'), read('y')] },
  ],
};

// TODO(A): a client misses its own write.
export const readYourWrites: Experiment = example;

// TODO(A): a client sees a write, and later misses it.
export const monotonicReads: Experiment = example;

// TODO(A): one read shows the second write of a client without the first.
export const monotonicWrites: Experiment = example;

// TODO(A): one read shows a write, but not an earlier write that its writer had read.
export const writesFollowReads: Experiment = example;

// TODO(A): no single order of all operations explains what the clients saw.
export const sequential: Experiment = example;

// TODO(A): some total order explains the history, but none that respects real time.
export const linearizable: Experiment = example;

// TODO(A): convicts each of the first four stores, with 8 operations at most.
export const anySession: Experiment = example;
