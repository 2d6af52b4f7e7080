/** Each experiment is a list of steps, with one cut among them and a last read after it. */
import { type Experiment, read, write } from './contract.ts';

type Step = Omit<Experiment['operations'][number], 'atMs'>;

const STEP_MS = 1000;

const step = (client: Step['client'], node: Step['node'], ...actions: Step['do']): Step => ({
  client,
  node,
  do: actions,
});

/** `node` gets the writes of `before`, misses those of `during`, and rejoins for a final read. */
function withLaggingNode(
  node: Step['node'],
  before: readonly Step[],
  during: readonly Step[],
): Experiment {
  const steps = [...before, ...during, step('c4', node, read('a'), read('b'), read('c'))];
  return {
    operations: steps.map((current, i) => ({ ...current, atMs: i * STEP_MS })).reverse(),
    faults: [
      { do: 'isolate', node, atMs: before.length * STEP_MS, forMs: during.length * STEP_MS },
    ],
  };
}

export const readYourWrites = (): Experiment =>
  withLaggingNode(
    'n1',
    [step('c2', 'n1', write('a', 0))],
    [step('c2', 'n3', write('b', 0)), step('c2', 'n1', read('a'), read('b'))],
  );

export const monotonicReads = (): Experiment =>
  withLaggingNode(
    'n2',
    [step('c3', 'n2', write('a', 7))],
    [step('c1', 'n1', write('b', 8)), step('c3', 'n3', read('b')), step('c3', 'n2', read('b'))],
  );

/** c3 depends on c1's write transitively, through c2. */
export const causal = (): Experiment =>
  withLaggingNode(
    'n1',
    [],
    [
      step('c1', 'n2', write('a', 1)),
      step('c2', 'n3', read('a')),
      step('c2', 'n3', write('b', 2)),
      step('c3', 'n2', read('b')),
      step('c3', 'n1', read('a')),
    ],
  );

/** Reading an old value is enough here, as real-time order proves it stale. */
export const linearizable = (): Experiment =>
  withLaggingNode(
    'n2',
    [step('c1', 'n2', write('c', 1))],
    [step('c2', 'n3', write('c', 2)), step('c1', 'n2', read('c'))],
  );
