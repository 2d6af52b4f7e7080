/**
 * Finds and reads the tables that an instructor keeps beside `course.yml`. They are files of their
 * own, because a roster is downloaded anew for each assignment.
 */
import { basename, join } from 'node:path';
import { entriesIn } from '../submission/read.ts';
import { editDistance } from '../text/edit-distance.ts';
import { readBounded } from './bounded-file.ts';
import { classifyHeader, normalizeHeader } from './columns.ts';
import { foldCase } from './keys.ts';
import { RosterError } from './roster-error.ts';
import { rosterTextOf } from './roster-text.ts';
import { readTable } from './table.ts';

/** The first line of each table. */
const HEADERS = {
  extensions: 'student,assignment,days,until',
  adjustments: 'student,assignment,add,mark,late_days,reason',
  teams: 'student,team,assignment',
  logins: 'student,formerly',
} as const;

export type TermFileKind = keyof typeof HEADERS;
export const TERM_FILE_KINDS = Object.keys(HEADERS) as TermFileKind[];

const BYTES_MAX = 1024 * 1024;
const TABLE_FILE = /\.(csv|tsv|txt|xlsx?|ods|numbers)$/;

/**
 * The table of this kind, in any case, and also named in the singular.
 * @throws {RosterError} if there are two, or only a file that looks as if it was meant
 */
export function findTermFile(folder: string, kind: TermFileKind): string | undefined {
  const names = (entriesIn(folder) ?? []).map(({ name }) => name).sort();
  const exact = names.filter((name) => new RegExp(`^${kind}?\\.csv$`, 'i').test(name));
  if (exact.length > 1)
    throw new RosterError(`${exact[1]} lists ${kind} too`, 'make one file of them', exact[0]);
  if (exact[0] !== undefined) return join(folder, exact[0]);
  const similar = names.find((name) => {
    const stem = foldCase(name).replace(/( ?\(\d+\)| copy)?(\.\w+)+$/, '');
    const distanceMax = kind.length > 8 ? 2 : 0;
    return (
      TABLE_FILE.test(foldCase(name)) &&
      editDistance(`${stem.replace(/s$/, '')}s`, kind) <= distanceMax
    );
  });
  if (similar === undefined) return undefined;
  const advice = `save it as "CSV UTF-8" under the name ${kind}.csv, or move it away`;
  throw new RosterError(`it is not read, as only ${kind}.csv can list ${kind}`, advice, similar);
}

/** A line of a table, for messages. */
export interface Source {
  readonly file: string;
  readonly line: number;
}

export const errorAt = ({ file, line }: Source, problem: string, advice: string): RosterError =>
  new RosterError(`line ${line}: ${problem}`, advice, file);

export interface TermRow<Column extends string> extends Source {
  /** A student or a team, as it is written. */
  readonly who: string;
  readonly cells: Readonly<Record<Column, string>>;
}

/**
 * @param columns tells each column by its normalised header; `student` is always known
 * @param required the columns that the table must have
 * @throws {RosterError} that names the file
 */
export function readTermFile<Column extends string>(
  folder: string,
  kind: TermFileKind,
  columns: Readonly<Record<Column, (header: string) => unknown>>,
  required: readonly NoInfer<Column>[],
): TermRow<Column>[] {
  const path = findTermFile(folder, kind);
  if (path === undefined) return [];
  const file = basename(path);
  try {
    const bytes = readBounded(path, BYTES_MAX);
    if (bytes === undefined) throw new RosterError('it is larger than 1 MiB');
    const text = rosterTextOf(bytes);
    if (text.trim() === '') return [];
    const { header, rows } = readTable(text);
    const indexOf = (matches: (header: string) => unknown) =>
      header.map(normalizeHeader).findIndex(matches);
    const missing = required.find((name) => indexOf(columns[name]) < 0);
    if (missing) throw new RosterError(`it has no column ${missing}`);
    const indices = (Object.keys(columns) as Column[]).map(
      (name) => [name, indexOf(columns[name])] as const,
    );
    const whoIndex = indexOf((name) => classifyHeader(name)?.identifiesStudent);
    return rows.map(({ line, cells }) => {
      const who = cells[whoIndex]?.replace(/^(\d+)\.0$/, '$1');
      if (!who) throw new RosterError(`line ${line} needs a student`);
      const named = Object.fromEntries(indices.map(([name, i]) => [name, cells[i] ?? '']));
      return { file, line, who, cells: named as Record<Column, string> };
    });
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    const advice = error.advice ?? `begin it with the line ${HEADERS[kind]}`;
    throw new RosterError(error.message, advice, file);
  }
}
