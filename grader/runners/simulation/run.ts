/**
 * Executes one run: from a scenario, a seed and optionally a plan to a verdict, evidence and a
 * trace. Apart from the realms that it is given, it is pure. It uses no files and no processes, and
 * reads real time only to stop endless loops.
 */

import { SimCluster } from '../../cluster/cluster.ts';
import { FAULT_NAMES } from '../../cluster/faults.ts';
import { RunEnded } from '../../cluster/run-hooks.ts';
import type { SimulatedLab } from '../../lab/lab.ts';
import type { WhatIfChange } from '../../lab/question.ts';
import { nodeCountsOf, type Scenario } from '../../lab/scenario.ts';
import type { NodeId } from '../../node.ts';
import { NodeProcessError } from '../../realm/node-process-error.ts';
import type { NodeRealm } from '../../realm/realm.ts';
import type { Failure, Finding, SeedResult, Step } from '../../results/report.ts';
import { collapseRepeats } from '../../results/sanitize.ts';
import { mentionsTime, seconds } from '../../results/text.ts';
import type { ScheduleChoice } from '../../sim/delivery-scheduler.ts';
import { kindOf, type NodeCounts, namesFor, nodeIdsOf } from '../../sim/names.ts';
import type { SimNetwork } from '../../sim/network.ts';
import { SeededRandom } from '../../sim/prng.ts';
import { EVENTS_MAX, EventStorm } from '../../sim/simulation.ts';
import { explainFinding } from '../../trace/diagnosis.ts';
import { type TraceRecord, withTrace } from '../../trace/trace.ts';
import { withTimeout } from './timeout.ts';

/**
 * The real-time limit of one run, which normally takes milliseconds. Only an endless loop or a run
 * that was starved of CPU reaches it, and the two are told apart by CPU time.
 */
export const RUN_TIMEOUT_MS = 10_000;

export interface RunOptions {
  readonly lab: SimulatedLab;
  readonly scenario: Scenario;
  readonly seed: number;
  readonly realms: readonly NodeRealm[];
  readonly locate: (stack: string) => string | undefined;
  readonly plan?: readonly Step[];
  readonly keepTrace?: boolean;
  /** Records in the trace the call stack of each send. */
  readonly keepStacks?: boolean;
  readonly change?: WhatIfChange;
  /** Lowers the lab's limit on the number of events. */
  readonly eventsMax?: number;
  /** Real time that the run may take. @default RUN_TIMEOUT_MS; Infinity at a breakpoint */
  readonly timeoutMs?: number;
  /** Multiplies the time limit, for a retry on a busy machine. @default 1 */
  readonly timeoutFactor?: number;
  /**
   * Marks a short first attempt. At the time limit, only a single event that does not return fails
   * the run; any other unfinished run counts as starved.
   */
  readonly isFirstAttempt?: boolean;
}

export interface SimulationRun {
  readonly result: SeedResult;
  /** The ids of the nodes, in the order of the scenario. */
  readonly names: readonly NodeId[];
  readonly plan: readonly Step[];
  readonly trace: readonly TraceRecord[];
  /** The messages that the network randomly lost, duplicated or delayed. */
  readonly noise: SimNetwork['noise'];
  /** The crash points that the run passed, as plan steps, if the scenario sweeps them. */
  readonly crashPoints: readonly Step[];
  /** The choices that the scheduler of a `reorder` step made. */
  readonly scheduleChoices: readonly ScheduleChoice[];
  /** The run was stopped before it had a fair amount of CPU time, so it should be retried. */
  readonly isStarved: boolean;
  /**
   * A node was called while another was running. In a shared realm, their microtasks interleaved.
   */
  readonly hasNestedCalls: boolean;
  /** The run was interrupted, so its realms must not be reused. */
  readonly mustDiscardRealms: boolean;
  /** Set if the finding is an endless loop in this process; see {@link withLoopLocation}. */
  readonly endlessLoop: EndlessLoop | undefined;
}

/** The facts from which the evidence of an endless loop is written. */
interface EndlessLoop {
  /** The code that did not return: `n1, in its handler of put,`. */
  readonly running: string;
  /** A summary of the messages sent so far. */
  readonly traffic: string;
}

/** The plan that a random scenario draws for a seed; empty for a scripted one. */
export function planOf(lab: SimulatedLab, scenario: Scenario, seed: number): readonly Step[] {
  if (scenario.plan === undefined) return [];
  const counts = nodeCountsOf(scenario, seed);
  const ids = nodeIdsOf(counts, nodeIdsFor(lab, counts, seed));
  return scenario.plan(new SeededRandom(seed), ids, seed);
}

/** The node ids for a seed, in the order of the scenario. */
export function nodeIdsFor(
  { randomize }: SimulatedLab,
  counts: NodeCounts,
  seed: number,
): NodeId[] {
  return namesFor(counts, seed, randomize?.names);
}

export function runScenario(options: RunOptions): SimulationRun {
  const { lab, scenario, seed, change = {} } = options;
  const plan = options.plan ?? planOf(lab, scenario, seed);
  const counts = change.nodes ?? nodeCountsOf(scenario, seed);
  const names = nodeIdsFor(lab, counts, seed);
  const timeoutMs = options.timeoutMs ?? RUN_TIMEOUT_MS;
  let heartbeatUsage = process.cpuUsage();
  let lastHeartbeatMs = Date.now();
  const cluster = new SimCluster({
    seed,
    onHeartbeat: () => {
      const now = Date.now();
      if (now - lastHeartbeatMs < timeoutMs * CPU_SAMPLE_SHARE) return;
      lastHeartbeatMs = now;
      heartbeatUsage = process.cpuUsage();
    },
    names,
    ids: nodeIdsOf(counts, names),
    realms: options.realms,
    lab,
    eventsMax: Math.min(lab.eventsMax ?? EVENTS_MAX, options.eventsMax ?? Number.POSITIVE_INFINITY),
    invariants: lab
      .invariants(scenario)
      .filter(
        (invariant) => options.keepTrace || !(invariant.isDiagnostic ?? invariant.isForReaders),
      ),
    keepTrace: options.keepTrace ?? false,
    keepStacks: options.keepStacks ?? false,
    ...(change.drop ? { dropped: change.drop } : {}),
    ...(change.latencyFactor === undefined ? {} : { latencyFactor: change.latencyFactor }),
    ...(change.diskFactor === undefined ? {} : { diskFactor: change.diskFactor }),
    locate: options.locate,
  });
  let finding: (Finding & Failure) | undefined;
  let undecided: string | undefined;
  let mustDiscardRealms = false;
  let endlessLoop: EndlessLoop | undefined;
  const limitMs = timeoutMs * (options.timeoutFactor ?? 1);
  const cpuBefore = process.cpuUsage();
  let isStarved = false;
  let currentStep: Step | undefined;
  try {
    const script = () => {
      change.before?.(cluster);
      execute(cluster, lab, scenario, plan, (step) => {
        currentStep = step;
      });
    };
    withTimeout(script, limitMs);
  } catch (error) {
    if (error instanceof RunEnded) finding = error.finding;
    else if (error instanceof EventStorm) finding = stormFinding(error, cluster);
    else if ((error as { code?: string }).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
      finding = cluster.pendingFinding;
      const cpuMs = cpuMsSince(cpuBefore);
      // Count only user time. A loop that fills the memory then reaches the memory limit first,
      // even on a slow machine.
      const eventMs = process.cpuUsage(heartbeatUsage).user / 1000;
      const isStuck = cluster.running !== undefined && eventMs > Math.min(STUCK_MS, timeoutMs / 4);
      const hadEnoughCpu =
        isStuck || (!options.isFirstAttempt && cpuMs > timeoutMs * FAIR_CPU_SHARE);
      isStarved = finding === undefined && !hadEnoughCpu;
      if (isStarved) undecided = describeStarvation(cpuMs, limitMs);
      else if (finding === undefined) {
        endlessLoop = endlessLoopOf(cluster);
        finding = endlessLoopFinding(endlessLoop, cluster.nowMs);
      }
      mustDiscardRealms = true;
    } else if (error instanceof NodeProcessError) {
      finding = cluster.pendingFinding ?? nodeProcessFinding(error, cluster);
      mustDiscardRealms = true;
    } else {
      const where =
        currentStep &&
        ` at step ${plan.indexOf(currentStep) + 1} of the plan, ${JSON.stringify(currentStep)}`;
      undecided = `the grader failed${where ?? ''}: ${formatError(error)}`;
      mustDiscardRealms = true;
    }
  }
  if (finding === undefined) undecided ??= cluster.undecided;
  if (finding === undefined && undecided === undefined && cluster.unreached.length > 0) {
    undecided = `the scenario did not reach what it is about: ${cluster.unreached.join('; ')}`;
  }
  if (finding !== undefined) {
    const { about, ...found } = finding;
    const { evidence, lookAt = scenario.lookAt } = found;
    finding = { ...found, evidence: formatEvidence(evidence, finding.atMs), lookAt };
    if (options.keepTrace) {
      const { trace, epochMs } = cluster;
      finding = explainFinding({ finding, about, trace: trace.records, epochMs }, lab.diagnose);
    }
  }
  const run: Omit<SimulationRun, 'trace'> = {
    result: {
      seed,
      verdict: finding ? 'failed' : undecided ? 'undecided' : 'passed',
      ...(finding ? { finding } : {}),
      ...(undecided ? { undecided } : {}),
      traceHash: cluster.trace.hash,
      virtualMs: cluster.nowMs,
      events: cluster.simulation.events,
      ...(cluster.notes.length > 0 ? { notes: cluster.notes } : {}),
      ...(cluster.recordedChart ? { chart: cluster.recordedChart } : {}),
    },
    names,
    plan,
    noise: cluster.noise,
    crashPoints: crashPointsOf(cluster, scenario),
    scheduleChoices: cluster.scheduleChoices,
    isStarved,
    hasNestedCalls: cluster.hasNestedCalls,
    mustDiscardRealms,
    endlessLoop,
  };
  return withTrace(run, cluster.trace);
}

/** Formats an error with its stack frames, omitting the source excerpt that source maps prepend. */
function formatError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const calls = error.stack?.split('\n').filter((line) => /^\s+at /.test(line)) ?? [];
  return [`${error.name}: ${error.message}`, ...calls].join('\n');
}

/** Shortens padding, and appends the time of the finding unless the evidence states a time. */
function formatEvidence(text: string, atMs: number): string {
  const evidence = collapseRepeats(text);
  return mentionsTime(evidence) ? evidence : `${evidence} (at ${seconds(atMs)})`;
}

function crashPointsOf(cluster: SimCluster, { sweep = [], sweepOf }: Scenario): Step[] {
  const nodes = cluster.nodes.filter((node) => sweepOf?.includes(kindOf(node)) ?? true);
  return sweep.flatMap((boundary) =>
    nodes.flatMap((node) =>
      Array.from({ length: cluster.boundaryCount(node, boundary) }, (_, i) => {
        return { atMs: 0, do: 'crashAt', node, boundary, after: i + 1 };
      }),
    ),
  );
}

function execute(
  cluster: SimCluster,
  lab: SimulatedLab,
  scenario: Scenario,
  plan: readonly Step[],
  onStep: (step: Step | undefined) => void,
): void {
  lab.prepare?.(cluster);
  scenario.prepare?.(cluster);
  for (const step of [...plan].sort((a, b) => a.atMs - b.atMs)) {
    if (step.atMs > cluster.nowMs) cluster.run(step.atMs - cluster.nowMs);
    onStep(step);
    performStep(cluster, step, scenario.actions);
    onStep(undefined);
  }
  scenario.run(cluster);
}

function performStep(cluster: SimCluster, step: Step, actions: Scenario['actions'] = {}): void {
  const action = actions[step.do];
  if (action !== undefined) action(cluster, step);
  else if (FAULT_NAMES.includes(step.do)) cluster.perform(step);
  else {
    const known = [...Object.keys(actions), ...FAULT_NAMES].join(', ');
    throw new Error(`there is no step "${step.do}"; there are: ${known}`);
  }
}

function stormFinding(error: EventStorm, cluster: SimCluster): Finding {
  return {
    kind: 'runaway',
    ruleId: 'event-storm',
    rule: 'A node must come to rest between events',
    evidence: `${error.message}: ${cluster.describeTraffic()}`,
    lookAt: 'which timer or message causes another of its own kind, at once?',
    atMs: cluster.nowMs,
  };
}

function nodeProcessFinding(error: NodeProcessError, cluster: SimCluster): Finding {
  if (error.reason === 'hangs') return endlessLoopFinding(endlessLoopOf(cluster), cluster.nowMs);
  const { ruleId, rule, lookAt } = NODE_PROCESS_RULES[error.reason];
  const evidence = `${cluster.running ?? 'a node'}: ${error.message}`;
  return { kind: 'runaway', ruleId, rule, evidence, lookAt, atMs: cluster.nowMs };
}

const NODE_PROCESS_RULES = {
  memory: {
    ruleId: 'out-of-memory',
    rule: 'The nodes of a run must fit into memory',
    lookAt: 'what grows with every event, and is never cut?',
  },
  ended: {
    ruleId: 'process-ended',
    rule: 'A node may not end or replace its own process',
    lookAt: 'what does this code do that a node cannot do?',
  },
};

/** A run that got less than this share of its time limit as CPU time was starved. */
const FAIR_CPU_SHARE = 0.5;

/**
 * An event is stuck after this much CPU time, or a quarter of the time limit. Normal events take
 * microseconds.
 */
const STUCK_MS = 1000;

/**
 * CPU time is sampled at this share of the time limit. Sampling every heartbeat took a tenth of the
 * run time.
 */
const CPU_SAMPLE_SHARE = 0.01;

function cpuMsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

const describeStarvation = (cpuMs: number, limitMs: number) =>
  `the machine is too busy: in ${limitMs / 1000} s this run got ${(cpuMs / 1000).toFixed(2)} s of processor time; try again when less is going on`;

const endlessLoopOf = (cluster: SimCluster): EndlessLoop => ({
  running: cluster.running ?? 'the scenario',
  traffic: cluster.describeTraffic(),
});

function describeEndlessLoop({ running, traffic }: EndlessLoop, location?: string): string {
  return `${running} did not return${location ? `, and was at ${location}` : ''}; ${traffic}`;
}

/** Adds to the evidence of an endless loop the source location at which it was seen. */
export function withLoopLocation(run: SimulationRun, location: string): SimulationRun {
  const { endlessLoop, result } = run;
  if (endlessLoop === undefined || result.finding === undefined) return run;
  const evidence = formatEvidence(describeEndlessLoop(endlessLoop, location), result.finding.atMs);
  return { ...run, result: { ...result, finding: { ...result.finding, evidence } } };
}

function endlessLoopFinding(loop: EndlessLoop, atMs: number): Finding {
  return {
    kind: 'runaway',
    ruleId: 'endless-loop',
    rule: 'Code must return: a loop, or a chain of promises, never ended',
    evidence: describeEndlessLoop(loop),
    lookAt: 'which loop waits for something that only another event could bring?',
    atMs,
  };
}
