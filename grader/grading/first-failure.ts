/**
 * Grades for a caller that shows one failure, and announces that failure while the other runs go on.
 *
 * Runs are ranked along the learner's path, and each scenario ends at its first failure. A scenario that passed
 * last time runs only its first seed in its turn, as most mistakes show there, and its further seeds come last.
 * Should one of those fail, it is announced too. So the last announcement is always the first failure on the
 * path, whatever the speed of the machine, and only that failure is shrunk in the report.
 */
import type { Part } from '../lab/lab.ts';
import type { AnyScenario } from '../lab/scenario.ts';
import type { PartResult, ScenarioResult, SeedResult } from '../results/report.ts';
import { certainFailure, inHandoutOrder } from '../results/steps.ts';
import type { Runner } from '../runners/runner.ts';
import { gradeScenario, type ScenarioOptions, shrinkFailure } from './scenario.ts';

interface Search {
  /** With only the scenarios that are graded. */
  readonly parts: readonly Part[];
  readonly passedBefore: readonly string[];
  readonly runner: Runner;
  readonly options: ScenarioOptions;
  /** Called with the shrunk failure, and the scenarios before it that have passed all seeds. */
  readonly announce: (results: readonly ScenarioResult[]) => void;
}

export class FirstFailureSearch {
  readonly #search: Search;
  readonly #scenarios: readonly AnyScenario[];
  /** The scenarios whose further seeds come last. */
  readonly #trustedIds: ReadonlySet<string>;
  readonly #firstRuns = new Map<string, SeedResult>();
  readonly #results = new Map<string, ScenarioResult>();
  readonly #blockedIds = new Set<string>();
  #announcedId: string | undefined;
  #announced: Promise<ScenarioResult | undefined> = Promise.resolve(undefined);

  constructor(search: Search) {
    this.#search = search;
    this.#scenarios = search.parts.flatMap(inHandoutOrder);
    // The first scenario of a part runs whole, because the next part waits for its points.
    const ids = search.parts.flatMap((part) => inHandoutOrder(part).slice(1)).map(({ id }) => id);
    this.#trustedIds = new Set(ids).intersection(new Set(search.passedBefore));
  }

  async grade(
    scenario: AnyScenario,
    seeds: readonly number[],
    onSeeds: (count: number) => void,
  ): Promise<ScenarioResult> {
    const { runner, options } = this.#search;
    const position = this.#scenarios.indexOf(scenario);
    // Other jobs, such as the questions, have rank 0, and so come between the two rounds.
    const firstRank = position - this.#scenarios.length;
    const result = await gradeScenario(scenario, seeds, runner, options, onSeeds, {
      firstRank,
      furtherRank: this.#trustedIds.has(scenario.id) ? position + 1 : firstRank,
      onFirstSeed: (run) => {
        this.#firstRuns.set(scenario.id, run);
        this.#review();
      },
    });
    this.#results.set(scenario.id, result);
    this.#review();
    return result;
  }

  block(scenarios: readonly AnyScenario[]): void {
    for (const { id } of scenarios) this.#blockedIds.add(id);
    this.#review();
  }

  /** Puts the shrunk failure into the parts, once all of them are graded. */
  async complete(parts: readonly PartResult[]): Promise<PartResult[]> {
    const failure = await this.#announced;
    return parts.map((part) => ({
      ...part,
      scenarios: part.scenarios.map((result) => (result.id === failure?.id ? failure : result)),
    }));
  }

  #review(): void {
    const id =
      certainFailure(this.#search.parts, this.#verdictOf) ??
      (this.#announcedId === undefined ? this.#failureOfFirstRound() : undefined);
    if (id === undefined || id === this.#announcedId) return;
    this.#announcedId = id;
    this.#announced = this.#announce(id, this.#announced);
    // `complete` passes a rejection on, but is called only later.
    this.#announced.catch(() => {});
  }

  readonly #verdictOf = (id: string) =>
    this.#blockedIds.has(id) ? 'blocked' : this.#results.get(id)?.verdict;

  /** The first failure, supposing that the further seeds of trusted scenarios pass. */
  #failureOfFirstRound(): string | undefined {
    const isTrusted = (id: string) =>
      this.#trustedIds.has(id) && this.#firstRuns.get(id)?.verdict === 'passed';
    const id = certainFailure(
      this.#search.parts,
      (other) => this.#verdictOf(other) ?? (isTrusted(other) ? 'passed' : undefined),
    );
    return id !== undefined && isTrusted(id) ? undefined : id;
  }

  async #announce(id: string, previous: Promise<unknown>): Promise<ScenarioResult | undefined> {
    const { runner, options, announce } = this.#search;
    const position = this.#scenarios.findIndex((scenario) => scenario.id === id);
    const [scenario, result] = [this.#scenarios[position], this.#results.get(id)];
    if (scenario === undefined || result?.firstBad === undefined) return undefined;
    const [shrunk] = await Promise.all([
      shrinkFailure(scenario, result.firstBad, runner, options),
      previous,
    ]);
    const failure = shrunk ? { ...result, shrunk } : result;
    const passed = this.#scenarios
      .slice(0, position)
      .flatMap((earlier) => this.#results.get(earlier.id) ?? [])
      .filter(({ verdict }) => verdict === 'passed');
    if (id === this.#announcedId) announce([...passed, failure]);
    return failure;
  }
}
