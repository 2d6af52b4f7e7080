/** The marks of a term: worked examples, and the laws that hold for every term. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Report } from '../results/report.ts';
import type { LateRules } from './late.ts';
import { explainMark } from './marks.ts';
import { namesAmong } from './people.ts';
import type { ResultLine } from './results.ts';
import type { ListedStudent } from './student.ts';
import { markTerm } from './term.ts';
import type { GradedWork, Term } from './term-inputs.ts';
import { NO_LISTS, type TermLists } from './term-lists.ts';
import { totalsCsv } from './totals.ts';

const ZONE = 'America/Chicago';
const chicago = (time: string) =>
  new Date(Temporal.PlainDateTime.from(time).toZonedDateTime(ZONE).epochMilliseconds).toISOString();

const rulesOf = (due: string, rest: Partial<LateRules> = {}): LateRules => ({
  due: chicago(due),
  zone: ZONE,
  graceHours: 0,
  percentPerDay: 10,
  percentMax: 50,
  ...rest,
});

const studentOf = (name: string, rest: Partial<ListedStudent> = {}): ListedStudent => ({
  name,
  fullName: '',
  line: 0,
  extensionDays: 0,
  columns: {},
  ...rest,
});

type HandIn = readonly [at: string, earned: number];

function lineOf(student: string, points: number, handIns: readonly HandIn[]): ResultLine {
  const conditions = { files: '', grader: '', seeds: '' };
  const [main, ...otherVersions] = handIns.map(([at, earned], i) => {
    const report: Report = {
      version: 1,
      lab: 'x',
      labTitle: '',
      submission: '',
      problems: [],
      parts: [],
      points,
      earned,
      verdict: earned === points ? 'passed' : 'failed',
    };
    return { conditions, report, commit: { id: `c${i}`, at } };
  });
  if (main === undefined) return { version: 1, student, lab: '-', conditions, cause: 'absent' };
  return { version: 1, student, lab: 'x', ...main, otherVersions };
}

/** An assignment of Ada alone. Times are on the wall clock of Chicago. */
const workOf = (
  name: string,
  points: number,
  rules: LateRules,
  ...handIns: HandIn[]
): GradedWork => ({
  name,
  rules,
  students: [studentOf('ada')],
  results: [
    lineOf(
      'ada',
      points,
      handIns.map(([at, earned]) => [chicago(at), earned]),
    ),
  ],
});

const termOf = (
  assignments: readonly GradedWork[],
  lateDays = 0,
  lists: Partial<TermLists> = {},
): Term => ({
  lateDays,
  assignments,
  lists: { ...NO_LISTS, ...lists },
});

const resultsIn = (term: Term) => [...markTerm(term).results.values()].flat();
const pointsIn = (term: Term) => resultsIn(term).map(({ mark }) => mark?.points);
const ROW = { file: 'list.csv', line: 2, who: 'ada' };

describe('lateness follows the wall clock', () => {
  test.each([
    ['in the last minute', '2026-09-11T23:59', '2026-09-11T23:59:59', {}, 0, 100],
    ['in the minute after it', '2026-09-11T23:59', '2026-09-12T00:00', {}, 1, 90],
    ['in the last minute of a late day', '2026-09-11T23:59', '2026-09-12T23:59:30', {}, 1, 90],
    ['on a day of 25 hours', '2026-10-31T23:59', '2026-11-01T23:30', {}, 1, 90],
    ['just after a day of 23 hours', '2027-03-13T23:59', '2027-03-15T00:10', {}, 2, 80],
    [
      'in the last minute of grace',
      '2026-09-11T12:00',
      '2026-09-11T14:00:30',
      { graceHours: 2 },
      0,
      100,
    ],
    ['after grace', '2026-09-11T12:00', '2026-09-11T14:01', { graceHours: 2 }, 1, 90],
    ['months later', '2026-09-11T23:59', '2027-01-05T10:00', {}, 116, 50],
    [
      'on the last day',
      '2026-09-11T23:59',
      '2026-09-13T23:59:30',
      { until: chicago('2026-09-13T23:59') },
      2,
      80,
    ],
    [
      'after the last day',
      '2026-09-11T23:59',
      '2026-09-14T00:00',
      { until: chicago('2026-09-13T23:59') },
      3,
      0,
    ],
  ])('%s', (_, due, at, rules, daysLate, points) => {
    const [result] = resultsIn(termOf([workOf('one', 100, rulesOf(due, rules), [at, 100])]));
    expect(result?.mark).toMatchObject({ daysLate, points });
  });

  test('an extension of a day ends at the same time of day, also when the clocks change', () => {
    const work = workOf('one', 100, rulesOf('2026-10-31T23:59'), ['2026-11-01T23:30', 100]);
    expect(pointsIn(termOf([work], 0, { grants: [{ ...ROW, extensionDays: 1 }] }))).toEqual([100]);
  });

  test('an extension beyond the last day moves it', () => {
    const rules = rulesOf('2026-09-11T23:59', { until: chicago('2026-09-12T23:59') });
    const work = workOf('one', 100, rules, ['2026-09-14T20:00', 100]);
    expect(pointsIn(termOf([work], 0, { grants: [{ ...ROW, extensionDays: 3 }] }))).toEqual([100]);
  });
});

describe('late days', () => {
  const ONE = rulesOf('2026-09-11T23:59');
  const TWO = rulesOf('2026-10-31T23:59');
  const mended = workOf('one', 10, ONE, ['2026-09-11T10:00', 4], ['2026-09-13T10:00', 10]);
  const lateTwo = workOf('two', 100, TWO, ['2026-11-02T10:00', 100]);
  const spentIn = (term: Term) => resultsIn(term).map(({ mark }) => mark?.lateDays?.used);

  test('are spent on an early assignment while no other needs them', () =>
    expect(pointsIn(termOf([mended], 2))).toEqual([10]));

  test('move to a later assignment where they save more', () => {
    const term = termOf([mended, lateTwo], 2);
    expect([pointsIn(term), spentIn(term)]).toEqual([
      [8, 100],
      [0, 2],
    ]);
  });

  test('stay with the earlier assignment if they save the same', () =>
    expect(
      spentIn(termOf([workOf('one', 100, ONE, ['2026-09-13T10:00', 100]), lateTwo], 2)),
    ).toEqual([2, 0]));

  test('are not spent on no points, or where the most is deducted anyway', () => {
    const works = [
      workOf('one', 10, ONE, ['2026-09-12T10:00', 0]),
      workOf('two', 10, TWO, ['2026-11-20T10:00', 10]),
    ];
    expect(spentIn(termOf(works, 2))).toEqual([0, 0]);
  });

  test('keep to the limit of an assignment', () =>
    expect(pointsIn(termOf([{ ...lateTwo, rules: { ...TWO, lateDaysMax: 1 } }], 2))).toEqual([90]));

  test('that a settled assignment has spent are gone', () => {
    const settled = new Map([['ada', { points: 10, maxPoints: 10, lateDays: 1 }]]);
    expect(pointsIn(termOf([{ ...mended, settled }, lateTwo], 2))).toEqual([90]);
  });

  test('can be added for one student', () => {
    const adjustments = [{ ...ROW, lateDays: 2, reason: 'ill' }];
    expect(pointsIn(termOf([mended, lateTwo], 2, { adjustments }))).toEqual([10, 100]);
  });

  test('are explained with every version that was graded', () => {
    const adjustments = [{ ...ROW, assignment: 'one', add: 1, reason: 'found a typo' }];
    expect(resultsIn(termOf([mended, lateTwo], 2, { adjustments })).map(explainMark)[0]).toEqual([
      'Deadline: Fri 11 Sep 2026, 23:59 CDT.',
      'Graded: commit c1 of Sun 13 Sep 2026, 10:00 CDT (2 days late).',
      'Also graded: commit c0 of Fri 11 Sep 2026, 10:00 CDT (on time), with 4 points before lateness.',
      '2 days late: 20 % off the 10 points earned.',
      'Late days go where they save the most points: 2 on two; 0 left.',
      'The staff has added 1 point: found a typo.',
    ]);
  });

  describe('belong to a person', () => {
    const renamed = (work: GradedWork, name: string, columns = {}): GradedWork => ({
      ...work,
      students: [studentOf(name, { columns })],
      results: work.results.map((line) => ({ ...line, student: name })),
    });
    const lateOne = workOf('one', 200, ONE, ['2026-09-13T10:00', 200]);
    const email = { email: 'ada@example.edu' };

    test.each([
      [
        'a number that has lost its zeros',
        [renamed(lateOne, '00412'), renamed(lateTwo, '412')],
        '412 is new in two; 00412 is gone',
      ],
      [
        'another login with the same address',
        [renamed(mended, 'al', email), renamed(lateTwo, 'ab', email)],
        'ab is new in two; al is gone',
      ],
      [
        'a newcomer after a spender has gone',
        [lateOne, renamed(lateTwo, 'bo')],
        'ada is gone there, and has spent late days',
      ],
    ])('%s stops the marking', (_, works, message) =>
      expect(() => markTerm(termOf(works, 2))).toThrow(message),
    );

    test.each([
      ['a former login carries them over', { who: 'bo', formerly: 'ADA' }, 80],
      ['a student without another login keeps them apart', { who: 'ada', formerly: '' }, 100],
    ])('%s', (_, login, points) => {
      const term = termOf([lateOne, renamed(lateTwo, 'bo')], 2, { logins: [{ ...ROW, ...login }] });
      expect(pointsIn(term)).toEqual([200, points]);
    });

    test('a former login links every roster that had it in any column', () => {
      const works = [
        renamed(lateOne, 'ada', { sid: '00410' }),
        renamed(lateTwo, '410'),
        { ...renamed(mended, '00410'), name: 'exam' },
      ];
      const { totals } = markTerm(
        termOf(works, 2, { logins: [{ ...ROW, who: '410', formerly: '00410' }] }),
      );
      expect(totals.map(({ marks }) => [...marks.values()])).toEqual([[200, 80, 8]]);
    });

    test('an exam finds them under another column, or under a former login', () => {
      const students = [
        studentOf('ada', { columns: { sid: '7' } }),
        studentOf('bo'),
        studentOf('cy'),
      ];
      const nameOf = namesAmong(['7', 'robert', 'cy'], students, [
        { ...ROW, who: 'bo', formerly: 'robert' },
      ]);
      expect(students.map(({ name }) => nameOf(name))).toEqual(['7', 'robert', 'cy']);
    });

    test('a roster that calls them by another of their columns carries them over', () =>
      expect(
        pointsIn(termOf([renamed(lateOne, 'ada', email), renamed(lateTwo, email.email)], 2)),
      ).toEqual([200, 80]));
  });
});

describe('the lists', () => {
  const rules = rulesOf('2026-09-11T23:59');
  const students = [
    studentOf('ada', { team: 'The Quorum' }),
    studentOf('bo', { team: 'The Quorum' }),
    studentOf('cy'),
  ];
  const results = students.map(({ name }) =>
    lineOf(name, 10, name === 'cy' ? [] : [[chicago('2026-09-12T10:00'), 10]]),
  );
  const withLists = (lists: Partial<TermLists>) =>
    termOf([{ name: 'one', rules, students, results }], 0, lists);
  const adjustment = { ...ROW, assignment: 'one', reason: 'because' };

  test.each([
    ['ada', [10, 9]],
    ['the quorum', [10, 10]],
    ['team of bo', [10, 10]],
  ])('an extension for %s gives %j', (who, points) =>
    expect(
      pointsIn(withLists({ grants: [{ ...ROW, who, extensionDays: 1 }] })).slice(0, 2),
    ).toEqual(points),
  );

  test('a row about nobody stops the marking', () =>
    expect(() =>
      markTerm(withLists({ grants: [{ ...ROW, who: 'adda', extensionDays: 1 }] })),
    ).toThrow('line 2: "adda" is not in the roster'));

  test('two marks for one student stop the marking', () => {
    const adjustments = [
      { ...adjustment, mark: 1 },
      { ...adjustment, line: 3, mark: 2 },
    ];
    expect(() => markTerm(withLists({ adjustments }))).toThrow(
      'line 3: line 2 sets the mark of ada',
    );
  });

  test('adjustments add, set and excuse, also without a hand-in, and the totals follow', () => {
    const term = withLists({
      adjustments: [
        { ...adjustment, add: -20 },
        { ...adjustment, who: 'bo', mark: 'excused' },
        { ...adjustment, who: 'cy', mark: 7 },
        { ...adjustment, who: 'cy', add: 0.5 },
      ],
    });
    expect(totalsCsv(term, markTerm(term), []).trim().split(/\r?\n/)).toEqual([
      'student,name,one,total,out_of',
      'ada,,0,0,10',
      'bo,,EX,0,0',
      'cy,,7.5,7.5,10',
    ]);
  });
});

describe('in every term', () => {
  const HOUR_MS = 3_600_000;
  const handIn = fc.record({
    hoursLate: fc.integer({ min: -48, max: 200 }),
    percent: fc.integer({ min: 0, max: 100 }),
  });
  const assignment = fc.record({
    points: fc.integer({ min: 1, max: 100 }),
    graceHours: fc.constantFrom(0, 2, 30),
    percentPerDay: fc.constantFrom(0, 10, 25, 100),
    percentMax: fc.constantFrom(35, 50, 100),
    lateDaysMax: fc.constantFrom(undefined, 0, 1),
    lastHours: fc.constantFrom(undefined, 0, 72),
    extensionDays: fc.constantFrom(0, 0, 1, 1.5),
    add: fc.constantFrom(0, 0, -5, 2),
    handIns: fc.array(handIn, { maxLength: 3 }),
  });
  const plans = fc.record({
    budget: fc.nat(4),
    works: fc.array(assignment, { minLength: 1, maxLength: 4 }),
  });
  type Plan = typeof plans extends fc.Arbitrary<infer T> ? T : never;
  const SEEDED = { seed: 1, numRuns: 300 };

  /** The deadlines lie around the change of the clocks in autumn. */
  function termFrom({ budget, works }: Plan): Term {
    const assignments = works.map(
      ({ points, lastHours, extensionDays, handIns, add, ...policy }, i) => {
        const rules = rulesOf(`2026-10-${25 + 2 * i}T23:59`, policy);
        const timeAt = (hours: number) =>
          new Date(Date.parse(rules.due) + hours * HOUR_MS).toISOString();
        const versions = handIns.map(
          ({ hoursLate, percent }): HandIn => [timeAt(hoursLate), (points * percent) / 100],
        );
        return {
          name: `a${i}`,
          rules: { ...rules, until: lastHours === undefined ? undefined : timeAt(lastHours) },
          students: [studentOf('ada', { extensionDays })],
          results: [lineOf('ada', points, versions)],
        };
      },
    );
    const adjustments = works.map(({ add }, i) => ({
      ...ROW,
      assignment: `a${i}`,
      add,
      reason: 'x',
    }));
    return termOf(assignments, budget, { adjustments });
  }
  const hundredthsOf = (term: Term) =>
    pointsIn(term).reduce((sum: number, points = 0) => sum + Math.round(100 * points), 0);
  const totalOf = (plan: Plan) => hundredthsOf(termFrom(plan));
  const changing = (
    plan: Plan,
    index: number,
    change: (work: Plan['works'][number]) => Partial<Plan['works'][number]>,
  ) => ({
    ...plan,
    works: plan.works.map((work, i) =>
      i === index % plan.works.length ? { ...work, ...change(work) } : work,
    ),
  });

  test('another hand-in never lowers the total', () =>
    fc.assert(
      fc.property(
        plans,
        fc.nat(),
        handIn,
        (plan, i, more) =>
          totalOf(changing(plan, i, ({ handIns }) => ({ handIns: [...handIns, more] }))) >=
          totalOf(plan),
      ),
      SEEDED,
    ));

  test('earlier work never lowers the total', () =>
    fc.assert(
      fc.property(plans, fc.nat(), fc.nat(100), (plan, i, hours) => {
        const earlier = changing(plan, i, ({ handIns }) => ({
          handIns: handIns.map((one) => ({ ...one, hoursLate: one.hoursLate - hours })),
        }));
        return totalOf(earlier) >= totalOf(plan);
      }),
      SEEDED,
    ));

  test('a longer extension or a further late day never lowers the total', () =>
    fc.assert(
      fc.property(plans, fc.nat(), (plan, i) => {
        const extended = changing(
          plan,
          i,
          ({ extensionDays }) => ({ extensionDays: extensionDays + 1 }) as never,
        );
        return (
          Math.min(totalOf(extended), totalOf({ ...plan, budget: plan.budget + 1 })) >=
          totalOf(plan)
        );
      }),
      SEEDED,
    ));

  test('no more late days are spent than exist, in all or in one assignment', () =>
    fc.assert(
      fc.property(plans, (plan) => {
        const spent = resultsIn(termFrom(plan)).map(({ mark }) => mark?.lateDays?.used ?? 0);
        const isWithinLimit = (days: number, i: number) =>
          days <= (plan.works[i]?.lateDaysMax ?? days);
        return spent.reduce((a, b) => a + b) <= plan.budget && spent.every(isWithinLimit);
      }),
      SEEDED,
    ));

  test('no other way to share out the late days gives a higher total', () =>
    fc.assert(
      fc.property(plans, (plan) => {
        const { assignments, lists } = termFrom(plan);
        const bestOf = ([first, ...rest]: readonly GradedWork[], budget: number): number =>
          first === undefined
            ? 0
            : Math.max(
                ...Array.from(
                  { length: budget + 1 },
                  (_, days) =>
                    hundredthsOf(termOf([first], days, lists)) + bestOf(rest, budget - days),
                ),
              );
        return totalOf(plan) === bestOf(assignments, plan.budget);
      }),
      { ...SEEDED, numRuns: 100 },
    ));

  test('the order in which the versions were graded changes no mark', () =>
    fc.assert(
      fc.property(plans, (plan) => {
        const works = plan.works.map((work) => ({ ...work, handIns: work.handIns.toReversed() }));
        expect(pointsIn(termFrom({ ...plan, works }))).toEqual(pointsIn(termFrom(plan)));
      }),
      SEEDED,
    ));
});
