/** Reads the marks that a batch has given, from its `grades.csv`. */
import { join } from 'node:path';
import { classifyHeader } from './columns.ts';
import { parseEntries } from './entries.ts';
import { EXPORTED_NAMES } from './export.ts';
import { parsePoints } from './mark-columns.ts';
import { contentsOf } from './output-folder.ts';
import { detectRosterKind } from './platforms.ts';
import { type GradedVersion, NO_LAB, type ResultLine, versionsIn } from './results.ts';
import { RosterError } from './roster-error.ts';
import { rosterTextOf } from './roster-text.ts';
import type { ListedStudent } from './student.ts';
import { readTable } from './table.ts';
import type { SettledMark } from './term-inputs.ts';

export interface StoredMark extends SettledMark {
  readonly student: ListedStudent;
  readonly lab: string;
  /** Picks the version that the mark is for. */
  readonly versionIn: (line: ResultLine) => GradedVersion;
}

/** Undefined if the folder has no such table. @throws {RosterError} */
export function readStoredMarks(folder: string): StoredMark[] | undefined {
  const file = join(folder, EXPORTED_NAMES.grades);
  const bytes = contentsOf(file);
  if (bytes === undefined) return undefined;
  const advice = 'restore it as it was written, in UTF-8, or grade that assignment again';
  try {
    const table = readTable(rosterTextOf(bytes));
    // Our columns follow the roster's, which may have the same names.
    const names = table.header.map((name) => name.replace(/ \(\d+\)$/, ''));
    const start = names.findLastIndex((name, i) => name === 'lab' && names[i + 1] === 'earned');
    if (start < 0) throw new RosterError('it lacks the columns lab and earned');
    // Only who a row is about matters here, and its other cells may be escaped or edited.
    const isTiming = (i: number) =>
      /^(submittedAt|extensionDays)$/.test(classifyHeader(table.header[i] ?? '')?.role ?? '');
    const roster = {
      ...table,
      header: table.header.slice(0, start),
      rows: table.rows.map(({ line, cells }) => ({
        line,
        cells: cells.map((cell, i) => (isTiming(i) ? '' : cell.replace(/^'(?=[-=+@])/, ''))),
      })),
    };
    const rows = new Map(table.rows.map(({ line, cells }) => [line, cells]));
    return parseEntries(roster, detectRosterKind(roster)).entries.map((entry) => {
      const { name, fullName, line, columns } = entry;
      const cell = (header: string) => rows.get(line)?.[names.indexOf(header, start)] ?? '';
      const isMarked = ({ conditions, commit }: GradedVersion) =>
        commit ? commit.id === cell('commit') : conditions.files.slice(0, 16) === cell('files');
      return {
        student: { name, fullName, line, columns, extensionDays: 0 },
        lab: cell('lab') || NO_LAB,
        points: cell('final') === 'EX' ? 'excused' : parsePoints(cell('final')),
        maxPoints: parsePoints(cell('points')) ?? 0,
        lateDays: parsePoints(cell('late_days_used')) ?? 0,
        versionIn: (result) => versionsIn(result).find(isMarked) ?? result,
      };
    });
  } catch (error) {
    throw error instanceof RosterError ? new RosterError(error.message, advice, file) : error;
  }
}
