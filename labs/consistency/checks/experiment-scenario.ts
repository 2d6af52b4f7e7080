/**
 * The scenario of parts A to C. One experiment must produce a violation on the weak store (the
 * suspect), and none on a similar store that keeps the guarantee (the control).
 */

import { type Scenario, wrap } from 'faultlab';
import type { Experiment } from '../contract.ts';
import { clauses } from './clauses.ts';
import { vacuousControlFailure } from './control.ts';
import { noViolationFailure } from './failures.ts';
import {
  areAllNodesUp,
  describeConditions,
  LAG_MAX_MS,
  LAG_MIN_MS,
  leaderFor,
  NODE_COUNTS,
  runExperiment,
  type StoreConditions,
  SUBMISSION_NODE,
} from './run-experiment.ts';
import { EXPERIMENT_SEEDS } from './seeds.ts';
import type { Store } from './stores.ts';
import type { ConsistencyCluster, ConsistencyContract } from './types.ts';
import { type Budget, validateExperiment } from './validation.ts';
import { type Claim, checkClaim } from './verdict.ts';

export interface ExperimentScenario extends Pick<Scenario, 'id' | 'title' | 'points' | 'hint'> {
  /** The name under which the submission exports the experiment. */
  readonly experiment: string;
  readonly budget: Budget;
  readonly weakStores: readonly { readonly store: Store; readonly claim: Claim }[];
  readonly control: Store;
  /** A violation of this claim also counts. Set it if only the missing guarantee can cause one. */
  readonly fallbackClaim?: Claim;
}

export function experimentScenario(definition: ExperimentScenario): Scenario<ConsistencyContract> {
  const { id, title, points, hint } = definition;
  return {
    id,
    title,
    points,
    hint,
    nodes: NODE_COUNTS,
    seeds: EXPERIMENT_SEEDS,
    run: (cluster) => checkExperiment(cluster, definition),
  };
}

function checkExperiment(cluster: ConsistencyCluster, definition: ExperimentScenario): void {
  const { experiment: name, budget, weakStores, control } = definition;
  cluster.sometimes('all nodes are there', areAllNodesUp(cluster));
  if (!areAllNodesUp(cluster)) return;
  const experiment = cluster.invoke(SUBMISSION_NODE, 'experiment', name) as Experiment;
  const problem = validateExperiment(experiment, name, budget);
  if (problem !== undefined) cluster.violate(clauses.experimentForm, problem);

  const leader = leaderFor(cluster.seed);
  for (const { store, claim } of weakStores) {
    const proof = expectViolation(cluster, { definition, experiment, claim }, { store, leader });
    if (weakStores.length > 1) continue;
    for (const line of proof.flatMap((text) => wrap(text, 74, { indent: 2 })))
      cluster.reportMetric(line);
  }
  expectControlPasses(cluster, { definition, experiment }, { store: control, leader });

  // The same experiment must show a violation under the other leaders, and at both the minimum and
  // maximum lag, so that neither luck nor working out the seed helps.
  for (const [i, lagMs] of [LAG_MIN_MS, LAG_MAX_MS].entries())
    for (const { store, claim } of weakStores) {
      const conditions = { store, leader: leaderFor(cluster.seed + 1 + i), lagMs };
      expectViolation(cluster, { definition, experiment, claim }, conditions);
    }
}

interface ExperimentContext {
  readonly definition: ExperimentScenario;
  readonly experiment: Experiment;
}

/** Runs the experiment on a suspect, and returns the proof that it breaks `claim`. */
function expectViolation(
  cluster: ConsistencyCluster,
  { definition, experiment, claim }: ExperimentContext & { readonly claim: Claim },
  conditions: StoreConditions,
): readonly string[] {
  const { experiment: name, budget, fallbackClaim } = definition;
  const store = describeConditions(conditions);
  cluster.note(`the suspect: ${store}`);
  const history = runExperiment(cluster, experiment, conditions);
  const claimVerdict = checkClaim(history, claim);
  const verdict =
    claimVerdict.type === 'no-proof' && fallbackClaim
      ? checkClaim(history, fallbackClaim)
      : claimVerdict;
  if (verdict.type === 'no-proof') {
    const details = { experiment: name, store, claim, needsFault: budget.faultsMax > 0 };
    cluster.fail(noViolationFailure(history, details));
  }
  cluster.sometimes(
    'a history that the checkers can decide; let fewer writes overlap',
    verdict.type === 'broken',
  );
  if (verdict.type !== 'broken') return [];
  if (verdict === claimVerdict) return verdict.proof;
  return [`This breaks "${fallbackClaim}", but does not single out "${claim}":`, ...verdict.proof];
}

function expectControlPasses(
  cluster: ConsistencyCluster,
  { definition, experiment }: ExperimentContext,
  conditions: StoreConditions,
): void {
  const { name } = conditions.store;
  cluster.note(`the control: ${describeConditions(conditions)}`);
  const history = runExperiment(cluster, experiment, conditions);
  for (const { claim } of definition.weakStores)
    if (checkClaim(history, claim).type === 'broken') throw new Error(`${name} broke "${claim}"`);
  const controlFailure = vacuousControlFailure(history, name);
  if (controlFailure !== undefined) cluster.fail(controlFailure);
}
