/**
 * Decides where a steering session begins: with an empty cluster, or within a run of a scenario.
 */
import { findScenario, runnableScenariosOf, type SimulatedLab } from '../lab/lab.ts';
import { hasManyRunsPerSeed, nodeCountsOf } from '../lab/scenario.ts';
import type { SteeringScript } from '../lab/steering-script.ts';
import type { Step } from '../results/report.ts';
import { seconds } from '../results/text.ts';
import { defaultNodeIdsOf, PLAIN_IDS_SEED } from '../sim/names.ts';
import { formatSize } from './format.ts';
import { type SteerableSession, TRACED_RUN_OPTIONS } from './session.ts';
import { NODES_MAX, type SteeringSetup, setupFor, setupsOf } from './setups.ts';

export type StartRequest = EmptyClusterRequest | RunRequest;

interface EmptyClusterRequest {
  readonly scenario?: undefined;
  /** The letter of a part, or the id of a setup if the part has several. */
  readonly part?: string | undefined;
  /** The parts in which the student has points. `part` defaults to the last of them. */
  readonly partsReached?: readonly string[] | undefined;
  /** One of the setup's sizes, as `formatSize` writes it. @default the first */
  readonly nodes?: string | undefined;
  readonly seed?: number | undefined;
}

interface RunRequest {
  readonly scenario: string;
  readonly seed: number;
  /** Replaces the plan that the scenario draws. */
  readonly plan?: readonly Step[] | undefined;
  /**
   * The index of an event in the trace. The run stops just before its instant. @default the last
   */
  readonly event?: number | undefined;
  /** The time at which the run stops, in place of `event`. */
  readonly atMs?: number | undefined;
}

/** A setup as a user chooses it. */
export interface SetupSummary {
  readonly id: string;
  readonly part: string;
  /** The title of the part, or of the scenario if the part has several setups. */
  readonly title: string;
  readonly sizes: readonly string[];
}

export interface StartProblem {
  readonly problem: string;
  readonly allowed?: readonly string[];
  readonly advice: string;
}

export interface SteeringStart {
  /** The initial script. It has steps only if the scenario was saved from a steering session. */
  readonly script: SteeringScript;
  readonly setups: readonly SetupSummary[];
}

/** The ids of the parts with a positive score. */
export const partsWithPoints = (points: Readonly<Record<string, number>> = {}): string[] =>
  Object.entries(points).flatMap(([part, partPoints]) => (partPoints > 0 ? part : []));

export async function startSteering(
  session: SteerableSession,
  request: StartRequest,
): Promise<SteeringStart | StartProblem> {
  const { lab } = session;
  const setups = setupsOf(lab);
  const problem = checkSteerable(lab);
  if (problem !== undefined) return problem;
  const script =
    request.scenario === undefined
      ? scriptFromEmptyCluster(setups, request)
      : await scriptFromRun(session, request);
  if ('problem' in script) return script;
  const summaries = setups.map(({ scenario, part, sizes }) => {
    const isOnlySetupOfPart = setups.filter((other) => other.part === part).length === 1;
    const { title } = (isOnlySetupOfPart && lab.parts.find(({ id }) => id === part)) || scenario;
    return { id: scenario.id, part, title, sizes: sizes.map(formatSize) };
  });
  return { script, setups: summaries };
}

export function checkSteerable(lab: SimulatedLab): StartProblem | undefined {
  if (setupsOf(lab).length > 0) return undefined;
  return {
    problem: `${lab.slug} cannot be steered: ${describeMissingSupport(lab)}`,
    advice: `script the faults instead: lab start ${lab.slug} --scenarios`,
  };
}

function describeMissingSupport(lab: SimulatedLab): string {
  const envelopes = runnableScenariosOf(lab).flatMap(
    ({ envelope, workload }) => (workload && envelope) ?? [],
  );
  if (envelopes.length === 0) return 'it has no random workload whose operations you could choose';
  if (envelopes.some(({ faults }) => faults.delay !== undefined))
    return `its clusters have more than ${NODES_MAX} nodes`;
  return 'its contract does not let every message be late, so holding one back could fail a correct solution';
}

function scriptFromEmptyCluster(
  setups: readonly SteeringSetup[],
  { part, partsReached = [], nodes, seed = 1 }: EmptyClusterRequest,
): SteeringScript | StartProblem {
  const lastReachedSetup =
    setups.findLast((candidate) => partsReached.includes(candidate.part)) ?? setups[0];
  const requestedId = part?.toUpperCase() ?? lastReachedSetup?.part;
  const setup = setups.find(
    (candidate) => candidate.part === requestedId || candidate.scenario.id === requestedId,
  );
  if (setup === undefined) {
    const nameOf = (candidate: SteeringSetup) =>
      setups.find((other) => other.part === candidate.part) === candidate
        ? candidate.part
        : candidate.scenario.id;
    const problem = `there is no part ${JSON.stringify(part)} that can be steered`;
    return { problem, allowed: setups.map(nameOf), advice: 'give one of these' };
  }
  const size = setup.sizes.find(
    (candidate) => nodes === undefined || formatSize(candidate) === nodes,
  );
  if (size === undefined) {
    const problem = `the contract of part ${setup.part} has no cluster of ${JSON.stringify(nodes)}`;
    return {
      problem,
      allowed: setup.sizes.map(formatSize).sort(),
      advice: 'give one of these sizes',
    };
  }
  return { basedOn: setup.scenario.id, seed, nodes: size, steps: [] };
}

async function scriptFromRun(
  session: SteerableSession,
  request: RunRequest,
): Promise<SteeringScript | StartProblem> {
  const { lab } = session;
  const { scenario: id, seed, plan, event } = request;
  const scenario = findScenario(lab, id);
  if (scenario?.script !== undefined) return { ...scenario.script, seed };
  const advice = `steer an empty cluster instead: lab steer ${lab.slug}`;
  if (scenario === undefined || setupFor(lab, id, seed) === undefined)
    return { problem: `${id} cannot be steered: no swarm of ${lab.slug} has its workload`, advice };
  const nodeCount = defaultNodeIdsOf(nodeCountsOf(scenario, seed)).length;
  if (nodeCount > NODES_MAX)
    return {
      problem: `${id} has ${nodeCount} nodes, and at most ${NODES_MAX} can be steered`,
      advice,
    };
  // In a sweep one seed has many runs, so continue from the plan that this run actually used.
  const run = await session.run(scenario, seed, { ...TRACED_RUN_OPTIONS, ...(plan && { plan }) });
  if (run.result.virtualMs === 0)
    return { problem: `no time passes in ${id}, so nothing is left to choose`, advice };
  const lastMs = run.trace.at(-1)?.atMs ?? 0;
  const atMs = request.atMs ?? run.trace.at(event ?? -1)?.atMs;
  if (atMs === undefined || atMs > lastMs) {
    const problem = `${id} has ${run.trace.length} events with seed ${seed}, the last at ${seconds(lastMs)}`;
    return { problem, advice: 'begin earlier' };
  }
  const isPlanFromSeed = plan === undefined && !hasManyRunsPerSeed(scenario);
  return {
    basedOn: id,
    seed,
    from: {
      atMs,
      ...(seed === PLAIN_IDS_SEED && { ids: 'plain' }),
      ...(!isPlanFromSeed && { plan: run.plan }),
    },
    steps: [],
  };
}
