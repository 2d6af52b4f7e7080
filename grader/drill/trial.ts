/**
 * Runs a program in the workers of a grading, to see whether it makes a good drill. A bug's
 * difficulty is measured by its spread: the share of the quick scenarios that fail on their first
 * seed. A bug that breaks nearly everything is seen at once.
 */

import type { LoadedBundle } from '../bundler/loaded-bundle.ts';
import { openRunner } from '../grading/grade.ts';
import { codeOf, type Memory } from '../grading/memory.ts';
import { rememberingRunner } from '../grading/remembering-runner.ts';
import { seedsOf } from '../grading/scenario.ts';
import type { SimulatedLab } from '../lab/lab.ts';
import { hasManyRunsPerSeed, type Scenario } from '../lab/scenario.ts';
import type { Isolation } from '../os/isolation.ts';
import type { SeedResult } from '../results/report.ts';

/** How a bug shows: the first run that fails, and how many others do. */
export interface Symptom {
  readonly scenario: string;
  readonly seed: number;
  readonly ruleId: string;
  readonly rule: string;
  /** The scenarios that fail on their first seed. */
  readonly failing: readonly string[];
  /** Their share of those that were tried, from 0 to 1. */
  readonly spread: number;
}

export interface TrialOptions {
  readonly lab: SimulatedLab;
  readonly scenarios: readonly Scenario[];
  /** Replaces the first seed of these scenarios. */
  readonly seedByScenario?: Readonly<Record<string, { readonly seed: number }>>;
  readonly isolation: Isolation;
  readonly signal?: AbortSignal | undefined;
  /** Resolves when a run that begins now is given up, which saves the proof of an endless loop. */
  readonly patienceWith?: (scenario: string) => Promise<void>;
  /** Saves time where the spread does not matter, which then counts only that failure. */
  readonly stopsAtFirstFailure?: boolean;
}

/** A bug may break this share of the scenarios, or else two of them. */
const SPREAD_MAX = 1 / 3;

/** Students can run these, and one seed of each is a single run. */
export const quickScenarios = (scenarios: readonly Scenario[]): Scenario[] =>
  scenarios.filter((scenario) => !scenario.hidden && !hasManyRunsPerSeed(scenario));

/** Yields the first seed's run of each scenario. Ends early on abort, or when patience runs out. */
export async function* firstRunsOf(
  bundle: LoadedBundle,
  { lab, scenarios, isolation, signal, patienceWith, seedByScenario }: TrialOptions,
  memory?: Memory,
): AsyncGenerator<{ scenario: string; result: SeedResult }> {
  const open = () => openRunner(lab, bundle, { jobs: 1, isolation });
  const runner = memory
    ? rememberingRunner(memory, { lab, code: codeOf(bundle), open })
    : await open();
  const { promise: givenUp, resolve: giveUp } = Promise.withResolvers<void>();
  const onAbort = () => giveUp();
  signal?.addEventListener('abort', onAbort);
  try {
    for (const scenario of scenarios) {
      if (signal?.aborted) return;
      const seed = seedByScenario?.[scenario.id]?.seed;
      const seeds = seed === undefined ? seedsOf(lab, scenario, { count: 1 }) : [seed];
      const run = runner.runSeeds(scenario.id, seeds, {
        shouldCheckDeterminism: false,
        onSeed() {},
      });
      const [result] =
        (await Promise.race([run, givenUp, patienceWith?.(scenario.id) ?? givenUp])) ?? [];
      if (result === undefined) return;
      yield { scenario: scenario.id, result };
    }
  } finally {
    signal?.removeEventListener('abort', onAbort);
    await runner.close();
  }
}

/**
 * The symptom of a mutant, if it is worth looking for: the first scenario passes, some others break
 * a rule of safety or liveness, and nothing throws, for a stack trace would lead to the line.
 */
export async function symptomOf(
  mutant: LoadedBundle,
  options: TrialOptions,
): Promise<Symptom | undefined> {
  const { scenarios, stopsAtFirstFailure } = options;
  const failing: string[] = [];
  let first: Omit<Symptom, 'failing' | 'spread'> | undefined;
  let runCount = 0;
  const symptom = () => first && { ...first, failing, spread: failing.length / scenarios.length };
  for await (const { scenario, result } of firstRunsOf(mutant, options)) {
    runCount++;
    if (result.verdict === 'passed') continue;
    const { finding, seed } = result;
    if (runCount === 1 || (finding?.kind !== 'safety' && finding?.kind !== 'liveness')) return;
    first ??= { scenario, seed, ruleId: finding.ruleId, rule: finding.rule };
    if (failing.push(scenario) > Math.max(2, SPREAD_MAX * scenarios.length)) return;
    if (stopsAtFirstFailure) return symptom();
  }
  return runCount === scenarios.length ? symptom() : undefined;
}
