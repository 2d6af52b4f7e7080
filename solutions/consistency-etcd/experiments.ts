/**
 * Experiments that isolate n3 from the start, and then make a stale read there that the client
 * cannot detect.
 */
import { type Experiment, read, write } from './contract.ts';

const withoutN3 = (
  ...operations: Omit<Experiment['operations'][number], 'atMs'>[]
): Experiment => ({
  operations: operations.map((operation, i) => ({ ...operation, atMs: 10 * (i + 1) })),
  faults: [{ atMs: 0, forMs: 1000, do: 'isolate', node: 'n3' }],
});

export const readYourWrites = () =>
  withoutN3(
    { client: 'c1', node: 'n1', do: [write('mine', 1)] },
    { client: 'c1', node: 'n3', do: [read('mine')] },
    { client: 'c1', node: 'n2', do: [read('mine')] },
  );

export const monotonicReads = () =>
  withoutN3(
    { client: 'c1', node: 'n1', do: [write('news', 1)] },
    { client: 'c2', node: 'n2', do: [read('news')] },
    { client: 'c2', node: 'n3', do: [read('news')] },
  );

export const causal = () =>
  withoutN3(
    { client: 'c1', node: 'n1', do: [write('photo', 1)] },
    { client: 'c1', node: 'n1', do: [write('album', 1)] },
    { client: 'c2', node: 'n2', do: [read('album')] },
    { client: 'c2', node: 'n3', do: [read('photo')] },
  );

export const linearizable = () =>
  withoutN3(
    { client: 'c1', node: 'n1', do: [write('score', 1)] },
    { client: 'c2', node: 'n2', do: [read('score')] },
    { client: 'c3', node: 'n3', do: [read('score')] },
  );
