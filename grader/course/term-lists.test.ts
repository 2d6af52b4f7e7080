/** The tables beside `course.yml`, as people and spreadsheets save them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseCourse } from '../lab/course-parser.ts';
import { readTermLists } from './term-lists.ts';

const COURSE = `timezone: Europe/Berlin
assignments: [{ name: one, lab: payments }, { name: two, lab: payments }]
exams: [{ name: final, lab: payments, points: 5 }]`;

function listsOf(files: Record<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), 'lists-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return readTermLists(parseCourse(COURSE, folder));
}

describe('extensions', () => {
  const HEADER = 'student,assignment,days,until\n';

  test.each([
    [`${HEADER}ada,one,2\n`, [{ who: 'ada', assignment: 'one', extensionDays: 2 }]],
    [
      `${HEADER}Bob M,ALL,,2027-03-04\n`,
      [{ who: 'Bob M', extendedUntil: '2027-03-04T22:59:59.000Z' }],
    ],
    [
      'Login;Assignment;Extension Days\r\nADA;One;1,5\r\n',
      [{ assignment: 'one', extensionDays: 1.5 }],
    ],
    [HEADER, []],
  ])('%j is read', (text, grants) =>
    expect(listsOf({ 'extensions.csv': text }).grants).toMatchObject(grants),
  );

  test.each([
    [`${HEADER}ada,uno,2\n`, 'line 2: there is no assignment "uno"'],
    [`${HEADER}ada,one,two days\n`, 'line 2: an extension needs a number of days'],
    [`${HEADER}ada,one,,02/03/2027\n`, 'which may be'],
  ])('%j is refused', (text, message) =>
    expect(() => listsOf({ 'extensions.csv': text })).toThrow(message),
  );

  test.each(['Extensions.csv', 'extension.csv', 'EXTENSIONS.CSV'])('are found in %s', (name) =>
    expect(listsOf({ [name]: `${HEADER}ada,one,2\n` }).grants).toHaveLength(1),
  );

  test.each(['extensions.xlsx', 'extensions.csv.txt', 'extentions.csv', 'extensions (1).csv'])(
    'in %s are not passed over in silence',
    (name) => expect(() => listsOf({ [name]: '' })).toThrow('only extensions.csv can list'),
  );

  test('in two files are refused', () =>
    expect(() => listsOf({ 'extension.csv': '', 'extensions.csv': '' })).toThrow(
      'lists extensions too',
    ));
});

describe('adjustments', () => {
  const adjustmentsOf = (row: string) =>
    listsOf({ 'adjustments.csv': `student;assignment;add;mark;late_days;reason\n${row}\n` })
      .adjustments;

  test.each([
    ['ada;one;+2;;;typo', { add: 2, reason: 'typo' }],
    ['ada;one;−1,5;;;style', { add: -1.5 }],
    ['ada;Final;;4;;oral', { assignment: 'final', mark: 4 }],
    ['ada;one;;EX;;ill', { mark: 'excused' }],
    ['ada;;;;2;ill', { lateDays: 2 }],
  ])('%s is read', (row, adjustment) => expect(adjustmentsOf(row)).toMatchObject([adjustment]));

  test.each([
    ['ada;one;2;;;', 'needs a reason'],
    ['ada;one;2;3;;why', 'exactly one of'],
    ['ada;one;10%;;;why', 'add is "10%"'],
    ['ada;one;;+2;;why', 'mark is "+2"'],
    ['ada;all;2;;;why', 'points are for one assignment'],
  ])('%s is refused', (row, message) => expect(() => adjustmentsOf(row)).toThrow(message));
});
