/** Part B: experiments with faults. */
import { endMsOf, forEachLeader, op } from './compose.ts';
import { type Experiment, read, write } from './contract.ts';

const QUIET_MS = 1100;
const NODES = ['n1', 'n2', 'n3'] as const;

/** Reads every key once all is quiet. */
function withLastRead(experiment: Experiment): Experiment {
  const keys = new Set(experiment.operations.flatMap((item) => item.do.map(({ key }) => key)));
  const last = op(endMsOf(experiment) + QUIET_MS, 'c4', 'n1', ...[...keys].map(read));
  return { ...experiment, operations: [...experiment.operations, last] };
}

export const sloppyQuorum: Experiment = {
  operations: [
    op(10, 'c1', 'n1', write('s', 1)),
    op(100, 'c2', 'n3', read('s')),
    op(100, 'c3', 'n2', read('s')),
  ],
  faults: [{ atMs: 0, forMs: 400, do: 'isolate', node: 'n3' }],
};

export const wallClock = withLastRead({
  operations: [op(10, 'c1', 'n1', write('w', 1)), op(100, 'c2', 'n2', write('w', 2))],
  faults: [{ atMs: 0, forMs: 200, do: 'clock', node: 'n2', byMs: -5000 }],
});

export const lateFsync = withLastRead({
  operations: [op(0, 'c1', 'n1', write('f', 1))],
  faults: NODES.map((node) => ({ atMs: 60, forMs: 100, do: 'crash', node })),
});

export const localReads = withLastRead(
  forEachLeader((leader, second) => ({
    operations: [op(10, 'c1', second, write('r', 1)), op(300, 'c2', leader, read('r'))],
    faults: [{ atMs: 0, forMs: 600, do: 'isolate', node: leader }],
  })),
);

/** The second write forces a failover. It uses another key, or it would mask the lost write. */
export const earlyAck = withLastRead(
  forEachLeader((leader, second) => ({
    operations: [op(10, 'c1', leader, write('a', 1)), op(50, 'c2', second, write('b', 1))],
    faults: [{ atMs: 0, forMs: 500, do: 'isolate', node: leader }],
  })),
);

/** On a slow n1, the second round of the write is under way from about 165 ms to 225 ms. */
export const noWriteBack: Experiment = {
  operations: [
    op(0, 'c1', 'n1', write('h', 1)),
    op(100, 'c1', 'n1', write('h', 2)),
    op(400, 'c2', 'n1', read('h')),
    op(500, 'c3', 'n2', read('h')),
  ],
  faults: [
    { atMs: 90, forMs: 200, do: 'slow', node: 'n1', byMs: 60 },
    { atMs: 195, forMs: 100, do: 'isolate', node: 'n1' },
    { atMs: 490, forMs: 100, do: 'isolate', node: 'n1' },
  ],
};

/** Only the leader's reply is lost. Before the retry, c2 reads the value and overwrites it. */
export const blindRetry = forEachLeader((leader, second, third) => ({
  operations: [
    op(10, 'c1', second, write('t', 1)),
    op(50, 'c2', third, read('t')),
    op(90, 'c2', third, write('t', 2)),
    op(400, 'c2', third, read('t')),
  ],
  faults: [{ atMs: 0, forMs: 300, do: 'cut', node: leader, to: second }],
}));
