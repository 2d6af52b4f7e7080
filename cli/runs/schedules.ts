/**
 * The shrunk schedule of each failing scenario, as a small file in `.lab/failures/`: seed and plan,
 * with the rule that they break. It replays the same run on edited code, can be attached to a bug
 * report (`lab replay FILE`), and is what watch mode runs first.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { findScenario, isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { readText, writeWhole } from '../../grader/os/files.ts';
import type { Report, ScenarioResult, Step } from '../../grader/results/report.ts';
import { isShorter } from '../../grader/runners/simulation/shrink.ts';
import { castOf, namesFor } from '../../grader/sim/names.ts';
import { UsageError } from '../terminal/errors.ts';
import { keepIfPossible, tellDamage } from '../workspace/damage.ts';
import { open, type StoredFormat } from '../workspace/kept.ts';
import { shown } from '../workspace/workspace.ts';

export interface Schedule {
  readonly version: 2;
  readonly lab: string;
  readonly scenario: string;
  readonly seed: number;
  readonly plan: readonly Step[];
  /** What broke when it was found. */
  readonly ruleId: string;
  readonly rule: string;
  /** The plan names nodes by their places in the scenario, as version 1 did: see `planFor`. */
  readonly byPlace?: boolean;
}

const name = z.string('text');

const FORMAT: StoredFormat<Schedule> = {
  schema: z.looseObject({
    version: z.literal(2),
    lab: name,
    scenario: name,
    seed: z.int('a whole number'),
    plan: z.array(
      z.looseObject(
        { atMs: z.number('a time in ms'), do: name },
        '{ "atMs": 5, "do": "crash", … }',
      ),
      'a list of steps: [{ "atMs": 5, "do": "crash", … }]',
    ),
    ruleId: name.default(''),
    rule: name.default('the file does not say which'),
    byPlace: z.boolean('true or false').optional(),
  }),
  // In version 1, the first node was n1 in every run; since then, the seed may decide what it is called.
  migrations: [(stored) => ({ ...stored, byPlace: true })],
};

export function scheduleFile(root: string, lab: string, scenario: string): string {
  return join(root, '.lab', 'failures', `${lab}-${scenario}.json`);
}

/** Keeps the schedules of scenarios that failed, and forgets those whose seeds now pass. */
export function keepSchedules(root: string, report: Report, seeds: SeedChoice): void {
  for (const result of report.parts.flatMap((p) => p.scenarios)) {
    const file = scheduleFile(root, report.lab, result.id);
    // `lab hunt` finds what no usual seed shows.
    const hasRun = (seed: number) =>
      'list' in seeds ? seeds.list.includes(seed) : seed <= result.seedsRun;
    if (result.verdict === 'passed' && existsSync(file) && hasRun(seedOf(file)))
      keepIfPossible('that this scenario passes', () => rmSync(file));
    if (result.shrunk && isShorter(result.shrunk)) keepSchedule(root, report.lab, result);
  }
}

/** A damaged file is of no use: 0, as if its seed had run. */
function seedOf(file: string): number {
  try {
    return readSchedule(file).seed;
  } catch {
    return 0;
  }
}

/** Keeps the schedule of a run that failed. Returns its file; undefined when it cannot be kept. */
export function keepSchedule(
  root: string,
  lab: string,
  { id, firstBad, shrunk }: ScenarioResult,
): string | undefined {
  if (firstBad === undefined || shrunk === undefined) return undefined;
  const { plan, finding } = shrunk;
  const { ruleId, rule } = finding;
  const { seed } = firstBad;
  const schedule: Schedule = { version: 2, lab, scenario: id, seed, ruleId, rule, plan };
  const file = scheduleFile(root, lab, id);
  const text = `${JSON.stringify(schedule, null, 1)}\n`;
  return keepIfPossible(`the shrunk run of ${id}`, () => {
    writeWhole(file, text);
    return file;
  });
}

/** The plan with the nodes as a run of this lab calls them. */
export function planFor(
  { plan, byPlace, scenario: id, seed }: Schedule,
  lab: Lab,
): readonly Step[] {
  if (!byPlace || !isSimulated(lab)) return plan;
  const crew = findScenario(lab, id)?.nodes ?? 0;
  const cast: Record<string, string> = castOf(crew, namesFor(crew, seed, lab.randomize?.names));
  const renamed = (_: string, value: unknown) =>
    typeof value === 'string' && Object.hasOwn(cast, value) ? cast[value] : value;
  return JSON.parse(JSON.stringify(plan), renamed);
}

/** The kept schedule of a scenario; undefined when there is none that can be used. */
export function keptSchedule(root: string, lab: string, scenario: string): Schedule | undefined {
  const file = scheduleFile(root, lab, scenario);
  if (!existsSync(file)) return undefined;
  const read = scheduleIn(file);
  if ('schedule' in read) return read.schedule;
  const todo = `nothing, or find it again: lab test ${lab} ${scenario}`;
  tellDamage(file, [read.wrong], { so: 'this shrunk run is not used', todo });
  return undefined;
}

/** @throws {UsageError} when the file holds no schedule */
export function readSchedule(file: string): Schedule {
  const read = scheduleIn(file);
  if ('schedule' in read) return read.schedule;
  const todo = 'give a file that lab test wrote to .lab/failures, or a lab and a scenario';
  throw new UsageError({ what: `${shown(file)} is no schedule: ${read.wrong}`, todo });
}

/** Whole or not at all: with a step missing it would be another run. */
function scheduleIn(file: string): { schedule: Schedule } | { wrong: string } {
  try {
    const opened = open(readText(file), FORMAT);
    if ('tooNew' in opened) return { wrong: `it ${opened.tooNew}` };
    const { value, damage } = opened;
    if (value !== undefined && damage.length === 0) return { schedule: value };
    return { wrong: damage[0] ?? 'it is empty' };
  } catch (error) {
    return { wrong: (error as Error).message };
  }
}
