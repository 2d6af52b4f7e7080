/** The autograder on Gradescope gives the mark that the term would. */
import { expect, test } from 'vitest';
import type { Report } from '../results/report.ts';
import {
  autograderPolicyOf,
  markOnGradescope,
  submissionMetadataSchema,
} from './autograder-policy.ts';
import { NO_LISTS, type TermLists } from './term-lists.ts';

const REPORT: Report = {
  version: 1,
  lab: 'x',
  labTitle: '',
  submission: '',
  problems: [],
  parts: [],
  points: 20,
  earned: 20,
  verdict: 'passed',
};
const RULES = {
  due: '2027-03-01T23:59:00.000Z',
  zone: 'UTC',
  graceHours: 0,
  percentPerDay: 10,
  percentMax: 50,
};
const ROW = { file: 'list.csv', line: 2 };

/** Ada has spent one of her two late days, and hands in four days late. */
function scoreOf(user: object, lists: Partial<TermLists> = {}, ungraded: string[] = []) {
  const ada = {
    name: 'al',
    fullName: '',
    line: 0,
    extensionDays: 0,
    columns: { email: 'ada@example.edu' },
  };
  const settled = new Map([['al', { points: 10, maxPoints: 10, lateDays: 1 }]]);
  const assignments = [{ name: 'one', students: [ada], results: [], settled }];
  const policy = autograderPolicyOf(
    { lateDays: 2, assignments, lists: { ...NO_LISTS, ...lists } },
    'two',
    RULES,
    ungraded,
  );
  const metadata = {
    created_at: '2027-03-05T04:00:00.123456-08:00',
    assignment: { due_date: RULES.due },
    users: [user],
  };
  return markOnGradescope(REPORT, policy, submissionMetadataSchema.parse(metadata));
}

const ADA = { email: 'Ada@example.edu', name: 'Ada', sid: null };

test.each([
  ['a newcomer has all late days', { email: 'bo@example.edu' }, {}, 16],
  ['days that were spent are gone', ADA, {}, 14],
  [
    'an extension counts under any login',
    ADA,
    { grants: [{ ...ROW, who: 'al', extensionDays: 2 }] },
    18,
  ],
  [
    'so does that of a team',
    ADA,
    {
      grants: [{ ...ROW, who: 'Q', extensionDays: 3 }],
      memberships: [{ ...ROW, who: 'al', team: 'q' }],
    },
    20,
  ],
  [
    'and one that was given on Gradescope',
    { ...ADA, assignment: { due_date: '2027-03-06T00:00:00Z' } },
    {},
    20,
  ],
])('%s', (_, user, lists, score) => expect(scoreOf(user, lists).score).toBe(score));

test('no late days are spent before the earlier assignments are graded, and the student is told', () =>
  expect(scoreOf(ADA, {}, ['zero'])).toMatchObject({
    score: 12,
    notes: expect.arrayContaining([expect.stringContaining('they depend on zero')]),
  }));
