/**
 * Part C: experiments with transactions, yours to write. Each is named after the anomaly that its
 * store allows.
 */
import { type Experiment, read, write } from './contract.ts';

/** A worked example. It is well formed, and convicts no store. */
const example: Experiment = {
  operations: [
    // An action takes 20 ms: this reads x at about 0 ms, writes it at 20 ms, and commits at 40 ms.
    { atMs: 0, client: 'c1', node: 'n1', do: [read('x'), write('x', 1)] },
    { atMs: 1000, client: 'c2', node: 'n2', do: [read('x'), read('y')] },
  ],
};

// TODO(C): a transaction reads a value that is never committed.
export const dirtyRead: Experiment = example;

// TODO(C): a transaction sees some, but not all, of another transaction's writes.
export const fracturedRead: Experiment = example;

// TODO(C): two transactions replace the same version of a key.
export const lostUpdate: Experiment = example;

// TODO(C): two readers see the same two commits in opposite orders.
export const longFork: Experiment = example;

// TODO(C): two transactions both commit, but neither serial order explains what they read.
export const writeSkew: Experiment = example;

// TODO(C): a transaction misses the writes of one that committed before it began.
export const staleSnapshot: Experiment = example;
