/** Part C: experiments with transactions. An action takes 20 ms, so a dummy read is a delay. */
import { op } from './compose.ts';
import { type Experiment, read, write } from './contract.ts';

const update = (key: string, value: number) => [read(key), write(key, value)];
const wait = read('idle');

/** The draft is 1 from 20 ms to 80 ms. */
export const dirtyRead: Experiment = {
  operations: [
    op(0, 'c1', 'n1', ...update('draft', 1), wait, wait, write('draft', 2)),
    op(50, 'c2', 'n1', read('draft')),
  ],
};

/** The writer commits at 80 ms, and the reader looks at 0 ms and at 100 ms. */
export const fracturedRead: Experiment = {
  operations: [
    op(0, 'c1', 'n1', ...update('from', 1), ...update('to', 1)),
    op(0, 'c2', 'n1', read('from'), wait, wait, wait, wait, read('to')),
  ],
};

export const lostUpdate: Experiment = {
  operations: [op(0, 'c1', 'n1', ...update('count', 1)), op(0, 'c2', 'n1', ...update('count', 2))],
};

export const longFork: Experiment = {
  operations: [
    op(0, 'c1', 'n1', ...update('east', 1)),
    op(0, 'c2', 'n2', ...update('west', 1)),
    op(100, 'c3', 'n1', read('east'), read('west')),
    op(100, 'c4', 'n2', read('east'), read('west')),
  ],
};

export const writeSkew: Experiment = {
  operations: [
    op(0, 'c1', 'n1', read('bob'), ...update('alice', 1)),
    op(0, 'c2', 'n1', read('alice'), ...update('bob', 1)),
  ],
};

export const staleSnapshot: Experiment = {
  operations: [op(0, 'c1', 'n1', ...update('paid', 1)), op(100, 'c2', 'n2', read('paid'))],
};
