/**
 * Finds the scenarios of a lab that can be steered. A steered run borrows its workload, invariants
 * and envelope from a swarm. Holding a message delays it, so the envelope must allow that.
 */
import type { Envelope } from '../lab/envelope.ts';
import { findScenario, runnableScenariosOf, type SimulatedLab } from '../lab/lab.ts';
import { nodeCountsOf, type Scenario } from '../lab/scenario.ts';
import { defaultNodeIdsOf, kindOf, type NodeCounts } from '../sim/names.ts';
import { formatSize } from './format.ts';

/** The largest cluster that is practical to step through by hand. */
export const NODES_MAX = 20;

/** A scenario that supplies the rules for steering a fresh cluster. */
export interface SteeringSetup {
  readonly scenario: Scenario;
  readonly part: string;
  readonly envelope: Envelope;
  /** The clusters of the envelope that are small enough, without repeats. */
  readonly sizes: readonly [NodeCounts, ...NodeCounts[]];
}

/** One setup for each part and set of node kinds, in the order of the parts. */
export function setupsOf(lab: SimulatedLab): SteeringSetup[] {
  const setups = new Map<string, SteeringSetup>();
  for (const scenario of runnableScenariosOf(lab)) {
    const setup = scenario.hidden ? undefined : asSetup(lab, scenario);
    const key = `${setup?.part} ${kindsOf(scenario.nodes)}`;
    if (setup !== undefined && !setups.has(key)) setups.set(key, setup);
  }
  return [...setups.values()].sort((a, b) => a.part.localeCompare(b.part));
}

/**
 * The setup whose envelope applies when steering a scenario. If the scenario has none, uses the
 * first setup in the same or a later part that covers its node kinds.
 */
export function setupFor(lab: SimulatedLab, id: string, seed: number): SteeringSetup | undefined {
  const scenario = findScenario(lab, id);
  if (scenario === undefined || scenario.bypassesWorkload) return undefined;
  const kinds = kindsOf(nodeCountsOf(scenario, seed));
  const coversScenario = ({ part, sizes }: SteeringSetup) =>
    part >= partOf(lab, scenario) &&
    sizes.some((size) => kinds.every((kind) => kindsOf(size).includes(kind)));
  return asSetup(lab, scenario) ?? setupsOf(lab).find(coversScenario);
}

function asSetup(lab: SimulatedLab, scenario: Scenario): SteeringSetup | undefined {
  const { envelope, workload, script } = scenario;
  if (envelope?.faults.delay === undefined || workload === undefined || script) return undefined;
  const distinctSizes = new Map(envelope.sizes.map((size) => [formatSize(size), size]));
  const [first, ...rest] = [...distinctSizes.values()].filter(
    (size) => defaultNodeIdsOf(size).length <= NODES_MAX,
  );
  if (first === undefined) return undefined;
  return { scenario, part: partOf(lab, scenario), envelope, sizes: [first, ...rest] };
}

/** A hunt belongs to the last part that it needs. */
export function partOf({ parts, hunts }: SimulatedLab, { id }: Scenario): string {
  const part = parts.find(({ scenarios }) => scenarios.some((scenario) => scenario.id === id));
  return part?.id ?? hunts?.find((hunt) => hunt.id === id)?.needs.at(-1) ?? parts[0]?.id ?? '';
}

const kindsOf = (counts: NodeCounts) => [...new Set(defaultNodeIdsOf(counts).map(kindOf))].sort();
