/**
 * One random scenario for any lab. It knows no protocol: it draws clusters, operations and faults
 * from the lab's envelope, and judges the run by the lab's invariants and clauses.
 */

import type { Cluster } from '../cluster/interface.ts';
import type { SimulatedClause } from '../lab/clause.ts';
import type { Envelope, OperationInput } from '../lab/envelope.ts';
import { definePlan } from '../lab/plan.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { NodeId } from '../node.ts';
import type { NodeIds } from '../sim/names.ts';
import { type Rng, SeededRandom } from '../sim/prng.ts';
import type { AnyContract, Contract } from '../trace/contract.ts';
import { Comeback } from './comeback.ts';
import { publishDiskEvents } from './disk-events.ts';
import { Nemesis } from './nemesis.ts';
import {
  DEFAULT_PROFILES,
  DEFAULT_SCALE,
  drawPlan,
  type SwarmProfile,
  type SwarmScale,
} from './plan.ts';
import type { ComebackStep, InjectStep, OperateStep, SwarmStep } from './steps.ts';
import { Triggers } from './triggers.ts';

/** The argument of {@link swarm}. */
export interface SwarmOptions<C extends Contract, Input extends OperationInput> {
  /** The lab's envelope, or the part of it that this scenario covers. */
  readonly envelope: Envelope<Input>;
  /** The clauses whose checks apply. */
  readonly clauses: readonly SimulatedClause<C>[];
  /**
   * Begins one operation, without letting time pass. Any node may be down. Returns the node that it
   * called, if any, so that a fault can follow the call. `rng` belongs to this operation alone.
   */
  operate(cluster: Cluster<C>, input: Input, rng: Rng): NodeId | undefined;
  /** Called before the nodes boot. */
  prepare?(cluster: Cluster<C>): void;
  /** The nodes that matter most at this moment, such as the leader. Faults prefer them. */
  targets?(cluster: Cluster<C>): readonly NodeId[];
  /** Nodes that share a role, such as the owners of a key. Faults also hit them together. */
  groups?(cluster: Cluster<C>): readonly (readonly NodeId[])[];
  readonly scale?: Partial<SwarmScale>;
  /** Consecutive seeds cycle through these. @default mostly `storm`, and some of the others */
  readonly profiles?: readonly [SwarmProfile, ...SwarmProfile[]];
  /** Replaces the random plan, to pin a failure found by the swarm as a regression test. */
  plan?(rng: Rng, ids: NodeIds, seed: number): readonly SwarmStep<Input>[];
}

/** The fields of a scenario that {@link swarm} provides. */
export type SwarmScenario<C extends Contract> = Required<
  Pick<
    Scenario<C>,
    'nodes' | 'sizes' | 'envelope' | 'workload' | 'prepare' | 'plan' | 'actions' | 'run'
  >
>;

/** Builds a scenario or a hunt: `{ id: 'H1', title, hint, needs, ...swarm(options) }`. */
export function swarm<
  C extends Contract = AnyContract,
  Input extends OperationInput = OperationInput,
>(options: SwarmOptions<C, Input>): SwarmScenario<C> {
  // A plan is untyped data from here on; `options.plan` and the envelope have checked its inputs.
  const untypedOptions = options as unknown as SwarmOptions<AnyContract, OperationInput>;
  const { envelope, plan, profiles = DEFAULT_PROFILES } = untypedOptions;
  const profileOf = (seed: number) => profiles.at((seed - 1) % profiles.length) ?? 'storm';
  const scale = { ...DEFAULT_SCALE, ...options.scale };
  const startMs = Math.min(...scale.startMs);
  const swarmRunOf = (cluster: Cluster) =>
    cluster.state('swarm', () => new SwarmRun(cluster, untypedOptions, startMs));
  const actions = {
    operate: (cluster: Cluster, step: OperateStep) => swarmRunOf(cluster).operate(step),
    inject: (cluster: Cluster, step: InjectStep) => swarmRunOf(cluster).inject(step),
    comeback: (cluster: Cluster, step: ComebackStep) => swarmRunOf(cluster).beginComeback(step),
    checkProgress: (cluster: Cluster) => swarmRunOf(cluster).checkProgress(),
  };
  return {
    nodes: envelope.sizes[0],
    sizes: envelope.sizes,
    envelope,
    workload: {
      startMs,
      operate: untypedOptions.operate,
      abandonPlan: (cluster) => swarmRunOf(cluster).abandonPlan(),
    },
    prepare(cluster: Cluster) {
      swarmRunOf(cluster);
      untypedOptions.prepare?.(cluster);
    },
    ...definePlan(actions, (rng, ids, seed) => {
      if (plan) return plan(rng, ids, seed);
      const nodes = Object.values<NodeId>(ids);
      const hasTargets = options.targets !== undefined;
      return drawPlan({ rng, nodes, envelope, hasTargets }, scale, profileOf(seed));
    }),
    run: (cluster: Cluster) => swarmRunOf(cluster).checkRecovery(),
  };
}

class SwarmRun {
  readonly #cluster: Cluster;
  readonly #options: SwarmOptions<AnyContract, OperationInput>;
  readonly #startMs: number;
  readonly #triggers: Triggers;
  readonly #nemesis: Nemesis;
  readonly #comebacks: Comeback[] = [];
  #haveFinalChecksBegun = false;

  constructor(
    cluster: Cluster,
    options: SwarmOptions<AnyContract, OperationInput>,
    startMs: number,
  ) {
    this.#cluster = cluster;
    this.#options = options;
    this.#startMs = startMs;
    this.#triggers = new Triggers(cluster);
    this.#nemesis = new Nemesis({
      cluster,
      envelope: options.envelope,
      triggers: this.#triggers,
      targets: () => options.targets?.(cluster) ?? [],
      groups: () => options.groups?.(cluster) ?? [],
    });
    publishDiskEvents(cluster, this.#triggers);
  }

  operate({ input, seed = 0, on: trigger }: OperateStep): void {
    this.#awaitStart();
    const operate = () => {
      const source = this.#options.operate(this.#cluster, input, new SeededRandom(seed));
      if (source !== undefined) this.#triggers.publish({ kind: 'operation', source });
    };
    if (trigger === undefined) operate();
    else this.#triggers.arm(trigger, seed, operate);
  }

  inject(step: InjectStep): void {
    // The first writes, and the restarts that follow them, may come before the start.
    if (step.on?.event !== 'firstWrite' && step.on?.event !== 'restart') this.#awaitStart();
    if (step.on === undefined) this.#nemesis.inject(step);
    else this.#triggers.arm(step.on, step.seed ?? 0, (event) => this.#nemesis.inject(step, event));
  }

  beginComeback(step: ComebackStep): void {
    this.#awaitStart();
    const [cluster, nemesis, triggers] = [this.#cluster, this.#nemesis, this.#triggers];
    const { envelope } = this.#options;
    const targets = () => this.#options.targets?.(cluster) ?? [];
    this.#comebacks.push(new Comeback({ cluster, envelope, nemesis, triggers, targets }, step));
  }

  checkProgress(): void {
    this.#awaitStart();
    const connectivity = this.#nemesis.holdPersistentFaults();
    if (connectivity === undefined) return;
    for (const { whileFaulty } of this.#options.clauses)
      if (connectivity.remainingMs() > 0) whileFaulty?.(this.#cluster, connectivity);
  }

  abandonPlan(): boolean {
    this.#triggers.cancel();
    return !this.#haveFinalChecksBegun;
  }

  checkRecovery(): void {
    this.#awaitStart();
    for (const comeback of this.#comebacks)
      this.#cluster.runUntil(() => comeback.isOver, 4 * this.#options.envelope.longestFaultMs);
    this.#nemesis.recover();
    this.#haveFinalChecksBegun = true;
    for (const { afterRecovery } of this.#options.clauses) afterRecovery?.(this.#cluster);
  }

  /** Shrinking moves steps earlier, but the lab may need time to start. */
  #awaitStart(): void {
    const { nowMs } = this.#cluster;
    if (nowMs < this.#startMs) this.#cluster.run(this.#startMs - nowMs);
  }
}
