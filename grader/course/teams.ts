/** Puts students into teams, and lets each member have all that their team has handed in. */
import { abbreviateList } from '../submission/abbreviate.ts';
import type { RosterEntry } from './entries.ts';
import { teamIdOf } from './keys.ts';
import { finderOf, keysOf, unknownStudentError } from './people.ts';
import type { SummaryLine } from './roster-summary.ts';
import { type HandIn, type Student, uploadNameOf } from './student.ts';
import { errorAt } from './term-files.ts';
import type { Membership } from './term-lists.ts';

/** The rows of `teams.csv` that are about one assignment. */
export interface TeamList {
  readonly memberships: readonly Membership[];
  /** Whether the roster of another assignment has this student, who may have left since. */
  readonly isKnown: (who: string) => boolean;
}

export const NO_TEAMS: TeamList = { memberships: [], isKnown: () => false };

/**
 * The list takes the place of the roster's own column. A row for this assignment comes before one
 * for the whole term.
 * @throws {RosterError}
 */
export function withListedTeams<
  Entry extends Pick<RosterEntry, 'name' | 'fullName' | 'columns' | 'keys'>,
>(entries: readonly Entry[], { memberships, isKnown }: TeamList): Entry[] {
  const find = finderOf(entries, keysOf);
  const rows = new Map<string, Membership>();
  for (const row of memberships.toSorted(
    (a, b) => Number(!!a.assignment) - Number(!!b.assignment),
  )) {
    const name = find(row, row.who)?.name;
    if (name === undefined && isKnown(row.who)) continue;
    if (name === undefined) throw unknownStudentError(row, row.who);
    const other = rows.get(name);
    if (other && other.assignment === row.assignment && teamIdOf(other.team) !== teamIdOf(row.team))
      throw errorAt(row, `${name} has another team in line ${other.line}`, 'keep one of the lines');
    rows.set(name, row);
  }
  return entries.map((entry) => ({
    ...entry,
    keys: { ...entry.keys, team: rows.get(entry.name)?.team },
  }));
}

/** Partners may each upload their work, but so many uploads come from a tutorial group. */
const TUTORIAL_UPLOADS_MIN = 4;

const hasUpload = ({ upload }: HandIn) => upload.type !== 'none';
const idOf = ({ upload }: HandIn) => uploadNameOf(upload) ?? upload;

/**
 * @param teamUploads the uploads under the name of each team, by `teamIdOf`
 * @param header the column of the roster that names the teams, if they come from there
 */
export function shareWithinTeams(
  allStudents: readonly Student[],
  teamUploads: (teamId: string) => readonly HandIn[],
  header?: string,
): { students: Student[]; summary: SummaryLine[] } {
  const namedTeams = [...Map.groupBy(allStudents, ({ team = '' }) => teamIdOf(team))].filter(
    ([id]) => id !== undefined,
  );
  const [, tutorial] =
    namedTeams.find(
      ([, members]) => new Set(members.filter(hasUpload).map(idOf)).size >= TUTORIAL_UPLOADS_MIN,
    ) ?? [];
  const isTutorial = tutorial && header !== undefined && !/team/i.test(header);
  const shared = new Map<Student, Student>();
  for (const [id = '', members] of isTutorial ? [] : namedTeams) {
    const pool = new Map(
      [...teamUploads(id), ...members.filter(hasUpload)].map((handIn) => [idOf(handIn), handIn]),
    );
    for (const member of members) {
      // A folder that the roster names settles which upload counts.
      const isSettled = member.upload.type === 'explicit-path' || pool.size === 0;
      const named = [...pool.values()].filter(({ upload }) => upload.type === 'explicit-path');
      const teamHandIns = (named.length > 0 ? named : [...pool.values()]).map((handIn) =>
        withTime(handIn, member, members),
      );
      shared.set(member, { ...member, team: members[0]?.team, ...(!isSettled && { teamHandIns }) });
    }
  }
  // Gradescope and GitHub Classroom have teams without a name.
  const byUpload = Map.groupBy(allStudents, ({ upload }) => uploadNameOf(upload));
  const students = allStudents.map((student) => {
    const name = uploadNameOf(student.upload);
    const isShared = name !== undefined && (byUpload.get(name)?.length ?? 0) > 1;
    return shared.get(student) ?? { ...student, team: isShared ? name : undefined };
  });
  const teams = [...Map.groupBy(students, ({ team }) => team)].flatMap(([team, members]) =>
    team === undefined ? [] : `${team} (${members.map(({ name }) => name).join(', ')})`,
  );
  const text = isTutorial
    ? `"${header}" is taken for tutorial groups, as so many of ${tutorial[0]?.team} have their own upload. If it names teams, call it Team.`
    : teams.length > 0 && `${teams.length}: ${abbreviateList(teams)}`;
  return { students, summary: text ? [['Teams', text]] : [] };
}

/** The time is in the row of whoever uploaded, or else in that of a member without an upload. */
function withTime(handIn: HandIn, member: Student, members: readonly Student[]): HandIn {
  const { upload, isMarkedLate, hasCommits } = handIn;
  const rows = [member, ...members].filter(({ submittedAt }) => submittedAt !== undefined);
  const row =
    rows.find((other) => idOf(other) === idOf(handIn)) ?? rows.find((other) => !hasUpload(other));
  if (row === undefined) return { upload, isMarkedLate, hasCommits };
  const timedBy = row === member ? undefined : row.name;
  return { upload, isMarkedLate, submittedAt: row.submittedAt, timedBy };
}
