/** Part A: experiments without faults. Each reads from a second node within the replication lag. */
import { op } from './compose.ts';
import { type Experiment, read, write } from './contract.ts';

export const readYourWrites: Experiment = {
  operations: [op(0, 'c1', 'n1', write('mine', 1)), op(40, 'c1', 'n2', read('mine'))],
};

/** A second client reads, because n2 would wait to catch up before serving the writer. */
export const monotonicReads: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('news', 1)),
    op(40, 'c2', 'n1', read('news')),
    op(80, 'c2', 'n2', read('news')),
  ],
};

export const monotonicWrites: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('photo', 1)),
    op(40, 'c1', 'n2', write('album', 1)),
    op(80, 'c2', 'n2', read('album'), read('photo')),
  ],
};

export const writesFollowReads: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('post', 1)),
    op(40, 'c2', 'n1', read('post')),
    op(80, 'c2', 'n2', write('reply', 1)),
    op(120, 'c3', 'n2', read('reply'), read('post')),
  ],
};

/** In any total order, the later writer would see the earlier write. */
export const sequential: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('left', 1)),
    op(0, 'c2', 'n2', write('right', 1)),
    op(40, 'c1', 'n1', read('right')),
    op(40, 'c2', 'n2', read('left')),
  ],
};

/** The experiment reads on two nodes, because at least one of them is not the leader. */
export const linearizable: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('score', 1)),
    op(40, 'c2', 'n2', read('score')),
    op(40, 'c3', 'n3', read('score')),
  ],
};

/** Tests all session guarantees. c1 reads y, which is recent even if its write waited for x. */
export const anySession: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('x', 1)),
    op(40, 'c2', 'n1', read('x')),
    op(40, 'c3', 'n1', read('x')),
    op(80, 'c1', 'n2', write('y', 1)),
    op(80, 'c2', 'n2', write('z', 1)),
    op(80, 'c3', 'n3', read('x')),
    op(120, 'c4', 'n2', read('x'), read('y'), read('z')),
    op(120, 'c1', 'n3', read('y')),
  ],
};
