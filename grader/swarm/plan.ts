/**
 * Draws the plan of one run by swarm testing (Groce et al., 2012). With all kinds of fault enabled,
 * each is rare, and some mask others. So each run first picks a subset of the faults and of the
 * inputs, and a range of fault durations, and then draws only from those. A storm of faults also
 * hides bugs: it excuses slowness, and resets what would build up. So some runs are nearly calm, and
 * some have one long outage. Others are aimed at one kind of mistake; see `aimed-plans.ts`.
 */
import { type FaultKind, PERSISTENT_FAULTS } from '../lab/envelope.ts';
import type { Rng } from '../sim/prng.ts';
import { drawComeback, drawCrashes, drawLateAnswers } from './aimed-plans.ts';
import { drawFault, eligibleNodes } from './draw-fault.ts';
import { OUTAGE_EVENTS, OUTAGE_MS_MAX } from './outage.ts';
import {
  drawOperation,
  drawOperations,
  drawTimeMs,
  drawTrigger,
  injectableKinds,
  type RunChoices,
} from './run-choices.ts';
import { drawSeed, drawSubset, drawUpTo } from './sampling.ts';
import type {
  DynamicTarget,
  InjectStep,
  OperateStep,
  SwarmFault,
  SwarmStep,
  Trigger,
} from './steps.ts';

/** The size of a run. Each run picks one entry of each list. */
export interface SwarmScale {
  /** When operations and faults begin. */
  readonly startMs: readonly number[];
  /** The length of the window in which operations and faults start. */
  readonly windowMs: readonly number[];
  readonly operations: readonly number[];
  /** The number of faults in a storm. */
  readonly faults: readonly number[];
  /** The events that an outage may cost, if it lasts beyond the envelope's longest fault. */
  readonly outageEvents: readonly number[];
}

export const DEFAULT_SCALE: SwarmScale = {
  startMs: [100, 1000],
  windowMs: [300, 1500, 4000],
  operations: [3, 10, 30, 100],
  faults: [2, 4, 8, 16],
  outageEvents: [OUTAGE_EVENTS],
};

/**
 * `storm` has many faults that overlap, `calm` at most one short fault, and `outage` one crash, pause
 * or cut that lasts long. `crashes` hit writes and boots, `lateAnswers` come just before their
 * timeouts, and in a `comeback` a node regains its role. A profile for which the lab lacks the faults
 * gives a storm.
 */
export type SwarmProfile = keyof typeof PROFILES;

const PROFILES = {
  storm: drawStorm,
  calm: drawNearCalm,
  outage: drawOutage,
  crashes: drawCrashes,
  lateAnswers: drawLateAnswers,
  comeback: drawComeback,
};

/**
 * Seeds cycle through these. Each profile has an odd and an even place, and 11 is prime, so each
 * meets each cluster size.
 */
export const DEFAULT_PROFILES: readonly SwarmProfile[] = [
  ...(['storm', 'storm', 'storm', 'storm', 'calm', 'outage'] as const),
  ...(['storm', 'storm', 'storm', 'storm', 'calm'] as const),
  ...(['comeback', 'lateAnswers', 'crashes', 'comeback', 'calm', 'outage'] as const),
  ...(['lateAnswers', 'crashes', 'storm', 'storm', 'calm'] as const),
];

/** What a plan is drawn for. */
export type PlanContext = Pick<RunChoices, 'rng' | 'nodes' | 'envelope' | 'hasTargets'>;

export function drawPlan(
  context: PlanContext,
  scale: SwarmScale,
  profile: SwarmProfile,
): SwarmStep[] {
  const choices = drawChoices(context, scale);
  const steps = PROFILES[profile](choices, scale) ?? drawStorm(choices, scale);
  return steps.sort((a, b) => a.atMs - b.atMs);
}

function drawStorm(choices: RunChoices, scale: SwarmScale): SwarmStep[] {
  const { rng } = choices;
  const faultCount = choices.kinds.length === 0 ? 0 : rng.pick(scale.faults);
  const faults = Array.from({ length: faultCount }, () => drawInjection(choices)).flatMap(
    (first) => [first, ...drawSecondFault(choices, first)],
  );
  const operations = drawOperations(choices, rng.pick(scale.operations));
  const endMs = choices.startMs + choices.windowMs + 30;
  const finalSteps: SwarmStep[] = rng.chance(0.5)
    ? [{ atMs: endMs, do: 'checkProgress' }]
    : drawLateOperations(choices, faults);
  return [...drawSlowDisks(choices), ...faults, ...operations, ...finalSteps];
}

/** The limits of a healthy cluster hold around the one fault, which mostly hits one message. */
function drawNearCalm(stormChoices: RunChoices, scale: SwarmScale): SwarmStep[] {
  const { rng, envelope, nodes, startMs } = stormChoices;
  const windowMs = Math.floor(stormChoices.windowMs * rng.pick([0, 0.1, 1]));
  const choices = { ...stormChoices, windowMs, faultDurations: 'shortest' as const };
  const operations = drawOperations(choices, drawFewer(rng, scale.operations));
  if (choices.kinds.length === 0 || rng.chance(0.2)) return operations;
  const messageKinds = injectableKinds(envelope, nodes).filter((kind) =>
    MESSAGE_FAULTS.includes(kind),
  );
  const kinds = messageKinds.length > 0 && rng.chance(0.75) ? messageKinds : choices.kinds;
  const { on, ...fault } = drawInjection({ ...choices, kinds });
  if (!('messages' in fault)) return [{ ...fault, ...(on && { on }) }, ...operations];
  const skip = rng.int(0, rng.pick([8, 30, 100]));
  const messages = { type: 'any', side: 'any', chance: 1, count: 1, skip } as const;
  const forMs = Math.min(envelope.longestFaultMs, windowMs + 2000);
  return [{ ...fault, atMs: startMs, messages, forMs }, ...operations];
}

const MESSAGE_FAULTS: readonly FaultKind[] = ['loss', 'delay', 'duplication'];

/** It exhausts retry limits, lets backoffs grow, and lets whatever is kept for a while expire. */
function drawOutage(stormChoices: RunChoices, scale: SwarmScale): SwarmStep[] {
  const { rng, envelope, nodes, startMs, windowMs } = stormChoices;
  const kinds = injectableKinds(envelope, nodes).filter((kind) => PERSISTENT_FAULTS.includes(kind));
  if (kinds.length === 0) return drawStorm(stormChoices, scale);
  const choices = { ...stormChoices, kinds, faultDurations: 'longest' as const };
  const operations = drawOperations(choices, drawFewer(rng, scale.operations));
  const { on, ...fault } = drawInjection(choices);
  // It begins in the middle of an operation. A trigger might never fire.
  const atMs = (operations.length > 0 ? rng.pick(operations).atMs : startMs) + rng.int(0, 8);
  const length = envelope.areFaultsBounded
    ? {}
    : {
        forMs: Math.max(fault.forMs, rng.int(OUTAGE_MS_MAX / 2, OUTAGE_MS_MAX)),
        outageEvents: rng.pick(scale.outageEvents),
      };
  const check = { atMs: Math.max(atMs, startMs + windowMs) + 30, do: 'checkProgress' } as const;
  // A check would freeze a bounded outage, and so cut it short.
  const checks = !envelope.areFaultsBounded && rng.chance(0.5) ? [check] : [];
  return [{ ...fault, atMs, ...length }, ...operations, ...checks];
}

const drawFewer = (rng: Rng, counts: readonly number[]) =>
  Math.min(rng.pick(counts), rng.pick(counts));

function drawChoices(context: PlanContext, scale: SwarmScale): RunChoices {
  const { rng, nodes, envelope } = context;
  const kinds = injectableKinds(envelope, nodes);
  return {
    ...context,
    kinds: kinds.length === 0 ? [] : drawSubset(rng, kinds, rng.pick([0.2, 0.4, 0.7])),
    inputs: Object.entries(envelope.inputs).map(([name, values]) => [
      name,
      drawSubset(rng, values),
    ]),
    faultDurations: rng.pick(['mixed', 'mixed', 'longest', 'shortest'] as const),
    triggerChance: rng.pick([0.2, 0.5, 0.8]),
    startMs: rng.pick(scale.startMs),
    windowMs: rng.pick(scale.windowMs),
  };
}

function drawInjection(choices: RunChoices): InjectStep {
  const { rng, envelope, faultDurations } = choices;
  const { longestFaultMs } = envelope;
  const fault = drawFault(rng, envelope.faults, rng.pick(choices.kinds), choices.nodes);
  const limitMs = faultDurations === 'shortest' ? Math.min(100, longestFaultMs) : longestFaultMs;
  const forMs = faultDurations === 'longest' ? limitMs : drawUpTo(rng, limitMs);
  const trigger = rng.chance(choices.triggerChance) ? drawTrigger(choices) : undefined;
  const target = drawTarget(rng, fault.nodes.length, trigger);
  return {
    atMs: drawTimeMs(choices),
    do: 'inject',
    ...fault,
    ...(target === undefined ? {} : { target }),
    forMs: Math.min(longestFaultMs, Math.max(forMs, shortestEffectiveMs(fault, choices))),
    seed: drawSeed(rng),
    ...(trigger === undefined ? {} : { on: trigger }),
  };
}

/** A crash point and a message fault must last until the node reaches a boundary, or sends. */
function shortestEffectiveMs(fault: SwarmFault, { windowMs }: RunChoices): number {
  if ('at' in fault) return 300;
  if (['crash', 'powerFailure', 'wipe'].includes(fault.fault)) return 1;
  if (!('messages' in fault)) return 20;
  return fault.messages.count === undefined ? 300 : Math.max(300, windowMs);
}

/**
 * Rare events seldom coincide by chance. So a delayed message is paired with a crash, pause or cut
 * that ends before the message arrives. For other faults, a recovery triggers the second fault.
 */
function drawSecondFault(choices: RunChoices, first: InjectStep): InjectStep[] {
  const { rng, envelope, nodes } = choices;
  const kinds = injectableKinds(envelope, nodes).filter((kind) => PERSISTENT_FAULTS.includes(kind));
  if (kinds.length === 0 || !rng.chance('delayMs' in first ? 0.6 : 0.15)) return [];
  // Prefer crashes: a restart discards the receiver's pending calls, which makes the message stale.
  const preferredKinds = kinds.includes('crash') && rng.chance(0.4) ? (['crash'] as const) : kinds;
  const second = { ...drawInjection({ ...choices, kinds: preferredKinds }), atMs: first.atMs };
  if (!('delayMs' in first))
    return [{ ...second, on: { event: 'recovery', count: 1, delayMs: rng.pick([0, 3, 10, 50]) } }];
  const fractionOfDelay = (fractions: readonly number[]) =>
    Math.floor(first.delayMs * rng.pick(fractions));
  const trigger = {
    event: 'delayedMessage',
    count: 1,
    delayMs: fractionOfDelay([0, 0.1, 0.4]),
  } as const;
  const target = rng.pick(['source', 'receiver', 'receiver', 'preferred'] as const);
  const shortestMs =
    'at' in second ? Math.min(second.forMs, shortestEffectiveMs(second, choices)) : 1;
  const forMs = Math.max(shortestMs, fractionOfDelay([0.02, 0.3, 0.55]));
  return [{ ...second, on: trigger, target, forMs }];
}

function drawTarget(
  rng: Rng,
  nodeCount: number,
  trigger: Trigger | undefined,
): DynamicTarget | undefined {
  if (nodeCount > 1) return rng.chance(0.3) ? 'group' : undefined;
  if (trigger !== undefined)
    return rng.pick(['source', 'source', 'receiver', 'preferred'] as const);
  return rng.chance(0.5) ? 'preferred' : undefined;
}

/** Draws operations near the end of each fault that outlasts the `windowMs` window. */
function drawLateOperations(choices: RunChoices, faults: readonly InjectStep[]): OperateStep[] {
  const { rng, startMs, windowMs } = choices;
  return faults
    .map(({ atMs, forMs }) => atMs + forMs)
    .filter((endMs) => endMs > startMs + windowMs && rng.chance(0.5))
    .slice(0, 4)
    .map((endMs) => drawOperation(choices, endMs + rng.pick([-200, -10, 0, 5, 50])));
}

/** Slow disks on all nodes widen every window between a write and its fsync. */
function drawSlowDisks({ rng, envelope, nodes, startMs, windowMs }: RunChoices): InjectStep[] {
  const { faults, longestFaultMs } = envelope;
  if (faults.slowDisk === undefined || !rng.chance(0.3)) return [];
  return [
    {
      atMs: startMs,
      do: 'inject',
      fault: 'slowDisk',
      fsyncMs: Math.min(10, faults.slowDisk.maxMs),
      nodes: eligibleNodes(faults, 'slowDisk', nodes),
      forMs: Math.min(windowMs, longestFaultMs),
    },
  ];
}
