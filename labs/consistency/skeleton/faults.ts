/** Part B: experiments with faults, yours to write. Each is named after the flaw of its store. */
import { type Experiment, read, write } from './contract.ts';

/**
 * A worked example: the write is made while n3 is slow and cannot hear n1. It convicts no store.
 */
const example: Experiment = {
  operations: [
    { atMs: 100, client: 'c1', node: 'n2', do: [write('x', 1)] },
    { atMs: 2000, client: 'c2', node: 'n2', do: [read('x')] },
  ],
  faults: [
    { atMs: 50, forMs: 400, do: 'slow', node: 'n3', byMs: 10 },
    { atMs: 50, forMs: 400, do: 'cut', node: 'n1', to: 'n3' },
  ],
};

// TODO(B): not linearizable, because a node answers without a quorum.
export const sloppyQuorum: Experiment = example;

// TODO(B): a write is lost, because its wall-clock timestamp is lower than an earlier write's.
export const wallClock: Experiment = example;

// TODO(B): a write is lost, because it was acknowledged before any node had fsynced it.
export const lateFsync: Experiment = example;

// TODO(B): not linearizable, because a deposed leader serves a read. Any node may lead at first.
export const localReads: Experiment = example;

// TODO(B): a write is lost, because the next leader never got it.
export const earlyAck: Experiment = example;

// TODO(B): not linearizable, because a read returns what only one node has.
export const noWriteBack: Experiment = example;

// TODO(B): not linearizable, because one write takes effect twice.
export const blindRetry: Experiment = example;
