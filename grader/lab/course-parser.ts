/** Reads the text of `course.yml`, and names each mistake of its form with its line. */
import { resolve } from 'node:path';
import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import type { z } from 'zod';
import { editDistance } from '../text/edit-distance.ts';
import { instantOf, parseTime } from '../text/times.ts';
import type { Assignment, CourseFile, CourseProblem, FieldPath } from './course-schema.ts';
import { courseSchema } from './course-schema.ts';
import { LabLoadError } from './load-error.ts';

const PROBLEMS_SHOWN_MAX = 10;

/** @throws {LabLoadError} */
export function parseCourse(text: string, folder: string): CourseFile {
  const lineCounter = new LineCounter();
  const document = parseDocument(text.replaceAll('\u00a0', ' '), {
    lineCounter,
    prettyErrors: false,
    merge: true,
  });
  const errorAt = (problems: readonly { offset: number; text: string }[]) => {
    const lines = problems
      .toSorted((a, b) => a.offset - b.offset)
      .map(({ offset, text }) => `course.yml:${lineCounter.linePos(offset).line}: ${text}`);
    return new LabLoadError([...new Set(lines)].slice(0, PROBLEMS_SHOWN_MAX).join('\n'));
  };
  const refuse = (problems: readonly CourseProblem[]) => {
    if (problems.length === 0) return;
    throw errorAt(problems.map(({ path, text }) => ({ offset: offsetOf(document, path), text })));
  };
  // Later errors of syntax mostly follow from the first.
  const [syntaxError] = document.errors;
  if (syntaxError) throw errorAt([{ offset: syntaxError.pos[0], text: syntaxError.message }]);
  let value: unknown;
  try {
    value = withoutEmptyFields(document.toJS() ?? {});
  } catch (error) {
    throw errorAt([{ offset: 0, text: (error as Error).message }]);
  }
  const { data, error } = courseSchema.safeParse(value, { reportInput: true });
  refuse((error?.issues ?? []).flatMap(describeIssue));
  const course = data as NonNullable<typeof data>;

  const problems: CourseProblem[] = [];
  const fileOf = (name: string | undefined) => name && resolve(folder, name);
  const names: string[] = [];
  const withInstants = <Item extends Dated>(item: Item, path: FieldPath): Item => {
    const complain = (field: string, text: string) =>
      problems.push({ path: [...path, field], text });
    if (names.some((name) => isSameName(name, item.name)))
      complain('name', `two assignments are named ${item.name}`);
    names.push(item.name);
    const [due, until] = (['due', 'until'] as const).map((field) => {
      const text = item[field];
      const { iso, problem } = text === undefined ? {} : parseDue(text, course.timezone);
      if (problem) complain(field, `${field} is ${JSON.stringify(text)}, but ${problem}`);
      return iso;
    });
    if (until && item.due === undefined) complain('until', 'until needs a deadline: add due');
    if (until && due && until < due) complain('until', 'until must not be before due');
    return { ...item, due, ...(until && { until }) };
  };
  const assignmentsIn = (field: 'assignments' | 'otherAssignments') =>
    course[field].map((assignment, i) => ({
      ...withInstants(assignment, [field, i]),
      seedSet: fileOf(assignment.seedSet ?? course.seedSet),
    }));
  const lists = {
    assignments: assignmentsIn('assignments'),
    otherAssignments: assignmentsIn('otherAssignments'),
    exams: course.exams.map((exam, i) => withInstants(exam, ['exams', i])),
  };
  refuse(problems);
  const written = value as CourseFile['written'];
  return { ...course, ...lists, seedSet: fileOf(course.seedSet), folder, written, refuse };
}

type Dated = Pick<Assignment, 'name' | 'due' | 'until'>;

const isSameName = (a: string, b: string) => a.toLowerCase() === b.toLowerCase();

/** A field with nothing after its colon counts as absent. */
const withoutEmptyFields = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, field) => field ?? undefined));

function parseDue(text: string, zone: string | undefined): { iso?: string; problem?: string } {
  const parsed = parseTime(text);
  if ('problem' in parsed) return { problem: `${parsed.problem}; write 2027-03-05 23:59` };
  if (parsed.order === 'ambiguous')
    return { problem: 'either number could be the month; write 2027-03-05 23:59' };
  if (zone === undefined && parsed.offset === undefined)
    return { problem: 'the course has no time zone; add a line such as timezone: Europe/Berlin' };
  const rest = { timeOfDay: 'end', disambiguation: 'later' } as const;
  const dueMs = instantOf(parsed, { order: parsed.order, zone: zone ?? 'UTC', ...rest });
  return { iso: new Date(dueMs).toISOString() };
}

function describeIssue(issue: z.core.$ZodIssue): CourseProblem[] {
  const path = issue.path as FieldPath;
  if (issue.code === 'unrecognized_keys') {
    const fields = fieldsAt(path);
    return issue.keys.map((key) => {
      const match = fields.find(
        (field) => editDistance(field.toLowerCase(), key.toLowerCase()) < 3,
      );
      const advice = match ? `did you mean ${match}?` : `there are ${fields.join(', ')}`;
      return { path: [...path, key], text: `there is no field ${JSON.stringify(key)}; ${advice}` };
    });
  }
  const field = path.findLast((segment) => typeof segment === 'string') ?? 'the file';
  const subject = typeof path.at(-1) === 'number' ? `an item of ${field}` : field;
  if (issue.input === undefined || issue.input === 'undefined')
    return [{ path, text: `${subject} is missing` }];
  const kind = issue.code === 'invalid_type' ? KINDS[issue.expected] : undefined;
  return [{ path, text: `${subject} ${kind ? `must be ${kind}` : issue.message}` }];
}

const KINDS: Readonly<Record<string, string>> = {
  array: 'a list, with "- " before each item',
  object: 'fields, each as "name: value"',
  record: 'fields, each as "name: value"',
  string: 'text',
};

/** The names of the fields that the object at `path` may have. */
function fieldsAt(path: FieldPath): string[] {
  type Shape = { properties?: Record<string, Shape>; items?: Shape; additionalProperties?: Shape };
  let shape = courseSchema.toJSONSchema({ io: 'input' }) as Shape | undefined;
  for (const key of path)
    shape = shape?.properties?.[key] ?? shape?.items ?? shape?.additionalProperties;
  return Object.keys(shape?.properties ?? {});
}

/** Where a field is written, or else the nearest one that contains it. */
function offsetOf({ contents }: Document, path: FieldPath): number {
  let node: unknown = contents;
  let offset = 0;
  for (const key of path) {
    const pair = isMap(node)
      ? node.items.find((item) => isScalar(item.key) && isSameName(`${item.key.value}`, `${key}`))
      : undefined;
    node = isSeq(node) ? node.items[Number(key)] : pair?.value;
    const start = pair?.key ?? node;
    if (isNode(start)) offset = start.range?.[0] ?? offset;
  }
  return offset;
}
