/**
 * The definition of a lab: data and a few pure functions. The grader owns all control flow. A lab
 * runs in the simulation, on real servers, or in the model checker.
 */

import type { Cluster, Invariant } from '../cluster/interface.ts';
import type { LabNodeConfig } from '../cluster/node-config.ts';
import type { LegendEntry } from '../results/legend.ts';
import { sumPoints } from '../results/points.ts';
import type { PartStep } from '../results/report.ts';
import type { Live } from '../servers/harness/live/declaration.ts';
import type { SystemName } from '../servers/systems.ts';
import type { ShadowProbe } from '../shadows/probe.ts';
import type { WireMessage } from '../sim/network.ts';
import type { AnyContract, Contract, Formatter } from '../trace/contract.ts';
import type { Diagnoser } from '../trace/failed-run.ts';
import type { StateDiagram } from '../trace/state-diagram.ts';
import type { Benchmark } from './benchmark.ts';
import type { Clause, SimulatedClause } from './clause.ts';
import type { Conformance } from './conformance.ts';
import type { Envelope } from './envelope.ts';
import type { ForeignLanguage, Language } from './language-names.ts';
import type { QuestionSet } from './question.ts';
import type { RenamedSteps } from './renamed-steps.ts';
import {
  type AnyScenario,
  type AnyServerScenario,
  type Hunt,
  hasManyRunsPerSeed,
  type Scenario,
  type ServerScenario,
  type SpecificationScenario,
} from './scenario.ts';
import type { Steering } from './steering.ts';

/** The fields common to {@link SimulatedLab}, {@link ServerLab} and {@link SpecificationLab}. */
export interface Lab {
  /** The system on which the scenarios run. Omit it for a simulated lab. */
  readonly on?: SystemName | 'specification' | undefined;
  /** The folder name, and the name on the command line. */
  readonly slug: string;
  readonly title: string;
  /** One sentence for the syllabus. */
  readonly summary: string;
  /** The file that a student opens first. A folder that contains it is a submission of this lab. */
  readonly entry: string;
  /** Files that the grader always replaces with its own copy, such as `contract.ts`. */
  readonly given: readonly string[];
  /**
   * The slugs of labs whose submissions this one imports, as in `../raft/raft.ts`. By default they
   * are found in the folders next to the submission, as in `work/`.
   */
  readonly uses?: readonly string[];
  readonly parts: readonly Part[];
  /** The contract. The handout lists the clauses in this order, grouped by precondition. */
  readonly clauses?: readonly Clause[];
  /** An estimate of the hours that a student needs, for the syllabus. */
  readonly hours: string;
  /**
   * Caps the seeds of a scenario in `lab pack`, if the reference would otherwise take over half of
   * a platform's default timeout. It should not be below the seed counts of `lab test`.
   */
  readonly autograderSeedsMax?: number;
  /** The parts that the skeleton in another language does not offer. */
  readonly lackingParts?: { readonly [Name in ForeignLanguage]?: readonly string[] };
  /** Set by the loader if `course.yml` names the languages that are allowed. */
  readonly courseLanguages?: readonly Language[];
  /** Set by the loader if `course.yml` has left out parts or scenarios: the parts before that. */
  readonly allParts?: readonly Part[];
  /** Set by the loader if `course.yml` asks for `explain.md`, with its required forms and its rubric. */
  readonly asksForWriteUp?: boolean;
  /** Set by the loader if `course.yml` has switched the leads off. */
  readonly withholdsLeads?: boolean;
  /** Set by the loader: the scenarios that `course.yml` has added. */
  readonly addedIds?: readonly string[];
  /** Set by the loader: the assignment to which the lab is narrowed. */
  readonly assignment?: string;
  /** Set by the loader: the file from which workers load a lab that the package lacks as it is. */
  readonly compiledFile?: string;
}

/** A lab whose nodes run in the deterministic simulation. */
export interface SimulatedLab<C extends Contract = AnyContract> extends Lab, LabNodeConfig {
  readonly on?: undefined;
  readonly parts: readonly Part<Scenario<C>>[];
  readonly clauses?: readonly SimulatedClause<C>[];
  /** The clusters, faults and inputs under which the clauses must hold. */
  readonly envelope?: Envelope;
  /**
   * The file whose default export is the node class. With several kinds of nodes, it exports one
   * class per kind: `export default { n: Server, c: Client }`.
   * @default entry
   */
  readonly program?: string;
  /**
   * Summarizes a message in a few words, by RPC method, where there is no room for its whole body.
   * Labs that use this one inherit the formatters. A submission may send anything, so a formatter
   * must accept any body.
   */
  readonly messageFormatters?: Readonly<Record<string, Formatter<WireMessage>>>;
  /**
   * Adds to the generic diagnosis of a failed run, or replaces its steps; see `askIf`. The result
   * is shown below the evidence, and never changes a verdict.
   */
  readonly diagnose?: Diagnoser;
  /** Explains the abbreviations of this lab's formatters. Labs that use this one inherit it. */
  readonly legend?: readonly LegendEntry[];
  /**
   * Creates the diagram of the protocol's state for the page of one run.
   * @default a table of what `inspect()` returns
   */
  readonly stateDiagram?: () => StateDiagram;
  /** The clocks, operations and goals that `lab steer` offers. */
  readonly steering?: Steering<C>;
  /** Measures what a solution costs. `lab test` runs it once the whole lab passes. */
  readonly benchmark?: Benchmark<C>;
  /** Lets `lab up` and `lab bench` run a submission as a real key-value store. */
  readonly live?: Live;
  /**
   * Files that a student may edit, but that scenarios marked `shipped` take from the skeleton.
   * Those scenarios show a failure on the original system, whatever the student has repaired since.
   */
  readonly shipped?: readonly string[];
  /**
   * Given files whose classes are frozen, so that a submission cannot replace their methods.
   * @default all given files in an outage, otherwise none
   */
  readonly sealed?: readonly string[];
  /**
   * The kinds of node that are given as a whole, and the given file whose default export runs on
   * them. They stay in TypeScript when the submission is in another language.
   */
  readonly givenNodes?: { readonly kinds: readonly string[]; readonly program: string };
  /** Called at the start of every run, before the nodes boot. Subscribe to outputs here. */
  readonly prepare?: (cluster: Cluster<C>, scenario?: Scenario<C>) => void;
  /**
   * Creates the invariants for one run of a scenario. Each sees every event of that run. Return
   * only those that the handout requires in the scenario's part or an earlier one.
   */
  readonly invariants: (scenario: Scenario<C>) => readonly Invariant<C>[];
  /** For each role that has a disk, what to ask a copy of it that has lost power. */
  readonly shadowProbes?: readonly ShadowProbe<C>[];
  /**
   * Random scenarios without points, which `lab hunt` runs with one seed after another.
   * @default the scenarios of all parts
   */
  readonly hunts?: readonly Hunt<C>[];
  /** Earlier names of steps and their arguments, which saved failures may still hold. */
  readonly renamedSteps?: RenamedSteps;
  /**
   * The runs that `lab explain` asks three to six questions about, once they pass. These questions
   * earn no points; for questions that do, see {@link Part.explain}.
   * @default the ready-made questions about the first and the last scripted scenario
   */
  readonly explain?: readonly QuestionSet[];
  /**
   * Lets `--program` replace the submission with a program in any language. Such a program cannot
   * import given files or other labs.
   */
  readonly supportsLineProtocol?: boolean;
  /** The specification against which `lab conform` checks runs of this lab. */
  readonly conformance?: Conformance;
}

/**
 * A lab on real servers. The submission is a runbook that operates them: `entry` exports functions
 * that take the cluster as their first argument (`faultlab/postgres`, `faultlab/etcd` …).
 */
export interface ServerLab extends Lab {
  readonly on: SystemName;
  /**
   * One of `uses`, whose submission runs as a real store next to the servers, with one member on
   * each machine. It must export `{ n: Server, c: Client }`, and its client must have `get`, `put`
   * and `cas`.
   */
  readonly store?: string;
  /**
   * The number of clusters that run in parallel per core. Raise it if runs mostly wait. @default 1
   */
  readonly clustersPerCore?: number;
  readonly parts: readonly Part<AnyServerScenario>[];
}

/** Maps each system to the type of a lab on that system. */
type ServerLabBySystem = {
  [On in SystemName]: Omit<ServerLab, 'on' | 'parts'> & {
    readonly on: On;
    readonly parts: readonly Part<ServerScenario<On>>[];
  };
};

/** A lab on real PostgreSQL servers. */
export type PostgresLab = ServerLabBySystem['postgres'];

/**
 * A lab whose submission is a TLA+ specification: `entry` with its .cfg file. The lab's own modules
 * are in its folder `modules/`.
 */
export interface SpecificationLab extends Lab {
  readonly on: 'specification';
  /** The exact set of variables that the submission must declare. */
  readonly variables: readonly string[];
  /** The values of its constants, in .cfg syntax: `{ Client: '{"a", "b"}' }`. */
  readonly constants: Readonly<Record<string, string>>;
  /** The module that defines the lab's properties. */
  readonly claims: string;
  /**
   * The state constraint, which is defined in that module. States that violate it have no
   * successors, which keeps the state space finite.
   */
  readonly constraint: string;
  readonly parts: readonly Part<SpecificationScenario>[];
}

/** Whether the nodes of a lab run in the simulation. */
export const isSimulated = (lab: Lab): lab is SimulatedLab => lab.on === undefined;
export const isServerLab = (lab: Lab): lab is ServerLab =>
  lab.on !== undefined && lab.on !== 'specification';
export const isSpecification = (lab: Lab): lab is SpecificationLab => lab.on === 'specification';

/** Narrows a lab for replay, shrinking or debugging. @throws {Error} if it is not simulated */
export function asSimulated(lab: Lab): SimulatedLab {
  if (isSimulated(lab)) return lab;
  const reason = isServerLab(lab) ? 'runs on real servers' : 'is about a specification';
  throw new Error(`${lab.slug} ${reason}: it has no simulation to run again`);
}

/** Default seed counts, by how much the runs of a scenario differ and what one seed costs. */
const SIMULATED_SEEDS = {
  scripted: { test: 4, grade: 20 },
  plan: { test: 10, grade: 60 },
  swarm: { test: 48, grade: 110 },
  sweep: { test: 2, grade: 6 },
};
/** On real servers, a seed selects one of three variants, each with different faults. */
const SERVER_SEEDS = { test: 3, grade: 3 };
/** The model checker explores all states, so one run is enough. */
const SINGLE_RUN = { test: 1, grade: 1 };

/** The scenarios that `lab test` runs, in the order of the parts. */
export function scenariosOf<S extends AnyScenario>(lab: {
  readonly parts: readonly Part<S>[];
}): S[] {
  return lab.parts.flatMap((part) => part.scenarios);
}

/** The scenarios that `lab hunt` runs. */
export function huntsOf(lab: SimulatedLab): readonly Scenario[] {
  return lab.hunts?.map((hunt) => ({ ...hunt, points: 0 })) ?? scenariosOf(lab);
}

/** All parts, whether a course counts them or not. What a scenario requires follows from these. */
export const allPartsOf = (lab: Lab): readonly Part[] => lab.allParts ?? lab.parts;

/** Returns all scenarios that can be run by id: those of the parts, and the hunts. */
export function runnableScenariosOf(lab: SimulatedLab): readonly Scenario[] {
  const counted = lab.hunts ? [...scenariosOf(lab), ...huntsOf(lab)] : scenariosOf(lab);
  const leftOut = scenariosOf({ parts: lab.allParts ?? [] }).filter(({ id }) =>
    counted.every((scenario) => scenario.id !== id),
  );
  return [...counted, ...(leftOut as Scenario[])];
}

export function findScenario(lab: SimulatedLab, id: string): Scenario | undefined {
  return runnableScenariosOf(lab).find((scenario) => scenario.id === id);
}

/** How many seeds `lab test` and `lab grade` give to a scenario by default. */
export function seedCounts(lab: Lab, scenario: AnyScenario): { test: number; grade: number } {
  if (isSpecification(lab)) return SINGLE_RUN;
  if (scenario.seeds !== undefined) return scenario.seeds;
  if (!isSimulated(lab)) return SERVER_SEEDS;
  const { envelope, plan, sizes = [] } = scenario as Scenario;
  const kind = envelope ? 'swarm' : plan ? 'plan' : 'scripted';
  const { test, grade } = SIMULATED_SEEDS[hasManyRunsPerSeed(scenario) ? 'sweep' : kind];
  return { test: Math.max(test, sizes.length), grade: Math.max(grade, sizes.length) };
}

/** A group of scenarios that share a letter and a section of the handout. */
export interface Part<S extends AnyScenario = AnyScenario> {
  /** One capital letter. Scenario ids begin with it. */
  readonly id: string;
  readonly title: string;
  /** Parts that must have earned at least one point before this one is run. */
  readonly needs?: readonly string[];
  /**
   * The parts of used labs that this one builds on, by slug: `{ raft: ['A', 'B'] }`. Parts that
   * these need, or that an earlier part of this lab uses, go without saying.
   * @default all parts of each used lab, unless some part of this lab names its own
   */
  readonly usesParts?: Readonly<Record<string, readonly string[]>>;
  readonly scenarios: readonly S[];
  /** The path through the scenarios. Core steps come first, and test no hardening. */
  readonly steps?: readonly PartStep[] | undefined;
  /**
   * Graded questions about runs, in addition to scenarios or instead of them. A correct answer
   * earns its full share of the points on the first try, half on the second, and none after that.
   */
  readonly explain?: { readonly points: number; readonly runs: readonly QuestionSet[] };
}

/** The points of a part's scenarios and questions together. */
export function pointsOfPart({ scenarios, explain }: PartOverview): number {
  return sumPoints([...scenarios, ...(explain ? [explain] : [])]);
}

/**
 * The lab as it counts for a course's marks. Its questions are still asked, but earn nothing: the
 * student's own machine says which answer is right, and the student's own file counts the tries.
 */
export function withoutQuestionPoints(lab: Lab): Lab {
  if (!isSimulated(lab) || !lab.parts.some(({ explain }) => explain)) return lab;
  const labForMarks: SimulatedLab = {
    ...lab,
    explain: [...(lab.explain ?? []), ...lab.parts.flatMap(({ explain }) => explain?.runs ?? [])],
    parts: lab.parts.flatMap(({ explain, ...part }) =>
      explain && part.scenarios.length === 0 ? [] : part,
    ),
  };
  return labForMarks;
}

export const pointsOf = (lab: { readonly parts: readonly PartOverview[] }): number =>
  sumPoints(lab.parts.map((part) => ({ points: pointsOfPart(part) })));

export interface PartOverview {
  readonly id: string;
  readonly scenarios: readonly { readonly id: string; readonly points: number }[];
  readonly explain?: { readonly points: number } | undefined;
}

/** What a simulated lab may leave out. */
type Defaults = Pick<SimulatedLab, 'entry' | 'given' | 'methods' | 'invariants'>;

type Definition =
  | (Omit<SimulatedLab, keyof Defaults> & Partial<Defaults>)
  | ServerLabBySystem[SystemName]
  | SpecificationLab;

type WithDefaults<L> = L extends { readonly on: string } ? L : L & Defaults;

/**
 * Declares a lab, and lets the compiler check the definition. By default, the `entry` of a simulated
 * lab is `<slug>.ts`, and it has no `given` files, required `methods` or `invariants`.
 */
export function defineLab<L extends Definition>(lab: L): WithDefaults<L> {
  const defaults: Defaults = {
    entry: `${lab.slug}.ts`,
    given: [],
    methods: [],
    invariants: () => [],
  };
  return (lab.on === undefined ? { ...defaults, ...lab } : lab) as WithDefaults<L>;
}
