/** The choices that hold for a whole run, and the operations and triggers that are drawn from them. */
import { type Envelope, type FaultKind, faultKindsOf } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import type { Rng } from '../sim/prng.ts';
import { eligibleNodes } from './draw-fault.ts';
import { drawSeed, drawTriggerOn } from './sampling.ts';
import type { OperateStep, Trigger } from './steps.ts';

/** The choices that hold for a whole run. */
export interface RunChoices {
  readonly rng: Rng;
  readonly envelope: Envelope;
  readonly nodes: readonly NodeId[];
  /** Whether the lab names the nodes that have a role. */
  readonly hasTargets: boolean;
  readonly kinds: readonly FaultKind[];
  readonly inputs: readonly (readonly [name: string, values: readonly unknown[]])[];
  /** Chosen per run, because independent draws would almost never be all maximal or all short. */
  readonly faultDurations: 'mixed' | 'longest' | 'shortest';
  readonly triggerChance: number;
  readonly startMs: number;
  readonly windowMs: number;
}

export const injectableKinds = (envelope: Envelope, nodes: readonly NodeId[]) =>
  faultKindsOf(envelope).filter((kind) => eligibleNodes(envelope.faults, kind, nodes).length > 0);

export const drawTimeMs = ({ rng, startMs, windowMs }: RunChoices) =>
  startMs + (rng.chance(0.2) ? 0 : rng.int(0, windowMs));

/** `delayedMessage` and `recovery` make one fault trigger another, so that rare events coincide. */
export function drawTrigger({ rng, kinds }: RunChoices): Trigger {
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

export function drawOperation({ rng, inputs }: RunChoices, atMs: number): OperateStep {
  const input = Object.fromEntries(inputs.map(([name, values]) => [name, rng.pick(values)]));
  return { atMs, do: 'operate', input, seed: drawSeed(rng) };
}

/** Operations come alone, in bursts, or in reaction to an event. */
export function drawOperations(choices: RunChoices, count: number): OperateStep[] {
  const { rng } = choices;
  const steps: OperateStep[] = [];
  while (steps.length < count) {
    const atMs = drawTimeMs(choices);
    if (rng.chance(0.2 * choices.triggerChance)) {
      steps.push({ ...drawOperation(choices, atMs), on: drawTrigger(choices) });
      continue;
    }
    const gapMs = rng.pick([0, 2, 10]);
    const burstSize = Math.min(rng.pick([1, 1, 1, 3]), count - steps.length);
    for (let i = 0; i < burstSize; i++) steps.push(drawOperation(choices, atMs + i * gapMs));
  }
  return steps;
}
