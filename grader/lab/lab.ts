/**
 * What a lab is, to its author: data and a few pure functions; the grader owns all control flow. A lab is
 * simulated, or it runs on real servers, or it is about a specification.
 */
import type { AnyContract, Contract, Formatter } from '../cluster/contract.ts';
import type { Cluster, Invariant } from '../cluster/interface.ts';
import type { NodeRules } from '../cluster/node-rules.ts';
import { isSystemName, type SystemName } from '../servers/systems.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Diagnoser } from '../trace/close-up.ts';
import type { Conformance } from './conformance.ts';
import type { DeprecatedLabFields } from './deprecated.ts';
import type { Explain } from './question.ts';
import type {
  AnyScenario,
  AnyServerScenario,
  Hunt,
  Scenario,
  ServerScenario,
  SpecificationScenario,
} from './scenario.ts';

/** What every lab has; it is a {@link SimulatedLab}, a {@link ServerLab} or a {@link SpecificationLab}. */
export interface Lab {
  /** What the scenarios are about: absent in a simulation. */
  readonly on?: SystemName | 'specification' | undefined;
  /** The folder name, and the name on the command line. */
  readonly slug: string;
  readonly title: string;
  /** One sentence for the syllabus. */
  readonly summary: string;
  /** The file that a student opens first; a folder that holds it is a submission of this lab. */
  readonly entry: string;
  /** Files that the grader always replaces with its own copy, such as `contract.ts`. */
  readonly given: readonly string[];
  /**
   * Labs whose submission this one is built on: its files import `../raft/raft.ts`, say. By default
   * that is the folder beside the submission, as in `work/`.
   */
  readonly uses?: readonly string[];
  readonly parts: readonly Part[];
  /** Rough hours a student needs, for the syllabus. */
  readonly hours: string;
}

/** A lab whose nodes live in the simulation. */
export interface SimulatedLab<C extends Contract = AnyContract>
  extends Lab,
    NodeRules,
    DeprecatedLabFields {
  readonly on?: undefined;
  readonly parts: readonly Part<Scenario<C>>[];
  /**
   * The file whose default export is the node class; or, with several kinds of nodes, an object of
   * them: `export default { n: Server, c: Client }`. @default entry
   */
  readonly program?: string;
  /**
   * A message in a few words, by its method, for lines that have no room for all of it. Labs that use this one
   * have these words, too. A submission may send anything, so expect any body.
   */
  readonly messageFormatters?: Readonly<Record<string, Formatter<WireMessage>>>;
  /** Picks from the trace of a failed run what the code did at the deciding moment; shown below the evidence. */
  readonly diagnose?: Diagnoser;
  /**
   * Files that a student may change, but that scenarios marked `shipped` take from the skeleton: so
   * that a failure can be shown on the system as it was, whatever has been repaired since.
   */
  readonly shipped?: readonly string[];
  /** Given files whose classes the grader believes: no submission can replace their methods. @default in an outage, all */
  readonly sealed?: readonly string[];
  /** Called at the very start of every run, before the nodes boot: the place to subscribe. */
  readonly prepare?: (cluster: Cluster<C>) => void;
  /**
   * Fresh invariants for one run of a scenario; each watches every event of that run. The
   * scenarios of a part should not demand what it has not asked for yet.
   */
  readonly invariants: (scenario: Scenario<C>) => readonly Invariant<C>[];
  /**
   * What `lab hunt` runs for as long as one likes; these earn nothing. @default the scenarios of all parts
   */
  readonly hunts?: readonly Hunt<C>[];
  /**
   * Runs that `lab explain` asks about, once they pass: some three to six questions each. They cost and
   * earn nothing; for questions that count, see {@link Part.explain}.
   */
  readonly explain?: readonly Explain[];
  /** The specification against which `lab conform` checks runs of this lab. */
  readonly conformance?: Conformance;
}

/**
 * A lab on real servers. The submission is a program that operates them: `entry` exports
 * functions that get the cluster as their first argument (`faultlab/postgres`, `faultlab/etcd` …).
 */
export interface ServerLab extends Lab {
  readonly on: SystemName;
  /**
   * A lab of `uses` whose submission runs for real beside the servers, one member on each machine: a
   * `{ n: Server, c: Client }` where the client has `get`, `put` and `cas`.
   */
  readonly store?: string;
  /** How many clusters run in parallel, per core: more than one where a run mostly waits. @default 1 */
  readonly clustersPerCore?: number;
  readonly parts: readonly Part<AnyServerScenario>[];
}

/** For each system, a lab whose scenarios are about that system. */
type LabsOnServers = {
  [On in SystemName]: Omit<ServerLab, 'on' | 'parts'> & {
    readonly on: On;
    readonly parts: readonly Part<ServerScenario<On>>[];
  };
};

export type PostgresLab = LabsOnServers['postgres'];

/**
 * A lab whose submission is a TLA+ specification: `entry` with its .cfg file. The lab's own modules are in its folder
 * `modules/`.
 */
export interface SpecificationLab extends Lab {
  readonly on: 'specification';
  /** The variables of the submission: no more and no fewer. */
  readonly variables: readonly string[];
  /** Its constants, with values as a .cfg file has them: `{ Client: '{"a", "b"}' }`. */
  readonly constants: Readonly<Record<string, string>>;
  /** The module with the lab's claims. */
  readonly claims: string;
  /** A definition in that module. States in which it is false have no successors, so that there is an end. */
  readonly constraint: string;
  readonly parts: readonly Part<SpecificationScenario>[];
}

export const isSimulated = (lab: Lab): lab is SimulatedLab => lab.on === undefined;
export const isOnServers = (lab: Lab): lab is ServerLab => isSystemName(lab.on);
export const isSpecification = (lab: Lab): lab is SpecificationLab => lab.on === 'specification';

/** For what needs a simulation: replay, shrinking, debugging. @throws {Error} when there is none */
export function simulated(lab: Lab): SimulatedLab {
  if (isSimulated(lab)) return lab;
  const what = isOnServers(lab) ? 'runs on real servers' : 'is about a specification';
  throw new Error(`${lab.slug} ${what}: it has no simulation to run again`);
}

/** Of a scenario that does not say how many it needs. */
const SIMULATED_SEEDS = { test: 5, grade: 20 };
/** A seed is a variant of the story there, and each takes real seconds. */
const SERVER_SEEDS = { test: 2, grade: 3 };
/** All states are explored: there is nothing to draw. */
const NO_SEEDS = { test: 1, grade: 1 };

/** What `lab test` runs, in the order of the parts. */
export function scenariosOf<S extends AnyScenario>(lab: {
  readonly parts: readonly Part<S>[];
}): S[] {
  return lab.parts.flatMap((part) => part.scenarios);
}

/** What `lab hunt` runs. */
export function huntsOf(lab: SimulatedLab): readonly Scenario[] {
  return lab.hunts?.map((hunt) => ({ ...hunt, points: 0 })) ?? scenariosOf(lab);
}

/** All that has an id and can be run: the scenarios of the parts, and the hunts. */
export function runnableOf(lab: SimulatedLab): readonly Scenario[] {
  return lab.hunts ? [...scenariosOf(lab), ...huntsOf(lab)] : scenariosOf(lab);
}

export function findScenario(lab: SimulatedLab, id: string): Scenario | undefined {
  return runnableOf(lab).find((scenario) => scenario.id === id);
}

/** How many seeds `lab test` and `lab grade` give to a scenario by default. */
export function seedCounts(lab: Lab, { seeds }: AnyScenario): { test: number; grade: number } {
  if (isSpecification(lab)) return NO_SEEDS;
  return seeds ?? (isSimulated(lab) ? SIMULATED_SEEDS : SERVER_SEEDS);
}

export interface Part<S extends AnyScenario = AnyScenario> {
  /** One capital letter. Scenario ids begin with it. */
  readonly id: string;
  readonly title: string;
  /** Parts that must have earned at least one point before this one is run. */
  readonly needs?: readonly string[];
  readonly scenarios: readonly S[];
  /**
   * Questions about runs of this lab that earn points, beside scenarios or instead of them: a right
   * answer at the first try earns its whole share, at the second half of it, later none.
   */
  readonly explain?: { readonly points: number; readonly runs: readonly Explain[] };
}

/** What can be earned in a part. */
export function pointsOfPart({ scenarios, explain }: Part): number {
  return scenarios.reduce((sum, { points }) => sum + points, explain?.points ?? 0);
}

export const pointsOf = (lab: Lab): number =>
  lab.parts.reduce((points, part) => points + pointsOfPart(part), 0);

/** Identity, for typing and discoverability. */
export function defineLab<L extends SimulatedLab | LabsOnServers[SystemName] | SpecificationLab>(
  lab: L,
): L {
  return lab;
}
