/**
 * The faults, operations and goals that a user may choose in a steered (manually stepped) run.
 * Faults stay within the envelope, because the contract promises nothing beyond it, and a correct
 * program must never fail.
 */
import { methodsFor } from '../cluster/node-config.ts';
import type { Envelope, FaultKind, OperationInput } from '../lab/envelope.ts';
import { findScenario, type SimulatedLab } from '../lab/lab.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { ClusterGoal, NodeGoal, SteeringOperation } from '../lab/steering.ts';
import type { SteeringScript } from '../lab/steering-script.ts';
import type { NodeId } from '../node.ts';
import { kindOf } from '../sim/names.ts';
import type { WireMessage } from '../sim/network.ts';
import { eligibleNodes } from '../swarm/draw-fault.ts';
import { partOf, type SteeringSetup, setupFor } from './setups.ts';

const DEFAULT_OPERATIONS: Readonly<Record<string, SteeringOperation>> = { operate: {} };

export class SteeringRules {
  /** The scenario that provides the workload and the invariants. */
  readonly baseScenario: Scenario;
  readonly setup: SteeringSetup;
  readonly hasIndependentClocks: boolean;
  readonly #lab: SimulatedLab;

  /** Returns undefined if the script is based on a scenario that cannot be steered. */
  static forScript(
    lab: SimulatedLab,
    { basedOn, seed = 1 }: SteeringScript,
  ): SteeringRules | undefined {
    const [baseScenario, setup] = [findScenario(lab, basedOn), setupFor(lab, basedOn, seed)];
    return baseScenario && setup && new SteeringRules(lab, baseScenario, setup);
  }

  private constructor(lab: SimulatedLab, baseScenario: Scenario, setup: SteeringSetup) {
    this.#lab = lab;
    this.baseScenario = baseScenario;
    this.setup = setup;
    this.hasIndependentClocks = lab.steering?.clocks === 'independent';
  }

  get #faults(): Envelope['faults'] {
    return this.setup.envelope.faults;
  }

  allowsFault(kind: FaultKind, node: NodeId): boolean {
    return kind in this.#faults && eligibleNodes(this.#faults, kind, [node]).length > 0;
  }

  allowsMessageFault(kind: 'loss' | 'duplication' | 'delay', wire: WireMessage): boolean {
    const limits = this.#faults[kind];
    return limits !== undefined && (limits.only?.matches(wire) ?? true);
  }

  /** The maximum message delay. Scenarios often use a lower limit than the lab's, to run faster. */
  maxDelayMs(kind: 'duplication' | 'delay'): number {
    return Math.max(this.#faults[kind]?.maxMs ?? 0, this.#lab.envelope?.faults[kind]?.maxMs ?? 0);
  }

  /** The contract's bound on the time from the first fault until all faults have ended. */
  get faultWindowMs(): number {
    const { areFaultsBounded, longestFaultMs } = this.setup.envelope;
    if (!areFaultsBounded) return Number.POSITIVE_INFINITY;
    return Math.max(longestFaultMs, this.#lab.envelope?.longestFaultMs ?? 0);
  }

  /** `inspect` is known to be free of side effects only if the lab requires it. */
  mayInspect(node: NodeId): boolean {
    return methodsFor(this.#lab.methods, node).includes('inspect');
  }

  /** The operations on a cluster of these nodes. A scripted scenario has no `operate` to run. */
  availableOperations(nodes: readonly NodeId[]): Map<string, SteeringOperation> {
    const declarations = this.#filterInScope(
      this.#lab.steering?.operations ?? DEFAULT_OPERATIONS,
      nodes,
    );
    return new Map(declarations.filter(([, { begin }]) => begin ?? this.baseScenario.workload));
  }

  availableGoals(nodes: readonly NodeId[]): Map<string, NodeGoal | ClusterGoal> {
    return new Map(this.#filterInScope(this.#lab.steering?.goals ?? {}, nodes));
  }

  #filterInScope<T extends Pick<SteeringOperation, 'parts' | 'nodeKinds'> | ClusterGoal>(
    declarations: Readonly<Record<string, T>>,
    nodes: readonly NodeId[],
  ): [string, T][] {
    const part = partOf(this.#lab, this.baseScenario);
    return Object.entries(declarations).filter(
      ([, { parts = [part], nodeKinds }]) =>
        parts.includes(part) && nodesOfKinds(nodes, nodeKinds).length > 0,
    );
  }

  /** The inputs of an operation that are left to choose, each with its distinct values. */
  inputChoicesOf({ input = {}, begin }: SteeringOperation): Record<string, readonly unknown[]> {
    const unboundInputs = Object.entries(begin ? {} : this.setup.envelope.inputs).filter(
      ([name]) => !Object.hasOwn(input, name),
    );
    return Object.fromEntries(
      unboundInputs.map(([name, values]) => [
        name,
        [...new Map(values.map((value) => [JSON.stringify(value), value])).values()],
      ]),
    );
  }

  /** Completes the chosen inputs of an operation. */
  completeInput(operation: SteeringOperation, chosenInputs: OperationInput): OperationInput {
    const defaults = Object.entries(this.inputChoicesOf(operation)).map(([name, [first]]) => [
      name,
      first,
    ]);
    return { ...Object.fromEntries(defaults), ...chosenInputs, ...operation.input };
  }
}

/** Filters nodes by kind. Returns all nodes if `kinds` is undefined. */
export const nodesOfKinds = (nodes: readonly NodeId[], kinds: readonly string[] | undefined) =>
  nodes.filter((node) => kinds?.includes(kindOf(node)) ?? true);
