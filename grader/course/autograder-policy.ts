/**
 * The policy for late work in a Gradescope autograder, which sees one submission and no other
 * assignment. `lab pack` writes down what the term says about each student, and the autograder
 * marks the submission as a term of its own. It does no I/O.
 */
import * as z from 'zod';
import type { Report } from '../results/report.ts';
import { instantOf, interpretationsOf, parseTime } from '../text/times.ts';
import { foldCase, teamIdOf } from './keys.ts';
import { type LateRules, longestOf } from './late.ts';
import { explainMark, type MarkedResult } from './marks.ts';
import { markTerm } from './term.ts';
import type { Term } from './term-inputs.ts';
import { isAbout, NO_LISTS } from './term-lists.ts';

export const autograderPolicySchema = z.object({
  rules: z.object({
    due: z.iso.datetime(),
    until: z.iso.datetime().optional(),
    zone: z.string(),
    graceHours: z.number(),
    percentPerDay: z.number(),
    percentMax: z.number(),
    lateDaysMax: z.number().optional(),
  }),
  /** The earlier assignments that had no marks yet. If there are any, no late days are spent. */
  ungraded: z.array(z.string()),
  lateDays: z.number(),
  /** What holds for those who have one of the keys, which are in lower case. */
  students: z.array(
    z.object({
      keys: z.array(z.string()),
      /** Added to `lateDays`; negative if other assignments have used some. */
      lateDays: z.number(),
      extensionDays: z.number(),
      extendedUntil: z.iso.datetime().optional(),
    }),
  ),
});

export type AutograderPolicy = z.infer<typeof autograderPolicySchema>;

/** @param term the other assignments */
export function autograderPolicyOf(
  term: Term,
  name: string,
  rules: LateRules,
  ungraded: string[],
): AutograderPolicy {
  const { grants, adjustments, memberships } = term.lists;
  const { totals } = markTerm({ ...term, isPartial: true });
  const keysOf = (who: string) => [
    ...(totals.find(({ person }) => person.keys.has(foldCase(who)))?.person.keys ?? [
      foldCase(who),
    ]),
  ];
  // All members of a team on Gradescope get the best of their marks, so one member is enough.
  const membersOf = (who: string) => [
    who.replace(/^team of /i, ''),
    ...memberships
      .filter((row) => isAbout(row, name) && teamIdOf(who) && teamIdOf(row.team) === teamIdOf(who))
      .map((row) => row.who),
  ];
  const nothing = { lateDays: 0, extensionDays: 0 };
  const students = [
    ...totals.map(({ person, lateDays }) => ({
      ...nothing,
      keys: [...person.keys],
      lateDays: -lateDays.used,
    })),
    ...adjustments.map(({ who, lateDays = 0 }) => ({
      ...nothing,
      keys: membersOf(who).flatMap(keysOf),
      lateDays,
    })),
    ...grants
      .filter((row) => isAbout(row, name))
      .map(({ who, extensionDays, extendedUntil }) => {
        return { ...nothing, keys: membersOf(who).flatMap(keysOf), extensionDays, extendedUntil };
      }),
  ].filter(
    ({ lateDays, extensionDays, ...row }) => lateDays || extensionDays || 'extendedUntil' in row,
  );
  return { rules, ungraded, lateDays: term.lateDays, students };
}

const text = z
  .union([z.string(), z.number()])
  .nullish()
  .transform((value) => String(value ?? ''));
const instant = z.string().transform((value, context) => {
  const parsed = parseTime(value);
  const [interpretation] = interpretationsOf({ zone: 'UTC' });
  if ('problem' in parsed || !interpretation) {
    context.addIssue('is no time');
    return z.NEVER;
  }
  return new Date(instantOf(parsed, interpretation)).toISOString();
});
const dates = z.object({ due_date: instant.nullish() }).nullish();

/** Gradescope's `submission_metadata.json`. A user's own dates differ if the staff has extended them. */
export const submissionMetadataSchema = z.object({
  created_at: instant,
  assignment: dates,
  users: z.array(z.object({ email: text, sid: text, name: text, assignment: dates })).default([]),
});

/** The score after lateness, and how it came about. A team has one score, that of its best member. */
export function markOnGradescope(
  report: Report,
  policy: AutograderPolicy,
  { created_at: submittedAt, assignment, users }: z.infer<typeof submissionMetadataSchema>,
): { score: number | undefined; notes: string[] } {
  const { rules, ungraded } = policy;
  const results = (users.length > 0 ? users : [undefined]).flatMap((user) => {
    const keys = [user?.email, user?.email.split('@')[0], user?.sid, user?.name].flatMap((key) =>
      key ? foldCase(key) : [],
    );
    const rows = policy.students.filter((row) => row.keys.some((key) => keys.includes(key)));
    const ownDue = user?.assignment?.due_date ?? undefined;
    const extendedUntil = ownDue === assignment?.due_date ? undefined : ownDue;
    const extension = longestOf([...rows, { extensionDays: 0, extendedUntil }]);
    const student = {
      name: 'student',
      fullName: '',
      line: 0,
      columns: {},
      submittedAt,
      ...extension,
    };
    const conditions = { files: '', grader: '', seeds: '' };
    const line = {
      version: 1,
      student: student.name,
      lab: report.lab,
      conditions,
      report,
    } as const;
    const lateDays =
      ungraded.length > 0
        ? 0
        : Math.max(
            0,
            rows.reduce((sum, row) => sum + row.lateDays, policy.lateDays),
          );
    const assignments = [{ name: '', rules, students: [student], results: [line] }];
    return markTerm({ lateDays, assignments, lists: NO_LISTS }).results.get('') ?? [];
  });
  const pointsOf = ({ mark }: MarkedResult) => mark?.points ?? 0;
  const best = results.reduce((a, b) => (pointsOf(b) > pointsOf(a) ? b : a));
  const caveat = `Your late days are not counted here, as they depend on ${ungraded.join(', ')}. With them, your mark may be higher.`;
  const notes = explainMark(best);
  return {
    score: best.mark?.points,
    notes: [...notes, ...(ungraded.length > 0 && best.mark?.penaltyPercent ? [caveat] : [])],
  };
}
