/**
 * The faults of random plans. They pick a worker by its role at that moment, such as running a map.
 */

import { type Actions, endAfter, type NodeId, type Rng, type StepOf } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { cutBetween, healAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { COORDINATOR, FILES, type Phase } from '../contract.ts';
import { attemptsOf, hasEnded, isRunning } from './attempts.ts';
import { jobClient } from './job-client.ts';
import { inputSizes } from './submitted-jobs.ts';
import type { MapReduceCluster } from './types.ts';
import { workersOf } from './workers.ts';

/**
 * What the crashes of a sweep do to unsynced writes, by seed. The first mode finds the most bugs.
 */
const SWEEP_CRASH_MODES = ['torn', 'lose', 'seeded'] as const;

export function setSweepCrashMode(cluster: MapReduceCluster, nodes: readonly NodeId[]): void {
  for (const node of nodes) cluster.setCrashMode(node, pickBySeed(cluster, SWEEP_CRASH_MODES));
}

/**
 * The worker that began a task of this phase last, and is still running it; undefined when there is
 * none.
 */
export function workerInPhase(cluster: MapReduceCluster, phase: Phase): NodeId | undefined {
  return attemptsOf(cluster).findLast((attempt) => attempt.phase === phase && isRunning(attempt))
    ?.worker;
}

/** The worker whose disk has the newest output of a map task. */
export const workerWithMapOutput = (cluster: MapReduceCluster): NodeId | undefined =>
  attemptsOf(cluster).findLast((attempt) => attempt.phase === 'map' && hasEnded(attempt))?.worker;

const ROLES = ['runs a map', 'runs a reduce', 'has map output'] as const;

interface WorkerFault {
  readonly role: (typeof ROLES)[number];
  readonly forMs: number;
}

function targetOf(cluster: MapReduceCluster, { role }: WorkerFault): NodeId {
  const worker =
    role === 'has map output'
      ? workerWithMapOutput(cluster)
      : workerInPhase(cluster, role === 'runs a map' ? 'map' : 'reduce');
  return worker ?? cluster.rng.pick(workersOf(cluster));
}

/** Makes an action that faults the worker in `role` for `forMs`. `inject` returns the undo. */
const workerFault =
  <Args extends WorkerFault = WorkerFault>(
    inject: (cluster: MapReduceCluster, worker: NodeId, args: Args) => () => void,
  ) =>
  (cluster: MapReduceCluster, args: NoInfer<Args>): void =>
    endAfter(cluster, args.forMs, inject(cluster, targetOf(cluster, args), args as Args));

const pendingUndosOf = (cluster: MapReduceCluster) =>
  cluster.state('repairs', () => new Set<() => void>());

/**
 * Wraps the undo of a disk or CPU fault so that it runs once, at the latest in
 * {@link endAllFaults}.
 */
function registerUndo(cluster: MapReduceCluster, undo: () => void): () => void {
  const undoOnce = () => {
    if (pendingUndosOf(cluster).delete(undoOnce)) undo();
  };
  pendingUndosOf(cluster).add(undoOnce);
  return undoOnce;
}

const SLOW_CPU_SPEED = 0.05;

export const actions = {
  submitJob: (cluster) => jobClient(cluster).enqueue({ words: inputSizes(8), reduces: 5 }),
  crashWorker: workerFault((cluster, worker) => {
    cluster.crash(worker);
    return () => cluster.restart(worker);
  }),
  wipeDisk: workerFault((cluster, worker) => {
    cluster.wipe(worker);
    return () => cluster.restart(worker);
  }),
  fillDisk: workerFault((cluster, worker) => {
    cluster.limitDisk(worker, 0);
    return registerUndo(cluster, () => cluster.limitDisk(worker, Number.POSITIVE_INFINITY));
  }),
  pauseWorker: workerFault((cluster, worker) => {
    cluster.pause(worker);
    return () => cluster.resume(worker);
  }),
  slowWorker: workerFault((cluster, worker) => {
    cluster.cpu(worker, { speed: SLOW_CPU_SPEED });
    return registerUndo(cluster, () => cluster.cpu(worker, { speed: 1 }));
  }),
  /** Cuts the worker off from one node, or from all other workers. Its other links stay up. */
  cutWorker: workerFault(
    (cluster, worker, { from }: WorkerFault & { readonly from: NodeId | 'workers' }) => {
      const others = from === 'workers' ? without(workersOf(cluster), worker) : [from];
      cutBetween(cluster, [worker], others);
      return () => cluster.heal();
    },
  ),
  crashCoordinator(cluster, { forMs }: { readonly forMs: number }) {
    cluster.crash(COORDINATOR);
    endAfter(cluster, forMs, () => cluster.restart(COORDINATOR));
  },
} satisfies Actions;

type Fault = Exclude<keyof typeof actions, 'submitJob'>;

/**
 * Draws a job and four to eight faults of at most three kinds. More kinds would mask each other.
 */
export function randomPlan(kinds: readonly Fault[]): (rng: Rng) => StepOf<typeof actions>[] {
  return (rng) => {
    const chosenKinds = rng.shuffle(kinds).slice(0, 3);
    const steps: StepOf<typeof actions>[] = [
      { atMs: 0, do: 'network', profile: { dropChance: rng.pick([0, 0, 0.05, 0.2]) } },
      { atMs: 0, do: 'submitJob' },
    ];
    let atMs = 0;
    for (let i = rng.int(4, 8); i > 0; i--) {
      atMs += rng.int(20, 500);
      const role = rng.pick(ROLES);
      const forMs = rng.pick([50, 500, 2500, 9000]);
      steps.push({
        atMs,
        do: rng.pick(chosenKinds),
        role,
        forMs,
        from: rng.pick([COORDINATOR, FILES, 'workers']),
      });
    }
    return steps;
  };
}

/** Ends all faults, except that `pausedWorkers` stay paused. */
export function endAllFaults(
  cluster: MapReduceCluster,
  pausedWorkers: readonly NodeId[] = [],
): void {
  healAll(cluster);
  for (const undo of pendingUndosOf(cluster)) undo();
  for (const worker of pausedWorkers) cluster.pause(worker);
}
