/**
 * The scenario of parts A to C. One experiment must produce a violation on the weak store (the
 * suspect), and none on a similar store that keeps the guarantee (the control).
 */

import type { Scenario } from 'faultlab';
import type { Experiment } from '../contract.ts';
import {
  emptyControlFailure,
  malformedExperiment,
  noViolationFailure,
} from '../feedback/failures.ts';
import { wrapText } from './history.ts';
import { areAllNodesUp, EXPERIMENTER, NODE_COUNTS, runExperiment } from './run-experiment.ts';
import { EXPERIMENT_SEEDS } from './seeds.ts';
import type { Store } from './stores.ts';
import type { ConsistencyCluster, ConsistencyContract } from './types.ts';
import { type Budget, NODES, validateExperiment } from './validation.ts';
import { type Claim, checkClaim } from './verdict.ts';

export interface ExperimentScenario extends Pick<Scenario, 'id' | 'title' | 'points' | 'lookAt'> {
  /** The name under which the submission exports it. */
  readonly experiment: string;
  readonly budget: Budget;
  readonly suspects: readonly { readonly store: Store; readonly claim: Claim }[];
  readonly control: Store;
  /** A violation of this counts too, where only the missing guarantee can have caused it. */
  readonly orElse?: Claim;
}

export function experimentScenario(definition: ExperimentScenario): Scenario<ConsistencyContract> {
  const { id, title, points, lookAt } = definition;
  return {
    id,
    title,
    points,
    lookAt,
    nodes: NODE_COUNTS,
    seeds: EXPERIMENT_SEEDS,
    run: (cluster) => checkExperiment(cluster, definition),
  };
}

function checkExperiment(
  cluster: ConsistencyCluster,
  { experiment: name, budget, suspects, control, orElse }: ExperimentScenario,
): void {
  cluster.sometimes('all nodes are there', areAllNodesUp(cluster));
  if (!areAllNodesUp(cluster)) return;
  const experiment = cluster.invoke(EXPERIMENTER, 'experiment', name) as Experiment;
  const problem = validateExperiment(experiment, name, budget);
  if (problem !== undefined) cluster.fail(malformedExperiment(problem));
  // Any three seeds in a row have all three leaders.
  const leader = NODES[cluster.seed % NODES.length]!;
  const runOn = (store: Store, role: string) => {
    const { design } = store;
    const isLed = design.kind === 'leader' || (design.kind === 'sessions' && design.hasOneLog);
    cluster.note(`${role}: ${store.name}${isLed ? `; ${leader} leads` : ''}`);
    return {
      recorded: runExperiment(cluster, experiment, { store, leader }),
      storeName: `${store.name}${isLed ? `, led by ${leader} at first` : ''}`,
    };
  };

  for (const { store, claim } of suspects) {
    const { recorded, storeName } = runOn(store, 'the suspect');
    const exact = checkClaim(recorded, claim);
    const verdict = exact.type === 'no-proof' && orElse ? checkClaim(recorded, orElse) : exact;
    if (verdict.type === 'no-proof')
      cluster.fail(
        noViolationFailure(recorded, {
          experiment: name,
          store: storeName,
          claim,
          needsFault: budget.faultsMax > 0,
        }),
      );
    cluster.sometimes(
      'a history that the checkers can decide; let fewer writes overlap',
      verdict.type === 'broken',
    );
    if (verdict.type !== 'broken' || suspects.length > 1) continue;
    if (verdict !== exact)
      cluster.reportMetric(`This breaks "${orElse}", but does not single out "${claim}":`);
    for (const line of verdict.proof.flatMap((text) => wrapText(text, { width: 74, indent: 2 })))
      cluster.reportMetric(line);
  }

  const { recorded } = runOn(control, 'the control');
  for (const { claim } of suspects)
    if (checkClaim(recorded, claim).type === 'broken')
      throw new Error(`${control.name} broke "${claim}"`);
  const empty = emptyControlFailure(recorded, control.name);
  if (empty !== undefined) cluster.fail(empty);
}
