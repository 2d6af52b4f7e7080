/** What `lab hunt kv-raft` runs: clients that never rest, and a few kinds of faults in each run. */
import { clientsOf, type Draw, type Hunt, type NodeId, type NodeIds, planned } from 'faultlab';
import { calm } from '../kit/faults.ts';
import { actions, type KvFault, type KvStep, plan } from './scenarios/once.ts';
import { kv } from './workload.ts';

const FAULTS: readonly KvFault[] = ['crashLeader', 'isolateLeader', 'pauseLeader', 'powerCycle'];

/** Power fails between two operations of a disk, or between a disk and an answer. */
function drawCrash(draw: Draw, cast: NodeIds, atMs: number): KvStep[] {
  const clients = clientsOf(cast);
  const node = draw.pick(Object.values<NodeId>(cast).filter((id) => !clients.includes(id)));
  const boundary = draw.pick(['write', 'fsync', 'send'] as const);
  return [
    { atMs, do: 'crashAt', node, boundary, after: draw.int(1, 8) },
    { atMs: atMs + draw.int(50, 400), do: 'restart', node },
  ];
}

function drawPlan(draw: Draw, cast: NodeIds): KvStep[] {
  const durationMs = draw.int(1000, 4000);
  const faults = draw.shuffle(FAULTS).slice(0, draw.int(1, FAULTS.length));
  const options = { durationMs, faults, keys: draw.int(1, 3), reads: draw.pick([0.1, 0.4, 0.7]) };
  // A leader may answer reads only once something of its term is committed: one client always writes.
  const [writer] = clientsOf(cast);
  const steps = plan(options)(draw, cast).map((step): KvStep => {
    const isRead = step.do === 'ask' && step.client === writer && step.kind === 'get';
    return isRead ? { ...step, kind: 'append' } : step;
  });
  for (let crashes = draw.pick([0, 2, 6]); crashes > 0; crashes--)
    steps.push(...drawCrash(draw, cast, draw.int(300, durationMs)));
  return steps;
}

const ofAll = {
  needs: ['A', 'B'],
  lookAt: 'which server answered, what had it applied by then, and who knew of that answer?',
  ...planned(actions, drawPlan),
  run(cluster) {
    for (const node of cluster.nodes) cluster.disarm(node);
    calm(cluster);
    kv(cluster).finish();
  },
} satisfies Partial<Hunt>;

export const hunts: readonly Hunt[] = [
  {
    ...ofAll,
    id: 'H1',
    title: 'three servers, and power that fails between disk and answer',
    nodes: { n: 3, c: 3 },
  },
  {
    ...ofAll,
    id: 'H2',
    title: 'five servers, and power that fails between disk and answer',
    nodes: { n: 5, c: 4 },
  },
];
