/** Part B. Where the leader matters, each node is treated as the leader in turn. */
import type { Experiment, Fault, NodeName } from './contract.ts';
import { chain, script } from './script.ts';

const isolate = (node: NodeName, atMs: number, forMs: number): Fault => ({
  do: 'isolate',
  node,
  atMs,
  forMs,
});
const forEachLeader = (
  stage: (leader: NodeName, successor: NodeName, third: NodeName) => Experiment,
) => chain(1500, [stage('n3', 'n2', 'n1'), stage('n2', 'n1', 'n3'), stage('n1', 'n3', 'n2')]);

export const localReads = forEachLeader((leader, successor) =>
  script(
    `10 c1 ${successor} x=1; 400 c2 ${leader} x; 400 c3 ${successor} x`,
    isolate(leader, 0, 1000),
  ),
);
export const sloppyQuorum = localReads;
export const wallClock = script('10 c1 n1 x=1; 50 c1 n2 x=2; 1100 c1 n3 x', {
  do: 'clock',
  node: 'n2',
  byMs: -5000,
  atMs: 0,
  forMs: 100,
});
export const lateFsync = script(
  '0 c1 n1 x=1; 1100 c1 n1 x',
  ...(['n1', 'n2', 'n3'] as const).map(
    (node): Fault => ({ do: 'crash', node, atMs: 30, forMs: 1 }),
  ),
);
export const earlyAck = forEachLeader((leader, successor) =>
  script(
    `10 c1 ${leader} x=1; 50 c2 ${successor} y=1; 5000 c3 ${successor} x`,
    isolate(leader, 0, 1000),
  ),
);
export const noWriteBack = script(
  '10 c1 n1 x=1; 300 c2 n1 x; 410 c2 n2 x; 600 c3 n3 y=1',
  { do: 'slow', node: 'n1', byMs: 40, atMs: 0, forMs: 100 },
  isolate('n1', 75, 200),
  isolate('n1', 400, 100),
);
export const blindRetry = forEachLeader((leader, successor, third) =>
  script(`10 c1 ${successor} x=1; 50 c2 ${third} x; 90 c2 ${third} x=2; 700 c2 ${third} x`, {
    do: 'cut',
    node: leader,
    to: successor,
    atMs: 0,
    forMs: 600,
  }),
);
