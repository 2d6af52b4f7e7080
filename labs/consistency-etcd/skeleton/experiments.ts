/**
 * Experiments on a real etcd, yours to write. Each is named after the guarantee that it must break.
 */
import { type Experiment, read, write } from './contract.ts';

/** A worked example: two members carry on without the third. It exposes no violation. */
const example: Experiment = {
  operations: [
    { atMs: 10, client: 'c1', node: 'n1', do: [write('x', 1)] },
    { atMs: 20, client: 'c2', node: 'n2', do: [read('x')] },
  ],
  faults: [{ atMs: 0, forMs: 100, do: 'isolate', node: 'n3' }],
};

// TODO(A): a client that tracks no revision fails to read its own write.
export const readYourWrites = (): Experiment => example;

// TODO(A): a client that tracks the revisions of its writes reads a value, and then an older one.
export const monotonicReads = (): Experiment => example;

// TODO(A): a client that tracks a revision per key sees an effect without its cause.
export const causal = (): Experiment => example;

// TODO(A): a client that tracks the highest revision it has seen still gets a stale read.
export const linearizable = (): Experiment => example;
