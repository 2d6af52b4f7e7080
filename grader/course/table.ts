/**
 * Parses a real-world CSV file: any common separator, a title above the header, empty rows and
 * columns. The header is the row with the most known column names (see `columns.ts`).
 */
import { CsvError, parse } from 'csv-parse/sync';
import { classifyHeader } from './columns.ts';
import { RosterError } from './roster-error.ts';

export interface TableRow {
  /** The first line of the row in the file, counted from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

export interface Table {
  readonly separator: Separator;
  /** Unique column names. An unnamed column is called `column 3`, after its position. */
  readonly header: readonly string[];
  readonly rows: readonly TableRow[];
  /** Lines above the header, such as a title. */
  readonly preamble: readonly TableRow[];
}

const SEPARATORS = { ',': 'commas', ';': 'semicolons', '\t': 'tabs', '|': 'bars' } as const;
export type Separator = keyof typeof SEPARATORS;
export const separatorName = (separator: Separator) => SEPARATORS[separator];

/** The header is searched for in this many rows. */
const HEADER_SEARCH_ROWS = 20;

/** @throws {RosterError} */
export function readTable(text: string): Table {
  // Excel may declare the separator in a first line such as `sep=;`.
  const declaredSeparator = /^sep=(.)\r?\n?/i.exec(text)?.[1];
  const allSeparators = Object.keys(SEPARATORS) as Separator[];
  const candidates = allSeparators.filter((separator) => separator === declaredSeparator);
  const attempts = (candidates.length > 0 ? candidates : allSeparators).map((separator) =>
    parseWithSeparator(text, separator),
  );
  const best = attempts.reduce((a, b) => (scoreOf(b) > scoreOf(a) ? b : a));
  if (best.errorLine !== undefined) {
    throw new RosterError(
      `line ${best.errorLine} has a quotation mark that is not closed, or that stands inside a value`,
      'put quotation marks around the whole value, and double those inside it',
    );
  }
  if (best.knownHeaderCount === 0) {
    const firstRow = best.rows.find(hasContent)?.cells.join(', ').slice(0, 100) ?? '';
    throw new RosterError(
      firstRow === ''
        ? 'it is empty'
        : `no column says who a student is; the first row has ${JSON.stringify(firstRow)}`,
      'name a column student, username, email or id in the first row',
    );
  }
  return tableOf(best);
}

interface ParseAttempt {
  readonly separator: Separator;
  readonly rows: readonly TableRow[];
  /** The index of the best header row, and the number of known column names in it. */
  readonly headerIndex: number;
  readonly knownHeaderCount: number;
  /** The line of the first row that cannot be parsed. `rows` holds the rows above it. */
  readonly errorLine?: number;
}

/** Ranks a separator. If two find the same header, the one that parses the whole file wins. */
const scoreOf = ({ knownHeaderCount, rows, headerIndex, errorLine }: ParseAttempt) =>
  knownHeaderCount * 1000 +
  Math.min(999, rows[headerIndex]?.cells.length ?? 0) +
  (errorLine ? 0 : 0.5);

function parseWithSeparator(text: string, separator: Separator): ParseAttempt {
  const rows: TableRow[] = [];
  let line = 1;
  let errorLine: number | undefined;
  try {
    parse(text.replace(/\r\n?/g, '\n'), {
      delimiter: separator,
      trim: true,
      relax_column_count: true,
      on_record(record, { lines }) {
        rows.push({ line, cells: record.map((cell) => cell.trim()) });
        line = lines + 1;
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    errorLine = line;
  }
  const counts = rows.slice(0, HEADER_SEARCH_ROWS).map(({ cells }) => countKnownHeaders(cells));
  const knownHeaderCount = Math.max(0, ...counts);
  return {
    separator,
    rows,
    headerIndex: Math.max(0, counts.indexOf(knownHeaderCount)),
    knownHeaderCount,
    errorLine,
  };
}

/** Counts the known column names in a row. Returns 0 unless one of them identifies students. */
function countKnownHeaders(cells: readonly string[]): number {
  const knownColumns = new Set(cells.flatMap((cell) => classifyHeader(cell) ?? []));
  return [...knownColumns].some((info) => info.identifiesStudent) ? knownColumns.size : 0;
}

const hasContent = ({ cells }: TableRow) => cells.some((cell) => cell !== '');

function tableOf({ separator, rows, headerIndex }: ParseAttempt): Table {
  const names = rows[headerIndex]?.cells ?? [];
  const dataRows = rows.slice(headerIndex + 1).filter(hasContent);
  const tooWideRow = dataRows.find(({ cells }) =>
    cells.slice(names.length).some((cell) => cell !== ''),
  );
  if (tooWideRow !== undefined) {
    const cells = tooWideRow.cells.length;
    throw new RosterError(
      `line ${tooWideRow.line} has ${cells} cells, and the header only ${names.length}`,
      `put quotation marks around a value that holds one of the ${separatorName(separator)}`,
    );
  }
  const nonEmptyColumns = names.flatMap((name, i) =>
    name !== '' || dataRows.some(({ cells }) => (cells[i] ?? '') !== '') ? i : [],
  );
  const usedNames = new Set<string>();
  const header = nonEmptyColumns.map((i) => {
    const name = names[i] || `column ${i + 1}`;
    let uniqueName = name;
    for (let n = 2; usedNames.has(uniqueName); n++) uniqueName = `${name} (${n})`;
    usedNames.add(uniqueName);
    return uniqueName;
  });
  return {
    separator,
    header,
    rows: dataRows.map(({ line, cells }) => ({
      line,
      cells: nonEmptyColumns.map((i) => cells[i] ?? ''),
    })),
    preamble: rows
      .slice(0, headerIndex)
      .filter((row) => hasContent(row) && !row.cells[0]?.startsWith('sep=')),
  };
}
