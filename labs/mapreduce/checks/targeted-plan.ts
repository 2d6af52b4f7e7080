/**
 * Draws plans for the swarm in which each fault waits for a step of a task. The windows that matter
 * here last a few milliseconds, such as that between a report and its rename, and faults at random
 * times hardly ever hit two of them in one run.
 */

import type { Envelope, NodeId, Rng, SwarmStep } from 'faultlab';
import { COORDINATOR, FILES } from '../contract.ts';
import type { JobInput } from './envelope.ts';
import {
  LONGEST_FAULT_MS,
  MESSAGE_DELAY_MS_MAX,
  SLOW_FSYNC_MS,
  SLOWDOWN_FACTOR,
} from './limits.ts';

type Injection = Extract<SwarmStep, { readonly do: 'inject' }>;
/** A fault without its timing. The conditional type distributes over the kinds of faults. */
type UntimedFault<Step = Injection> = Step extends unknown
  ? Omit<Step, 'atMs' | 'do' | 'forMs'>
  : never;
type FaultGenerator = (rng: Rng, workers: readonly NodeId[]) => UntimedFault;

/** Targets the worker that triggered the fault, a worker with map output, or all workers. */
function drawTargets(rng: Rng, workers: readonly NodeId[]): Pick<Injection, 'nodes' | 'target'> {
  if (rng.chance(0.2)) return { nodes: workers };
  return { nodes: [rng.pick(workers)], target: rng.pick(['source', 'source', 'preferred']) };
}

const DROPPED_MESSAGE_TYPES = [
  'some',
  'some',
  'any',
  'write',
  'write.reply',
  'rename',
  'rename.reply',
];

const PART_B_FAULTS: readonly FaultGenerator[] = [
  (rng, workers) => ({ fault: 'crash', ...drawTargets(rng, workers) }),
  (rng, workers) => ({ fault: 'wipe', ...drawTargets(rng, workers) }),
  (rng, workers) => ({ fault: 'fullDisk', ...drawTargets(rng, workers) }),
  (rng, workers) => ({
    fault: 'partition',
    others: rng.pick([[COORDINATOR], [FILES], workers]),
    ...drawTargets(rng, workers),
  }),
  (rng, workers) => ({
    fault: 'oneWayCut',
    others: rng.pick([[COORDINATOR], [FILES], workers]),
    direction: rng.pick(['inbound', 'outbound']),
    ...drawTargets(rng, workers),
  }),
  (rng) => ({
    fault: 'loss',
    nodes: [],
    messages: {
      type: rng.pick(DROPPED_MESSAGE_TYPES),
      side: 'any',
      chance: 1,
      count: rng.pick([1, 2, 6, 30]),
    },
  }),
];

const PART_C_FAULTS: readonly FaultGenerator[] = [
  (rng, workers) => ({ fault: 'pause', ...drawTargets(rng, workers) }),
  (rng, workers) => ({
    fault: 'slowCpu',
    speed: rng.pick([1 / SLOWDOWN_FACTOR, 0.2]),
    ...drawTargets(rng, workers),
  }),
  (rng) => ({
    fault: 'delay',
    nodes: [],
    messages: { type: 'rename', side: 'any', chance: 1, count: rng.pick([1, 2, 8, 20]) },
    delayMs: rng.pick([1000, MESSAGE_DELAY_MS_MAX]),
  }),
  (rng, workers) => ({
    fault: 'delay',
    messages: {
      type: 'any',
      side: 'from',
      chance: rng.pick([0.5, 1]),
      count: rng.pick([1, 3, 20]),
    },
    delayMs: rng.pick([500, 1500, MESSAGE_DELAY_MS_MAX]),
    ...drawTargets(rng, workers),
  }),
];

const PART_D_FAULTS: readonly FaultGenerator[] = [
  () => ({ fault: 'crash', nodes: [COORDINATOR] }),
  (rng) => ({
    fault: 'crash',
    nodes: [COORDINATOR],
    at: { boundary: rng.pick(['write', 'fsync', 'send']), after: rng.int(1, 3) },
  }),
  (_, workers) => ({ fault: 'powerFailure', nodes: [COORDINATOR, ...workers] }),
];

/** The faults that each part draws from. Those that are new in a part are weighted higher. */
export const TARGETED_FAULTS = {
  B: PART_B_FAULTS,
  C: [...PART_B_FAULTS, ...PART_C_FAULTS, ...PART_C_FAULTS],
  D: [...PART_B_FAULTS, ...PART_C_FAULTS, ...PART_D_FAULTS, ...PART_D_FAULTS, ...PART_D_FAULTS],
};

/** Most triggers are steps of the first job. The others let a fault follow another fault. */
function drawTrigger(rng: Rng, { maps, reduces }: JobInput): NonNullable<Injection['on']> {
  const delayMs = rng.pick([0, 0, 0, 3, 10, 50, 400]);
  const functionEvent = { event: 'output', name: rng.pick(['begins', 'ends']), delayMs } as const;
  return rng.pick([
    { ...functionEvent, count: rng.int(1, maps) },
    { ...functionEvent, count: maps + rng.int(1, reduces) },
    { ...functionEvent, count: maps + rng.int(1, reduces + 4) },
    { event: 'message', name: rng.pick(['write', 'write.reply']), count: rng.int(1, 4), delayMs },
    {
      event: 'message',
      name: rng.pick(['rename', 'rename.reply']),
      count: rng.int(1, reduces),
      delayMs,
    },
    { event: 'recovery', count: rng.int(1, 2), delayMs },
  ]);
}

export interface TargetedPlanOptions {
  readonly envelope: Envelope<JobInput>;
  readonly faults: readonly FaultGenerator[];
  readonly workers: readonly NodeId[];
  readonly atMs: number;
}

export function drawTargetedPlan(rng: Rng, options: TargetedPlanOptions): SwarmStep<JobInput>[] {
  const { envelope, faults, workers, atMs } = options;
  const { inputs } = envelope;
  const drawJob = (): JobInput => ({
    app: rng.pick(inputs.app),
    maps: rng.pick(inputs.maps),
    words: rng.pick(inputs.words),
    reduces: rng.pick(inputs.reduces),
  });
  const firstJob = { ...drawJob(), words: Math.max(...inputs.words) };
  const jobs = [firstJob, ...Array.from({ length: rng.int(0, 3) }, drawJob)];
  const injections = Array.from(
    { length: rng.int(2, 5) },
    (): Injection => ({
      atMs,
      do: 'inject',
      ...rng.pick(faults)(rng, workers),
      forMs: rng.pick([20, 20, 300, 1500, 1500, 4000, 4000, LONGEST_FAULT_MS]),
      seed: rng.int(1, 999_999),
      on: drawTrigger(rng, firstJob),
    }),
  );
  const slowDisks: Injection = {
    atMs,
    do: 'inject',
    fault: 'slowDisk',
    fsyncMs: SLOW_FSYNC_MS,
    nodes: envelope.faults.slowDisk?.nodeKinds?.includes('m') ? [COORDINATOR, ...workers] : workers,
    forMs: MESSAGE_DELAY_MS_MAX,
  };
  return [
    ...(rng.chance(0.3) ? [slowDisks] : []),
    ...injections,
    ...jobs.map((input) => ({ atMs, do: 'operate' as const, input })),
    // The swarm disarms all triggers when the plan is over, so the plan must outlast the first job.
    rng.chance(0.4)
      ? { atMs: atMs + rng.pick([1200, 3000]), do: 'checkProgress' }
      : {
          atMs: atMs + rng.pick([1200, 3000, MESSAGE_DELAY_MS_MAX]),
          do: 'operate',
          input: drawJob(),
        },
  ];
}
