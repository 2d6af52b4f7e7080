/**
 * Shrinks a failing run by delta debugging (Zeller and Hildebrandt, 2002), as long as the same rule
 * breaks. It removes operations and faults, then whole nodes, then network noise message by
 * message, and finally the time between steps.
 *
 * Every random choice is keyed, so removing one leaves the others unchanged. The budget is counted
 * in simulation events, not in time, so the result is deterministic.
 */

import type { Scenario } from '../../lab/scenario.ts';
import type { ShrinkResult, Step } from '../../results/report.ts';
import { isShadowStep, SHADOW_COST_EVENTS } from '../../shadows/moments.ts';
import { kindOf, sortNodes } from '../../sim/names.ts';
import { DISABLED_NOISE_LABELS, type LinkMessageId, type Noise } from '../../sim/network.ts';
import type { SimulationRun } from './run.ts';
import type { SeedOptions, SimulationSession } from './session.ts';

/** The default budget in events: usually one second of work, and up to ten on a slow machine. */
export const SHRINK_BUDGET_EVENTS = 1_000_000;
/**
 * The fixed cost of a run, in events. An endless loop takes seconds, so it costs the whole budget.
 */
const RUN_COST_EVENTS = 500;
/** If more messages than this were lost, duplicated or late, they are not tried individually. */
const AFFECTED_MESSAGES_MAX = 200;
/** The fractions to which a gap between two steps is reduced, tried in this order. */
const GAP_FRACTIONS = [0, 0.25, 0.5, 0.75];

const TRACED_RUN_OPTIONS: SeedOptions = { keepTrace: true };

/** Returns undefined if the run passes. With a budget of 0, the run is reported unshrunk. */
export async function shrink(
  session: SimulationSession,
  scenario: Scenario,
  seed: number,
  budgetEvents = SHRINK_BUDGET_EVENTS,
): Promise<ShrinkResult | undefined> {
  const originalRun = await session.run(scenario, seed, {
    ...TRACED_RUN_OPTIONS,
    locatesEndlessLoops: true,
  });
  const { finding } = originalRun.result;
  if (finding === undefined) return undefined;
  // Each run with an endless loop takes seconds, and its source location is explanation enough.
  if (finding.ruleId === 'endless-loop') return unshrunkResultOf(originalRun);
  if (budgetEvents === 0) return unshrunkResultOf(await session.explain(scenario, originalRun));
  const shrinker = new Shrinker(session, scenario, seed, originalRun, budgetEvents);
  await shrinker.dropSteps();
  await shrinker.removeNodes();
  await shrinker.removeNoise();
  // Steps that were needed on a lossy network may be superfluous on a reliable one.
  await shrinker.dropSteps();
  await shrinker.shortenGaps();

  const resultFor = async (
    plan: readonly Step[],
    run: SimulationRun,
  ): Promise<ShrinkResult | undefined> => {
    const { result, trace } = await session.explain(scenario, { plan, result: run.result });
    const { finding, traceHash } = result;
    return (
      finding && {
        plan,
        stepsBefore: originalRun.plan.length,
        stepsAfter: plan.filter(isOperationOrFault).length,
        eventsBefore: originalRun.trace.length,
        eventsAfter: trace.length,
        runs: shrinker.runs,
        finding,
        traceHash,
      }
    );
  };
  const shrinkResult = await resultFor(shrinker.plan, shrinker.bestRun);
  // If shrinking gained nothing, report and replay the original plan.
  return shrinkResult && isShorter(shrinkResult)
    ? shrinkResult
    : resultFor(originalRun.plan, originalRun);
}

/** Traces a run that is known to loop forever, without confirming the loop again. */
export async function traceEndlessLoop(
  session: SimulationSession,
  scenario: Scenario,
  seed: number,
): Promise<ShrinkResult | undefined> {
  const options = { ...TRACED_RUN_OPTIONS, locatesEndlessLoops: true, isKnownToLoop: true };
  return unshrunkResultOf(await session.run(scenario, seed, options));
}

function unshrunkResultOf({
  plan,
  trace,
  result: { finding, traceHash },
}: SimulationRun): ShrinkResult | undefined {
  const steps = plan.length;
  const sizes = {
    stepsBefore: steps,
    stepsAfter: steps,
    eventsBefore: trace.length,
    eventsAfter: trace.length,
  };
  return finding && { plan, ...sizes, runs: 0, finding, traceHash };
}

/** A shrunk run must have less than this share of the original events, or fewer steps. */
const SHRUNK_EVENT_RATIO_MAX = 0.9;

/** Whether the shrunk run is small enough to be replayed instead of the original. */
export function isShorter({
  eventsBefore,
  eventsAfter,
  stepsBefore,
  stepsAfter,
}: ShrinkResult): boolean {
  return eventsAfter < SHRUNK_EVENT_RATIO_MAX * eventsBefore || stepsAfter < stepsBefore;
}

/** Whether a step is an operation or a fault, and not one that only disables something. */
const isOperationOrFault = (step: Step) => step.do !== 'calm' && step.do !== 'off';

class Shrinker {
  readonly #session: SimulationSession;
  readonly #scenario: Scenario;
  readonly #seed: number;
  readonly #originalRun: SimulationRun;
  readonly #triedPlans = new Set<string>();
  bestRun: SimulationRun;
  #eventsLeft: number;
  runs = 0;
  plan: readonly Step[];

  constructor(
    session: SimulationSession,
    scenario: Scenario,
    seed: number,
    originalRun: SimulationRun,
    budgetEvents: number,
  ) {
    this.#session = session;
    this.#scenario = scenario;
    this.#seed = seed;
    this.#originalRun = originalRun;
    this.bestRun = originalRun;
    this.#eventsLeft = budgetEvents;
    this.plan = withoutStepsAfterFailure(originalRun.plan, originalRun);
  }

  /**
   * Accepts a plan if it breaks the same rule. Rejects a run of more than `eventsMax` events, and a
   * longer plan with the same trace, whose extra step has no effect.
   */
  async #tryPlan(
    plan: readonly Step[],
    eventsMax = this.bestRun.result.events * 1.1,
  ): Promise<boolean> {
    const key = JSON.stringify(plan);
    if (this.#eventsLeft <= 0 || this.#triedPlans.has(key)) return false;
    this.#triedPlans.add(key);
    const run = await this.#session.run(this.#scenario, this.#seed, {
      plan,
      eventsMax,
    });
    const { finding, events, traceHash } = run.result;
    this.#eventsLeft -= events + (run.mustDiscardRealms ? SHRINK_BUDGET_EVENTS : RUN_COST_EVENTS);
    this.#eventsLeft -= run.shadowCount * SHADOW_COST_EVENTS;
    this.runs++;
    const { ruleId, laterRuleId } = this.#originalRun.result.finding ?? {};
    const breaksSameRule = finding?.ruleId === ruleId && finding?.laterRuleId === laterRuleId;
    if (!breaksSameRule || events > eventsMax) return false;
    if (traceHash === this.bestRun.result.traceHash && plan.length > this.plan.length) return false;
    this.bestRun = run;
    this.plan = withoutStepsAfterFailure(plan, run);
    return true;
  }

  async dropSteps(): Promise<void> {
    const disablingSteps = () => this.plan.filter((step) => !isOperationOrFault(step));
    await deltaDebug(
      () => this.plan.filter(isOperationOrFault),
      (steps) => this.#tryPlan([...disablingSteps(), ...steps]),
    );
  }

  /**
   * Removes nodes that play no part in the failure. Liveness failures are exempt, because any
   * system stalls with too few nodes.
   */
  async removeNodes(): Promise<void> {
    const isRandom = this.#scenario.plan !== undefined;
    const { finding } = this.#originalRun.result;
    const ruleId = finding?.laterRuleId ?? finding?.ruleId;
    if (!isRandom || finding?.kind === 'liveness') return;
    const enabledNodes = new Set(this.#originalRun.names);
    for (const node of [...enabledNodes].reverse()) {
      // Keep one node of each kind. Without a server, the same rule could break for another reason.
      const isLast = ![...enabledNodes].some(
        (other) => other !== node && kindOf(other) === kindOf(node),
      );
      if (!isLast && (await this.#tryPlan([{ atMs: 0, do: 'off', node, ruleId }, ...this.plan])))
        enabledNodes.delete(node);
    }
  }

  async removeNoise(): Promise<void> {
    for (const noiseKind of ['drop', 'duplicate', 'late'] as const)
      if (!(await this.#tryPlan(this.#planWithoutNoise(noiseKind))))
        await this.#minimizeNoise(noiseKind);
    // A scripted scenario keeps the latencies that it was written for.
    if (this.#scenario.plan !== undefined) await this.#tryPlan(this.#planWithoutNoise('jitter'));
  }

  /**
   * Shortens the gaps between steps, longest first. Most of what happens in a gap is heartbeats.
   */
  async shortenGaps(): Promise<void> {
    const steps = () => this.plan.filter(isOperationOrFault).sort((a, b) => a.atMs - b.atMs);
    const gapMs = (i: number) => (steps()[i]?.atMs ?? 0) - (steps()[i - 1]?.atMs ?? 0);
    const order = steps().map((_, i) => i);
    order.sort((a, b) => gapMs(b) - gapMs(a));
    for (const i of order) {
      for (const fraction of GAP_FRACTIONS) {
        const fromMs = steps()[i]?.atMs;
        const shiftMs = Math.floor(gapMs(i) * (1 - fraction));
        if (fromMs === undefined || shiftMs < 1) break;
        const moveEarlier = (step: Step) =>
          isOperationOrFault(step) && step.atMs >= fromMs
            ? { ...step, atMs: step.atMs - shiftMs }
            : step;
        if (await this.#tryPlan(this.plan.map(moveEarlier), this.bestRun.result.events)) break;
      }
    }
  }

  /** Finds a minimal set of messages that must stay affected by this noise for the run to fail. */
  async #minimizeNoise(noiseKind: Exclude<Noise, 'jitter'>): Promise<void> {
    const affectedMessages = this.bestRun.noise[noiseKind];
    if (affectedMessages.length > AFFECTED_MESSAGES_MAX) return;
    let keptMessages: readonly LinkMessageId[] = affectedMessages;
    await deltaDebug(
      () => keptMessages,
      async (subset) => {
        const stillFails = await this.#tryPlan(this.#planWithoutNoise(noiseKind, subset));
        if (stillFails) keptMessages = subset;
        return stillFails;
      },
    );
  }

  #planWithoutNoise(
    noiseKind: Noise,
    keptMessages: readonly LinkMessageId[] = [],
  ): readonly Step[] {
    const otherSteps = this.plan.filter((step) => step.do !== 'calm' || step.what !== noiseKind);
    return [{ atMs: 0, do: 'calm', what: noiseKind, except: keptMessages }, ...otherSteps];
  }
}

/** Removes ever smaller chunks of items, wherever `accepts` allows the remainder. */
async function deltaDebug<T>(
  items: () => readonly T[],
  accepts: (subset: readonly T[]) => Promise<boolean>,
): Promise<void> {
  let chunkSize = Math.ceil(items().length / 2);
  while (chunkSize >= 1) {
    let removedAny = false;
    for (let offset = 0; offset < items().length;) {
      const currentItems = items();
      if (
        await accepts([...currentItems.slice(0, offset), ...currentItems.slice(offset + chunkSize)])
      )
        removedAny = true;
      else offset += chunkSize;
    }
    if (chunkSize === 1 && !removedAny) return;
    chunkSize = chunkSize === 1 ? 1 : Math.ceil(chunkSize / 2);
  }
}

/**
 * Drops the steps after the failure. The first of them is kept, because `scenario.run` would
 * otherwise start early.
 */
function withoutStepsAfterFailure(plan: readonly Step[], run: SimulationRun): readonly Step[] {
  const atMs = run.result.finding?.atMs ?? Number.POSITIVE_INFINITY;
  const nextMs = Math.min(...plan.map((step) => step.atMs).filter((stepMs) => stepMs > atMs));
  const next = plan.find((step) => step.atMs === nextMs);
  return plan.filter((step) => step.atMs <= atMs || step === next);
}

/** Says which nodes a shrunk plan keeps down; '' if none. */
export function describeDownNodes(plan: readonly Step[]): string {
  const nodes = sortNodes(plan.flatMap((step) => (step.do === 'off' ? `${step.node}` : [])));
  if (nodes.length === 0) return '';
  const sentence = `${nodes} ${nodes.length === 1 ? 'is' : 'are'} down from the start`;
  return plan.some(isShadowStep)
    ? `${sentence}; after the loss of power, the grader plays all other nodes, also ${nodes}`
    : sentence;
}

/**
 * Describes what a shrunk plan disables: `n5 is down from the start, 2 late by chance`.
 */
export function describeDisabled(plan: readonly Step[]): string {
  const parts = [describeDownNodes(plan)].filter(Boolean);
  for (const step of plan) {
    if (step.do !== 'calm') continue;
    const { none, some } = DISABLED_NOISE_LABELS[step.what as Noise];
    const remainingCount = (step.except as readonly unknown[]).length;
    parts.push(remainingCount === 0 ? none : `${remainingCount} ${some}`);
  }
  return parts.join(', ');
}
