/**
 * Draws plans for the swarm in which each fault waits for a step of a task. The windows that matter
 * here last a few milliseconds, such as that between a report and its rename, and faults at random
 * times hardly ever hit two of them in one run.
 */

import type { Draw, Envelope, NodeId, SwarmStep } from 'faultlab';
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
type FaultGenerator = (draw: Draw, workers: readonly NodeId[]) => UntimedFault;

/** Targets the worker that triggered the fault, a worker with map output, or all workers. */
function drawTargets(draw: Draw, workers: readonly NodeId[]): Pick<Injection, 'nodes' | 'target'> {
  if (draw.chance(0.2)) return { nodes: workers };
  return { nodes: [draw.pick(workers)], target: draw.pick(['source', 'source', 'preferred']) };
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
  (draw, workers) => ({ fault: 'crash', ...drawTargets(draw, workers) }),
  (draw, workers) => ({ fault: 'wipe', ...drawTargets(draw, workers) }),
  (draw, workers) => ({ fault: 'fullDisk', ...drawTargets(draw, workers) }),
  (draw, workers) => ({
    fault: 'partition',
    others: draw.pick([[COORDINATOR], [FILES], workers]),
    ...drawTargets(draw, workers),
  }),
  (draw, workers) => ({
    fault: 'oneWayCut',
    others: draw.pick([[COORDINATOR], [FILES], workers]),
    direction: draw.pick(['inbound', 'outbound']),
    ...drawTargets(draw, workers),
  }),
  (draw) => ({
    fault: 'loss',
    nodes: [],
    messages: {
      type: draw.pick(DROPPED_MESSAGE_TYPES),
      side: 'any',
      chance: 1,
      count: draw.pick([1, 2, 6, 30]),
    },
  }),
];

const PART_C_FAULTS: readonly FaultGenerator[] = [
  (draw, workers) => ({ fault: 'pause', ...drawTargets(draw, workers) }),
  (draw, workers) => ({
    fault: 'slowCpu',
    speed: draw.pick([1 / SLOWDOWN_FACTOR, 0.2]),
    ...drawTargets(draw, workers),
  }),
  (draw) => ({
    fault: 'delay',
    nodes: [],
    messages: { type: 'rename', side: 'any', chance: 1, count: draw.pick([1, 2, 8, 20]) },
    delayMs: draw.pick([1000, MESSAGE_DELAY_MS_MAX]),
  }),
  (draw, workers) => ({
    fault: 'delay',
    messages: {
      type: 'any',
      side: 'from',
      chance: draw.pick([0.5, 1]),
      count: draw.pick([1, 3, 20]),
    },
    delayMs: draw.pick([500, 1500, MESSAGE_DELAY_MS_MAX]),
    ...drawTargets(draw, workers),
  }),
];

const PART_D_FAULTS: readonly FaultGenerator[] = [
  () => ({ fault: 'crash', nodes: [COORDINATOR] }),
  (draw) => ({
    fault: 'crash',
    nodes: [COORDINATOR],
    at: { boundary: draw.pick(['write', 'fsync', 'send']), after: draw.int(1, 3) },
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
function drawTrigger(draw: Draw, { maps, reduces }: JobInput): NonNullable<Injection['on']> {
  const delayMs = draw.pick([0, 0, 0, 3, 10, 50, 400]);
  const functionEvent = { event: 'output', name: draw.pick(['begins', 'ends']), delayMs } as const;
  return draw.pick([
    { ...functionEvent, count: draw.int(1, maps) },
    { ...functionEvent, count: maps + draw.int(1, reduces) },
    { ...functionEvent, count: maps + draw.int(1, reduces + 4) },
    { event: 'message', name: draw.pick(['write', 'write.reply']), count: draw.int(1, 4), delayMs },
    {
      event: 'message',
      name: draw.pick(['rename', 'rename.reply']),
      count: draw.int(1, reduces),
      delayMs,
    },
    { event: 'recovery', count: draw.int(1, 2), delayMs },
  ]);
}

export interface TargetedPlanOptions {
  readonly envelope: Envelope<JobInput>;
  readonly faults: readonly FaultGenerator[];
  readonly workers: readonly NodeId[];
  readonly atMs: number;
}

export function drawTargetedPlan(draw: Draw, options: TargetedPlanOptions): SwarmStep<JobInput>[] {
  const { envelope, faults, workers, atMs } = options;
  const { inputs } = envelope;
  const drawJob = (): JobInput => ({
    app: draw.pick(inputs.app),
    maps: draw.pick(inputs.maps),
    words: draw.pick(inputs.words),
    reduces: draw.pick(inputs.reduces),
  });
  const firstJob = { ...drawJob(), words: Math.max(...inputs.words) };
  const jobs = [firstJob, ...Array.from({ length: draw.int(0, 3) }, drawJob)];
  const injections = Array.from(
    { length: draw.int(2, 5) },
    (): Injection => ({
      atMs,
      do: 'inject',
      ...draw.pick(faults)(draw, workers),
      forMs: draw.pick([20, 20, 300, 1500, 1500, 4000, 4000, LONGEST_FAULT_MS]),
      seed: draw.int(1, 999_999),
      on: drawTrigger(draw, firstJob),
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
    ...(draw.chance(0.3) ? [slowDisks] : []),
    ...injections,
    ...jobs.map((input) => ({ atMs, do: 'operate' as const, input })),
    // The swarm disarms all triggers when the plan is over, so the plan must outlast the first job.
    draw.chance(0.4)
      ? { atMs: atMs + draw.pick([1200, 3000]), do: 'checkProgress' }
      : {
          atMs: atMs + draw.pick([1200, 3000, MESSAGE_DELAY_MS_MAX]),
          do: 'operate',
          input: drawJob(),
        },
  ];
}
