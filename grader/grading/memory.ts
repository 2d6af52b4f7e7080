/**
 * Remembers what runs have found, so that none is repeated for unchanged code. A pass is filed under
 * the bundled code, and so outlasts an edit of a comment. Whatever may name a line is filed under the
 * sources. A student can edit the store, so nothing that gives marks has a memory. It does no I/O.
 */

import type { LoadedBundle } from '../bundler/loaded-bundle.ts';
import type { Lab } from '../lab/lab.ts';
import { gradeAnswers } from '../questions/answers.ts';
import type { QuestionSheet, StoredExplanation } from '../questions/sheet.ts';
import { dependsOnMachine, type ShrinkResult } from '../results/report.ts';
import type { RunToReplay } from './replay-run.ts';

/** JSON values by their keys. It may forget any of them. */
export interface Shelf {
  get(key: string): unknown;
  set(key: string, value: unknown): void;
}

/** What is known about one version of a student's work. */
export interface Memory {
  readonly ofSources: Shelf;
  ofCode(code: string): Shelf;
  /** Whether the sources are still those that `ofSources` is about. */
  isCurrent(): boolean;
  /** Whether the runs of a scenario depend on nothing else. A student's own can read any file. */
  covers(scenario: string): boolean;
  /** Whether a grading has used the memory, and has needed no run so far. */
  hasSufficed?: boolean;
}

/** Identifies all the code that the nodes of a bundle run. One for a browser has no hash. */
export const codeOf = (bundle: LoadedBundle): string =>
  JSON.stringify(
    [bundle, bundle.shipped, bundle.givenNodes?.loaded].map((b) => b?.hash || b?.code),
  );

/** Computes a function of the sources, unless its value is remembered. Undefined is never kept. */
export async function recall<Value>(
  memory: Memory | undefined,
  key: readonly unknown[],
  compute: () => Promise<Value>,
  isLasting: (value: NonNullable<Value>) => boolean = () => true,
): Promise<Value> {
  const remembered = memory?.ofSources.get(JSON.stringify(key));
  if (remembered !== undefined) return remembered as Value;
  const value = await compute();
  if (value !== undefined && value !== null && isLasting(value) && memory?.isCurrent())
    memory.ofSources.set(JSON.stringify(key), value);
  return value;
}

/** The memory for what is computed from the runs of a scenario, if they may be remembered. */
export const memoryOfRuns = (memory: Memory | undefined, scenario: string) =>
  memory?.covers(scenario) ? memory : undefined;

export const recallShrunk = (
  memory: Memory,
  { scenario, seed, budget }: { scenario: string; seed: number; budget?: number | undefined },
  shrink: () => Promise<ShrinkResult | undefined>,
) =>
  recall(
    memoryOfRuns(memory, scenario),
    ['shrunk', scenario, seed, budget],
    shrink,
    ({ finding }) => !dependsOnMachine({ verdict: 'failed', finding }),
  );

/** That there are none may be due to a time limit, so that answer is not kept. */
export const recallLeads = (
  memory: Memory | undefined,
  { scenario, seed, plan }: RunToReplay,
  describe: () => Promise<string[]>,
) =>
  recall(
    memoryOfRuns(memory, scenario),
    ['leads', scenario, seed, plan],
    describe,
    (lines) => lines.length > 1,
  );

/**
 * Answers change a sheet only if one of them is outdated, so a new answer runs nothing.
 * @param lab the lab that `build` asks about, which a course or a language may have narrowed
 */
export async function recallSheet<Sheet extends QuestionSheet | undefined>(
  memory: Memory | undefined,
  lab: Lab,
  stored: StoredExplanation,
  build: (stored: StoredExplanation) => Promise<Sheet>,
): Promise<Sheet> {
  if (memory === undefined) return build(stored);
  const { writeUp, answers } = stored;
  const parts = lab.parts.map(({ scenarios, explain }) => [scenarios.map((s) => s.id), !explain]);
  const sheetFor = (request: StoredExplanation) =>
    recall(
      memory,
      ['questions', parts, writeUp, request.answers !== undefined],
      () => build(request),
      (sheet) => !sheet.dependsOnMachine,
    );
  const sheet = await sheetFor({ writeUp });
  const isOutdated = sheet && gradeAnswers(sheet, answers).some((q) => q.verdict === 'outdated');
  return isOutdated ? sheetFor(stored) : sheet;
}
