/**
 * What the saved results say about a student's present code. Each result is stored with the hash of
 * the sources that it ran on, those of the labs underneath included, and is current only while the
 * files have that hash. Whatever shows or acts on a saved result asks here.
 */
import { type LabOverview, pointsOfPart } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { roundPoints, sumPoints } from '../../grader/results/points.ts';
import { splitList } from './select.ts';
import { hashSources } from './source-hashes.ts';
import { type LabState, pointsEarned, type State } from './state.ts';
import { workFolder } from './workspace.ts';

export interface Score {
  readonly points: number;
  /** What the present code is known to earn. */
  readonly earned: number;
  /** The most that was ever earned, by any code. */
  readonly best: number;
  /** False if something that once earned points has not been tested on the present code. */
  readonly isRetested: boolean;
}

export interface Standing extends Score {
  readonly parts: Readonly<Record<string, Score>>;
  /** The labs underneath for which the reference solution stands in. */
  readonly references: readonly string[];
  /** The score of `lab explain`, if its questions were about the present code. */
  readonly explain: LabState['explain'];
  /** Whether the present code is known to fail a scenario. */
  fails(scenario: string): boolean;
}

type WorkOf = Pick<LabOverview, 'slug' | 'uses'>;

const referencesOf = (lab: WorkOf, { labs }: State) =>
  splitList(labs[lab.slug]?.reference).filter((slug) => lab.uses?.includes(slug));

/** The hash of the sources that a test of the lab would read now. */
export function presentCode(root: string, lab: WorkOf, state: State): string {
  const uses = referencesOf(lab, state).map((slug) => [slug, solutionFolder(slug)]);
  const submission = workFolder(root, lab.slug);
  return hashSources(lab, { submission, uses: Object.fromEntries(uses) });
}

export function standingOf(root: string, lab: LabOverview, state: State): Standing {
  const saved = state.labs[lab.slug];
  const code = saved && presentCode(root, lab, state);
  const tested = saved?.tested?.code === code ? saved?.tested : undefined;
  const scoreOf = (part: LabOverview['parts'][number]): Score => {
    const oncePassed = part.scenarios.filter(({ id }) => saved?.best.scenarios[id]);
    // A course may change its points, so there each scenario that has passed counts with today's.
    const best = lab.allParts ? sumPoints(oncePassed) : (saved?.best.parts[part.id] ?? 0);
    const passed = part.scenarios.filter(({ id }) => tested?.passed[id]);
    const forAnswers = part.explain ? (tested?.pointsForAnswers?.[part.id] ?? 0) : 0;
    const earned = Math.min(best, roundPoints(sumPoints(passed) + forAnswers));
    const knownFailures = oncePassed.filter(({ id }) => tested?.passed[id] === false);
    const isRetested =
      tested?.pointsForAnswers !== undefined ||
      roundPoints(earned + sumPoints(knownFailures)) >= best;
    return { points: pointsOfPart(part), earned, best, isRetested };
  };
  const parts = Object.fromEntries(lab.parts.map((part) => [part.id, scoreOf(part)]));
  const scores = Object.values(parts);
  const total = (field: 'points' | 'earned' | 'best') =>
    sumPoints(scores.map((score) => ({ points: score[field] })));
  return {
    parts,
    points: total('points'),
    earned: total('earned'),
    best: lab.allParts ? total('best') : pointsEarned(saved),
    isRetested: scores.every(({ isRetested }) => isRetested),
    references: referencesOf(lab, state),
    explain: saved?.explain?.code === code ? saved?.explain : undefined,
    fails: (id) => tested?.passed[id] === false && saved?.failing?.[id] !== undefined,
  };
}

export const isFull = ({ earned, points }: Score): boolean => earned === points;

/** `70/100`, `40/100, best 70` or `best 70/100, not retested`. `unit` follows the fraction. */
export function formatScore({ earned, points, best, isRetested }: Score, unit = ''): string {
  if (!isRetested) return `best ${best}/${points}${unit}, not retested`;
  return `${earned}/${points}${unit}${best > earned ? `, best ${best}` : ''}`;
}
