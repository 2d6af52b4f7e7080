/** Appends a student's own scenarios to a lab, as an unscored part. It does no I/O. */
import { findScenario, type SimulatedLab } from '../../lab/lab.ts';
import {
  OWN_SCENARIOS_FILE,
  type OwnScenario,
  type SteeredScenario,
} from '../../lab/own-scenario.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { savedScenario } from '../../steering/saved-scenario.ts';

/** The letters for the added part. The first that the lab does not use is taken. */
const PART_IDS = [...'MNOPQSTUVWXYZ'];

export function withOwnPart(
  lab: SimulatedLab,
  ownScenarios: readonly (OwnScenario | SteeredScenario)[],
): SimulatedLab {
  const partId = PART_IDS.find((id) => lab.parts.every((part) => part.id !== id)) ?? '';
  // A lab chooses its invariants by scenario, so each student scenario is mapped to one of the
  // lab's.
  const baseScenarios = new Map<string, Scenario>();
  const scenarios = ownScenarios.map((ownScenario, i): Scenario => {
    const id = `${partId}${i + 1}`;
    if ('steps' in ownScenario) {
      const base = findScenario(lab, ownScenario.basedOn);
      if (base !== undefined) baseScenarios.set(id, base);
      return savedScenario(lab, id, ownScenario);
    }
    const { part, nodes, seeds = 5, ...rest } = ownScenario;
    const baseScenario = (lab.parts.find(({ id }) => id === part) ?? lab.parts[0])?.scenarios[0];
    if (baseScenario !== undefined)
      baseScenarios.set(id, {
        ...baseScenario,
        nodes: nodes ?? baseScenario.nodes,
        bypassesWorkload: true,
      });
    return {
      ...rest,
      id,
      points: 0,
      bypassesWorkload: true,
      nodes: nodes ?? baseScenario?.nodes ?? 1,
      seeds: { test: seeds, grade: seeds },
      question: `is the code wrong, or the scenario? (${OWN_SCENARIOS_FILE})`,
    };
  });
  return {
    ...lab,
    parts: [...lab.parts, { id: partId, title: 'Your scenarios', scenarios }],
    invariants: (scenario) => lab.invariants(baseScenarios.get(scenario.id) ?? scenario),
  };
}
