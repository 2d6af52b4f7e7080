/**
 * Recognises a student in the rosters of a whole term. Late days and totals belong to a person, so
 * a login that seems to have changed is never taken for a new student. It does no I/O.
 */
import { wrapIndented } from '../results/text.ts';
import { classifyHeader } from './columns.ts';
import { groupBy } from './group-by.ts';
import { foldCase } from './keys.ts';
import { RosterError } from './roster-error.ts';
import type { ListedStudent } from './student.ts';
import { errorAt, type Source } from './term-files.ts';
import type { Login } from './term-lists.ts';

type Named = Pick<ListedStudent, 'name' | 'fullName' | 'columns'>;

/** The names, logins and addresses by which a table may call a student, in lower case. */
export function keysOf({ name, fullName, columns }: Named, withNameParts = true): string[] {
  const ids = Object.entries(columns).flatMap(([header, cell]) => {
    const column = classifyHeader(header);
    const isNamePart = column?.role === 'first' || column?.role === 'last';
    return column?.identifiesStudent && (withNameParts || !isNamePart) ? cell : [];
  });
  return [...new Set([name, fullName, ...ids].map(foldCase))].filter((key) =>
    /[\p{L}\d]/u.test(key),
  );
}

/**
 * Returns a function that finds whom a row means. A student's own name comes before other columns.
 * That function throws a `RosterError` if the row could mean several.
 */
export function finderOf<T extends Pick<Named, 'name'>>(
  items: readonly T[],
  keysOfItem: (item: T) => readonly string[],
): (row: Source, who: string) => T | undefined {
  const byKey = groupBy(items, keysOfItem);
  return (row, who) => {
    const matches = byKey.get(foldCase(who)) ?? [];
    const names = [...new Set(matches.map(({ name }) => name))];
    const match = matches.find(({ name }) => foldCase(name) === foldCase(who));
    if (match || names.length <= 1) return match ?? matches[0];
    const problem = `${JSON.stringify(who)} is any of ${names.slice(0, 3).join(', ')}`;
    throw errorAt(row, problem, 'give a login or an address from the roster');
  };
}

export const unknownStudentError = (row: Source, who: string): RosterError =>
  errorAt(
    row,
    `${JSON.stringify(who)} is not in the roster`,
    'give a login or an address from the roster, or take the line out',
  );

export interface Person {
  /** As the latest roster has it. */
  name: string;
  readonly keys: Set<string>;
  /** The student in each roster that has them, by the name of the assignment, in its order. */
  readonly rows: Map<string, ListedStudent>;
  /** Whether the instructor has said that no newcomer is this person. */
  isConfirmed: boolean;
}

interface NamedRoster {
  readonly name: string;
  readonly students: readonly ListedStudent[];
}

/** @throws {RosterError} if a new student has a name, number or address of one who is gone */
export function peopleIn(rosters: readonly NamedRoster[], logins: readonly Login[]): Person[] {
  const loginOf = currentLogins(logins);
  const confirmed = new Set(logins.flatMap(({ who, formerly }) => (formerly ? [] : loginOf(who))));
  const loginsOf = loginFinder(logins);
  const byLogin = new Map<string, Person>();
  const people: Person[] = [];
  for (const { name: assignment, students } of rosters) {
    const present = new Set(students.map(({ name }) => byLogin.get(loginOf(name))));
    const byKey = groupBy(people, ({ keys }) => [...keys]);
    for (const student of students) {
      const login = loginOf(student.name);
      // Another platform's roster may call the same student by another of their columns.
      const candidates = [
        ...loginsOf(student.name).flatMap((name) => byKey.get(name) ?? []),
        ...keysOf(student, false).flatMap(
          (key) => byKey.get(key)?.filter(({ name }) => foldCase(name) === key) ?? [],
        ),
      ];
      const isFree = (person: Person) =>
        student.isFormer || !(present.has(person) || person.rows.has(assignment));
      const [match, ...others] = new Set(candidates.filter(isFree));
      let person = byLogin.get(login) ?? (others.length === 0 ? match : undefined);
      if (person === undefined) {
        person = { name: '', keys: new Set(), rows: new Map(), isConfirmed: false };
        people.push(person);
      }
      const twin = person.rows.get(assignment);
      byLogin.set(login, person);
      if (twin && student.isFormer) continue;
      if (twin) {
        const problem = `${twin.name} and ${student.name} are one student, but ${assignment} has both`;
        throw new RosterError(
          problem,
          'take one out of that roster, or mend this file',
          'logins.csv',
        );
      }
      person.name = student.name;
      person.isConfirmed ||= confirmed.has(login);
      person.rows.set(assignment, student);
      for (const key of [login, ...keysOf(student)]) person.keys.add(key);
    }
  }
  for (const { formerly } of logins) byLogin.get(loginOf(formerly))?.keys.add(foldCase(formerly));
  const strongKeysOf = ({ rows }: Person) =>
    [...rows.values()].flatMap((row) =>
      keysOf(row, false).map((key) => key.replace(/^0+(?=\d+$)/, '')),
    );
  const alike = [...groupBy(people, (person) => [...new Set(strongKeysOf(person))]).values()];
  const pairs = alike.flatMap(([first, ...rest]) =>
    first
      ? rest.filter((other) => mayBeOne(first, other)).map((other) => [first, other] as const)
      : [],
  );
  if (pairs.length > 0) throw changedLoginError(pairs, 'has the same name, number or address');
  return people;
}

/** Follows the changes of a login to its latest form, in lower case. */
function currentLogins(logins: readonly Login[]): (login: string) => string {
  const next = new Map(
    logins.flatMap(({ who, formerly }) => (formerly ? [[foldCase(formerly), foldCase(who)]] : [])),
  );
  return (login) => {
    const chain = new Set([foldCase(login)]);
    for (const link of chain) chain.add(next.get(link) ?? link);
    const last = [...chain].at(-1) ?? '';
    // In a cycle, every link must lead to the same login.
    return next.has(last) ? ([...chain].filter((link) => next.has(link)).sort()[0] ?? last) : last;
  };
}

/** Returns a function that gives all logins which a student has had, in lower case. */
function loginFinder(logins: readonly Login[]): (name: string) => string[] {
  const loginOf = currentLogins(logins);
  const all = logins
    .flatMap(({ who, formerly }) => [who, formerly])
    .filter(Boolean)
    .map(foldCase);
  const byLogin = Map.groupBy(all, loginOf);
  return (name) => [foldCase(name), ...(byLogin.get(loginOf(name)) ?? [])];
}

/**
 * The name under which a quiz or an exam knows each student, by their name in the roster. It may
 * have been made with another platform's roster, or before a login changed.
 */
export function namesAmong(
  known: readonly string[],
  students: readonly Named[],
  logins: readonly Login[],
): (name: string) => string {
  const loginsOf = loginFinder(logins);
  const ownNames = new Set(students.map(({ name }) => name));
  const free = new Map(
    known.filter((name) => !ownNames.has(name)).map((name) => [foldCase(name), name]),
  );
  const claims = groupBy(
    students.filter(({ name }) => !known.includes(name)),
    (student) => [
      ...new Set(
        [...loginsOf(student.name), ...keysOf(student, false)].flatMap(
          (key) => free.get(key) ?? [],
        ),
      ),
    ],
  );
  const names = new Map(
    [...claims].flatMap(([name, [student, other]]) =>
      student && !other ? [[student.name, name]] : [],
    ),
  );
  return (name) => names.get(name) ?? name;
}

/** The assignments whose latest roster has this person. */
export const rostersWith = ({ rows }: Person): string[] =>
  [...rows].flatMap(([assignment, { isFormer }]) => (isFormer ? [] : assignment));

/** Two people who are never in one roster may be one, unless the instructor has said otherwise. */
export const mayBeOne = (earlier: Person, later: Person): boolean =>
  !earlier.isConfirmed && new Set(rostersWith(earlier)).isDisjointFrom(new Set(rostersWith(later)));

/**
 * Those of an assignment's earlier roster whom its new one lacks. They may have left, or the new
 * roster may be of a few who are graded again, and then the marks and late days of the rest must stay.
 */
export function formerStudents(
  earlier: readonly ListedStudent[],
  current: readonly Named[],
): ListedStudent[] {
  const names = new Set(current.map(({ name }) => foldCase(name)));
  const keys = new Set(current.flatMap((student) => keysOf(student, false)));
  return earlier
    .filter(
      (student) =>
        !keys.has(foldCase(student.name)) && !keysOf(student, false).some((key) => names.has(key)),
    )
    .map((student) => ({ ...student, isFormer: true }));
}

const PAIRS_SHOWN_MAX = 8;

/** @param clue why the earlier student of each pair matters, worded to follow their name */
export function changedLoginError(
  allPairs: readonly (readonly [earlier: Person, later: Person])[],
  clue: string,
): RosterError {
  const pairs = [...new Map(allPairs)];
  const lines = pairs.slice(0, PAIRS_SHOWN_MAX).map(([earlier, later]) => {
    const [assignment] = later.rows.keys();
    const text = `${later.name} is new in ${assignment}; ${earlier.name} is gone there, and ${clue}`;
    return wrapIndented(text, 80).join('\n');
  });
  const more =
    pairs.length > PAIRS_SHOWN_MAX ? [`  and ${pairs.length - PAIRS_SHOWN_MAX} more`] : [];
  const [earlier, later] = pairs[0] ?? [];
  return new RosterError(
    ['a login may have changed, and late days and totals depend on that', ...lines, ...more].join(
      '\n',
    ),
    [
      'mend the roster, or say it in logins.csv, beside course.yml:',
      '        student,formerly',
      `        ${later?.name},${earlier?.name}`,
      `      If they are two people, write the line "${earlier?.name}," instead.`,
    ].join('\n'),
  );
}
