/**
 * Turns a script into a scenario. An interactive session and `lab test` both run this scenario, so
 * a saved test repeats the session exactly. Undo reruns a shorter script.
 */

import { SimCluster } from '../cluster/cluster.ts';
import { driverOf } from '../cluster/driver.ts';
import type { Cluster } from '../cluster/interface.ts';
import type { ManualControl } from '../cluster/manual-control.ts';
import { RunEnded } from '../cluster/run-hooks.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { SteeringScript, SteeringStep } from '../lab/steering-script.ts';
import { seconds } from '../results/text.ts';
import { DEFAULT_PROFILE } from '../sim/network.ts';
import { EventStorm } from '../sim/simulation.ts';
import { executeStep, handlingNodeOf, type NonFinalStep } from './execute-step.ts';
import { describeStep } from './format.ts';
import type { SteeringRules } from './rules.ts';
import { SteeredCluster, StepRefusedError } from './steered-cluster.ts';

/** A scenario without final checks runs for this long at the end, watched by its invariants. */
const FINAL_RUN_MS = 5000;

/**
 * Reserves most of a run's event limit for the final checks, which would otherwise fail as an event
 * storm.
 */
const STEP_EVENTS_MAX = 50_000;

/** The progress of one run of a script. */
export interface Playback {
  readonly steeredCluster: SteeredCluster;
  /** The steps that were begun, each with the index of its first event in the trace. */
  readonly startedSteps: { step: SteeringStep; readonly firstEventIndex: number }[];
  /** Why the last of them could not be done. */
  refusal?: string;
}

export interface SteeredScenarioOptions {
  readonly rules: SteeringRules;
  readonly script: SteeringScript;
  /** Called when the steering begins. The playback then changes with each step. */
  readonly onPlayback?: (playback: Playback) => void;
}

export function steeredScenario(options: SteeredScenarioOptions): Scenario {
  const { rules, script } = options;
  const { sweep, schedulesMax, sizes, plan, ...baseScenario } = rules.baseScenario;
  const { from } = script;
  const startFields = from
    ? { sizes, plan: from.plan ? () => from.plan ?? [] : plan }
    : { nodes: script.nodes ?? rules.setup.sizes[0] };
  return {
    ...baseScenario,
    ...startFields,
    script,
    prepare(cluster) {
      if (!(cluster instanceof SimCluster)) throw new Error('only a simulation can be steered');
      const control = cluster.createManualControl();
      // This is scheduled first, so that it precedes all other events of its instant.
      cluster.after(steeringStartMsOf(options), () => runScript(cluster, control, options));
      baseScenario.prepare?.(cluster);
    },
    run(cluster) {
      if (from === undefined) cluster.run(steeringStartMsOf(options));
      else baseScenario.run(cluster);
      cluster.sometimes(
        `${baseScenario.id} goes on until ${seconds(steeringStartMsOf(options))}`,
        false,
      );
    },
  };
}

/** With shared clocks, timers would fire while the nodes start, and pile up held messages. */
function steeringStartMsOf({ rules, script }: SteeredScenarioOptions): number {
  return script.from?.atMs ?? (rules.hasIndependentClocks ? 0 : workloadStartMsOf(rules));
}

const workloadStartMsOf = ({ baseScenario }: SteeringRules) => baseScenario.workload?.startMs ?? 0;

/** Takes the cluster over from its scenario, performs the steps, and ends the run. */
function runScript(
  cluster: SimCluster,
  control: ManualControl,
  options: SteeredScenarioOptions,
): never {
  const { rules, script, onPlayback } = options;
  const hasFinalChecks = rules.baseScenario.workload?.abandonPlan(cluster) ?? false;
  if (script.from) stopRandomFaults(cluster);
  // The scenario may have injected its first fault at time 0.
  const firstFaultAtMs = script.from ? 0 : cluster.nowMs;
  const steeredCluster = new SteeredCluster({ cluster, control, rules, firstFaultAtMs });
  const playback: Playback = { steeredCluster, startedSteps: [] };
  onPlayback?.(playback);
  cluster.run(Math.max(0, workloadStartMsOf(rules) - cluster.nowMs));
  const eventsMax = cluster.simulation.events + STEP_EVENTS_MAX;
  for (const [i, step] of script.steps.entries()) {
    const entry = { step, firstEventIndex: cluster.trace.length };
    playback.startedSteps.push(entry);
    if (step.do === 'finish') {
      steeredCluster.endManualControl();
      if (hasFinalChecks) rules.baseScenario.run(cluster);
      else cluster.run(FINAL_RUN_MS);
      break;
    }
    try {
      entry.step = executeAndRecord(steeredCluster, step);
      if (cluster.simulation.events > eventsMax)
        throw new StepRefusedError(`the steps would take more than ${STEP_EVENTS_MAX} events`);
    } catch (error) {
      playback.refusal = refusalReasonOf(error, cluster);
      const text = describeStep(step, rules.availableGoals(steeredCluster.nodeIds));
      cluster.undecidedReason = `step ${i + 1} (${text}) cannot be done: ${playback.refusal}`;
      break;
    }
  }
  throw new RunEnded();
}

/** Stops random faults. Those that the scenario has already scheduled still happen. */
function stopRandomFaults(cluster: Cluster): void {
  cluster.endMessageFaults();
  cluster.network(DEFAULT_PROFILE);
  for (const node of [...cluster.nodes, ...cluster.clients]) cluster.disarm(node);
}

/** Executes a step and records any resulting role change, which replays must reproduce. */
function executeAndRecord(steeredCluster: SteeredCluster, step: NonFinalStep): SteeringStep {
  const handlingNode = handlingNodeOf(step);
  const roleBefore =
    handlingNode &&
    steeredCluster.nodeIds.includes(handlingNode) &&
    steeredCluster.roleOf(handlingNode);
  executeStep(steeredCluster, step);
  const roleAfter = handlingNode && steeredCluster.roleOf(handlingNode);
  const hasChanged = roleAfter && roleAfter !== roleBefore;
  return hasChanged && (step.do === 'deliver' || step.do === 'timer')
    ? { ...step, becomes: roleAfter }
    : step;
}

/**
 * Steering can stall progress or run too long, so an event storm or a liveness deadline from the
 * workload's timers only refuses the step. A failure found while a node handles an event, such as a
 * rejected call, still counts.
 */
function refusalReasonOf(error: unknown, cluster: SimCluster): string {
  if (error instanceof StepRefusedError || error instanceof EventStorm) return error.message;
  const finding = error instanceof RunEnded ? error.finding : undefined;
  const isCausedByNode =
    finding === cluster.pendingFinding || driverOf(cluster).answeredCallId !== undefined;
  if (finding?.kind !== 'liveness' || isCausedByNode) throw error;
  return `the workload does not wait this long (${finding.rule})`;
}
