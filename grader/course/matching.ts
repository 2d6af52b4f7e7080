/**
 * Matches students to hand-ins: by name, else by id, else by alias. A hand-in that could belong to
 * two students is assigned to neither, unless they are a team.
 */
import { groupBy } from './group-by.ts';
import type { NamedHandIn } from './hand-ins.ts';
import { foldCase, isTeamId, lettersOf, type StudentKeys } from './keys.ts';

export type Match = Pick<NamedHandIn, 'handIn' | 'platformTime' | 'isMarkedLate' | 'passedOver'>;

export interface Matches {
  /** By student name. A student without any hand-in is missing. */
  readonly byStudent: ReadonlyMap<string, Match>;
  /** The hand-ins that match no student. */
  readonly unmatched: readonly NamedHandIn[];
}

/** A possible match of a student and a hand-in. */
interface Candidate {
  readonly student: string;
  readonly target: NamedHandIn;
  /** The name, id or alias that both have. */
  readonly key: string;
  /** A lower rank means a more reliable match. */
  readonly rank: number;
}

export function matchStudents(
  students: readonly StudentKeys[],
  handIns: readonly NamedHandIn[],
): Matches {
  const candidatesOf = candidateFinder(handIns);
  const candidates = students.map(candidatesOf);
  const byTarget = groupBy(candidates.flat(), ({ target }) => [target]);
  const byStudent = new Map<string, Match>();
  for (const own of candidates) {
    const [candidate] = own;
    if (candidate === undefined) continue;
    const { student, target } = candidate;
    const conflict = byTarget.get(target)?.find((other) => conflictsWith(candidate, other));
    const why =
      own.length > 1
        ? `could be ${own.map((each) => each.target.name).join(' or ')}`
        : conflict && `${target.name} could also be that of ${conflict.student}`;
    byStudent.set(student, why ? { handIn: { type: 'unclear', why } } : target);
  }
  return { byStudent, unmatched: handIns.filter((handIn) => !byTarget.has(handIn)) };
}

function conflictsWith(candidate: Candidate, other: Candidate): boolean {
  if (other.student === candidate.student || other.rank > candidate.rank) return false;
  return other.key === candidate.key ? !isTeamId(candidate.key) : !candidate.target.isGroup;
}

/** Returns a function that finds a student's most reliable matches, one for each hand-in. */
function candidateFinder(
  handIns: readonly NamedHandIn[],
): (student: StudentKeys) => readonly Candidate[] {
  const byName = groupBy(handIns, ({ name }) => [foldCase(name)]);
  const byId = groupBy(handIns, ({ ids }) => ids.map(foldCase));
  const byAlias = groupBy(handIns, ({ aliases }) => aliases.map(lettersOf).filter(Boolean));
  return ({ name, ids, aliases, platform }) => {
    const lookUp = (index: typeof byName, keys: readonly string[], rank: number): Candidate[] =>
      keys.flatMap((key) =>
        (index.get(key) ?? []).map((target) => ({ student: name, target, key, rank })),
      );
    // If both sides have a platform id and the ids differ, these are two people with the same name.
    const isNamesake = ({ target }: Candidate) =>
      platform !== undefined && target.platform === platform;
    const ranked = [
      lookUp(byName, [foldCase(name)], 0),
      lookUp(byId, ids.map(foldCase), 1),
      lookUp(byAlias, aliases.map(lettersOf), 2).filter((candidate) => !isNamesake(candidate)),
    ];
    const best = ranked.find((found) => found.length > 0) ?? [];
    return best.filter(({ target }, i) => best.findIndex((other) => other.target === target) === i);
  };
}
