/**
 * Saves the shrunk run of each failing scenario in `.lab/failures/`: its seed, its plan and the
 * rule that it breaks. A saved failure replays the same run on edited code, can be attached to a
 * bug report (`lab replay FILE`), and is what watch mode runs first.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { findScenario, isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { withCurrentStepNames } from '../../grader/lab/renamed-steps.ts';
import { readText, writeAtomically } from '../../grader/os/files.ts';
import {
  type Report,
  type ScenarioResult,
  type Step,
  scenariosIn,
} from '../../grader/results/report.ts';
import { isShorter } from '../../grader/runners/simulation/shrink.ts';
import {
  nodeIdsForSeed,
  nodeIdsOf,
  PLAIN_IDS_SEED,
  RANDOM_IDS_STEP,
} from '../../grader/sim/names.ts';
import { UsageError } from '../terminal/errors.ts';
import { trySave, warnOfCorruption } from '../workspace/file-warnings.ts';
import { parseStoredJson, type StoredFormat } from '../workspace/stored-json.ts';
import { displayPath } from '../workspace/workspace.ts';

export interface SavedFailure {
  readonly version: 3;
  readonly lab: string;
  readonly scenario: string;
  readonly seed: number;
  readonly plan: readonly Step[];
  /** The rule that was broken when the file was saved. */
  readonly ruleId: string;
  readonly rule: string;
  /** The plan names nodes by position (n1 is the first), as in version 1. See `resolvePlan`. */
  readonly byPlace?: boolean;
  /** The plan has random ids even with the first seed, as in version 2. */
  readonly hasRandomIds?: boolean;
}

const textSchema = z.string('text');

const FORMAT: StoredFormat<SavedFailure> = {
  schema: z.looseObject({
    version: z.literal(3),
    lab: textSchema,
    scenario: textSchema,
    seed: z.int('a whole number'),
    plan: z.array(
      z.looseObject(
        { atMs: z.number('a time in ms'), do: textSchema },
        '{ "atMs": 5, "do": "crash", … }',
      ),
      'a list of steps: [{ "atMs": 5, "do": "crash", … }]',
    ),
    // Rejections once had a rule of their own.
    ruleId: textSchema
      .default('')
      .transform((id) => (id === 'unhandled-rejection' ? 'node-threw' : id)),
    rule: textSchema.default('the file does not say which'),
    byPlace: z.boolean('true or false').optional(),
    hasRandomIds: z.boolean('true or false').optional(),
  }),
  migrations: [
    (stored) => ({ ...stored, byPlace: true }),
    (stored) => (stored.byPlace ? stored : { ...stored, hasRandomIds: true }),
  ],
};

export function savedFailureFile(root: string, lab: string, scenario: string): string {
  return join(root, '.lab', 'failures', `${lab}-${scenario}.json`);
}

/**
 * Saves the shrunk runs of failed scenarios. Deletes a saved failure if its seed now passes, or
 * fails without shrinking to a shorter run.
 */
export function updateSavedFailures(root: string, report: Report, seeds: SeedChoice): void {
  for (const result of scenariosIn(report)) {
    const file = savedFailureFile(root, report.lab, result.id);
    // A failure from `lab hunt` may have a seed that this grading did not run.
    const isObsolete = (seed: number | undefined) =>
      seed === undefined ||
      ('list' in seeds ? seeds.list.includes(seed) : seed >= 1 && seed <= result.seedsRun);
    if (result.verdict === 'passed' && existsSync(file) && isObsolete(seedOf(file)))
      trySave('that this scenario passes', () => rmSync(file));
    if (result.shrunk && isShorter(result.shrunk)) saveFailure(root, report.lab, result);
    else if (result.verdict === 'failed' && seedOf(file) === result.firstBad?.seed)
      trySave('that the shrunk run is outdated', () => rmSync(file, { force: true }));
  }
}

/** Undefined if the file is missing or damaged. */
function seedOf(file: string): number | undefined {
  try {
    return readSavedFailure(file).seed;
  } catch {
    return undefined;
  }
}

/** Saves a shrunk run. Returns its file, or undefined if it was not saved. */
export function saveFailure(
  root: string,
  lab: string,
  { id, firstBad, shrunk }: ScenarioResult,
): string | undefined {
  if (firstBad === undefined || shrunk === undefined) return undefined;
  const { plan, finding } = shrunk;
  const { ruleId, rule } = finding;
  const { seed } = firstBad;
  const failure: SavedFailure = { version: 3, lab, scenario: id, seed, ruleId, rule, plan };
  const file = savedFailureFile(root, lab, id);
  const text = `${JSON.stringify(failure, null, 1)}\n`;
  return trySave(`the shrunk run of ${id}`, () => {
    writeAtomically(file, text);
    return file;
  });
}

/** The plan of a saved failure, with today's names of steps and the node ids of its seed. */
export function resolvePlan(
  { plan: storedPlan, byPlace, hasRandomIds, scenario: id, seed }: SavedFailure,
  lab: Lab,
): readonly Step[] {
  if (!isSimulated(lab)) return storedPlan;
  const plan = storedPlan.map((step) => withCurrentStepNames(step, lab.renamedSteps ?? {}));
  if (seed === PLAIN_IDS_SEED)
    return hasRandomIds && lab.randomize ? [RANDOM_IDS_STEP, ...plan] : plan;
  if (!byPlace) return plan;
  const nodes = findScenario(lab, id)?.nodes ?? 0;
  const ids: Record<string, string> = nodeIdsOf(
    nodes,
    nodeIdsForSeed(nodes, seed, lab.randomize?.names),
  );
  const renameNode = (_: string, value: unknown) =>
    typeof value === 'string' && Object.hasOwn(ids, value) ? ids[value] : value;
  return JSON.parse(JSON.stringify(plan), renameNode);
}

/** The saved failure of a scenario; undefined if it is missing or damaged. */
export function loadSavedFailure(
  root: string,
  lab: string,
  scenario: string,
): SavedFailure | undefined {
  const file = savedFailureFile(root, lab, scenario);
  if (!existsSync(file)) return undefined;
  const parsed = tryReadSavedFailure(file);
  if ('failure' in parsed) return parsed.failure;
  const advice = `nothing, or find it again: lab test ${lab} ${scenario}`;
  warnOfCorruption(file, [parsed.problem], { effect: 'this shrunk run is not used', advice });
  return undefined;
}

/** @throws {UsageError} when the file holds no saved failure */
export function readSavedFailure(file: string): SavedFailure {
  const parsed = tryReadSavedFailure(file);
  if ('failure' in parsed) return parsed.failure;
  const advice = 'give a file that lab test wrote to .lab/failures, or a lab and a scenario';
  throw new UsageError({
    problem: `${displayPath(file)} is not a saved failure: ${parsed.problem}`,
    advice,
  });
}

/** Any error invalidates the whole file, because a plan with a missing step is a different run. */
function tryReadSavedFailure(file: string): { failure: SavedFailure } | { problem: string } {
  try {
    const parsed = parseStoredJson(readText(file), FORMAT);
    if ('versionError' in parsed) return { problem: `it ${parsed.versionError}` };
    const { value, parseErrors } = parsed;
    if (value !== undefined && parseErrors.length === 0) return { failure: value };
    return { problem: parseErrors[0] ?? 'it is empty' };
  } catch (error) {
    return { problem: (error as Error).message };
  }
}
