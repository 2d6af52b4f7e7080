/**
 * An alternative solution. Experiments are strings, and show other anomalies where there is a
 * choice. They force a known leader instead of guessing it. The procedures choose each experiment
 * by the result of the previous one.
 */
import {
  type Experiment,
  type Fault,
  GUARANTEES,
  type Guarantee,
  ISOLATIONS,
  type Isolation,
  type NodeName,
  type Operation,
  type Run,
  read,
  write,
} from '../../contract.ts';

/** `40 c1 n2 x y=1; …`: at 40 ms, c1 reads x and writes y on n2. */
function script(text: string, ...faults: Fault[]): Required<Experiment> {
  const operations = text.split('; ').map((line) => {
    const [atMs, client, node, ...tokens] = line.split(' ');
    const actions = tokens.map((token) =>
      token.includes('=') ? write(token[0]!, Number(token.slice(2))) : read(token),
    );
    return { atMs: Number(atMs), client, node, do: actions } as Operation;
  });
  return { operations, faults };
}

function concat(everyMs: number, ...parts: Required<Experiment>[]): Required<Experiment> {
  return {
    operations: parts.flatMap((part, i) =>
      part.operations.map((item) => ({ ...item, atMs: item.atMs + i * everyMs })),
    ),
    faults: parts.flatMap((part, i) =>
      part.faults.map((item) => ({ ...item, atMs: item.atMs + i * everyMs })),
    ),
  };
}

const crash = (node: NodeName, atMs: number, forMs: number): Fault => ({
  do: 'crash',
  node,
  atMs,
  forMs,
});
const isolate = (node: NodeName, atMs: number, forMs: number): Fault => ({
  do: 'isolate',
  node,
  atMs,
  forMs,
});

export const readYourWrites = script('0 c4 n3 a=0; 0 c4 n1 a');
export const monotonicReads = script(
  '0 c1 n3 b=1; 400 c2 n1 b; 450 c1 n3 b=2; 500 c2 n3 b; 500 c2 n1 b',
);
export const monotonicWrites = script('0 c1 n3 c=1; 0 c1 n1 d=1; 100 c2 n1 c d');
export const writesFollowReads = script('0 c1 n3 e=1; 30 c2 n3 e; 30 c2 n1 f=1; 150 c3 n1 e f');
export const sequential = script(
  '0 c1 n1 g=1; 0 c2 n3 h=1; 50 c3 n1 g; 50 c3 n1 h; 50 c4 n3 h; 50 c4 n3 g',
);
export const linearizable = script('0 c1 n2 i=1; 90 c2 n1 i; 90 c3 n2 i; 90 c4 n3 i');
export const anySession = script(
  '0 c1 n1 a=1; 0 c1 n2 b=1; 0 c1 n3 b; 30 c2 n1 a; 30 c2 n2 c=1; 130 c3 n2 a b c; 30 c4 n1 a; 30 c4 n3 a',
);

/** Cuts n1's link to each peer in turn, so n1 times out on the leader and takes over. */
const makeN1Leader = script(
  '10 c4 n1 z; 410 c4 n1 z; 800 c4 n1 z=1',
  { do: 'cut', node: 'n1', to: 'n2', atMs: 0, forMs: 300 },
  { do: 'cut', node: 'n1', to: 'n3', atMs: 400, forMs: 300 },
);

export const sloppyQuorum = script(
  '10 c1 n1 j=1; 350 c1 n2 j; 350 c1 n2 j=2',
  isolate('n1', 0, 500),
);
export const wallClock = script('5 c1 n3 k=1; 200 c1 n3 k=2; 1300 c2 n2 k', {
  do: 'clock',
  node: 'n3',
  byMs: 60_000,
  atMs: 0,
  forMs: 100,
});
export const lateFsync = script(
  '0 c1 n2 l=1; 500 c1 n2 l=2; 1800 c1 n3 l',
  crash('n1', 600, 1),
  crash('n2', 620, 1),
  crash('n3', 640, 1),
);
export const localReads = concat(
  1000,
  makeN1Leader,
  script('5 c1 n2 m=1; 5 c1 n1 m', isolate('n1', 0, 400)),
);
export const earlyAck = concat(
  1000,
  makeN1Leader,
  script('5 c1 n1 n=1; 5 c1 n3 z; 1600 c2 n2 n', isolate('n1', 0, 500)),
);
export const noWriteBack = script(
  '0 c1 n2 o=1; 100 c1 n2 o=2; 500 c2 n2 o; 700 c2 n3 o',
  { do: 'slow', node: 'n2', byMs: 80, atMs: 50, forMs: 300 },
  isolate('n2', 220, 150),
  crash('n2', 600, 300),
);
export const blindRetry = concat(
  1000,
  makeN1Leader,
  script('5 c1 n2 p=1; 40 c2 n1 p; 40 c2 n1 p=2; 500 c3 n2 p', {
    do: 'cut',
    node: 'n1',
    to: 'n2',
    atMs: 0,
    forMs: 100,
  }),
);

export const dirtyRead = script('0 c1 n1 a a=1 z z b; 0 c2 n2 b b=1 z z a');
export const fracturedRead = script('0 c1 n1 c c c c c c; 10 c2 n3 c c=1');
export const lostUpdate = script('0 c1 n1 d d=1; 5 c2 n2 d d=2; 10 c3 n3 d d=3');
export const longFork = script('0 c1 n2 e e=1; 0 c1 n2 e f; 0 c2 n3 f f=1; 0 c2 n3 e f');
export const writeSkew = script('0 c1 n1 g h g=1; 0 c2 n2 h i h=1; 0 c3 n3 i g i=1');
export const staleSnapshot = script('0 c1 n3 j j=1; 0 c1 n1 j');

export async function classify(run: Run<Guarantee>) {
  let broken = await run(
    concat(1500, readYourWrites, monotonicReads, monotonicWrites, writesFollowReads),
  );
  if (!broken.includes('sequential')) broken = await run(sequential);
  if (!broken.includes('linearizable')) broken = await run(linearizable);
  return GUARANTEES.filter((item) => !broken.includes(item)).reverse();
}

/** A binary search over the isolation levels. */
export async function classifyIsolation(run: Run<Isolation>) {
  const tests = [dirtyRead, fracturedRead, lostUpdate, longFork, writeSkew, staleSnapshot];
  let [low, high] = [0, tests.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const broken = await run(concat(600, ...tests.slice(0, middle + 1)));
    if (broken.includes(ISOLATIONS[middle]!)) high = middle;
    else low = middle + 1;
  }
  return ISOLATIONS.slice(0, low);
}

export async function audit(run: Run<Guarantee>) {
  const results = await Promise.all([
    run(concat(3000, noWriteBack, localReads)),
    run(concat(3000, wallClock, earlyAck, sloppyQuorum)),
    run(concat(3000, lateFsync, blindRetry)),
  ]);
  return results.flat().length === 0;
}
