/**
 * Computes every mark of a term from the graded hand-ins, the rules and the instructor's lists.
 * Nothing is carried from one grading to the next, so their order cannot matter. Every table, page
 * and line that shows a mark takes it from here. It does no I/O.
 */
import { hasUndecided } from '../grading/assemble.ts';
import { roundPoints } from '../results/points.ts';
import { type Enrolment, enrol, type Seat } from './enrolment.ts';
import { daysLate, deduct, penaltiesOf } from './late.ts';
import { type Offer, spendLateDays } from './late-days.ts';
import { finalOf, type Mark, type MarkedResult, type TimedVersion } from './marks.ts';
import { changedLoginError, mayBeOne, type Person, rostersWith } from './people.ts';
import { type ResultLine, versionsIn } from './results.ts';
import type { GradedWork, Term } from './term-inputs.ts';
import { termsId } from './versions.ts';

export interface StudentTotal {
  readonly person: Person;
  /** By assignment. `undefined` is a mark that is pending. */
  readonly marks: ReadonlyMap<string, number | 'excused' | undefined>;
  readonly lateDays: { readonly used: number; readonly left: number };
}

export interface TermMarks {
  /** By assignment, in the order of its roster. Former students are only in the totals. */
  readonly results: ReadonlyMap<string, readonly MarkedResult[]>;
  readonly totals: readonly StudentTotal[];
}

/** @throws {RosterError} if a list names nobody, or if it is unclear who a student is */
export function markTerm(term: Term): TermMarks {
  const works = new Map(term.assignments.map((work) => [work.name, indexWork(work)]));
  const marked = enrol(term).map((enrolment) => markStudent(enrolment, works));
  const totals = marked.map(({ total }) => total);
  requireKnownSpenders(totals, works.size);
  const bySeat = Map.groupBy(
    marked.flatMap(({ results }) => results).filter(({ student }) => !student.isFormer),
    ({ assignment, student }) => `${assignment}\t${student.name}`,
  );
  const results = term.assignments.map(({ name, students }) => {
    return [
      name,
      students.flatMap((student) => bySeat.get(`${name}\t${student.name}`) ?? []),
    ] as const;
  });
  return { results: new Map(results), totals };
}

type Work = ReturnType<typeof indexWork>;

const indexWork = (work: GradedWork) => ({
  settled: work.settled,
  linesOf: Map.groupBy(work.results, ({ student }) => student),
  timeOf: new Map(work.students.map(({ name, submittedAt }) => [name, submittedAt])),
  teams: Map.groupBy(work.students, ({ team }) => team),
  maxPoints: maxPointsOf(work),
});

export const maxPointsOf = ({ results, settled }: GradedWork): number =>
  [
    ...results.map(({ report }) => report?.points ?? 0),
    ...(settled?.values().map(({ maxPoints }) => maxPoints) ?? []),
  ].reduce((a, b) => Math.max(a, b), 0);

/** One result of a student, of which one version will count. */
interface Item {
  readonly seat: Seat;
  readonly work: Work;
  readonly line: ResultLine;
  readonly versions: readonly TimedVersion[];
}

interface Choice extends Offer {
  readonly version: TimedVersion;
  /** Missing while it is pending, and if the student is excused or has handed in nothing. */
  readonly mark: Mark | undefined;
}

function markStudent(
  { person, lateDays: budget, seats }: Enrolment,
  works: ReadonlyMap<string, Work>,
) {
  const places = seats.map((seat) => {
    const work = works.get(seat.assignment) as Work;
    return { seat, work, settled: work.settled?.get(seat.student.name) };
  });
  const items = places.flatMap(({ seat, work }): Item[] =>
    (work.settled ? [] : (work.linesOf.get(seat.student.name) ?? [])).map((line) => {
      const versions = versionsIn(line).map((result) => {
        const at = result.commit?.at ?? work.timeOf.get(result.timedBy ?? result.student);
        return { result, at };
      });
      return {
        seat,
        work,
        line,
        versions: versions.sort((a, b) => (a.at ?? '').localeCompare(b.at ?? '')),
      };
    }),
  );
  const available = Math.max(0, budget - sum(places.map(({ settled }) => settled?.lateDays ?? 0)));
  const choose = (timeOf: (version: TimedVersion) => string | undefined) =>
    spendLateDays(
      items.map((item) => choicesOf(item, timeOf)),
      available,
    );
  const choices = choose(({ at }) => at);
  const otherChoices = items.some(hasOtherReading)
    ? choose(({ at, result }) => result.commit?.otherAt ?? at)
    : choices;
  const spending = places
    .map(({ seat, settled }) => {
      const spent = choices
        .filter((_, i) => items[i]?.seat === seat)
        .map((choice) => choice.lateDays);
      return { assignment: seat.assignment, days: settled?.lateDays ?? sum(spent) };
    })
    .filter(({ days }) => days > 0);
  const used = sum(spending.map(({ days }) => days));
  const left = Math.max(0, budget - used);
  const results = items.map((item, i): MarkedResult => {
    const { seat, work, line, versions } = item;
    const [choice, other] = [choices[i], otherChoices[i]] as [Choice, Choice];
    const { version, mark } = choice;
    const isOtherMark = choice.points !== other.points || choice.lateDays !== other.lateDays;
    const doubted = [version, other.version].find(({ result }) => result.commit?.otherAt);
    const isBest = mark?.daysLate === 0 && version.result.report?.verdict === 'passed';
    return {
      ...seat,
      ...version,
      mark: mark && budget > 0 ? { ...mark, lateDays: { used: choice.lateDays, left } } : mark,
      teammates: work.teams.get(seat.student.team ?? '')?.map(({ name }) => name) ?? [],
      otherVersions: versions.filter((candidate) => candidate !== version),
      spending,
      ...(isOtherMark &&
        doubted?.result.commit && {
          otherReading: {
            commit: doubted.result.commit,
            points: other.points,
            lateDays: other.lateDays,
          },
        }),
      ...(line.hasLaterWork && version.result.report?.verdict !== 'passed' && { isCutOff: true }),
      ...(line.terms && line.terms !== termsId(seat.terms) && !isBest && { isOutdated: true }),
    };
  });
  const marks = places.map(({ seat, work, settled }) => {
    const own = results.find(({ assignment }) => assignment === seat.assignment);
    const final = own && !own.isOutdated ? finalOf(own) : undefined;
    return [seat.assignment, work.settled ? settled?.points : final] as const;
  });
  return { results, total: { person, marks: new Map(marks), lateDays: { used, left } } };
}

const sum = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);

const hasOtherReading = ({ versions }: Item) =>
  versions.some(({ result }) => result.commit?.otherAt);

/** Each version with each number of late days, the oldest version first. */
function choicesOf(
  { seat, work, line, versions }: Item,
  timeOf: (version: TimedVersion) => string | undefined,
): Choice[] {
  const { terms, adjustments, isExcused } = seat;
  const added = sum(adjustments.map(({ add = 0 }) => add));
  const setMark = adjustments.map(({ mark }) => mark).find((mark) => typeof mark === 'number');
  const choiceOf = (version: TimedVersion, lateDays: number, penaltyPercent: number): Choice => {
    const { earned = 0, points: maxPoints = work.maxPoints } = version.result.report ?? {};
    const points = roundPoints(Math.max(0, (setMark ?? deduct(earned, penaltyPercent)) + added));
    const mark = { points, maxPoints, daysLate: daysLate(terms, timeOf(version)), penaltyPercent };
    return { version, lateDays, points, mark };
  };
  // The line itself is the version that is undecided, or else the best one without late days.
  const main = versions.find(({ result }) => !result.isOther) as TimedVersion;
  if (setMark !== undefined) return [choiceOf(main, 0, 0)];
  const isDecided = line.report
    ? !hasUndecided(line.report)
    : line.cause === 'absent' && added !== 0;
  if (isExcused || !isDecided) return [{ version: main, lateDays: 0, points: 0, mark: undefined }];
  return versions.flatMap((version) =>
    penaltiesOf(terms, timeOf(version)).map((percent, spent) => choiceOf(version, spent, percent)),
  );
}

/** A student who is gone with spent late days may be back under a new login, with a full budget. */
function requireKnownSpenders(totals: readonly StudentTotal[], rosterCount: number): void {
  const sometimesAbsent = totals.filter(({ person }) => rostersWith(person).length < rosterCount);
  const pairs = sometimesAbsent.flatMap(({ person, lateDays }, i) => {
    const candidates = lateDays.used > 0 ? sometimesAbsent.slice(i + 1) : [];
    const later = candidates.find((other) => mayBeOne(person, other.person));
    return later ? [[person, later.person] as const] : [];
  });
  if (pairs.length > 0) throw changedLoginError(pairs, 'has spent late days');
}
