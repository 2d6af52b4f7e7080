/**
 * The policy for lateness of one grading. A budget of late days spans a term, so each assignment
 * records in its folder what it has used, and reads what the others have.
 */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as z from 'zod';
import type { LatePolicy } from '../../grader/course/late.ts';
import type { MarkedResult } from '../../grader/course/marks.ts';
import type { Roster } from '../../grader/course/roster.ts';
import type { SummaryLine } from '../../grader/course/roster-summary.ts';
import { readText } from '../../grader/os/files.ts';
import { plural } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import type { ValuesOf } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { WithAssignment } from './assignment.ts';

export const LATE_OPTIONS = {
  percentPerDay: {
    type: 'count',
    value: 'n',
    min: 0,
    help: 'percent deducted for each day late (default: 10)',
  },
  percentMax: {
    type: 'count',
    value: 'n',
    min: 0,
    help: 'the most percent that are deducted (default: 50)',
  },
} as const;

type LateOptions = WithAssignment<
  ValuesOf<typeof LATE_OPTIONS> & { readonly graceHours?: number; readonly out: string }
>;

export const LATE_DAYS_FILE = 'late-days.json';

export function latePolicyOf({ due }: Roster, options: LateOptions): LatePolicy | undefined {
  if (due === undefined) return undefined;
  const { graceHours = 0, percentPerDay = 10, percentMax = 50, graded } = options;
  const policy = { due, graceHours, percentPerDay, percentMax };
  if (!graded?.lateDayBudget) return policy;
  const usedElsewhere = new Map<string, number>();
  for (const [name, days] of graded.otherFolders.flatMap(readLateDays))
    usedElsewhere.set(name, (usedElsewhere.get(name) ?? 0) + days);
  return { ...policy, lateDays: { budget: graded.lateDayBudget, usedElsewhere } };
}

function readLateDays(folder: string): [student: string, days: number][] {
  const file = join(folder, LATE_DAYS_FILE);
  if (!existsSync(file)) return [];
  try {
    return Object.entries(
      z.record(z.string(), z.number().min(0)).parse(JSON.parse(readText(file))),
    );
  } catch {
    throw new UsageError({
      problem: `${file} is damaged, so the late days that are left are unknown`,
      advice: `grade ${basename(folder)} again, which writes it anew`,
    });
  }
}

/** The contents of `late-days.json`; none without a budget. */
export function formatLateDays(markedResults: readonly MarkedResult[], policy?: LatePolicy) {
  if (policy?.lateDays === undefined) return undefined;
  const used = markedResults.flatMap(({ student, mark }) =>
    mark?.lateDays?.used ? [[student.name, mark.lateDays.used]] : [],
  );
  return `${JSON.stringify(Object.fromEntries(used), null, 2)}\n`;
}

/** Says what the roster could not: who is late by their commits, and what the budget has paid. */
export function describeLateWork(
  markedResults: readonly MarkedResult[],
  policy: LatePolicy | undefined,
  { out, graded }: LateOptions,
): SummaryLine[] {
  if (!policy?.lateDays && !markedResults.some(({ result }) => result.commit)) return [];
  const marks = markedResults.flatMap(({ mark }) => mark ?? []);
  const paying = marks.filter(({ penaltyPercent }) => penaltyPercent > 0);
  const covered = marks.filter(({ lateDays }) => lateDays?.used);
  const others = (graded?.otherFolders ?? []).filter((folder) =>
    existsSync(join(folder, LATE_DAYS_FILE)),
  );
  const usedNow = new Map(
    markedResults.map(({ student, mark }) => [student.name, mark?.lateDays?.used ?? 0]),
  );
  const refunded = tryReadLateDays(out).filter(
    ([name, days]) => days > (usedNow.get(name) ?? days),
  );
  const counts = [
    `${paying.length} with a deduction`,
    ...(policy?.lateDays
      ? [`${covered.length} used late days (${plural(others.length, 'other assignment')} counted)`]
      : []),
  ];
  const names = abbreviateList(refunded.map(([name]) => name));
  return [
    ['Late', counts.join('; ')],
    ...(refunded.length > 0 && others.length > 0
      ? [['', `do: grade later assignments again, as late days went back to ${names}`] as const]
      : []),
  ];
}

/** This assignment's own file is about to be replaced, so it may be damaged. */
function tryReadLateDays(folder: string) {
  try {
    return readLateDays(folder);
  } catch {
    return [];
  }
}
