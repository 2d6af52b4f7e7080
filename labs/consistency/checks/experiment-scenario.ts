/**
 * The scenario of parts A to C. One experiment must produce a violation on the weak store (the
 * suspect), and none on a similar store that keeps the guarantee (the control).
 */

import type { Scenario } from 'faultlab';
import type { Experiment } from '../contract.ts';
import { acquitted, emptyControl, malformed } from '../findings.ts';
import { type Budget, NODES, whyMalformed } from '../form.ts';
import { folded } from '../record.ts';
import { type Claim, judge } from '../verdict.ts';
import { areAllNodesUp, EXPERIMENTER, NODE_COUNTS, runExperiment } from './run-experiment.ts';
import { EXPERIMENT_SEEDS } from './seeds.ts';
import type { Store } from './stores.ts';
import type { ConsistencyCluster, ConsistencyContract } from './types.ts';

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
  const problem = whyMalformed(experiment, name, budget);
  if (problem !== undefined) cluster.fail(malformed(problem));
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
    const exact = judge(recorded, claim);
    const verdict = exact.type === 'no-proof' && orElse ? judge(recorded, orElse) : exact;
    if (verdict.type === 'no-proof')
      cluster.fail(
        acquitted(recorded, {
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
    for (const line of verdict.proof.flatMap((text) => folded(text, { width: 74, indent: 2 })))
      cluster.reportMetric(line);
  }

  const { recorded } = runOn(control, 'the control');
  for (const { claim } of suspects)
    if (judge(recorded, claim).type === 'broken')
      throw new Error(`${control.name} broke "${claim}"`);
  const empty = emptyControl(recorded, control.name);
  if (empty !== undefined) cluster.fail(empty);
}
