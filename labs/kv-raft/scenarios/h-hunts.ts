/** The hunts of `lab hunt kv-raft`: busy clients, and a few kinds of faults in each run. */

import { clientsOf, definePlan, type Hunt, type NodeId, type NodeIds, type Rng } from 'faultlab';
import { healAll } from '../../kit/faults.ts';
import { envelope } from '../checks/envelope.ts';
import { runFinalChecks } from '../checks/final-checks.ts';
import { actions, type KvFault, type KvStep, randomPlan } from '../checks/nemesis.ts';
import { createSwarm, shortFaultSwarm } from '../checks/swarm.ts';
import type { KvRaftContract } from '../checks/types.ts';

const FAULTS: readonly KvFault[] = ['crashLeader', 'isolateLeader', 'pauseLeader', 'powerCycle'];

/** Crashes a server at a write, fsync or send, and restarts it later. */
function drawCrash(rng: Rng, ids: NodeIds, atMs: number): KvStep[] {
  const clients = clientsOf(ids);
  const node = rng.pick(Object.values<NodeId>(ids).filter((id) => !clients.includes(id)));
  const boundary = rng.pick(['write', 'fsync', 'send'] as const);
  return [
    { atMs, do: 'crashAt', node, boundary, after: rng.int(1, 8) },
    { atMs: atMs + rng.int(50, 400), do: 'restart', node },
  ];
}

function drawPlan(rng: Rng, ids: NodeIds): KvStep[] {
  const durationMs = rng.int(1000, 4000);
  const faults = rng.shuffle(FAULTS).slice(0, rng.int(1, FAULTS.length));
  const options = {
    durationMs,
    faults,
    keyCount: rng.int(1, 3),
    readShare: rng.pick([0.1, 0.4, 0.7]),
  };
  // A leader may serve reads only after committing an entry of its term, so one client always
  // writes.
  const [writer] = clientsOf(ids);
  const steps = randomPlan(options)(rng, ids).map((step): KvStep => {
    const isRead = step.do === 'invoke' && step.client === writer && step.kind === 'get';
    return isRead ? { ...step, kind: 'append' } : step;
  });
  for (let crashes = rng.pick([0, 2, 6]); crashes > 0; crashes--)
    steps.push(...drawCrash(rng, ids, rng.int(300, durationMs)));
  return steps;
}

const huntDefaults = {
  needs: ['A', 'B'],
  hint: 'which server answered, what had it applied by then, and who knew of that answer?',
  ...definePlan(actions, drawPlan),
  run(cluster) {
    for (const node of cluster.nodes) cluster.disarm(node);
    healAll(cluster);
    runFinalChecks(cluster);
  },
} satisfies Partial<Hunt<KvRaftContract>>;

export const hunts: readonly Hunt<KvRaftContract>[] = [
  {
    ...huntDefaults,
    id: 'H1',
    title: 'three servers, and power that fails between disk and answer',
    nodes: { n: 3, c: 3 },
  },
  {
    ...huntDefaults,
    id: 'H2',
    title: 'five servers, and power that fails between disk and answer',
    nodes: { n: 5, c: 4 },
  },
  {
    id: 'H3',
    title: 'any mix of short faults',
    needs: huntDefaults.needs,
    hint: huntDefaults.hint,
    ...shortFaultSwarm(),
  },
  {
    id: 'H4',
    title: 'any mix of faults, up to the limits of the contract',
    needs: huntDefaults.needs,
    hint: huntDefaults.hint,
    ...createSwarm(envelope),
  },
];
