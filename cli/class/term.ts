/**
 * The term in which a class is graded: the lists beside `course.yml`, and the other assignments in
 * `grades/`. Without a course, it consists of the one grading.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { enrol } from '../../grader/course/enrolment.ts';
import { foldCase } from '../../grader/course/keys.ts';
import type { LateRules, Terms } from '../../grader/course/late.ts';
import { formerStudents, keysOf } from '../../grader/course/people.ts';
import type { ResultLine } from '../../grader/course/results.ts';
import type { Roster, RosterOptions } from '../../grader/course/roster.ts';
import { STORED_ROSTER_FILE, type StoredRoster } from '../../grader/course/stored-roster.ts';
import type { ListedStudent } from '../../grader/course/student.ts';
import { markTerm, type TermMarks } from '../../grader/course/term.ts';
import type { GradedWork, Term } from '../../grader/course/term-inputs.ts';
import {
  isAbout,
  NO_LISTS,
  readTermLists,
  type TermLists,
} from '../../grader/course/term-lists.ts';
import { rulesOf, type Work, worksOf } from '../../grader/course/works.ts';
import { type CourseFile, DEFAULT_LATE_POLICY } from '../../grader/lab/course-schema.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { UsageError } from '../terminal/errors.ts';
import { withUsageErrors } from '../terminal/table-errors.ts';
import { displayPath } from '../workspace/workspace.ts';
import { parseDateOrder } from './roster.ts';
import { readStoredWork, requireInputs, type StoredWork } from './stored-term.ts';

/** Where an assignment stands in its course. */
export interface PlaceInTerm {
  readonly course: CourseFile;
  readonly work: Work;
  /** The folder that has a folder for each assignment. */
  readonly root: string;
  /** The options that were given on the command line. `due` is as it was typed. */
  readonly typed: StoredRoster['options'];
}

interface TermOptions extends Omit<StoredRoster['options'], 'due'> {
  readonly place?: PlaceInTerm | undefined;
  readonly dateOrder?: string | undefined;
  readonly shard?: string | undefined;
}

/** An assignment whose marks cannot be trusted until it is graded again. */
export interface Gap {
  readonly work: Work;
  readonly reason: string;
}

export class OpenTerm {
  readonly lists: TermLists;
  /** The other assignments that have been graded. */
  readonly others: readonly StoredWork[];
  readonly #options: TermOptions;

  /** What the last grading of this assignment has left. */
  readonly #previous: StoredWork | undefined;

  private constructor(options: TermOptions, lists: TermLists, stored: readonly StoredWork[]) {
    this.#options = options;
    this.lists = lists;
    this.others = stored.filter(({ name }) => name !== this.name);
    this.#previous = stored.find(({ name }) => name === this.name);
  }

  /** @throws {UsageError} if a list or a stored grading cannot be read */
  static open(options: TermOptions): Promise<OpenTerm> {
    return withUsageErrors(async () => {
      if (options.place === undefined) return new OpenTerm(options, NO_LISTS, []);
      const { course, work, root } = options.place;
      const lists = readTermLists(course, parseDateOrder(options.dateOrder));
      const all: StoredWork[] = [];
      for (const each of worksOf(course)) {
        const isOwn = each.name === work.name;
        // Grading again is the cure for a damaged table of marks, so this one's is not read.
        if (isOwn && !existsSync(join(root, each.name, STORED_ROSTER_FILE))) continue;
        const stored = await readStoredWork(course, lists, each, root);
        if (stored && !isOwn) requireInputs(course, stored);
        if (stored) all.push(stored);
      }
      return new OpenTerm(options, lists, all);
    });
  }

  /** The name under which this grading's marks are found. */
  get name(): string {
    return this.#options.place?.work.name ?? '';
  }

  /** What the lists add to the reading of the roster. */
  get rosterOptions(): Pick<RosterOptions, 'teamList' | 'extended'> {
    const memberships = this.lists.memberships.filter((row) => isAbout(row, this.name));
    const known = new Set(
      this.others.flatMap(({ students }) => students.flatMap((student) => keysOf(student))),
    );
    const isKnown = (who: string) => this.#isShard || known.has(foldCase(who));
    return {
      teamList: memberships.length > 0 ? { memberships, isKnown } : undefined,
      extended: this.lists.grants.filter((row) => isAbout(row, this.name)).map(({ who }) => who),
    };
  }

  get #isShard(): boolean {
    return this.#options.shard !== undefined;
  }

  /** Whether the marks of this grading depend on those of other assignments. */
  get sharesLateDays(): boolean {
    return this.#options.place !== undefined && this.#takesLateDays(this.#options.place.work);
  }

  #takesLateDays({ due, late, isExam }: Work): boolean {
    const days = this.#options.place?.course.late.days ?? 0;
    const hasDays = days >= 1 || this.lists.adjustments.some(({ lateDays }) => lateDays);
    return hasDays && due !== undefined && !isExam && late?.days !== 0;
  }

  /** Whether late days may have gone to this other assignment before they could come here. */
  #needs(other: Work): boolean {
    const { due = '' } = this.#options.place?.work ?? {};
    return this.sharesLateDays && this.#takesLateDays(other) && (other.due ?? '') < due;
  }

  /** The earlier assignments that the late days depend on, and that have not been graded. */
  get missing(): Work[] {
    const { course } = this.#options.place ?? {};
    const isGraded = ({ name }: Work) => this.others.some((other) => other.name === name);
    return (course ? worksOf(course) : []).filter((work) => this.#needs(work) && !isGraded(work));
  }

  /** The options that the folder keeps, as they win over `course.yml` in later gradings too. */
  typedOptions({ deadline }: Pick<Roster, 'deadline'>): StoredRoster['options'] {
    const { typed = {} } = this.#options.place ?? {};
    return { ...typed, ...(typed.due && { due: deadline?.iso }) };
  }

  #rulesOf(roster: Pick<Roster, 'deadline'>): LateRules | undefined {
    const { place, ...options } = this.#options;
    if (place) return rulesOf(place.course, place.work, this.typedOptions(roster));
    const { percentPerDay, percentMax } = { ...DEFAULT_LATE_POLICY, ...options };
    const { deadline } = roster;
    return (
      deadline && {
        due: deadline.iso,
        zone: deadline.zone,
        graceHours: deadline.graceHours,
        percentPerDay,
        percentMax,
      }
    );
  }

  /** Those who had work in this assignment's last grading, and whom this roster lacks. */
  formerStudents(roster: Pick<Roster, 'students'>): ListedStudent[] {
    const { students = [], results = [] } = this.#previous ?? {};
    const graded = new Set(results.flatMap(({ student, report }) => (report ? student : [])));
    return formerStudents(
      students.filter(({ name }) => graded.has(name)),
      roster.students,
    );
  }

  /** The inputs of the marks: the stored assignments, and this one if it is given. */
  with(roster?: Pick<Roster, 'students' | 'deadline'>, results: readonly ResultLine[] = []): Term {
    const { course } = this.#options.place ?? {};
    const order = course ? worksOf(course).map(({ name }) => name) : [];
    const former = roster ? this.formerStudents(roster) : [];
    const formerNames = new Set(former.map(({ name }) => name));
    const formerResults =
      this.#previous?.results.filter(({ student }) => formerNames.has(student)) ?? [];
    const own: GradedWork[] = roster
      ? [
          {
            name: this.name,
            rules: this.#rulesOf(roster),
            students: [...roster.students, ...former],
            results: [
              ...results.filter(({ student }) => !formerNames.has(student)),
              ...formerResults,
            ],
          },
        ]
      : [];
    const assignments = [...this.others, ...own].sort(
      (a, b) => order.indexOf(a.name) - order.indexOf(b.name),
    );
    return {
      lateDays: course?.late.days ?? 0,
      assignments,
      lists: this.lists,
      isPartial: this.#isShard,
    };
  }

  /** The other assignments that must be graded again. */
  gapsIn({ results }: TermMarks): Gap[] {
    return this.others.flatMap(({ name, work, staleness }) => {
      const outdated = (results.get(name) ?? []).filter(({ isOutdated }) => isOutdated);
      const names = abbreviateList(outdated.map(({ student }) => student.name));
      const reason = staleness ?? (names && `the deadline or the policy has changed for ${names}`);
      return reason ? { work, reason } : [];
    });
  }

  /** Returns a function that gives each student's deadline. @throws {UsageError} */
  deadlinesIn(roster: Roster): Promise<(student: ListedStudent) => Terms | undefined> {
    return withUsageErrors(async () => {
      const seats = enrol(this.with(roster)).flatMap(({ seats }) => seats);
      const own = seats.filter(({ assignment }) => assignment === this.name);
      const terms = new Map(own.map(({ student, terms }) => [student.name, terms]));
      return ({ name }) => terms.get(name);
    });
  }

  /**
   * Checks, before anything is graded, that the term has all that the marks will need. A shard
   * leaves that to `lab merge`.
   * @throws {UsageError}
   */
  async requireEarlierWork(roster: Roster, command: string): Promise<void> {
    if (this.#isShard) return;
    const root = displayPath(resolve(this.#options.place?.root ?? ''));
    const names = this.missing.map(({ name }) => name);
    if (names.length > 0) {
      throw new UsageError({
        problem: `the late days for ${this.name} depend on ${names.join(', ')}, of which ${root} has no marks`,
        advice: `copy ${names.length > 1 ? 'those folders' : 'that folder'} into ${root}, or first run ${command} batch ROSTER --assignment ${names[0]}`,
      });
    }
    const marks = await withUsageErrors(async () => markTerm(this.with(roster)));
    const gap = this.gapsIn(marks).find(({ work }) => this.#needs(work));
    if (gap === undefined) return;
    throw new UsageError({
      problem: `the late days for ${this.name} depend on ${gap.work.name}, whose marks are out of date: ${gap.reason}`,
      advice: `first run ${command} batch ROSTER --assignment ${gap.work.name}`,
    });
  }
}
