/**
 * Draws the plan of one run by swarm testing (Groce et al., 2012). With all kinds of fault enabled,
 * each is rare, and some mask others. So each run first picks a subset of the faults and of the
 * inputs, and a range of fault durations, and then draws only from those.
 */
import { type Envelope, type FaultKind, faultKindsOf, PERSISTENT_FAULTS } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import type { Rng } from '../sim/prng.ts';
import { drawFault, eligibleNodes } from './draw-fault.ts';
import { drawSeed, drawSubset, drawTriggerOn, drawUpTo } from './sampling.ts';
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
  readonly faults: readonly number[];
}

export const DEFAULT_SCALE: SwarmScale = {
  startMs: [100, 1000],
  windowMs: [300, 1500, 4000],
  operations: [3, 10, 30, 100],
  faults: [2, 4, 8, 16],
};

/** The choices that hold for a whole run. */
interface RunProfile {
  readonly rng: Rng;
  readonly envelope: Envelope;
  readonly nodes: readonly NodeId[];
  readonly kinds: readonly FaultKind[];
  readonly inputs: readonly (readonly [name: string, values: readonly unknown[]])[];
  /** Chosen per run, because independent draws would almost never be all maximal or all short. */
  readonly faultDurations: 'mixed' | 'longest' | 'shortest';
  readonly triggerChance: number;
  readonly startMs: number;
  readonly windowMs: number;
}

export function drawPlan(
  rng: Rng,
  nodes: readonly NodeId[],
  envelope: Envelope,
  scale: SwarmScale,
): SwarmStep[] {
  const profile = drawProfile(rng, nodes, envelope, scale);
  const faultCount = profile.kinds.length === 0 ? 0 : rng.pick(scale.faults);
  const faults = Array.from({ length: faultCount }, () => drawInjection(profile)).flatMap(
    (first) => [first, ...drawSecondFault(profile, first)],
  );
  const operations = drawOperations(profile, rng.pick(scale.operations));
  const endMs = profile.startMs + profile.windowMs + 30;
  const finalSteps: SwarmStep[] = rng.chance(0.5)
    ? [{ atMs: endMs, do: 'checkProgress' }]
    : drawLateOperations(profile, faults);
  const steps = [...drawSlowDisks(profile), ...faults, ...operations, ...finalSteps];
  return steps.sort((a, b) => a.atMs - b.atMs);
}

function drawProfile(
  rng: Rng,
  nodes: readonly NodeId[],
  envelope: Envelope,
  scale: SwarmScale,
): RunProfile {
  const kinds = injectableKinds(envelope, nodes);
  return {
    rng,
    envelope,
    nodes,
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

const drawTimeMs = ({ rng, startMs, windowMs }: RunProfile) =>
  startMs + (rng.chance(0.2) ? 0 : rng.int(0, windowMs));

function drawInjection(profile: RunProfile): InjectStep {
  const { rng, envelope, faultDurations } = profile;
  const { longestFaultMs } = envelope;
  const fault = drawFault(rng, envelope.faults, rng.pick(profile.kinds), profile.nodes);
  const limitMs = faultDurations === 'shortest' ? Math.min(100, longestFaultMs) : longestFaultMs;
  const forMs = faultDurations === 'longest' ? limitMs : drawUpTo(rng, limitMs);
  const trigger = rng.chance(profile.triggerChance) ? drawTrigger(profile) : undefined;
  const target = drawTarget(rng, fault.nodes.length, trigger);
  return {
    atMs: drawTimeMs(profile),
    do: 'inject',
    ...fault,
    ...(target === undefined ? {} : { target }),
    forMs: Math.min(longestFaultMs, Math.max(forMs, shortestEffectiveMs(fault, profile))),
    seed: drawSeed(rng),
    ...(trigger === undefined ? {} : { on: trigger }),
  };
}

/** A crash takes effect instantly. A message fault must last until a matching message is sent. */
function shortestEffectiveMs(fault: SwarmFault, { windowMs }: RunProfile): number {
  if (['crash', 'powerFailure', 'wipe'].includes(fault.fault)) return 0;
  if (!('messages' in fault)) return 20;
  return fault.messages.count === undefined ? 300 : Math.max(300, windowMs);
}

/**
 * Rare events seldom coincide by chance. So a delayed message is paired with a crash, pause or cut
 * that ends before the message arrives. For other faults, a recovery triggers the second fault.
 */
function drawSecondFault(profile: RunProfile, first: InjectStep): InjectStep[] {
  const { rng, envelope, nodes } = profile;
  const kinds = injectableKinds(envelope, nodes).filter((kind) => PERSISTENT_FAULTS.includes(kind));
  if (kinds.length === 0 || !rng.chance('delayMs' in first ? 0.6 : 0.15)) return [];
  // Prefer crashes: a restart discards the receiver's pending calls, which makes the message stale.
  const preferredKinds = kinds.includes('crash') && rng.chance(0.4) ? (['crash'] as const) : kinds;
  const second = { ...drawInjection({ ...profile, kinds: preferredKinds }), atMs: first.atMs };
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
  return [{ ...second, on: trigger, target, forMs: fractionOfDelay([0.02, 0.3, 0.55]) }];
}

const injectableKinds = (envelope: Envelope, nodes: readonly NodeId[]) =>
  faultKindsOf(envelope).filter((kind) => eligibleNodes(envelope.faults, kind, nodes).length > 0);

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

/** `delayedMessage` and `recovery` make one fault trigger another, so that rare events coincide. */
function drawTrigger({ rng, kinds }: RunProfile): Trigger {
  const canDelay = kinds.includes('delay') || kinds.includes('duplication');
  return drawTriggerOn(rng, [
    'message',
    'message',
    'rareMessage',
    'output',
    'operation',
    'recovery',
    ...(canDelay ? (['delayedMessage', 'delayedMessage'] as const) : []),
  ]);
}

function drawOperation({ rng, inputs }: RunProfile, atMs: number): OperateStep {
  const input = Object.fromEntries(inputs.map(([name, values]) => [name, rng.pick(values)]));
  return { atMs, do: 'operate', input, seed: drawSeed(rng) };
}

/** Operations come alone, in bursts, or in reaction to an event. */
function drawOperations(profile: RunProfile, count: number): OperateStep[] {
  const { rng } = profile;
  const steps: OperateStep[] = [];
  while (steps.length < count) {
    const atMs = drawTimeMs(profile);
    if (rng.chance(0.2 * profile.triggerChance)) {
      steps.push({ ...drawOperation(profile, atMs), on: drawTrigger(profile) });
      continue;
    }
    const gapMs = rng.pick([0, 2, 10]);
    const burstSize = Math.min(rng.pick([1, 1, 1, 3]), count - steps.length);
    for (let i = 0; i < burstSize; i++) steps.push(drawOperation(profile, atMs + i * gapMs));
  }
  return steps;
}

/** Draws operations near the end of each fault that outlasts the `windowMs` window. */
function drawLateOperations(profile: RunProfile, faults: readonly InjectStep[]): OperateStep[] {
  const { rng, startMs, windowMs } = profile;
  return faults
    .map(({ atMs, forMs }) => atMs + forMs)
    .filter((endMs) => endMs > startMs + windowMs && rng.chance(0.5))
    .slice(0, 4)
    .map((endMs) => drawOperation(profile, endMs + rng.pick([-200, -10, 0, 5, 50])));
}

/** Slow disks on all nodes widen every window between a write and its fsync. */
function drawSlowDisks({ rng, envelope, nodes, startMs, windowMs }: RunProfile): InjectStep[] {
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
