/** The scenario of parts A to C: one experiment must convict a suspect, and acquit its twin, the control. */
import type { Cluster, Scenario } from 'faultlab';
import type { Store } from '../catalogue.ts';
import type { Experiment } from '../contract.ts';
import { acquitted, emptyControl, malformed } from '../findings.ts';
import { type Budget, NODES, whyMalformed } from '../form.ts';
import { CREW, EXPERIMENTER, isWhole, perform } from '../perform.ts';
import { folded } from '../record.ts';
import { type Claim, judge } from '../verdict.ts';

export interface Trial extends Pick<Scenario, 'id' | 'title' | 'points' | 'lookAt'> {
  /** The name under which the submission exports it. */
  readonly experiment: string;
  readonly budget: Budget;
  readonly suspects: readonly { readonly store: Store; readonly claim: Claim }[];
  readonly control: Store;
  /** Counts as well, where only the missing guarantee can have broken it. */
  readonly orElse?: Claim;
}

export function trial(given: Trial): Scenario {
  const { id, title, points, lookAt } = given;
  return {
    id,
    title,
    points,
    lookAt,
    nodes: CREW,
    seeds: { test: 6, grade: 21 },
    run: (cluster) => hold(cluster, given),
  };
}

function hold(
  cluster: Cluster,
  { experiment: name, budget, suspects, control, orElse }: Trial,
): void {
  cluster.sometimes('all nodes are there', isWhole(cluster));
  if (!isWhole(cluster)) return;
  const experiment = cluster.invoke(EXPERIMENTER, 'experiment', name) as Experiment;
  const problem = whyMalformed(experiment, name, budget);
  if (problem !== undefined) cluster.fail(malformed(problem));
  // Any three seeds in a row have all three leaders.
  const leader = NODES[cluster.seed % NODES.length]!;
  const tryOn = (store: Store, role: string) => {
    const { design } = store;
    const isLed = design.kind === 'leader' || (design.kind === 'sessions' && design.hasOneLog);
    cluster.note(`${role}: ${store.name}${isLed ? `; ${leader} leads` : ''}`);
    return {
      recorded: perform(cluster, experiment, { store, leader }),
      words: `${store.name}${isLed ? `, led by ${leader} at first` : ''}`,
    };
  };

  for (const { store, claim } of suspects) {
    const { recorded, words } = tryOn(store, 'the suspect');
    const exact = judge(recorded, claim);
    const verdict = exact.type === 'no-proof' && orElse ? judge(recorded, orElse) : exact;
    if (verdict.type === 'no-proof')
      cluster.fail(
        acquitted(recorded, {
          experiment: name,
          store: words,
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

  const { recorded } = tryOn(control, 'the control');
  for (const { claim } of suspects)
    if (judge(recorded, claim).type === 'broken')
      throw new Error(`${control.name} broke "${claim}"`);
  const empty = emptyControl(recorded, control.name);
  if (empty !== undefined) cluster.fail(empty);
}
