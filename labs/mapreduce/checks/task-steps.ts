/**
 * The steps that every solution takes, whatever its messages are. Scenarios wait for one of them,
 * and inject a fault right there.
 */

import type { Invariant, NodeId } from 'faultlab';
import { FILES } from '../contract.ts';
import { jobClient } from './job-client.ts';
import { RECOVERY_MS } from './limits.ts';
import type { MapReduceCluster, MapReduceContract, RunState } from './types.ts';
import { isWorker } from './workers.ts';

/**
 * At `fetch`, a message leaves one worker for another. At `write` and `rename`, such a request
 * leaves for the file service.
 */
export const TASK_STEPS = [
  'map begins',
  'map ends',
  'fetch',
  'reduce begins',
  'reduce ends',
  'write',
  'rename',
] as const;

export type TaskStep = (typeof TASK_STEPS)[number];

const stepsOf = (run: RunState) =>
  run.state<{ readonly step: TaskStep; readonly node: NodeId }[]>('steps', () => []);

/** Records the steps. It checks nothing. */
export function stepRecorder(): Invariant<MapReduceContract> {
  return {
    name: 'steps',
    onEmit(node, name, value, context) {
      if (name !== 'holds') stepsOf(context).push({ step: `${value.phase} ${name}`, node });
    },
    onSend({ from, to, method }, context) {
      if (isWorker(from) && isWorker(to)) stepsOf(context).push({ step: 'fetch', node: from });
      if (to === FILES && (method === 'write' || method === 'rename'))
        stepsOf(context).push({ step: method, node: from });
    },
  };
}

/**
 * Runs until some node takes this step, and returns that node. Returns undefined if the job ends
 * or stalls without it.
 */
export function runUntilStep(cluster: MapReduceCluster, step: TaskStep): NodeId | undefined {
  const [steps, jobs] = [stepsOf(cluster), jobClient(cluster)];
  let nextIndex = steps.length;
  let node: NodeId | undefined;
  cluster.runUntil(() => {
    for (; nextIndex < steps.length && node === undefined; nextIndex++)
      if (steps[nextIndex]?.step === step) node = steps[nextIndex]?.node;
    return node !== undefined || jobs.current === undefined;
  }, RECOVERY_MS);
  return node;
}
