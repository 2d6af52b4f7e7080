/** Assembles the results of scenarios and answers into parts, and parts into a report. */

import { type Lab, type Part, pointsOfPart } from '../lab/lab.ts';
import type { AnyScenario } from '../lab/scenario.ts';
import { pointsForAnswers, questionsOfPart } from '../questions/answers.ts';
import { roundPoints } from '../results/points.ts';
import {
  type BuildProblem,
  type Explanation,
  type PartResult,
  type Report,
  type ScenarioResult,
  scenariosIn,
  type Verdict,
  worstVerdict,
} from '../results/report.ts';
import { sanitizeDeep, sanitizeProblem } from '../results/sanitize.ts';
import { stepsOf } from '../results/steps.ts';

const sum = (numbers: readonly number[]) => roundPoints(numbers.reduce((a, b) => a + b, 0));

export function buildPartResult(part: Part, scenarios: readonly ScenarioResult[]): PartResult {
  const steps = stepsOf({ steps: part.steps, scenarios }).map(({ minutes, ...step }) => step);
  return {
    id: part.id,
    title: part.title,
    verdict: worstVerdict(scenarios.map((s) => s.verdict)),
    points: sum(scenarios.map((s) => s.points)),
    earned: sum(scenarios.map((s) => s.earned)),
    scenarios,
    ...(steps.length > 0 ? { steps } : {}),
  };
}

/** The result of a part that is blocked because a prerequisite part earned no points. */
export function blockedPart(
  { id, title, explain }: Part,
  {
    scenarios,
    gradesQuestions,
    blockerId,
  }: { scenarios: readonly AnyScenario[]; gradesQuestions: boolean; blockerId: string },
): PartResult {
  const points =
    sum(scenarios.map((s) => s.points)) + (gradesQuestions ? (explain?.points ?? 0) : 0);
  return { id, title, verdict: 'blocked', blockedBy: blockerId, points, earned: 0, scenarios: [] };
}

/** The report for a submission that cannot be run. */
export function problemReport(lab: Lab, problems: readonly BuildProblem[]): Report {
  return buildReport(lab, '', problems, []);
}

export function buildReport(
  lab: Lab,
  submissionHash: string,
  problems: readonly BuildProblem[],
  parts: readonly PartResult[],
  explain?: Explanation,
): Report {
  // A blocked part counts with the verdict of the part that blocks it.
  const verdictByPart = new Map<string, Verdict>();
  for (const { id, verdict, blockedBy = '' } of parts) {
    verdictByPart.set(
      id,
      verdict === 'blocked' ? (verdictByPart.get(blockedBy) ?? 'failed') : verdict,
    );
  }
  const verdicts = [...verdictByPart.values()];
  const points =
    parts.length > 0 ? sum(parts.map((p) => p.points)) : sum(lab.parts.map(pointsOfPart));
  const report: Report = {
    version: 1,
    lab: lab.slug,
    labTitle: lab.title,
    submission: submissionHash,
    problems: problems.map(sanitizeProblem),
    parts,
    ...(explain ? { explain: sanitizeDeep(explain) } : {}),
    points,
    earned: sum(parts.map((p) => p.earned)),
    verdict: problems.length > 0 ? 'failed' : worstVerdict(verdicts),
  };
  return hasUndecided(report) ? { ...report, isIncomplete: true } : report;
}

/** Adds the points for the answers about this part's runs. */
export function addQuestionPoints(
  result: PartResult,
  { id, explain }: Part,
  explanation: Explanation | undefined,
): PartResult {
  const points = explain?.points ?? 0;
  const earned = pointsForAnswers({ id, explain }, explanation);
  const verdict = questionsVerdict(id, { points, earned }, explanation);
  return {
    ...result,
    points: result.points + points,
    earned: result.earned + earned,
    explain: { points, earned },
    verdict: worstVerdict([result.verdict as Verdict, verdict]),
  };
}

/**
 * A part's questions pass once all have their right answers, even if further tries have cost points.
 * They are undecided if undecided runs are the only reason they were not asked.
 */
export function questionsVerdict(
  partId: string,
  { points, earned }: NonNullable<PartResult['explain']>,
  explanation: Explanation | undefined,
): Verdict {
  const questions = questionsOfPart(partId, explanation);
  const areAllRight = questions.length > 0 && questions.every(({ verdict }) => verdict === 'right');
  if (earned === points || areAllRight) return 'passed';
  const runs = explanation?.runs.filter(({ part }) => part === partId) ?? [];
  return worstVerdict(runs.map(({ verdict }) => verdict)) === 'undecided' ? 'undecided' : 'failed';
}

export const partsWithUndecidedQuestions = (report: Report) =>
  report.parts.filter(
    ({ id, explain }) => explain && questionsVerdict(id, explain, report.explain) === 'undecided',
  );

/** The verdict of a report is not enough, because a failed scenario outweighs an undecided one. */
export const hasUndecided = (report: Report) =>
  report.verdict === 'undecided' ||
  partsWithUndecidedQuestions(report).length > 0 ||
  scenariosIn(report).some(({ verdict }) => verdict === 'undecided');

/** The points that count. There are none, which is not 0, while anything is undecided. */
export const scoreOf = (...reports: readonly Report[]): number | undefined =>
  reports.some(hasUndecided) ? undefined : sum(reports.map(({ earned }) => earned));
