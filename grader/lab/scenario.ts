/** What a scenario is, to its author: in the simulation, on real servers, or about a specification. */
import type { AnyContract, Contract } from '../cluster/contract.ts';
import type { Cluster } from '../cluster/interface.ts';
import type { Step } from '../results/report.ts';
import type { Servers, ServersSpec } from '../servers/harness/cluster/servers.ts';
import type { Drill } from '../servers/harness/drill/drill.ts';
import type { Capability } from '../servers/harness/machines/machine.ts';
import type { ServersOf, SpecOf, SystemName } from '../servers/systems.ts';
import type { NodeCounts, NodeIds } from '../sim/names.ts';
import type { Draw } from '../sim/prng.ts';

export type AnyScenario = Scenario | AnyServerScenario | SpecificationScenario;

/** What listing, choosing and scoring need to know of a scenario. */
interface ScenarioBase {
  /** The part's letter and a number: `A3`. */
  readonly id: string;
  /** A claim: "a committed entry survives a crash of its leader". */
  readonly title: string;
  readonly points: number;
  /** Seeds per run, by default: `lab test` and `lab grade`. */
  readonly seeds?: { readonly test: number; readonly grade: number };
  /** One that students do not get (`hidden.ts`): they see only its title and the kind of failure. */
  readonly hidden?: boolean;
  /** Runs on the files of {@link SimulatedLab.shipped} as they were shipped. */
  readonly shipped?: boolean;
  /** Asked when the scenario fails and the broken rule has no question of its own. */
  readonly lookAt: string;
}

/**
 * A story on real servers: break them, let the submission repair, and judge what they hold then. The
 * seed chooses the variant: which node, which table, how much. Time is real.
 */
export type ServerScenario<On extends SystemName = 'postgres'> = AnyServerScenario<
  ServersOf<On>,
  SpecOf<On>
>;

/** What such a scenario works with. */
export type DrillOn<On extends SystemName = 'postgres'> = Drill<ServersOf<On>>;

/** A {@link ServerScenario} as the grader sees it, which is the same for all systems. */
export interface AnyServerScenario<C extends Servers = Servers, Spec = ServersSpec>
  extends ScenarioBase {
  readonly nodes: number;
  /** How the cluster is set up; by seed, when that is part of the variant. */
  readonly cluster?: Omit<Spec, 'nodes'> | ((seed: number) => Omit<Spec, 'nodes'>);
  /** Without these a backend cannot run it; then it is undecided, with the reason. */
  readonly requires?: readonly Capability[];
  /** Can be solved in a shell: `run` calls `drill.repair()`, where `lab up` stops for a person. */
  readonly byHand?: boolean;
  /** It leaves the cores idle. Its runs get the next free turn, so that a grading does not end with them alone. */
  readonly mostlyWaits?: boolean;
  run(drill: Drill<C>): Promise<void>;
}

/** Claims about a TLA+ specification. All states are explored, so there are no seeds. */
export interface SpecificationScenario extends ScenarioBase {
  /** Judged one after the other; the first that does not come out as expected is told. */
  readonly checks: readonly ModelCheck[];
}

/**
 * One model, explored whole: a protocol, and claims about it. Either can be the submission's. So a specification is
 * judged by the claims of the lab, and the claims of a submission by protocols of the lab, right and wrong ones.
 */
export interface ModelCheck {
  /** A module of the lab with `Init` and `Next`. @default the submission's specification */
  readonly protocol?: string;
  /**
   * Temporal formulas of `SpecificationLab.claims`, such as `[]P` and `[][A]_vars`.
   * @default the invariants and properties that the submission's .cfg names
   */
  readonly claims?: readonly string[];
  /**
   * `hold`: in all behaviours. `break`: in some behaviour. So claims find a mistake, and a specification shows that
   * it allows what the claim denies.
   */
  readonly expect: 'hold' | 'break';
  /** Values that differ from `SpecificationLab.constants`. */
  readonly constants?: Readonly<Record<string, string>>;
  /** A claim of the lab that `protocol` breaks: shows what claims of a submission have missed. */
  readonly shownBy?: string;
  /** As in a `Finding`. */
  readonly ruleId: string;
  readonly rule: string;
  /** What it means when it comes out otherwise; numbers and names are added. */
  readonly evidence: string;
  /** @default that of the scenario */
  readonly lookAt?: string;
}

/** A workload, faults and claims. It passes only if every seed passes. */
export interface Scenario<C extends Contract = AnyContract> extends ScenarioBase {
  /** How many nodes, `n1` …; or by kind: `{ n: 3, c: 2 }`, where `c1` and `c2` are clients. */
  readonly nodes: NodeCounts;
  /**
   * Random scenarios: the steps (operations and faults) of one run, drawn from `draw`. Explicit
   * data, so that a failing plan can be cut down. Executed before `run`, from virtual time 0. `cast` has
   * the names of the nodes. `planned()` (plan.ts) gives a scenario this and its `actions`, and has the compiler
   * check each step.
   */
  readonly plan?: (draw: Draw, cast: NodeIds) => readonly Step[];
  /** What a step named `do` does, for steps that are not built in. Must tolerate any order. */
  readonly actions?: Readonly<Record<string, (cluster: Cluster<C>, step: Step) => void>>;
  /**
   * An exhaustive single-crash sweep: each seed is run once without it, then once more for every
   * boundary of this kind that any node passed, with a crash of that node just there. The seed
   * passes only if all these runs do. `run` has to restart what is down.
   */
  readonly sweep?: readonly ('fsync' | 'write' | 'send')[];
  /** The kinds of nodes that a sweep crashes: `['w']`. @default all but clients */
  readonly sweepOf?: readonly string[];
  /**
   * Each seed is run again with other orders in which the messages of its `reorder` step can arrive, at most
   * this many times. Orders that no node can tell apart are tried once.
   */
  readonly orders?: number;
  /** The script of a directed scenario; in a random one, what comes after the plan. */
  readonly run: (cluster: Cluster<C>) => void;
}

/** A random scenario that no right program can fail, whatever its seed. Its id is `H1`, `H2` … */
export interface Hunt<C extends Contract = AnyContract>
  extends Omit<Scenario<C>, 'points' | 'seeds' | 'hidden'> {
  /** What it expects is asked for by the end of these parts: it is for programs that pass them. */
  readonly needs: readonly string[];
}

/** One seed of such a scenario is tens or hundreds of runs. */
export function hasVariations(scenario: AnyScenario): boolean {
  const { sweep, orders } = scenario as Partial<Scenario>;
  return sweep !== undefined || orders !== undefined;
}
