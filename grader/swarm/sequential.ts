/**
 * The swarm's triggers for a plan whose steps follow each other, as the episodes of an outage do.
 * Such a step lets time pass, so it cannot run in the callback of a trigger. Instead the plan sets
 * a trigger, and the step waits for it wherever it is about to inject a fault.
 */

import type { Cluster } from '../cluster/interface.ts';
import type { Hunt } from '../lab/scenario.ts';
import type { Rng } from '../sim/prng.ts';
import type { AnyContract, Contract } from '../trace/contract.ts';
import { drawSeed, drawTriggerOn } from './sampling.ts';
import type { Trigger } from './steps.ts';
import { Triggers } from './triggers.ts';

/** The wait is bounded, because even a correct program might never cause the trigger's event. */
const WAIT_MAX_MS = 10_000;

/** A step of its own, so that shrinking can drop a trigger and keep its episode. */
type SetTriggerStep = {
  readonly atMs: number;
  readonly do: 'setTrigger';
  readonly on?: Trigger;
  readonly seed?: number;
};

interface TriggerState {
  triggers?: Triggers;
  trigger?: Trigger | undefined;
  seed: number;
}

const stateOf = (cluster: Cluster) =>
  cluster.state('sequential triggers', (): TriggerState => ({ seed: 0 }));

/** Draws a trigger for most steps of a hunt's plan. The steps call {@link awaitTrigger}. */
export function withTriggers<C extends Contract = AnyContract>(hunt: Hunt<C>): Hunt<C> {
  const { plan } = hunt;
  if (plan === undefined)
    throw new Error(`withTriggers: ${hunt.id} has no plan; make one with episodes or definePlan`);
  return {
    ...hunt,
    actions: {
      ...hunt.actions,
      setTrigger: (cluster, step) => setTrigger(cluster, step as SetTriggerStep),
    },
    plan(rng, ids, seed) {
      const steps = plan(rng, ids, seed);
      const chance = rng.pick([0.3, 0.7, 1]);
      return steps.flatMap((step) => [drawStep(rng, step.atMs, chance), step]);
    },
    prepare(cluster) {
      const triggers = new Triggers(cluster);
      stateOf(cluster).triggers = triggers;
      cluster.onSend((message) => triggers.publishMessage(message));
      hunt.prepare?.(cluster);
    },
  };
}

/**
 * Runs until the trigger of the current step fires, for at most 10 s. Returns at once if the step
 * has none, as in any scenario without {@link withTriggers}.
 */
export function awaitTrigger(cluster: Cluster): void {
  const state = stateOf(cluster);
  const { triggers, trigger } = state;
  if (triggers === undefined || trigger === undefined) return;
  let hasFired = false;
  // The next seed chooses another type of message for the step's second fault.
  triggers.arm(trigger, state.seed++, () => {
    hasFired = true;
  });
  if (!cluster.runUntil(() => hasFired, WAIT_MAX_MS)) triggers.disarmAll();
}

function setTrigger(cluster: Cluster, { on: trigger, seed = 0 }: SetTriggerStep): void {
  const state = stateOf(cluster);
  state.trigger = trigger;
  state.seed = seed;
}

function drawStep(rng: Rng, atMs: number, chance: number): SetTriggerStep {
  if (!rng.chance(chance)) return { atMs, do: 'setTrigger' };
  const on = drawTriggerOn(rng, ['message', 'message', 'rareMessage', 'output']);
  return { atMs, do: 'setTrigger', on, seed: drawSeed(rng) };
}
