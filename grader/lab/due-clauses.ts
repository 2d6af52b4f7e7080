/**
 * Decides which clauses a scenario may hold against a program. A step needs nothing of a later
 * one, and a core step nothing of a hardening step.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { SimulatedClause } from './clause.ts';
import { allPartsOf, type Part, type SimulatedLab } from './lab.ts';
import type { Hunt, Scenario } from './scenario.ts';

/** Starts the monitors of all clauses that are due in this scenario. */
export function startMonitors(cluster: Cluster, lab: SimulatedLab, scenario: Scenario): void {
  // A person who steers, or writes a scenario, may break any precondition of a limit.
  if (scenario.script !== undefined || scenario.bypassesWorkload) return;
  for (const clause of lab.clauses ?? [])
    if (clause.monitor !== undefined && isDue(lab, clause, scenario))
      clause.monitor(cluster, (evidence, details) => cluster.violate(clause, evidence, details));
}

/** @throws {Error} when `since` names no scenario of the lab */
export function isDue(
  lab: SimulatedLab,
  { id, since }: Pick<SimulatedClause, 'id' | 'since'> & Partial<SimulatedClause>,
  scenario: Pick<Scenario, 'id'> & Partial<Pick<Hunt, 'needs'>>,
): boolean {
  if (since === undefined) return true;
  const place = placeOf(lab, scenario.id);
  return [since].flat().some((originId) => {
    const origin = placeOf(lab, originId);
    if (origin === undefined)
      throw new Error(`${id} holds since ${originId}, which is no scenario`);
    if (origin.kind === 'hardening' && place?.kind === 'core') return false;
    if (place?.part === origin.part) return place.stepIndex >= origin.stepIndex;
    return needsPart(lab, place?.part.needs ?? scenario.needs, origin.part);
  });
}

/** In a part without steps, such as a hidden one, `kind` is undefined. */
function placeOf(lab: SimulatedLab, scenarioId: string) {
  const part = allPartsOf(lab).find(({ scenarios }) =>
    scenarios.some(({ id }) => id === scenarioId),
  );
  if (part === undefined) return undefined;
  const stepIndex = part.steps?.findIndex(({ scenarios }) => scenarios.includes(scenarioId)) ?? 0;
  const step = part.steps?.[stepIndex];
  return { part, stepIndex, kind: step && (step.kind ?? 'core') };
}

function needsPart(lab: SimulatedLab, needs: Part['needs'] = [], part: Part): boolean {
  return allPartsOf(lab).some(
    (other) => needs.includes(other.id) && (other === part || needsPart(lab, other.needs, part)),
  );
}
