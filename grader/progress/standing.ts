/**
 * What the stored results say about a student's present code. Each result is stored with the hash
 * of the sources that it ran on, those of the labs underneath included, and is current only while
 * the files have that hash. A scenario that has passed counts with today's points.
 */
import { roundPoints, sumPoints } from '../results/points.ts';
import type { PartOutline, ScenarioOutline } from './outline.ts';
import type { LabState } from './state.ts';

/**
 * Work is `done` if the present code passes every scenario, and every question with points has its
 * right answer. Further tries cost points, so that may be less than the full score. Work that was
 * done and has changed since needs a `retest`. All other work is `open`.
 */
export type Status = 'open' | 'retest' | 'done';

export interface Score {
  readonly points: number;
  /** What the present code is known to earn. */
  readonly earned: number;
  /** The most that was ever earned, by any code. */
  readonly best: number;
  /** Whether the present code has any result. */
  readonly isTested: boolean;
  /** False if something that once earned points has not been tested on the present code. */
  readonly isRetested: boolean;
  readonly status: Status;
}

export interface PartStanding extends PartOutline, Score {
  readonly scenarios: readonly ScenarioStanding[];
}

export interface ScenarioStanding extends ScenarioOutline {
  readonly earned: number;
  /** Undefined unless the scenario has run on the present code. */
  readonly verdict: 'passed' | 'failed' | undefined;
  readonly status: Status;
}

export interface LabResults {
  readonly saved: LabState | undefined;
  /** The hash of the present code. */
  readonly code: string | undefined;
  /** The stored totals say nothing if a course sets the points, or a track has only some steps. */
  readonly hasOwnPoints?: boolean;
}

const ifCurrent = <Result extends { readonly code?: string }>(
  result: Result | undefined,
  code: string | undefined,
) => (code !== undefined && result?.code === code ? result : undefined);

/** The answers, if their questions were about the present code. */
export const currentAnswers = ({ saved, code }: LabResults) => ifCurrent(saved?.explain, code);

export const areAllRight = (answers: LabState['explain']): boolean =>
  answers !== undefined && answers.asked > 0 && answers.right === answers.asked;

export function verdictOf({ saved, code }: LabResults, id: string): ScenarioStanding['verdict'] {
  const hasPassed = ifCurrent(saved?.tested, code)?.passed[id];
  if (hasPassed) return 'passed';
  return hasPassed === false && saved?.failing?.[id] ? 'failed' : undefined;
}

export function standingOf(part: PartOutline, results: LabResults): PartStanding {
  const { saved, code, hasOwnPoints } = results;
  const tested = ifCurrent(saved?.tested, code);
  const storedBest = hasOwnPoints ? 0 : (saved?.best.parts[part.id] ?? 0);
  const wasFull = storedBest > 0 && storedBest >= part.points;
  const oncePassed = part.scenarios.filter(({ id, points }) =>
    points > 0 ? saved?.best.scenarios[id] : saved?.best.scenarios[id] !== undefined,
  );
  const scenarios = part.scenarios.map((scenario) => {
    const verdict = verdictOf(results, scenario.id);
    const hasFailed = saved?.failing?.[scenario.id] || tested?.doesNotBuild;
    const wasDone = (wasFull || oncePassed.includes(scenario)) && !hasFailed;
    const earned = verdict === 'passed' ? scenario.points : 0;
    return { ...scenario, verdict, earned, status: statusOf(verdict === 'passed', wasDone) };
  });
  const questions = part.explain && questionsOf(part.id, part.explain.points, results, wasFull);
  const earned = roundPoints(
    sumPoints(scenarios.filter(({ verdict }) => verdict === 'passed')) + (questions?.earned ?? 0),
  );
  const best = Math.min(part.points, Math.max(storedBest, sumPoints(oncePassed), earned));
  const lost = sumPoints(oncePassed.filter(({ id }) => tested?.passed[id] === false));
  return {
    ...part,
    scenarios,
    earned,
    best,
    isTested: scenarios.some(({ verdict }) => verdict) || questions?.earned !== undefined,
    isRetested:
      tested?.doesNotBuild ||
      tested?.pointsForAnswers !== undefined ||
      roundPoints(earned + lost) >= best,
    status: leastStatus([...scenarios, ...(questions ? [questions] : [])]),
  };
}

function questionsOf(part: string, points: number, results: LabResults, wasFull: boolean) {
  const { saved, code } = results;
  const answers = currentAnswers(results);
  // Version 1.0.0 counted the points for answers only in a test.
  const earned = (answers?.points ?? ifCurrent(saved?.tested, code)?.pointsForAnswers)?.[part];
  const isCounted = answers?.points !== undefined || Boolean(earned);
  const isDone = earned === points || (areAllRight(answers) && isCounted);
  const wasDone = areAllRight(saved?.explain) || (wasFull && answers === undefined);
  return { earned, status: statusOf(isDone, wasDone) };
}

const statusOf = (isDone: boolean, wasDone: boolean): Status =>
  isDone ? 'done' : wasDone ? 'retest' : 'open';

export const leastStatus = (items: readonly { readonly status: Status }[]): Status =>
  (['open', 'retest'] as const).find((least) => items.some(({ status }) => status === least)) ??
  'done';

export function totalOf(scores: readonly Score[]): Score {
  const sumOf = (field: 'points' | 'earned' | 'best') =>
    sumPoints(scores.map((score) => ({ points: score[field] })));
  return {
    points: sumOf('points'),
    earned: sumOf('earned'),
    best: sumOf('best'),
    isTested: scores.some(({ isTested }) => isTested),
    isRetested: scores.every(({ isRetested }) => isRetested),
    status: leastStatus(scores),
  };
}
