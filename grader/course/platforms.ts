/**
 * Detects which platform exported a roster from its distinctive columns, and finds the mark column.
 */
import { classifyHeader, normalizeHeader } from './columns.ts';
import type { Platform } from './keys.ts';
import type { Table } from './table.ts';

export interface RosterKind {
  /** As in "this is a Canvas gradebook". */
  readonly description: string;
  /** Set if the roster has the ids that this platform uses in the file names of a download. */
  readonly platform?: Platform;
  /** For the file of a single assignment: the headers of the mark and of its maximum. */
  readonly assignment?: { readonly mark: string; readonly maximum: string };
  /** For a Moodle worksheet: the header of the column with values like `Participant 7001`. */
  readonly participantHeader?: string;
  /** For a Moodle worksheet: the header of the time at which the mark last changed. */
  readonly modifiedHeader?: string | undefined;
  /** The header of the column that tells students from staff. */
  readonly roleHeader?: string | undefined;
}

export function detectRosterKind(table: Pick<Table, 'header' | 'rows'>): RosterKind | undefined {
  const byName = new Map(table.header.map((header) => [normalizeHeader(header), header]));
  const hasHeaders = (...names: string[]) => names.every((name) => byName.has(name));
  const assignmentFields = (markName: string, maximumName: string) => {
    const [mark, maximum] = [byName.get(markName), byName.get(maximumName)];
    return mark && maximum ? { assignment: { mark, maximum } } : {};
  };
  const hasCanvasColumns =
    ['sis login id', 'sis user id', 'current score'].some((name) => hasHeaders(name)) ||
    (hasHeaders('section') && table.header.some((header) => CANVAS_ASSIGNMENT.test(header)));
  if (
    hasCanvasColumns &&
    hasHeaders('id') &&
    (hasHeaders('student') || hasHeaders('last name', 'first name'))
  ) {
    return { description: 'a Canvas gradebook', platform: 'canvas' };
  }
  if (hasHeaders('sid', 'email')) {
    const columns = assignmentFields('total score', 'max points');
    return { description: 'a Gradescope export', platform: 'gradescope', ...columns };
  }
  const worksheet = detectWorksheet(table);
  if (worksheet) return worksheet;
  if (hasHeaders('identifier', 'last modified submission')) {
    return { description: MOODLE_WORKSHEET, platform: 'moodle' };
  }
  if (hasHeaders('id number', 'email address')) return { description: 'a Moodle export' };
  if (hasHeaders('github username', 'student repository name')) {
    const columns = assignmentFields('points awarded', 'points available');
    return { description: 'the grades of GitHub Classroom', platform: 'classroom', ...columns };
  }
  const hasClassroom50Columns =
    hasHeaders('github id') ||
    ['first_name', 'last_name'].every((name) => table.header.includes(name));
  if (hasHeaders('username') && hasClassroom50Columns && !hasHeaders('github username')) {
    return {
      description: 'a Classroom 50 roster',
      platform: 'classroom',
      roleHeader: hasHeaders('github id') ? byName.get('role') : undefined,
    };
  }
  if (hasHeaders('identifier', 'github username')) {
    return { description: 'a GitHub Classroom roster', platform: 'classroom' };
  }
  return undefined;
}

/** Canvas heads the column of an assignment with its title and its id: `Raft (4711)`. */
export const CANVAS_ASSIGNMENT = /^(.*)\s[(（]\d+[)）]$/;

const MOODLE_WORKSHEET = 'a Moodle grading worksheet';

/**
 * A worksheet is written in the teacher's language. In every language, one header names the mark
 * column in parentheses, as `Last modified (grade)` does, and the maximum is in the column after
 * the mark.
 */
function detectWorksheet({ header, rows }: Pick<Table, 'header' | 'rows'>): RosterKind | undefined {
  const parenthesizedNameOf = (name: string) => {
    const [, text] = /\((.+)\)$/.exec(name.normalize('NFKC')) ?? [];
    return text && normalizeHeader(text);
  };
  const parenthesizedNames = header.map(parenthesizedNameOf);
  const markIndex = header.findIndex((name) => parenthesizedNames.includes(normalizeHeader(name)));
  const roles = header.map((name) => classifyHeader(name)?.role);
  const idIndex = Math.max(0, roles.indexOf(roles.includes('identifier') ? 'identifier' : 'id'));
  const isParticipant = (cell = '') => /^\p{L}\D{2,}\d+$/u.test(cell);
  const [mark, participantHeader] = [header[markIndex], header[idIndex]];
  const isPersonalId = ![undefined, 'identifier', 'id'].includes(roles[idIndex]);
  if (
    !mark ||
    !participantHeader ||
    isPersonalId ||
    !rows.some(({ cells }) => isParticipant(cells[idIndex]))
  ) {
    return undefined;
  }
  const maximum =
    header.find((name) => normalizeHeader(name) === 'maximum grade') ?? header[markIndex + 1] ?? '';
  return {
    description: MOODLE_WORKSHEET,
    platform: 'moodle',
    participantHeader,
    modifiedHeader: header.find((name) => parenthesizedNameOf(name) === normalizeHeader(mark)),
    assignment: { mark, maximum },
  };
}
