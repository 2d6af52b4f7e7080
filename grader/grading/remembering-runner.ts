/** A runner that answers from a memory, and opens the real runner only for what is not in it. */
import { isSimulated, type Lab, scenariosOf } from '../lab/lab.ts';
import { dependsOnMachine, isRunaway, type SeedResult } from '../results/report.ts';
import type { Runner, SeedRunOptions } from '../runners/runner.ts';
import { type Memory, recallSheet, recallShrunk } from './memory.ts';

export interface RememberedSubmission {
  /** See `codeOf`. */
  readonly code: string;
  /** As a worker loads it, without the student's own scenarios. It is not one on real servers. */
  readonly lab: Lab;
  /** Resolves to undefined if the files no longer hold that code. */
  readonly open: () => Promise<Runner | undefined>;
}

const LOCATION = /\.\w+:\d/;
const NO_RUN = {
  verdict: 'undecided',
  undecided: 'your files have changed during the test',
  traceHash: '',
  virtualMs: 0,
  events: 0,
} as const;

export function rememberingRunner(
  memory: Memory,
  { code, lab, open }: RememberedSubmission,
): Runner {
  const { ofSources } = memory;
  const ofCode = memory.ofCode(code);
  // A student's own scenarios are not part of the code.
  const labIds = new Set(scenariosOf(lab).map(({ id }) => id));
  let opening: Promise<Runner | undefined> | undefined;
  let isClosed = false;
  memory.hasSufficed = true;
  const real = async () => {
    if (isClosed) return undefined;
    memory.hasSufficed = false;
    opening ??= open();
    const runner = await opening;
    return isClosed ? undefined : runner;
  };

  const resultOf = (scenario: string, seed: number) =>
    (ofCode.get(`${scenario} ${seed}`) ?? ofSources.get(`${scenario} ${seed}`)) as
      | SeedResult
      | undefined;

  function remember(scenario: string, result: SeedResult): void {
    if (dependsOnMachine(result) || !memory.covers(scenario)) return;
    const isOfCode =
      result.verdict === 'passed' && labIds.has(scenario) && !LOCATION.test(JSON.stringify(result));
    (isOfCode ? ofCode : ofSources).set(`${scenario} ${result.seed}`, result);
    // An empty list of problems is not kept by itself, as a busy machine gives one too.
    if (!isSimulated(lab) && !ofCode.get('loads')) ofCode.set('loads', true);
  }

  async function run(scenario: string, seeds: readonly number[], options: SeedRunOptions) {
    const runner = await real();
    if (options.signal?.aborted) return [];
    const onSeed = (result: SeedResult) => {
      remember(scenario, result);
      options.onSeed(result);
    };
    if (runner !== undefined) return runner.runSeeds(scenario, seeds, { ...options, onSeed });
    const result = { ...NO_RUN, seed: seeds[0] ?? 0 };
    onSeed(result);
    return [result];
  }

  /** Goes through the seeds in order, and stops where the real runner would. */
  async function runSeeds(scenario: string, seeds: readonly number[], options: SeedRunOptions) {
    if (options.shouldCheckDeterminism) return run(scenario, seeds, options);
    const results: SeedResult[] = [];
    let failedEventsMax = options.failedEventsMax ?? Infinity;
    while (results.length < seeds.length && !options.signal?.aborted) {
      const rest = seeds.slice(results.length);
      const known = resultOf(scenario, rest[0] ?? 0);
      if (known) options.onSeed(known);
      const end = known ? 1 : rest.findIndex((seed) => resultOf(scenario, seed));
      const asked = end < 0 ? rest : rest.slice(0, end);
      const found = known ? [known] : await run(scenario, asked, { ...options, failedEventsMax });
      for (const result of found) results.push(result);
      const failures = found.filter(({ verdict }) => verdict === 'failed');
      for (const { events } of failures) failedEventsMax -= events;
      const isOverBudget = failures.length > 0 && failedEventsMax <= 0;
      if (found.length < asked.length || found.some(isRunaway) || isOverBudget) break;
    }
    return results;
  }

  async function close() {
    isClosed = true;
    await (await opening?.catch(() => undefined))?.close();
  }

  if (!isSimulated(lab)) {
    const problems = async () =>
      ofCode.get('loads') ? [] : ((await (await real())?.problems?.()) ?? []);
    return { runSeeds, close, problems };
  }
  return {
    runSeeds,
    close,
    shrink: (scenario, seed, budget) =>
      recallShrunk(memory, { scenario, seed, budget }, async () =>
        (await real())?.shrink?.(scenario, seed, budget),
      ),
    explain: (stored) =>
      recallSheet(memory, lab, stored, async (request) => (await real())?.explain?.(request)),
  };
}
