/**
 * The file for importing marks into the platform: the roster as it came, with one row for each
 * student and the marks in the platform's own column.
 *
 * - Canvas reads the student columns in a fixed order, and treats all other columns as assignments.
 *   An empty cell erases a mark.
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
import { type EarlierGradebook, worksheetCells } from './moodle.ts';
import { NO_LAB } from './results.ts';
import type { ListedRoster } from './roster.ts';
import type { ListedStudent } from './student.ts';

export interface Gradebook {
  /** The CSV file. */
  readonly bytes: Buffer;
  /** Sentences that the instructor should read before importing. */
  readonly remarks: readonly string[];
  /** The gradebook value, such as `8/10`, of each result whose own mark differs from it. */
  readonly differingMarks: ReadonlyMap<MarkedResult, string>;
}

interface Cell {
  readonly student: ListedStudent;
  readonly results: readonly MarkedResult[];
  readonly oldValue: string;
  readonly newValue: string;
  /** Whether the roster's value is kept instead of being overwritten with our mark. */
  readonly isKept: boolean;
}

interface GradebookContext {
  readonly assignment?: GradedLab['assignment'];
  /** What an earlier grading has written, which may have been uploaded. */
  readonly earlier?: EarlierGradebook | undefined;
}

/** @throws {RosterError} if the user has to choose a column */
export function gradebookOf(
  roster: ListedRoster,
  markedResults: readonly MarkedResult[],
  choices: readonly ColumnChoice[] = [],
  { assignment, earlier }: GradebookContext = {},
): Gradebook {
  const students = roster.students.toSorted((a, b) => a.line - b.line);
  const byStudent = groupBy(markedResults, ({ student }) => [student]);
  const labs = labsIn(markedResults).map((lab) => ({ ...lab, assignment }));
  const columns = markColumnsOf(roster, labs, choices).map((column) => ({
    ...column,
    cells: students.map((student) => cellOf(roster, column, student, byStudent.get(student) ?? [])),
  }));
  const differingMarks = columns.flatMap(({ cells, maximum }) =>
    cells.flatMap(({ results, newValue, isKept }) =>
      results.flatMap((entry) => {
        const isSameMark =
          newValue === String(entry.mark?.points) && maximum === entry.mark?.maxPoints;
        if (isSameMark || newValue === '') return [];
        return [[entry, isKept ? newValue : `${newValue}/${maximum}`] as const];
      }),
    ),
  );
  return {
    bytes: Buffer.from(formatEscapedCsv(rowsOf(roster, students, columns, earlier))),
    remarks: columns.flatMap((column) => describeColumn(roster, column)),
    differingMarks: new Map(differingMarks),
  };
}

function labsIn(markedResults: readonly MarkedResult[]): GradedLab[] {
  const reports = markedResults.flatMap(({ result }) => result.report ?? []);
  const labs = reports.map(({ lab, labTitle, points }) => ({ slug: lab, title: labTitle, points }));
  return [...new Map(labs.map((lab) => [lab.slug, lab])).values()];
}

const pointsOf = ({ labs }: MarkColumn) => labs.reduce((sum, { points }) => sum + points, 0);

function cellOf(
  { kind }: ListedRoster,
  column: MarkColumn,
  student: ListedStudent,
  studentResults: readonly MarkedResult[],
): Cell {
  const results = studentResults.filter(({ result: { lab, cause }, mark, isExcused }) =>
    lab === NO_LAB
      ? cause !== 'absent' || mark || isExcused
      : column.labs.some(({ slug }) => slug === lab),
  );
  const marks = results.flatMap(({ mark }) => mark ?? []);
  const sum = marks.reduce((total, { points }) => total + points, 0);
  const hasAllMarks = marks.length > 0 && marks.length === results.length;
  const scaledMark = Math.round((100 * sum * column.maximum) / (pointsOf(column) || 1)) / 100;
  const oldValue = student.columns[column.header] ?? '';
  const isCanvas = kind?.platform === 'canvas';
  // Only Canvas has a word for a student who is excused.
  const excusal = isCanvas && studentResults.some(({ isExcused }) => isExcused) ? 'EX' : '';
  const ourValue = hasAllMarks ? String(scaledMark) : excusal;
  // A student who is excused there stays excused, whatever was submitted.
  const isKept = isCanvas && oldValue !== '' && (ourValue === '' || /^ex$/i.test(oldValue));
  const newValue = isKept ? oldValue : ourValue;
  return { student, results, oldValue, newValue, isKept };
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

function rowsOf(
  roster: ListedRoster,
  students: readonly ListedStudent[],
  columns: readonly FilledColumn[],
  earlier: EarlierGradebook | undefined,
) {
  const { table, kind } = roster;
  const markHeaders = columns.map(({ header }) => header);
  const cellAt = (header: string, row: number) =>
    columns.find((column) => column.header === header)?.cells[row]?.newValue ??
    students[row]?.columns[header] ??
    '';
  if (kind?.platform !== 'canvas') {
    const headers = [...new Set([...table.header, ...markHeaders])];
    // Do not escape cells after the mark: Moodle would import the apostrophe as edited feedback.
    const markIndex = kind?.participantHeader
      ? headers.indexOf(kind.assignment?.mark ?? '')
      : headers.length;
    const escapeUpToMark = (cell: string, i: number) => (i > markIndex ? cell : escapeCell(cell));
    const changedCellsOf = worksheetCells(roster, earlier);
    const body = students.map((student, row) => {
      const { newValue = '', results = [] } = columns[0]?.cells[row] ?? {};
      const changedCells = changedCellsOf(student, newValue, results);
      return headers.map((header) => changedCells.get(header) ?? cellAt(header, row));
    });
    return [headers, ...body].map((cells) => cells.map(escapeUpToMark));
  }
  const findHeader = (name: string) =>
    table.header.find((header) => normalizeHeader(header) === normalizeHeader(name));
  const names = [
    ...(findHeader('Student') ? ['Student'] : ['LastName', 'FirstName']),
    ...CANVAS_STUDENT_COLUMNS,
  ];
  const studentHeaders = names.filter((name) => findHeader(name) || name === 'Section');
  const sourceHeaders = [...studentHeaders.map((name) => findHeader(name) ?? name), ...markHeaders];
  return [
    [...studentHeaders, ...markHeaders],
    [
      ...studentHeaders.map((_, i) => (i === 0 ? '    Points Possible' : '')),
      ...columns.map(({ maximum, isMaximumAssumed }) => (isMaximumAssumed ? '' : String(maximum))),
    ],
    ...students.map((_, row) => sourceHeaders.map((header) => escapeCell(cellAt(header, row)))),
  ];
}

function describeColumn({ kind }: ListedRoster, column: FilledColumn): string[] {
  const { header, labs, maximum, isNew, cells } = column;
  const count = cells.filter(({ newValue, isKept }) => newValue !== '' && !isKept).length;
  const formatCells = (subset: readonly Cell[], describe: (cell: Cell) => string) =>
    abbreviateList(
      subset.map((cell) => `${cell.student.name} (${describe(cell)})`),
      6,
    );
  const keptCells = cells.filter(({ isKept }) => isKept);
  const replacedCells = cells.filter(
    ({ oldValue, newValue }) =>
      oldValue !== newValue &&
      newValue !== '' &&
      !/^-?$/.test(oldValue) &&
      parsePoints(oldValue) !== Number(newValue),
  );
  const scalingNote =
    maximum === pointsOf(column) ? '' : `, scaled from ${pointsOf(column)} points to ${maximum}`;
  const slugs = labs.map(({ slug, assignment }) => assignment?.name ?? slug).join(' + ');
  return [
    `${slugs}: marks for ${count} of ${cells.length} in the ${isNew ? 'new ' : ''}column "${header}"${scalingNote}`,
    ...(isNew && kind?.platform === 'canvas'
      ? ['Canvas will ask which assignment that is. To fill one of its columns, give --column.']
      : []),
    ...(column.isMaximumAssumed
      ? [`The roster gives no maximum there, so the marks are out of ${maximum}.`]
      : []),
    ...(replacedCells.length > 0
      ? [
          `replaces other marks: ${formatCells(replacedCells, ({ oldValue, newValue }) => `${oldValue} → ${newValue}`)}`,
        ]
      : []),
    ...(keptCells.length > 0
      ? [`keeps what Canvas has: ${formatCells(keptCells, ({ oldValue }) => oldValue)}`]
      : []),
  ];
}
