/**
 * Applies the instructor's lists to the rosters of a term: which deadline, late days and adjustments
 * each student has in each assignment. It does no I/O.
 */
import { groupBy } from './group-by.ts';
import { teamIdOf } from './keys.ts';
import { longestOf, type Terms, termsOf } from './late.ts';
import { finderOf, type Person, peopleIn, unknownStudentError } from './people.ts';
import type { ListedStudent } from './student.ts';
import { errorAt } from './term-files.ts';
import type { GradedWork, Term } from './term-inputs.ts';
import { type Adjustment, isAbout, type ListRow } from './term-lists.ts';

/** A student in one assignment. */
export interface Seat {
  readonly assignment: string;
  readonly student: ListedStudent;
  /** Missing if there is no deadline. */
  readonly terms: Terms | undefined;
  readonly adjustments: readonly Adjustment[];
  readonly isExcused: boolean;
}

export interface Enrolment {
  readonly person: Person;
  /** The student's free late days for the term. */
  readonly lateDays: number;
  readonly seats: readonly Seat[];
}

/** @throws {RosterError} if a list names nobody, or if it is unclear who a student is */
export function enrol({ lateDays: courseDays, assignments, lists, isPartial }: Term): Enrolment[] {
  const people = peopleIn(assignments, lists.logins);
  const seatsMeantBy = seatFinder(people, assignments, isPartial);
  const grants = groupBy(lists.grants, seatsMeantBy);
  const adjustments = groupBy(lists.adjustments, seatsMeantBy);
  const rulesOf = new Map(assignments.map(({ name, rules }) => [name, rules]));
  return people.map((person) => {
    const rows = [...person.rows].map(([assignment, student]) => {
      return { assignment, student, own: adjustments.get(student) ?? [] };
    });
    const extraDays = [...new Set(rows.flatMap(({ own }) => own))].map((row) => row.lateDays ?? 0);
    const lateDays = Math.floor(extraDays.reduce((a, b) => a + b, courseDays));
    const seats = rows.map(({ assignment, student, own }): Seat => {
      const [first, second] = own.filter(({ mark }) => mark !== undefined);
      if (first && second) {
        const problem = `line ${first.line} sets the mark of ${student.name} in ${assignment} too`;
        throw errorAt(second, problem, 'keep the one that counts');
      }
      const rules = rulesOf.get(assignment);
      const extension = longestOf([student, ...(grants.get(student) ?? [])]);
      const terms = rules && termsOf(rules, extension, lateDays);
      return { assignment, student, terms, adjustments: own, isExcused: first?.mark === 'excused' };
    });
    return { person, lateDays, seats };
  });
}

/** Returns a function from a row to the students that it means, in each assignment that it is about. */
function seatFinder(
  people: readonly Person[],
  assignments: readonly GradedWork[],
  isPartial = false,
) {
  const findPerson = finderOf(people, ({ keys }) => [...keys]);
  return (row: ListRow): ListedStudent[] => {
    const works = assignments.filter(({ name }) => isAbout(row, name));
    const member = /^team of (.+)$/i.exec(row.who)?.[1];
    const person = findPerson(row, member ?? row.who);
    const meant = works.flatMap(({ name, students }) => {
      const student = person?.rows.get(name);
      if (person && (member === undefined || student?.team === undefined)) return student ?? [];
      const id = teamIdOf(student?.team ?? row.who);
      return students.filter(({ team = '' }) => id !== undefined && teamIdOf(team) === id);
    });
    // A student who has left since is no mistake, and the roster of a later assignment is unknown.
    if (person === undefined && meant.length === 0 && works.length > 0 && !isPartial)
      throw unknownStudentError(row, row.who);
    return meant;
  };
}
