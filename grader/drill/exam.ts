/**
 * An exam: chooses a student's bug, and marks its repair. A repair earns all points or none, since
 * the copy passes most scenarios with the bug still in it.
 */
import * as z from 'zod';
import { buildPartResult, buildReport } from '../grading/assemble.ts';
import { grade } from '../grading/grade.ts';
import type { GradeOptions } from '../grading/options.ts';
import { asSimulated, type Lab, pointsOf } from '../lab/lab.ts';
import { type Report, type ScenarioResult, scenariosIn } from '../results/report.ts';
import { plural } from '../results/text.ts';
import { abbreviateList } from '../submission/abbreviate.ts';
import { type Changes, changesBetween, ownProgramIn } from './changes.ts';
import type { Bug, BugSearch } from './plant.ts';

/** What the instructor keeps about one student's bug. */
export const examKeySchema = z.object({
  version: z.literal(1),
  /** Identifies the upload that the copy was made from, which would pass as a repair. */
  upload: z.string(),
  file: z.string(),
  line: z.int(),
  before: z.string(),
  after: z.string(),
  scenario: z.string(),
  seed: z.int(),
  ruleId: z.string(),
  rule: z.string(),
  spread: z.number(),
  /** The scenarios whose first seed shows the bug. */
  failing: z.array(z.string()).min(1),
  /** The scenarios that the original passed in `lab test`. No other counts. */
  passing: z.array(z.string()).min(1),
});

export type ExamKey = z.infer<typeof examKeySchema>;

/** The spread of all bugs of an exam is meant to lie in this band. */
export const SPREAD_BAND = { min: 0.05, max: 0.15 };
/** After this many slips, the bug that is nearest to the band will do. */
const SLIPS_TRIED = 40;
/** After this many, a program is taken to have no good bug. */
const SLIPS_TRIED_MAX = 200;

export const distanceToBand = (spread: number): number =>
  Math.max(SPREAD_BAND.min - spread, spread - SPREAD_BAND.max, 0);

/** The first bug in the band. With few scenarios, one of them is already more than the band. */
export async function chooseExamBug(
  search: Pick<BugSearch, 'next'>,
  scenarioCount: number,
): Promise<Bug | undefined> {
  const distanceOf = ({ symptom }: Bug) => distanceToBand(symptom.spread);
  const leastDistance = distanceToBand(Math.max(1 / scenarioCount, SPREAD_BAND.min));
  let best: Bug | undefined;
  for (let tried = 0; tried < (best ? SLIPS_TRIED : SLIPS_TRIED_MAX); tried++) {
    const bug = await search.next(1);
    if (bug === undefined) continue;
    if (distanceOf(bug) <= leastDistance) return bug;
    if (best === undefined || distanceOf(bug) < distanceOf(best)) best = bug;
  }
  return best;
}

export interface Repair {
  readonly lab: Lab;
  readonly key: ExamKey;
  /** The student's code before the exam, beside the labs that it builds on. */
  readonly original: string;
  /** The reference solutions that stand in for some of those labs. */
  readonly references: Readonly<Record<string, string>>;
}

/**
 * A repair must pass the runs that show the bug, which hidden seeds may miss. With the hidden seeds
 * of `request` it must pass every scenario that the original passes. The report has one scenario:
 * the first that fails, or else the one in the key.
 */
export async function markRepair(
  { lab, key, original, references }: Repair,
  request: GradeOptions,
): Promise<Report> {
  const gradeOnly = (only: readonly string[], options: Partial<GradeOptions>) =>
    grade({ ...request, only, shouldRunBlockedParts: true, ...options });
  const bugReport = await gradeOnly(key.failing, { seeds: { count: 1 } });
  if (bugReport.problems.length > 0) return bugReport;
  const changes = changesBetween(
    await ownProgramIn(asSimulated(lab), original),
    await ownProgramIn(asSimulated(lab), request.submission),
  );
  const reportOn = (result: ScenarioResult | undefined, ...notes: string[]): Report => {
    if (result === undefined) throw new Error(`${lab.slug} no longer has ${key.scenario}`);
    const points = pointsOf(lab);
    const marked = { ...result, points, earned: result.verdict === 'passed' ? points : 0 };
    const part = {
      id: result.id.slice(0, 1),
      title: 'The repair of the planted bug',
      scenarios: [],
    };
    return {
      ...buildReport(lab, bugReport.submission, [], [buildPartResult(part, [marked])]),
      marking: [...notes, describeChanges(changes)].join(' '),
      ...(changes.isAnotherProgram && marked.earned > 0 && { review: [describeChanges(changes)] }),
    };
  };
  const [symptom] = badResultsIn(bugReport);
  if (symptom !== undefined) return reportOn(symptom, 'A run that the bug broke does not pass.');

  const badResults = badResultsIn(await gradeOnly(key.passing, {}));
  const badIds = badResults.map(({ id }) => id);
  const before = { submission: original, uses: references, shrinkBudget: 0 };
  const earlierResults = badIds.length > 0 ? badResultsIn(await gradeOnly(badIds, before)) : [];
  const excusedIds = earlierResults
    .filter(({ verdict }) => verdict === 'failed')
    .map(({ id }) => id);
  const [regression] = badResults.filter(({ id }) => !excusedIds.includes(id));
  if (regression !== undefined) {
    const undecided = earlierResults.find(({ id }) => id === regression.id);
    const note = `The runs that the bug broke pass, but with hidden seeds ${regression.id} does not.`;
    return reportOn(undecided ?? regression, note);
  }
  return reportOn(
    scenariosIn(bugReport)[0],
    `The bug is repaired: ${plural(key.passing.length - excusedIds.length, 'scenario')} passed with hidden seeds.`,
    ...(excusedIds.length > 0
      ? [`${abbreviateList(excusedIds)} failed before the exam too, which costs nothing.`]
      : []),
  );
}

/** The failed scenarios, and then the undecided ones. */
const badResultsIn = (report: Report) =>
  (['failed', 'undecided'] as const).flatMap((verdict) =>
    scenariosIn(report).filter((result) => result.verdict === verdict),
  );

function describeChanges({ lineCount }: Changes): string {
  if (lineCount === 0) return 'It is the same as the code before the exam.';
  const amount = lineCount ? plural(lineCount, 'added or removed line') : 'too many lines to count';
  return `It differs from the code before the exam by ${amount}.`;
}
