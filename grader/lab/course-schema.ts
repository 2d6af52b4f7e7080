/**
 * The shape of `course.yml`, in which an instructor describes a course. The descriptions go into
 * `docs/course.schema.json`, from which editors show them.
 */

import * as z from 'zod';
import { isZone } from '../text/times.ts';
import { LANGUAGE_NAMES } from './language-names.ts';

const text = z.string().trim().min(1, 'must not be empty');
/** `[A, B]`, `A, B` or `A`. */
const words = z
  .union([z.array(text), text], 'must be a list, such as [A, B]')
  .transform((value) => [value].flat().flatMap((item) => item.split(/[\s,;]+/).filter(Boolean)));
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
/** Parts or scenarios, in any case. `A-C` means A, B and C. */
const ids = words.transform((list) =>
  list.flatMap((word) => {
    const [, first, last = ''] = /^([A-Z])[-–]([A-Z])$/.exec(word.toUpperCase()) ?? [];
    if (first === undefined || first > last) return word.toUpperCase();
    return [...LETTERS.slice(LETTERS.indexOf(first), LETTERS.indexOf(last) + 1)];
  }),
);
const languages = words
  .transform((list) => list.map((name) => name.toLowerCase()))
  .pipe(
    z
      .array(z.enum(LANGUAGE_NAMES, `must be among ${LANGUAGE_NAMES.join(', ')}`))
      .min(1, 'must have at least one'),
  )
  .optional();
const amount = z.number('must be a number').min(0, 'must not be negative');
const percent = amount.max(100, 'must be at most 100');
const points = z.number().positive('must be above 0').max(10_000, 'must be at most 10000');

const percentPerDay = percent.describe('The deduction for each day or part of a day.');
const percentMax = percent.describe('The most that is deducted.');
const graceHours = amount.describe('How many hours late cost nothing.');

export const DEFAULT_LATE_POLICY = { percentPerDay: 10, percentMax: 50, graceHours: 0 };

const late = z.strictObject({
  percentPerDay: percentPerDay.default(DEFAULT_LATE_POLICY.percentPerDay),
  percentMax: percentMax.default(DEFAULT_LATE_POLICY.percentMax),
  graceHours: graceHours.default(DEFAULT_LATE_POLICY.graceHours),
  days: amount.default(0).describe('The free late days that a student has for the whole term.'),
});

const ownLate = z.strictObject({
  percentPerDay: percentPerDay.exactOptional(),
  percentMax: percentMax.exactOptional(),
  graceHours: graceHours.exactOptional(),
  days: amount.exactOptional().describe('The most late days that can be spent on it.'),
});

const labChanges = z.strictObject({
  waive: ids.default([]).describe('Scenarios that are not run, and earn nothing: [B6, C24].'),
  scenarios: text.optional().describe('A TypeScript file that exports further scenarios.'),
  hidden: text.optional().describe('Such a file that students do not get.'),
  paragraphs: z
    .record(text, text)
    .default({})
    .describe('Markdown for the handout, by the heading that it follows, or "top".'),
});

const assignment = z.strictObject({
  name: z.coerce
    .string()
    .regex(/^(?!undefined$)[\p{L}\d][\p{L}\d._-]*$/u, 'must be one word, such as raft-a')
    .describe('The name on the command line.'),
  lab: text.toLowerCase().describe('A lab of Faultlab, or of your own in labs/.'),
  parts: ids.optional().describe('The parts that count. Default: all.'),
  steps: z
    .union([z.array(text), text], 'must be a list of titles, or core, or hardening')
    .transform((value) => [value].flat())
    .optional()
    .describe('The steps of these parts that count: titles, core or hardening. Default: all.'),
  points: z
    .union(
      [points, z.record(text.toUpperCase(), points)],
      'must be a number above 0, or one for each part: { A: 10, B: 30 }',
    )
    .optional()
    .describe('The points in all, or by part. Default: those of the lab.'),
  questions: points
    .optional()
    .describe('Further points, for the questions that lab quiz makes from each student’s code.'),
  due: text.optional().describe('The deadline: 2027-03-05 23:59. A date means its end.'),
  until: text.optional().describe('The last day. Later work earns nothing.'),
  late: ownLate.optional().describe('Where its policy for late work differs from the course’s.'),
  seedSet: text.optional().describe('Hidden seeds for this assignment alone.'),
  languages: languages.describe('The languages allowed for it. Default: those of the course.'),
  withReference: words
    .default([])
    .describe('The labs underneath for which the reference solution stands in.'),
  hiddenPoints: amount
    .default(0)
    .describe('Written by lab export: further points, which only the grading gives.'),
});

const exam = z.strictObject({
  name: assignment.shape.name,
  lab: assignment.shape.lab,
  parts: ids.optional().describe('The parts in which the bug shows. Default: all.'),
  points: points.describe('What a repair earns.'),
  due: text.optional().describe('When the exam ends. Until then, no export holds the solution.'),
});

export const courseSchema = z.strictObject({
  name: z.coerce.string().optional().describe('The name of the course.'),
  timezone: text
    .refine(isZone, 'must be a time zone, such as America/New_York or +01:00')
    .optional()
    .describe('The zone of times that name none: America/New_York.'),
  late: late.prefault({}).describe('What late work costs.'),
  seedSet: text.optional().describe('Hidden seeds, made by lab seed-set.'),
  languages: languages.describe(
    'The languages allowed where a lab offers a choice: [typescript, python, go]. Default: all.',
  ),
  writeUps: z
    .boolean('must be true or false')
    .default(false)
    .describe('Whether lab explain --write begins an explain.md with required forms and a rubric.'),
  leads: z
    .boolean('must be true or false')
    .default(true)
    .describe('Whether the last hint names lines that set failed runs apart.'),
  quoting: z
    .boolean('must be true or false')
    .default(false)
    .describe('Whether the sites that students write with lab publish may quote code.'),
  labs: z.record(text.toLowerCase(), labChanges).default({}).describe('Changes to labs, by name.'),
  assignments: z.array(assignment).min(1, 'must have at least one').describe('What is handed in.'),
  exams: z.array(exam).default([]).describe('Exams, in which students repair their own code.'),
  otherAssignments: z
    .array(assignment)
    .default([])
    .describe('Written by lab export: the assignments whose labs this copy lacks.'),
});

/**
 * `due` and `until` are instants in ISO 8601, and `seedSet` is an absolute path, by default the
 * course's.
 */
export type Assignment = z.output<typeof assignment>;
export type Exam = z.output<typeof exam>;

/** The way to a field: `['assignments', 2, 'due']`. */
export type FieldPath = readonly (string | number)[];

export interface CourseProblem {
  readonly path: FieldPath;
  readonly text: string;
}

export interface CourseFile extends z.output<typeof courseSchema> {
  /** The folder of the file, to which its paths are relative. */
  readonly folder: string;
  /** The fields as they were written, without defaults. */
  readonly written: z.input<typeof courseSchema>;
  /** @throws {LabLoadError} that names the line of each problem, if there is any */
  readonly refuse: (problems: readonly CourseProblem[]) => void;
}
