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
  readonly unclaimed: readonly NamedHandIn[];
}

/** A possible match of a student and a hand-in. */
interface Claim {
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
  const claimsOf = claimFinder(handIns);
  const claims = students.map(claimsOf);
  const byTarget = groupBy(claims.flat(), ({ target }) => [target]);
  const byStudent = new Map<string, Match>();
  for (const own of claims) {
    const [claim] = own;
    if (claim === undefined) continue;
    const { student, target } = claim;
    const rival = byTarget.get(target)?.find((other) => isRival(claim, other));
    const why =
      own.length > 1
        ? `could be ${own.map((each) => each.target.name).join(' or ')}`
        : rival && `${target.name} could also be that of ${rival.student}`;
    byStudent.set(student, why ? { handIn: { type: 'unclear', why } } : target);
  }
  return { byStudent, unclaimed: handIns.filter((handIn) => !byTarget.has(handIn)) };
}

function isRival(claim: Claim, other: Claim): boolean {
  if (other.student === claim.student || other.rank > claim.rank) return false;
  return other.key === claim.key ? !isTeamId(claim.key) : !claim.target.isGroup;
}

/** Returns a function that finds a student's most reliable claims, one for each hand-in. */
function claimFinder(handIns: readonly NamedHandIn[]): (student: StudentKeys) => readonly Claim[] {
  const byName = groupBy(handIns, ({ name }) => [foldCase(name)]);
  const byId = groupBy(handIns, ({ ids }) => ids.map(foldCase));
  const byAlias = groupBy(handIns, ({ aliases }) => aliases.map(lettersOf).filter(Boolean));
  return ({ name, ids, aliases, platform }) => {
    const lookUp = (index: typeof byName, keys: readonly string[], rank: number): Claim[] =>
      keys.flatMap((key) =>
        (index.get(key) ?? []).map((target) => ({ student: name, target, key, rank })),
      );
    // Where both sides have the platform's id and these differ, an equal name is a namesake's.
    const isNamesake = ({ target }: Claim) =>
      platform !== undefined && target.platform === platform;
    const ranked = [
      lookUp(byName, [foldCase(name)], 0),
      lookUp(byId, ids.map(foldCase), 1),
      lookUp(byAlias, aliases.map(lettersOf), 2).filter((claim) => !isNamesake(claim)),
    ];
    const best = ranked.find((found) => found.length > 0) ?? [];
    return best.filter(({ target }, i) => best.findIndex((other) => other.target === target) === i);
  };
}
