/** The definition of a scenario: in the simulation, on real servers, or about a specification. */

import type { Cluster } from '../cluster/interface.ts';
import type { SweepKind } from '../cluster/sweeps.ts';
import type { NodeId } from '../node.ts';
import type { Rule } from '../results/failure.ts';
import type { Step } from '../results/report.ts';
import type { Servers, ServersSpec } from '../servers/harness/cluster/servers.ts';
import type { Capability } from '../servers/harness/machines/machine.ts';
import type { ScenarioContext } from '../servers/harness/scenario/context.ts';
import type { ServersOf, SpecOf, SystemName } from '../servers/systems.ts';
import type { NodeCounts, NodeIds } from '../sim/names.ts';
import type { Rng } from '../sim/prng.ts';
import type { AnyContract, Contract } from '../trace/contract.ts';
import type { Envelope, OperationInput } from './envelope.ts';
import type { SteeringScript } from './steering-script.ts';

export type AnyScenario = Scenario | AnyServerScenario | SpecificationScenario;

/** The fields that listing, selection and scoring need. */
interface ScenarioBase {
  /** The part's letter and a number: `A3`. */
  readonly id: string;
  /**
   * The property that is tested, as a statement: "a committed entry survives a crash of its
   * leader".
   */
  readonly title: string;
  readonly points: number;
  /** How many seeds `lab test` and `lab grade` run. @default by the kind of scenario */
  readonly seeds?: { readonly test: number; readonly grade: number };
  /**
   * Students see only its title and the kind of failure. The loader sets this for every scenario of
   * `hidden.ts`.
   */
  readonly hidden?: boolean;
  /** Runs with the skeleton's versions of the files in `SimulatedLab.shipped`. */
  readonly shipped?: boolean;
  /**
   * A question about the mistake that the scenario was written to catch. A run may fail for another
   * reason, so it waits behind `lab hint`. Only a lab about specifications shows it with a failure.
   */
  readonly hint?: string;
}

/**
 * A scenario on real servers: it breaks them, lets the submission repair them, and checks their
 * data. The seed selects a variant, such as the node, the table or the amount. Time is real.
 */
export type ServerScenario<On extends SystemName = 'postgres'> = AnyServerScenario<
  ServersOf<On>,
  SpecOf<On>
>;

/** The API with which a {@link ServerScenario} drives the servers and calls the submission. */
export type ScenarioContextOn<On extends SystemName = 'postgres'> = ScenarioContext<ServersOf<On>>;

/** A {@link ServerScenario} as the grader sees it, which is the same for all systems. */
export interface AnyServerScenario<C extends Servers = Servers, Spec = ServersSpec>
  extends ScenarioBase {
  readonly nodes: number;
  /** The configuration of the cluster, or a function that derives it from the seed. */
  readonly cluster?: Omit<Spec, 'nodes'> | ((seed: number) => Omit<Spec, 'nodes'>);
  /** The capabilities that the backend must have. If one is missing, the scenario is undecided. */
  readonly requires?: readonly Capability[];
  /** Whether the scenario can be solved in a shell. `lab up` then pauses at `ctx.repair()`. */
  readonly byHand?: boolean;
  /** With this and `byHand`, `lab incident` can draw the scenario. */
  readonly incident?: PagerMessage;
  /**
   * Whether the scenario leaves the CPUs mostly idle. Its runs are started first, so that grading
   * does not end up waiting for them.
   */
  readonly mostlyWaits?: boolean;
  run(ctx: ScenarioContext<C>): Promise<void>;
}

/**
 * A scenario that model-checks a TLA+ specification. All states are explored, so it has no seeds.
 */
export interface SpecificationScenario extends ScenarioBase {
  /** The checks, run in order. The first with an unexpected result is reported. */
  readonly checks: readonly ModelCheck[];
}

/**
 * One exhaustive run of the model checker, which checks properties of a protocol. Either may come
 * from the submission: a student's specification is checked against the lab's properties, and a
 * student's properties are checked against the lab's correct and faulty protocols.
 */
export interface ModelCheck {
  /** A module of the lab with `Init` and `Next`. @default the submission's specification */
  readonly protocol?: string;
  /**
   * Temporal formulas of `SpecificationLab.claims`, such as `[]P` and `[][A]_vars`.
   * @default the invariants and properties that the submission's .cfg names
   */
  readonly properties?: readonly string[];
  /**
   * `hold` expects the properties to hold in all behaviours. `break` expects a counterexample,
   * which shows that the properties catch a bug, or that the specification allows a behaviour.
   *
   * `allow` expects a step to be possible wherever the contract allows it. Each claim is then an
   * invariant such as `ENABLED (LabNext /\ ~running')`, where the constant `LabNext` stands for the
   * protocol's next-state relation.
   */
  readonly expect: 'hold' | 'break' | 'allow';
  /** Overrides of `SpecificationLab.constants`, and values for the protocol's own constants. */
  readonly constants?: Readonly<Record<string, string>>;
  /**
   * A lab property that `protocol` violates, used to show what the student's properties missed.
   */
  readonly violatedProperty?: string;
  /** The clause, or rule of a clause, that an unexpected result breaks. */
  readonly clause: Rule;
  /** Explains an unexpected result. The grader adds numbers and names. */
  readonly evidence: string;
  /** The question to show with a failure. @default that of the clause, or the scenario */
  readonly hint?: string;
}

/** A workload, faults and assertions in the simulation. It passes only if every seed passes. */
export interface Scenario<C extends Contract = AnyContract> extends ScenarioBase {
  /**
   * A question that presumes nothing about the run. A failure shows it if neither its rule
   * nor a diagnosis has one.
   */
  readonly question?: string;
  /**
   * The number of nodes (`n1` …), or a number per kind: `{ n: 3, c: 2 }`. Kind `c` is for clients.
   */
  readonly nodes: NodeCounts;
  /** Cluster sizes that override `nodes`. Consecutive seeds cycle through them. */
  readonly sizes?: readonly NodeCounts[];
  /** The envelope from which the plan is drawn. `swarm()` sets it. */
  readonly envelope?: Envelope;
  /** Lets a steered run start operations without the plan. `swarm()` sets it. */
  readonly workload?: SteerableWorkload;
  /** The grader sets this on a steered run. Its seed and node ids follow from the script. */
  readonly script?: SteeringScript;
  /** Called at the start of each run, after the lab's `prepare` and before the plan. */
  readonly prepare?: (cluster: Cluster<C>) => void;
  /**
   * Makes this a random scenario: generates the operations and faults of one run from `rng`. The
   * steps are plain data, so that a failing plan can be shrunk. They run from virtual time 0,
   * before `run`. With `seed`, consecutive seeds can each cover a part of an enumeration.
   *
   * Prefer `definePlan()`, which sets both `plan` and `actions` and type-checks each step.
   */
  readonly plan?: (rng: Rng, ids: NodeIds, seed: number) => readonly Step[];
  /** Implements the steps that are not built-in faults, by name. They must tolerate any order. */
  readonly actions?: Readonly<Record<string, (cluster: Cluster<C>, step: Step) => void>>;
  /**
   * Sweeps crash points exhaustively. Each seed runs once without a crash, and then once for every
   * boundary of these kinds that any node passed, crashing that node there. The seed passes only if
   * all these runs do. `run` must restart nodes that are down. `failedFsync` fails each fsync in
   * turn. `cluster.sweep` confines the sweep to what follows a set-up.
   */
  readonly sweep?: readonly SweepKind[];
  /** The kinds of nodes that a sweep crashes: `['w']`. @default all but clients */
  readonly sweepNodeKinds?: readonly string[];
  /**
   * Reruns each seed with up to this many other schedules for the messages of its `reorder` step.
   * Schedules that no node can tell apart are tried only once.
   */
  readonly schedulesMax?: number;
  /**
   * The grader sets this on a student's own scenarios and on benchmarks. They call the nodes
   * directly, so `prepare` and `invariants` must skip checks that need the history of the lab's
   * workload.
   */
  readonly bypassesWorkload?: boolean;
  /** The body of a scripted scenario. In a random scenario, it runs after the plan. */
  readonly run: (cluster: Cluster<C>) => void;
}

/** The workload of a random scenario, for use without its plan. */
export interface SteerableWorkload {
  /** The time that the nodes get to start before the first operation. */
  readonly startMs: number;
  operate(cluster: Cluster, input: OperationInput, rng: Rng): NodeId | undefined;
  /** Cancels the remaining steps of the plan. Returns false if the final checks have begun. */
  abandonPlan(cluster: Cluster): boolean;
}

/**
 * A random scenario without points, which a correct program passes with every seed. Its id is `H1`,
 * `H2` …
 */
export interface Hunt<C extends Contract = AnyContract>
  extends Omit<Scenario<C>, 'points' | 'seeds' | 'hidden' | 'script'> {
  /** The parts that a submission must pass before this hunt applies to it. */
  readonly needs: readonly string[];
}

/** The node counts of the cluster for this seed. */
export function nodeCountsOf({ nodes, sizes = [] }: Scenario, seed: number): NodeCounts {
  return sizes.at((seed - 1) % sizes.length) ?? nodes;
}

/** Whether the scenario sweeps crash points or schedules, so that one seed is many runs. */
export function hasManyRunsPerSeed(scenario: AnyScenario): boolean {
  const { sweep, schedulesMax } = scenario as Partial<Scenario>;
  return sweep !== undefined || schedulesMax !== undefined;
}

/** What the person on call is told. It must be true for every seed. */
export interface PagerMessage {
  /** What clients see. It must not give the cause away. */
  readonly symptom: string;
  /** Told after the verdict, before the causes that the run has recorded with `ctx.plant`. */
  readonly cause?: string;
  /** What the scenario demands that no operator could guess. */
  readonly rules?: string;
}
