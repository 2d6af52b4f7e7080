/**
 * Extracts the students from a table: which rows are students, what identifies them, their data.
 */

import { parseTime } from '../text/times.ts';
import { type ColumnRole, classifyHeader, normalizeHeader } from './columns.ts';
import { type Extensions, parseTimeCell, type TimeCell } from './deadline.ts';
import { extensionsIn, isDeadlineHeader } from './extensions.ts';
import { foldCase, type QualifiedId, type StudentKeys } from './keys.ts';
import type { RosterKind } from './platforms.ts';
import { RosterError } from './roster-error.ts';
import type { Table, TableRow } from './table.ts';
import { timeColumnsFor } from './time-columns.ts';

export interface RosterEntry {
  readonly line: number;
  /** Unique, and safe as a file name. */
  readonly name: string;
  readonly fullName: string;
  /** The folder as typed, relative to the roster; '' if it has to be searched for. */
  readonly dir: string;
  readonly extensionDays: number;
  readonly extensions?: Extensions;
  readonly time?: TimeCell | undefined;
  readonly keys: StudentKeys;
  readonly columns: Readonly<Record<string, string>>;
}

export interface RosterEntries {
  readonly entries: readonly RosterEntry[];
  /** The rows that are not students. */
  readonly skippedRows: readonly { readonly line: number; readonly reason: string }[];
  /** The headers that identify a student. `usedHeaders` has the other known ones. */
  readonly identifyingHeaders: readonly string[];
  readonly usedHeaders: readonly string[];
  /** The header of the column that names teams. */
  readonly teamHeader: string | undefined;
  /** Time columns of several assignments, if it is unknown which one applies. */
  readonly ambiguousTimeColumns: readonly string[];
  /** Unrecognised columns that hold times, if no submission time column was recognised. */
  readonly possibleTimeColumns: readonly string[];
}

const LOGIN_PATTERN = /^[A-Za-z0-9][A-Za-z0-9._@-]{0,99}$/;
/** Matches personal names that are also valid file names. */
const NAME_PATTERN = /^[\p{L}\p{N}](?:[\p{L}\p{M}\p{N} .,_@'’()+-]{0,98}[\p{L}\p{M}\p{N}_@)-])?$/u;

/** The roles that can identify a student, in order of preference. */
const IDENTIFYING_ROLES: readonly ColumnRole[] = [
  'student',
  'username',
  'name',
  'id',
  'sid',
  'email',
  'identifier',
];

/** Roles that never hold personal names, so `Nan` or `Null` there means an empty cell. */
const NON_NAME_ROLES: readonly ColumnRole[] = [
  'id',
  'sid',
  'email',
  'submission',
  'submittedAt',
  'extensionDays',
];

/** @throws {RosterError} if the name cannot be used as a folder name */
export function checkName(name: string, location: string): void {
  if (/^\d([.,]\d+)?E\+\d+$/i.test(name)) {
    throw new RosterError(
      `${location}: the spreadsheet has cut the number ${name}, so that it could be several students’`,
      'format the column as text or as a whole number there, and save again',
    );
  }
  if (NAME_PATTERN.test(name)) return;
  throw new RosterError(
    `${location}: the name ${JSON.stringify(name)} cannot be used for a result folder; use letters, digits, ".", "_", "@" and "-"`,
  );
}

/** @throws {RosterError} */
export function parseEntries(table: Table, kind?: RosterKind, lab?: string): RosterEntries {
  const columns = new RosterColumns(table.header, kind, lab);
  const { rows, skippedRows } = studentRowsIn(table, columns);
  const identifiers = identifyingRolesOf(rows, columns);
  const entries = rows.map((row) => entryOf(row, identifiers, columns));
  return {
    entries,
    skippedRows,
    identifyingHeaders: identifiers.flatMap((role) => columns.headersOf(role)),
    usedHeaders: (['group', 'dir', 'submittedAt', 'extensionDays'] as const).flatMap((role) =>
      columns.headersOf(role),
    ),
    teamHeader: columns.headersOf('group')[0],
    ambiguousTimeColumns: columns.ambiguousTimeColumns,
    possibleTimeColumns:
      columns.headersOf('submittedAt').length > 0 ? [] : timeLikeColumnsIn(table),
  };
}

function timeLikeColumnsIn({ header, rows }: Table): string[] {
  return header.filter((name, i) => {
    const cells = rows.flatMap((row) => row.cells[i] || []);
    const areTimes = cells.map(parseTime).every((parsed) => 'time' in parsed);
    return !classifyHeader(name) && !isDeadlineHeader(name) && cells.length > 0 && areTimes;
  });
}

/** Looks up the cells of a row by role. */
class RosterColumns {
  readonly header: readonly string[];
  readonly kind: RosterKind | undefined;
  /** The position of the GitHub login, or -1. */
  readonly githubIndex: number;
  readonly ambiguousTimeColumns: readonly string[];
  /** The role of the only column that identifies students, if it holds names. */
  readonly soleNameRole: ColumnRole | undefined;
  readonly #indices = new Map<ColumnRole, number[]>();

  constructor(header: readonly string[], kind?: RosterKind, lab?: string) {
    this.header = header;
    this.kind = kind;
    const titles = header.map(normalizeHeader);
    this.githubIndex = titles.indexOf(
      titles.includes('github username') ? 'github username' : 'username',
    );
    for (const [i, name] of header.entries()) {
      // In some languages, a worksheet calls its participants' column `ID`.
      const role = name === kind?.participantHeader ? 'identifier' : classifyHeader(name)?.role;
      if (role !== undefined) this.#indices.set(role, [...this.#indicesOf(role), i]);
    }
    // In German rosters, `Name` next to `Vorname` means the surname.
    if (this.#indicesOf('first').length > 0 && this.#indicesOf('last').length === 0) {
      this.#indices.set('last', this.#indicesOf('name'));
      this.#indices.delete('name');
    }
    // Beside a column of teams, one of groups has tutorials or sections.
    const teams = this.#indicesOf('group').filter((i) => /team/i.test(header[i] ?? ''));
    if (teams.length > 0) this.#indices.set('group', teams);
    const roles = IDENTIFYING_ROLES.flatMap((role) => this.#indicesOf(role).map(() => role));
    this.soleNameRole = roles.find((role) => roles.length === 1 && !NON_NAME_ROLES.includes(role));
    const times = timeColumnsFor(header, this.#indicesOf('submittedAt'), lab);
    this.#indices.set('submittedAt', times.length === 1 ? times : []);
    this.ambiguousTimeColumns = times.length > 1 ? times.map((i) => header[i] ?? '') : [];
  }

  #indicesOf = (role: ColumnRole) => this.#indices.get(role) ?? [];

  headersOf(role: ColumnRole): string[] {
    return this.#indicesOf(role).map((i) => this.header[i] ?? '');
  }

  /** The first non-empty cell with this role, or ''. */
  get(row: TableRow, role: ColumnRole): string {
    return this.getAll(row, [role])[0] ?? '';
  }

  getAll({ cells }: TableRow, roles: readonly ColumnRole[]): string[] {
    return roles.flatMap((role) =>
      this.#indicesOf(role).flatMap((i) => this.#normalizeCell(role, cells[i]) || []),
    );
  }

  /** Drops placeholders for an empty cell, and the `.0` that programs add to integers. */
  #normalizeCell(role: ColumnRole, cell = ''): string {
    const text = cell.replace(/\s+/g, ' ');
    return this.#isPlaceholder(role, text) ? '' : text.replace(/^(\d+)\.0$/, '$1');
  }

  #isPlaceholder(role: ColumnRole, text: string): boolean {
    if (/^(nan|null)$/.test(text)) return role !== this.soleNameRole;
    if (/^(Nan|NAN|Null)$/.test(text)) return NON_NAME_ROLES.includes(role);
    return /^(n\/a|nan|null|[-–—]+)$/i.test(text);
  }
}

const TOTAL_ROW_LABEL = /^(grand )?(total|sum|summe|gesamt|average|mean|mittelwert)s?:?$/i;

/** Distinguishes a student whose name is Sum or Mean from a row of totals. */
function isPersonRow(row: TableRow, columns: RosterColumns): boolean {
  if ((['first', 'last'] as const).every((role) => /^\p{L}/u.test(columns.get(row, role))))
    return true;
  const name = columns.soleNameRole ? columns.get(row, columns.soleNameRole) : '';
  return /^(sum|mean)$/i.test(name) && !row.cells.some((cell) => /^\d[\d.,% ]*$/.test(cell));
}

/** Drops rows that are not students: maximum points, a platform's test student, a final total. */
function studentRowsIn({ rows }: Table, columns: RosterColumns) {
  const isCanvas = columns.kind?.platform === 'canvas';
  const skippedRows: { line: number; reason: string }[] = [];
  const studentRows = rows.filter((row) => {
    const { line, cells } = row;
    const firstCell = cells.find((cell) => cell !== '') ?? '';
    const lacksId = isCanvas && columns.get(row, 'id') === '';
    const isTotal =
      row === rows.at(-1) && TOTAL_ROW_LABEL.test(firstCell) && !isPersonRow(row, columns);
    if (lacksId || isTotal || /^points possible$/i.test(firstCell)) {
      skippedRows.push({ line, reason: `“${firstCell}” is no student` });
      return false;
    }
    const role = columns.kind?.roleHeader && cells[columns.header.indexOf(columns.kind.roleHeader)];
    if (role && /^(teacher|instructor|h?ta|staff)$/i.test(role)) {
      skippedRows.push({ line, reason: `${firstCell} is staff (${role})` });
      return false;
    }
    if (isCanvas && /^(Student, Test|Test Student)$/.test(fullNameOf(row, columns))) {
      skippedRows.push({ line, reason: 'the test student of Canvas' });
      return false;
    }
    if (columns.getAll(row, [...IDENTIFYING_ROLES, 'first', 'last']).length > 0) return true;
    if (columns.getAll(row, ['dir', 'submittedAt', 'extensionDays']).length > 0) {
      const names = IDENTIFYING_ROLES.flatMap((role) => columns.headersOf(role));
      throw new RosterError(`line ${line} has no name`, `fill in ${names.join(' or ')}`);
    }
    skippedRows.push({ line, reason: 'names nobody' });
    return false;
  });
  return { rows: studentRows, skippedRows };
}

/**
 * Chooses the columns that identify students. Columns of login-like names are preferred to columns
 * of personal names. A column is unusable if, judging by the other columns, two people share a
 * value in it.
 */
function identifyingRolesOf(
  rows: readonly TableRow[],
  columns: RosterColumns,
): readonly ColumnRole[] {
  const nonEmptyRoles = IDENTIFYING_ROLES.filter((role) =>
    rows.some((row) => columns.get(row, role) !== ''),
  );
  for (const pattern of [LOGIN_PATTERN, NAME_PATTERN]) {
    const usableRoles = nonEmptyRoles.filter((role) => {
      const cells = rows.map((row) => columns.get(row, role)).filter(Boolean);
      return cells.every((cell) => pattern.test(cell)) && !hasDuplicates(rows, role, columns);
    });
    // Later columns are fallbacks, such as for a guest without a login.
    const identifyAllRows = (roles: readonly ColumnRole[]) =>
      rows.every((row) => columns.getAll(row, roles).length > 0);
    const count = usableRoles.findIndex((_, i) => identifyAllRows(usableRoles.slice(0, i + 1)));
    if (count >= 0) return usableRoles.slice(0, count + 1);
  }
  return nonEmptyRoles;
}

function hasDuplicates(
  rows: readonly TableRow[],
  role: ColumnRole,
  columns: RosterColumns,
): boolean {
  const otherRoles = (['username', 'sid', 'email'] as const).filter((other) => other !== role);
  return otherRoles.some((other) => {
    const firstValueByName = new Map<string, string>();
    return rows.some((row) => {
      const [name, otherValue] = [columns.get(row, role), columns.get(row, other)];
      if (name === '' || otherValue === '') return false;
      const firstValue = firstValueByName.getOrInsert(name, otherValue);
      return firstValue !== otherValue;
    });
  });
}

function entryOf(
  row: TableRow,
  identifiers: readonly ColumnRole[],
  columns: RosterColumns,
): RosterEntry {
  const { line, cells } = row;
  const get = (role: ColumnRole) => columns.get(row, role);
  const [name = ''] = columns.getAll(row, identifiers);
  if (name === '') {
    const names = IDENTIFYING_ROLES.flatMap((role) => columns.headersOf(role));
    throw new RosterError(`line ${line} has no name`, `fill in ${names.join(' or ')}`);
  }
  checkName(name, `line ${line}`);
  const days = get('extensionDays').normalize('NFKC').replace(',', '.');
  if (days !== '' && !/^\d+(\.\d+)?$/.test(days)) {
    const [header] = columns.headersOf('extensionDays');
    throw new RosterError(
      `line ${line}: ${header} is ${JSON.stringify(get('extensionDays'))}, not a number of days`,
      'give a number such as 2 or 1.5, or leave the cell empty',
    );
  }
  const [header = ''] = columns.headersOf('submittedAt');
  const submittedAt = get('submittedAt');
  const extensions = extensionsIn(row, columns.header, columns.kind);
  return {
    line,
    name,
    fullName: fullNameOf(row, columns),
    dir: get('dir'),
    extensionDays: Number(days),
    // A number of days settles what could not be read.
    extensions: days === '' ? extensions : { ...extensions, unreadable: [] },
    ...(submittedAt ? { time: parseTimeCell(`line ${line}: ${header}`, submittedAt) } : {}),
    keys: studentKeysOf(name, row, columns),
    columns: Object.fromEntries(columns.header.map((key, i) => [key, cells[i] ?? ''])),
  };
}

function fullNameOf(row: TableRow, columns: RosterColumns): string {
  const get = (role: ColumnRole) => columns.get(row, role);
  const joinedName = [get('first'), get('last')].filter(Boolean).join(' ');
  // Canvas has the personal name in the column `Student`.
  return joinedName || get('name') || (LOGIN_PATTERN.test(get('student')) ? '' : get('student'));
}

function studentKeysOf(name: string, row: TableRow, columns: RosterColumns): StudentKeys {
  const get = (role: ColumnRole) => columns.get(row, role);
  const personalIds = columns.getAll(row, [
    'student',
    'username',
    'id',
    'sid',
    'email',
    'identifier',
  ]);
  const platformIds = (kind: 'moodle' | 'canvas' | 'submission', text: string): QualifiedId[] => {
    const number = /\d+$/.exec(text)?.[0];
    return number === undefined ? [] : [`${kind}:${number}`];
  };
  const login = row.cells[columns.githubIndex];
  return {
    name,
    platform: columns.kind?.platform,
    team: get('group'),
    // Team ids come first, so that all members match their upload by the same id.
    ids: [
      ...platformIds('submission', get('submission')),
      ...columns.getAll(row, ['repository']).map((id): QualifiedId => `repository:${id}`),
      ...(login ? [`github:${foldCase(login)}` as const] : []),
      ...personalIds.map((id): QualifiedId => `personal:${id}`),
      ...platformIds('moodle', get('identifier')),
      ...platformIds('canvas', get('id')),
    ],
    aliases: [
      ...columns.getAll(row, ['student', 'name']).flatMap(nameOrderings),
      ...nameOrderings([get('first'), get('last')].filter(Boolean).join(' ')),
      get('email').split('@')[0] ?? '',
    ].filter(Boolean),
  };
}

/** Returns the name in both orders, since a folder may have either given name or surname first. */
function nameOrderings(name: string): string[] {
  const words = name.split(/[\s,]+/);
  const reversed = name.includes(',')
    ? name.split(',').reverse().join(' ')
    : [words.at(-1), ...words.slice(0, -1)].join(' ');
  return [name, reversed];
}
