/**
 * The file for importing marks into the platform: the roster as it came, with one row for each
 * student and the marks in the platform's own column.
 *
 * - Canvas reads the columns of the student in a fixed order, and takes every other column for an
 *   assignment. An empty cell erases a mark.
 * - Moodle reads the participant, the mark, the time of its last change and the feedback. An empty
 *   mark changes nothing.
 */
import { escapeFormula, formatEscapedCsv } from '../report/formats/csv.ts';
import { abbreviateList } from '../submission/abbreviate.ts';
import { normalizeHeader } from './columns.ts';
import { groupBy } from './group-by.ts';
import {
  type ColumnChoice,
  type GradedLab,
  type MarkColumn,
  markColumnsOf,
  parsePoints,
} from './mark-columns.ts';
import type { MarkedResult } from './marks.ts';
import { NO_LAB } from './results.ts';
import type { Roster } from './roster.ts';
import type { Student } from './student.ts';

export interface Gradebook {
  readonly csv: string;
  /** Sentences that the instructor should read before importing. */
  readonly remarks: readonly string[];
  /** What the gradebook has for a result, such as `8/10`, if that is not the result's own mark. */
  readonly otherMarks: ReadonlyMap<MarkedResult, string>;
}

interface Cell {
  readonly student: Student;
  readonly results: readonly MarkedResult[];
  readonly before: string;
  readonly after: string;
  /** Whether the roster's value is kept instead of being overwritten with our mark. */
  readonly isKept: boolean;
}

/** @throws {RosterError} if the user has to choose a column */
export function gradebookOf(
  roster: Roster,
  marked: readonly MarkedResult[],
  choices: readonly ColumnChoice[] = [],
): Gradebook {
  const students = roster.students.toSorted((a, b) => a.line - b.line);
  const byStudent = groupBy(marked, ({ student }) => [student]);
  const columns = markColumnsOf(roster, labsIn(marked), choices).map((column) => ({
    ...column,
    cells: students.map((student) => cellOf(roster, column, student, byStudent.get(student) ?? [])),
  }));
  const otherMarks = columns.flatMap(({ cells, maximum }) =>
    cells.flatMap(({ results, after, isKept }) =>
      results.flatMap((each) => {
        const isOwn = after === String(each.mark?.points) && maximum === each.mark?.outOf;
        if (isOwn || after === '') return [];
        return [[each, isKept ? after : `${after}/${maximum}`] as const];
      }),
    ),
  );
  return {
    csv: formatEscapedCsv(rowsOf(roster, students, columns)),
    remarks: columns.flatMap((column) => remarksOn(roster, column)),
    otherMarks: new Map(otherMarks),
  };
}

function labsIn(marked: readonly MarkedResult[]): GradedLab[] {
  const reports = marked.flatMap(({ result }) => result.report ?? []);
  const labs = reports.map(({ lab, labTitle, points }) => ({ slug: lab, title: labTitle, points }));
  return [...new Map(labs.map((lab) => [lab.slug, lab])).values()];
}

const pointsOf = ({ labs }: MarkColumn) => labs.reduce((sum, { points }) => sum + points, 0);

function cellOf(
  { kind }: Roster,
  column: MarkColumn,
  student: Student,
  all: readonly MarkedResult[],
): Cell {
  const results = all.filter(({ result: { lab, cause } }) =>
    lab === NO_LAB ? cause !== 'absent' : column.labs.some(({ slug }) => slug === lab),
  );
  const marks = results.flatMap(({ mark }) => mark ?? []);
  const sum = marks.reduce((total, { points }) => total + points, 0);
  const isSettled = marks.length > 0 && marks.length === results.length;
  const scaled = Math.round((100 * sum * column.maximum) / (pointsOf(column) || 1)) / 100;
  const before = student.columns[column.header] ?? '';
  // A student who is excused stays excused, whatever was handed in.
  const isKept =
    kind?.platform === 'canvas' && before !== '' && (!isSettled || /^ex$/i.test(before));
  const after = isKept ? before : isSettled ? String(scaled) : '';
  return { student, results, before, after, isKept };
}

type FilledColumn = MarkColumn & { readonly cells: readonly Cell[] };

const CANVAS_STUDENT_COLUMNS = [
  'ID',
  'SIS User ID',
  'SIS Login ID',
  'Integration ID',
  'Root Account',
  'Section',
];

/** A lone `-` is not a formula: it is how platforms write "none". */
const escapeCell = (cell: string) => (cell === '-' ? cell : escapeFormula(cell));

function rowsOf(roster: Roster, students: readonly Student[], columns: readonly FilledColumn[]) {
  const { table, kind } = roster;
  const markHeaders = columns.map(({ header }) => header);
  const cellAt = (header: string, row: number) =>
    columns.find((column) => column.header === header)?.cells[row]?.after ??
    students[row]?.columns[header] ??
    '';
  if (kind?.platform !== 'canvas') {
    const headers = [...new Set([...table.header, ...markHeaders])];
    // Moodle would take an apostrophe for a change of the teacher's feedback.
    const markIndex = kind?.participant
      ? headers.indexOf(kind.assignment?.mark ?? '')
      : headers.length;
    const escaped = (cell: string, i: number) => (i > markIndex ? cell : escapeCell(cell));
    const body = students.map((_, row) => headers.map((header) => cellAt(header, row)));
    return [headers, ...body].map((cells) => cells.map(escaped));
  }
  const findHeader = (name: string) =>
    table.header.find((header) => normalizeHeader(header) === normalizeHeader(name));
  const names = [
    ...(findHeader('Student') ? ['Student'] : ['LastName', 'FirstName']),
    ...CANVAS_STUDENT_COLUMNS,
  ];
  const present = names.filter((name) => findHeader(name) || name === 'Section');
  const sources = [...present.map((name) => findHeader(name) ?? name), ...markHeaders];
  return [
    [...present, ...markHeaders],
    [
      ...present.map((_, i) => (i === 0 ? '    Points Possible' : '')),
      ...columns.map(({ maximum, isMaximumAssumed }) => (isMaximumAssumed ? '' : String(maximum))),
    ],
    ...students.map((_, row) => sources.map((header) => escapeCell(cellAt(header, row)))),
  ];
}

function remarksOn({ kind }: Roster, column: FilledColumn): string[] {
  const { header, labs, maximum, isNew, cells } = column;
  const count = cells.filter(({ after, isKept }) => after !== '' && !isKept).length;
  const list = (some: readonly Cell[], describe: (cell: Cell) => string) =>
    abbreviateList(
      some.map((cell) => `${cell.student.name} (${describe(cell)})`),
      6,
    );
  const kept = cells.filter(({ isKept }) => isKept);
  const replaced = cells.filter(
    ({ before, after }) =>
      before !== after &&
      after !== '' &&
      !/^-?$/.test(before) &&
      parsePoints(before) !== Number(after),
  );
  const scale =
    maximum === pointsOf(column) ? '' : `, scaled from ${pointsOf(column)} points to ${maximum}`;
  const slugs = labs.map(({ slug }) => slug).join(' + ');
  return [
    `${slugs}: marks for ${count} of ${cells.length} in the ${isNew ? 'new ' : ''}column "${header}"${scale}`,
    ...(isNew && kind?.platform === 'canvas'
      ? ['Canvas will ask which assignment that is. To fill one of its columns, give --column.']
      : []),
    ...(column.isMaximumAssumed
      ? [`The roster gives no maximum there, so the marks are out of ${maximum}.`]
      : []),
    ...(replaced.length > 0
      ? [`replaces other marks: ${list(replaced, ({ before, after }) => `${before} → ${after}`)}`]
      : []),
    ...(kept.length > 0 ? [`keeps what Canvas has: ${list(kept, ({ before }) => before)}`] : []),
  ];
}
