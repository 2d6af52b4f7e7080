/** Marks one grading that belongs to no course. */

import { type LateRules, termsOf } from '../course/late.ts';
import type { MarkedResult } from '../course/marks.ts';
import type { ResultLine } from '../course/results.ts';
import type { Roster } from '../course/roster.ts';
import { describeDeadline } from '../course/roster-summary.ts';
import type { ListedStudent } from '../course/student.ts';
import { markTerm } from '../course/term.ts';
import { NO_LISTS } from '../course/term-lists.ts';
import { DEFAULT_LATE_POLICY } from '../lab/course-schema.ts';

export function marksOf(
  students: readonly ListedStudent[],
  results: readonly ResultLine[],
  rules?: LateRules,
): readonly MarkedResult[] {
  const assignments = [{ name: '', rules, students, results }];
  return markTerm({ lateDays: 0, assignments, lists: NO_LISTS }).results.get('') ?? [];
}

/** What a command says about the deadline of a roster. */
export function deadlineSummaryOf({ deadline, students }: Roster) {
  if (deadline === undefined) return [];
  const rules = { ...DEFAULT_LATE_POLICY, ...deadline, due: deadline.iso };
  return describeDeadline(deadline, students, (student) => termsOf(rules, student));
}
