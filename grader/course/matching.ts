/**
 * Matches students to uploads: by name, else by id, else by alias. An upload that could belong to
 * two students is assigned to neither, unless they are a team.
 */
import { groupBy } from './group-by.ts';
import { foldCase, isTeamId, normalizeName, type StudentKeys, teamIdOf } from './keys.ts';
import type { ParsedUpload } from './uploads.ts';

export type UploadMatch = Pick<
  ParsedUpload,
  'upload' | 'platform' | 'platformTime' | 'isMarkedLate' | 'ignoredArchives'
>;

export interface Matches {
  /** By the keys of a roster row, as a student may have several. Unmatched rows are missing. */
  readonly byStudent: ReadonlyMap<StudentKeys, UploadMatch>;
  /** The uploads under the name of each team, by `teamIdOf`. */
  readonly byTeam: ReadonlyMap<string, readonly UploadMatch[]>;
  /** The uploads that match no student. */
  readonly unmatched: readonly ParsedUpload[];
}

/** A possible match of a student and an upload. */
interface Candidate {
  readonly student: string;
  readonly target: ParsedUpload;
  /** The name, id or alias that both have. */
  readonly key: string;
  /** A lower rank means a more reliable match. */
  readonly rank: number;
}

export function matchStudents(
  students: readonly StudentKeys[],
  uploads: readonly ParsedUpload[],
): Matches {
  const candidatesOf = candidateFinder(uploads);
  const candidates = new Map(students.map((student) => [student, candidatesOf(student)]));
  const byTarget = groupBy([...candidates.values()].flat(), ({ target }) => [target]);
  const teamsOf = ({ ids }: ParsedUpload) => ids.filter((id) => id.startsWith('group:'));
  const teamOfStudent = new Map(students.map(({ name, team }) => [name, teamIdOf(team)]));
  // An upload under the name of a team may also have the name or the id of somebody else.
  const ownerDoubt = (upload: ParsedUpload) => {
    const [team] = teamsOf(upload);
    const other = byTarget.get(upload)?.find(({ student }) => teamOfStudent.get(student) !== team);
    return team && other && `${upload.name} could be that of a team, or of ${other.student}`;
  };
  const matchOf = (upload: ParsedUpload, reason: string | undefined): UploadMatch =>
    reason ? { upload: { type: 'unclear', reason } } : upload;
  const byTeam = new Map<string, UploadMatch[]>(
    [...groupBy(uploads, teamsOf)].map(([team, ofTeam]) => [
      team,
      ofTeam.map((upload) => matchOf(upload, ownerDoubt(upload))),
    ]),
  );
  const byStudent = new Map<StudentKeys, UploadMatch>();
  for (const [student, studentCandidates] of candidates) {
    const [candidate] = studentCandidates;
    if (candidate === undefined) {
      const [ofTeam] = byTeam.get(teamIdOf(student.team) ?? '') ?? [];
      if (ofTeam) byStudent.set(student, ofTeam);
      continue;
    }
    const { target } = candidate;
    const conflict = byTarget.get(target)?.find((other) => conflictsWith(candidate, other));
    const reason =
      studentCandidates.length > 1
        ? `could be ${studentCandidates.map((match) => match.target.name).join(' or ')}`
        : conflict && `${target.name} could also be that of ${conflict.student}`;
    byStudent.set(student, matchOf(target, reason ?? ownerDoubt(target)));
  }
  const unmatched = uploads.filter(
    (upload) => !byTarget.has(upload) && teamsOf(upload).length === 0,
  );
  return { byStudent, byTeam, unmatched };
}

/** All that can identify an upload of these students. */
export const idsIn = (students: readonly StudentKeys[]) =>
  new Set(students.flatMap(({ ids, team }) => [ids, teamIdOf(team) ?? []].flat()));

function conflictsWith(candidate: Candidate, other: Candidate): boolean {
  if (other.student === candidate.student || other.rank > candidate.rank) return false;
  return other.key === candidate.key ? !isTeamId(candidate.key) : !candidate.target.isGroup;
}

/** Returns a function that finds a student's most reliable matches, one for each upload. */
function candidateFinder(
  uploads: readonly ParsedUpload[],
): (student: StudentKeys) => readonly Candidate[] {
  const byName = groupBy(uploads, ({ name }) => [foldCase(name)]);
  const byId = groupBy(uploads, ({ ids }) => ids.map(foldCase));
  const byAlias = groupBy(uploads, ({ aliases }) => aliases.map(normalizeName).filter(Boolean));
  return ({ name, ids, aliases, platform }) => {
    const lookUp = (index: typeof byName, keys: readonly string[], rank: number): Candidate[] =>
      keys.flatMap((key) =>
        (index.get(key) ?? []).map((target) => ({ student: name, target, key, rank })),
      );
    // If both sides have a platform id and the ids differ, these are two people with the same name.
    const isNameCollision = ({ target }: Candidate) =>
      platform !== undefined && target.platform === platform;
    const candidatesByRank = [
      lookUp(byName, [foldCase(name)], 0),
      lookUp(byId, ids.map(foldCase), 1),
      lookUp(byAlias, aliases.map(normalizeName), 2).filter(
        (candidate) => !isNameCollision(candidate),
      ),
    ];
    const bestMatches = candidatesByRank.find((matches) => matches.length > 0) ?? [];
    return bestMatches.filter(
      ({ target }, i) => bestMatches.findIndex((other) => other.target === target) === i,
    );
  };
}
