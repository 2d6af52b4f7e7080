/**
 * Chooses the column of a roster that takes the marks of each lab. A mark in another assignment's
 * column would overwrite a correct one, so a column is chosen only if it is unambiguous.
 */
import { classifyHeader, normalizeHeader, subjectOf } from './columns.ts';
import { CANVAS_ASSIGNMENT } from './platforms.ts';
import type { ListedRoster } from './roster.ts';
import { RosterError } from './roster-error.ts';

export interface GradedLab {
  readonly slug: string;
  readonly title: string;
  readonly points: number;
  /** Set if the points are those of an assignment, which may be a part of the lab. */
  readonly assignment?: { readonly name: string; readonly isWholeLab: boolean } | undefined;
}

/** A column chosen by the user. Without `lab`, it gets the sum of all remaining labs. */
export interface ColumnChoice {
  readonly lab?: string;
  readonly header: string;
}

export interface MarkColumn {
  readonly header: string;
  /** The labs whose marks are added up. */
  readonly labs: readonly GradedLab[];
  /** The maximum score of the column. Marks are scaled to it. */
  readonly maximum: number;
  /** Whether the roster has the column without its maximum, so that nothing is scaled. */
  readonly isMaximumAssumed: boolean;
  /** Whether the roster lacks this column. */
  readonly isNew: boolean;
}

type RosterSheet = Pick<ListedRoster, 'table' | 'kind' | 'students'>;

/** Finds a column by its header or its Canvas assignment title. @throws {RosterError} */
export function findMarkColumn(sheet: RosterSheet, name: string): string {
  const headers = markHeadersOf(sheet);
  const matchesName = (header: string) =>
    normalizeHeader(titleOf(header)) === normalizeHeader(name);
  const [match, ...others] = headers.includes(name) ? [name] : headers.filter(matchesName);
  if (match !== undefined && others.length === 0) return match;
  throw new RosterError(
    `--column ${JSON.stringify(name)} names ${match ? 'several columns' : 'no column for marks'} of the roster`,
    headers.length > 0 ? `give one of ${quoteAll(headers)}` : 'leave --column out',
  );
}

/** @throws {RosterError} if the user has to choose, or a maximum is not a number */
export function markColumnsOf(
  sheet: RosterSheet,
  labs: readonly GradedLab[],
  choices: readonly ColumnChoice[],
): MarkColumn[] {
  const labsByHeader = new Map<string, GradedLab[]>();
  for (const lab of labs) {
    const choice =
      choices.find((candidate) => candidate.lab === lab.slug) ??
      choices.find((candidate) => !candidate.lab);
    const header = choice?.header ?? headerFor(sheet, lab, labs);
    labsByHeader.set(header, [...(labsByHeader.get(header) ?? []), lab]);
  }
  return [...labsByHeader].map(([header, columnLabs]) => {
    const isNew = !sheet.table.header.includes(header);
    const points = columnLabs.reduce((sum, lab) => sum + lab.points, 0);
    const rosterMaximum = isNew ? points : maximumOf(sheet, header);
    return {
      header,
      labs: columnLabs,
      isNew,
      maximum: rosterMaximum || points,
      isMaximumAssumed: rosterMaximum === 0,
    };
  });
}

function headerFor(sheet: RosterSheet, lab: GradedLab, labs: readonly GradedLab[]): string {
  const { kind, students } = sheet;
  if (kind?.assignment) {
    if (labs.length === 1) return kind.assignment.mark;
    throw new RosterError(
      `the roster has one column for marks, and ${labs.length} labs were graded: ${labs.map(({ slug }) => slug).join(', ')}`,
      `choose one with --lab, or add them up with --column ${JSON.stringify(kind.assignment.mark)}`,
    );
  }
  const headers = markHeadersOf(sheet);
  const { name = lab.slug, isWholeLab = true } = lab.assignment ?? {};
  const subjects = isWholeLab ? [lab.slug, lab.title].map(subjectOf).filter(Boolean) : [];
  const compact = (text: string) => normalizeHeader(text).replaceAll(' ', '');
  // The subject has no numbers, and `raft-1` is not `raft-2`.
  const isOfAssignment = (title: string) =>
    lab.assignment && (compact(title) === compact(name) || subjectOf(title) === compact(name));
  const matchingHeaders = headers.filter(
    (header) => isOfAssignment(titleOf(header)) || subjects.includes(subjectOf(titleOf(header))),
  );
  if (matchingHeaders.length > 1) {
    throw new RosterError(
      `several columns could be that of ${lab.slug}: ${quoteAll(matchingHeaders)}`,
      `choose one, as in --column ${JSON.stringify(`${lab.slug}=${matchingHeaders[0]}`)}`,
    );
  }
  const isOnlyAssignment = kind?.platform === 'canvas' && headers.length === 1 && labs.length === 1;
  const emptyColumns = headers.filter((header) =>
    students.every(({ columns }) => !columns[header]),
  );
  return matchingHeaders[0] ?? (isOnlyAssignment ? emptyColumns[0] : undefined) ?? name;
}

/** The columns that can take marks. */
function markHeadersOf({ table, kind }: RosterSheet): readonly string[] {
  if (kind?.assignment) return [kind.assignment.mark];
  return table.header.filter((header) =>
    kind?.platform === 'canvas'
      ? CANVAS_ASSIGNMENT.test(header)
      : classifyHeader(header) === undefined,
  );
}

const titleOf = (header: string) => CANVAS_ASSIGNMENT.exec(header)?.[1] ?? header;

const quoteAll = (headers: readonly string[]) =>
  headers.map((name) => JSON.stringify(name)).join(', ');

/** The points that the platform gives for an assignment; 0 if the roster does not say. */
function maximumOf({ table, kind }: RosterSheet, header: string): number {
  const maximumHeader = kind?.assignment?.maximum ?? `${header} - Max Points`;
  const pointsPossible = table.rows.filter(({ cells }) =>
    cells.some((cell) => /^points\s+possible$/i.test(cell)),
  );
  const [rows, index] =
    pointsPossible.length > 0
      ? [pointsPossible, table.header.indexOf(header)]
      : [table.rows, table.header.indexOf(maximumHeader)];
  const row = rows.find(({ cells }) => cells[index]);
  const cell = row?.cells[index];
  if (cell === undefined) return 0;
  const maximum = parsePoints(cell);
  if (maximum !== undefined) return maximum;
  throw new RosterError(
    `line ${row?.line}: the maximum of ${JSON.stringify(header)} is ${JSON.stringify(cell)}, not a number of points`,
    'grade the assignment in points, and export the roster again',
  );
}

/** Reads `100`, `7,50`, `1,000.00` or `2E+01`. Refuses `1,000`, which is 1 in some countries. */
export function parsePoints(text: string): number | undefined {
  const cell = text.normalize('NFKC');
  if (/^\d(\.\d+)?E\+\d+$/i.test(cell)) return Number(cell);
  const [, integerPart, fraction = ''] =
    /^(\d+)(?:[.,](\d{1,2}|\d{4,}))?$/.exec(cell) ??
    /^(\d{1,3}(?:[.,\s']\d{3})+)[.,](\d{1,2})$/.exec(cell) ??
    [];
  return integerPart === undefined
    ? undefined
    : Number(`${integerPart.replace(/\D/g, '')}.${fraction}`);
}
