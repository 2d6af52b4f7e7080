/**
 * Adds shadow boots to a run. A run with the plan of its seed boots a sample of its moments, if it has
 * passed. The first shadow that fails adds its step to the plan. A run with a given plan boots only what
 * such a step names, and that failure comes first, so a shorter plan cannot hide it behind a later one.
 */
import type { ClusterOptions, SimCluster } from '../../cluster/cluster.ts';
import { RunEnded } from '../../cluster/run-hooks.ts';
import { isDue } from '../../lab/due-clauses.ts';
import type { SimulatedLab } from '../../lab/lab.ts';
import type { Scenario } from '../../lab/scenario.ts';
import type { Step } from '../../results/report.ts';
import { isShadowStep, MomentSampler } from '../../shadows/moments.ts';
import { ShadowNode } from '../../shadows/shadow.ts';
import { EventStorm } from '../../sim/simulation.ts';

interface ShadowedRun {
  readonly lab: SimulatedLab;
  readonly scenario: Scenario;
  /** Undefined if the plan is that of the seed. */
  readonly plan?: readonly Step[] | undefined;
}

export class ShadowBoots {
  /** The shadow that is running, or in which the run has ended, and the step that names it. */
  current: { readonly shadow: ShadowNode; readonly step: Step } | undefined;
  count = 0;
  readonly #options: ClusterOptions;
  readonly #isNamedByPlan: boolean;
  readonly #startSampler: (cluster: SimCluster) => MomentSampler;
  #sampler: MomentSampler | undefined;

  constructor(options: ClusterOptions, { lab, scenario, plan }: ShadowedRun) {
    const wanted = plan?.find(isShadowStep);
    // A person who steers, or writes a scenario, decides every crash.
    const isScripted = scenario.script !== undefined || scenario.bypassesWorkload;
    const probes = isScripted || (plan && !wanted) ? [] : (lab.shadowProbes ?? []);
    const dueProbes = probes.filter((probe) => isDue(lab, { id: 'a probe', ...probe }, scenario));
    this.#options = options;
    this.#isNamedByPlan = wanted !== undefined;
    this.#startSampler = (cluster) => new MomentSampler(cluster, dueProbes, wanted);
  }

  /** Call it before the nodes boot. */
  watch(cluster: SimCluster): void {
    this.#sampler = this.#startSampler(cluster);
  }

  /** Executes the run, and then its shadows. */
  runAfter(execute: () => void): void {
    try {
      execute();
    } catch (error) {
      const isOrderly = error instanceof RunEnded || error instanceof EventStorm;
      if (isOrderly && this.#isNamedByPlan) this.#bootAll();
      throw error;
    }
    this.#bootAll();
  }

  #bootAll(): void {
    for (const moment of this.#sampler?.moments ?? []) {
      this.count++;
      this.current = { shadow: new ShadowNode(this.#options, moment), step: moment.step };
      this.current.shadow.examine();
    }
    this.current = undefined;
  }
}
