/**
 * What a Moodle worksheet needs besides marks: a comment for the student, and a time that makes
 * Moodle accept a regrade.
 *
 * Moodle skips a row whose mark it has changed after the time in "Last modified (grade)", and our
 * own first upload is such a change. So a mark that a regrade changes gets the time of the regrade.
 * All other rows keep theirs, and Moodle goes on protecting what the staff has entered there.
 */
import { parse } from 'csv-parse/sync';
import { decodeText } from '../os/files.ts';
import { normalizeHeader } from './columns.ts';
import { parsePoints } from './mark-columns.ts';
import { describeAdjustment, describeLateness, formatMark, type MarkedResult } from './marks.ts';
import { NO_LAB } from './results.ts';
import type { ListedRoster } from './roster.ts';
import type { ListedStudent } from './student.ts';

export interface EarlierGradebook {
  readonly bytes: Buffer;
  /** When it is replaced. */
  readonly now: Date;
}

const OUR_COMMENT = /\s*\[Grader: [^\]]*\]/;
/** PHP's `strtotime` reads this, in any language and time zone of the site. */
const formatTime = (time: Date) => `${time.toISOString().slice(0, 19)}+00:00`;
const OUR_TIME = /^[\d-]{10}T[\d:]{8}\+00:00$/;

/** Returns a function that gives a student's changed cells, by header. */
export function worksheetCells({ kind, table, savedAt }: ListedRoster, earlier?: EarlierGradebook) {
  const { participantHeader = '', modifiedHeader = '', assignment } = kind ?? {};
  const markHeader = assignment?.mark ?? '';
  // The columns of feedback follow that time.
  const commentHeader = table.header
    .slice(table.header.indexOf(modifiedHeader) + 1)
    .find((name) => /feedback|[ck]omm?ent|opmerking|retroaliment/i.test(name));
  const earlierRows = new Map(rowsOf(earlier).map((row) => [row[participantHeader], row]));
  return (student: ListedStudent, mark: string, results: readonly MarkedResult[]) => {
    const cells = new Map<string, string>();
    const isExcused = results.some((result) => result.isExcused);
    if ((mark === '' && !isExcused) || modifiedHeader === '') return cells;
    const { columns } = student;
    if (commentHeader !== undefined) {
      const staffComment = (columns[commentHeader] ?? '').replace(OUR_COMMENT, '');
      cells.set(
        commentHeader,
        `${staffComment} [Grader: ${results.map(commentOn).join(' ')}]`.trim(),
      );
    }
    if (isExcused) return cells;
    const row = earlierRows.get(columns[participantHeader]);
    const isOtherMark = (cell = '') => /\d/.test(cell) && parsePoints(cell) !== Number(mark);
    // Moodle cannot read the dates that it writes in other languages, and skips their rows.
    const isUnreadable =
      normalizeHeader(modifiedHeader) !== 'last modified grade' &&
      /\d/.test(columns[modifiedHeader] ?? '');
    const earlierTime = row?.[modifiedHeader] ?? '';
    const times = [
      isOtherMark(row?.[markHeader]) && earlier && formatTime(earlier.now),
      OUR_TIME.test(earlierTime) && earlierTime,
    ].filter((time) => typeof time === 'string');
    // A worksheet is right about everything until it was downloaded.
    if (savedAt && isOtherMark(columns[markHeader]) && (isUnreadable || times.length > 0))
      times.push(formatTime(savedAt));
    const time = times.sort().at(-1);
    if (time !== undefined) cells.set(modifiedHeader, time);
    return cells;
  };
}

function commentOn(markedResult: MarkedResult): string {
  const { mark, result, adjustments } = markedResult;
  const parts = (result.report?.parts ?? []).map(
    ({ id, earned, points }) => `${id} ${earned}/${points}`,
  );
  const points = `${result.lab === NO_LAB ? '' : `${result.lab} `}${formatMark(mark)}${parts.length > 1 ? ` (${parts.join(', ')})` : ''}.`;
  const sentences = [
    mark ? points : '',
    describeLateness(markedResult),
    ...adjustments.map(describeAdjustment),
  ];
  // A bracket in a reason would end the comment early.
  return sentences.filter(Boolean).join(' ').replaceAll('[', '(').replaceAll(']', ')');
}

function rowsOf(earlier: EarlierGradebook | undefined): Record<string, string | undefined>[] {
  try {
    return earlier
      ? parse(decodeText(earlier.bytes), { columns: true, relaxColumnCount: true })
      : [];
  } catch {
    return [];
  }
}
