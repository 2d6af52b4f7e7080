/** Reads the roster for a command, formats its summary, and turns its errors into usage errors. */
import { existsSync } from 'node:fs';
import { type Roster, readRoster } from '../../grader/course/roster.ts';
import { RosterError } from '../../grader/course/roster-error.ts';
import type { SummaryLine } from '../../grader/course/roster-summary.ts';
import { type DateOrder, isZone } from '../../grader/course/times.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { wrap } from '../../grader/results/text.ts';
import type { ValuesOf } from '../command.ts';
import { nearest, UsageError } from '../terminal/errors.ts';
import { displayPath } from '../workspace/workspace.ts';

/** The options that control how a roster is read. */
export const ROSTER_OPTIONS = {
  due: {
    type: 'text',
    value: 'time',
    help: 'deadline, for the column final: 2026-12-01T23:59:00+01:00',
  },
  timezone: {
    type: 'text',
    value: 'zone',
    help: 'the time zone of times that name none: Europe/Berlin or +01:00',
  },
  dateOrder: {
    type: 'text',
    value: 'order',
    help: 'the order in dates such as 02/12/2026: day-first or month-first',
  },
  encoding: {
    type: 'text',
    value: 'name',
    help: 'the encoding of the roster, if names look wrong: windows-1250',
  },
  graceHours: {
    type: 'count',
    value: 'hours',
    min: 0,
    default: 0,
    help: 'how many hours late cost nothing',
  },
} as const;

interface RosterOptions extends ValuesOf<typeof ROSTER_OPTIONS> {
  readonly lab?: string;
  readonly submissions?: string;
}

/** @throws {UsageError} if the roster is unreadable, or ambiguous in a way that affects grades */
export function loadRoster(path: string, options: RosterOptions): Roster {
  const { timezone, ...choices } = options;
  if (timezone !== undefined && !isZone(timezone)) {
    const zones = Intl.supportedValuesOf('timeZone');
    const city = timezone.split('/').at(-1)?.replaceAll(' ', '_') ?? '';
    const sameCity = zones.filter((zone) => zone.toLowerCase().endsWith(`/${city.toLowerCase()}`));
    throw new UsageError({
      what: `--timezone got ${JSON.stringify(timezone)}`,
      allowed: sameCity.length > 0 ? sameCity : nearest(timezone, zones),
      todo: 'give a name such as Europe/Berlin, or an offset such as +01:00',
    });
  }
  const dateOrder = parseDateOrder(options.dateOrder);
  try {
    return readRoster(path, { ...choices, timezone, dateOrder });
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    const what = error.message.startsWith('--')
      ? error.message
      : `the roster ${JSON.stringify(path)}: ${error.message}`;
    const todo =
      error.todo ??
      'give a folder with one folder per student, or a CSV file with a column student';
    throw new UsageError({ what, todo });
  }
}

const DATE_ORDERS = ['day-first', 'month-first'] as const;

function parseDateOrder(text: string | undefined): DateOrder | undefined {
  const order = DATE_ORDERS.find((known) => known === text);
  if (order !== undefined || text === undefined) return order;
  const what = `--date-order got ${JSON.stringify(text)}`;
  throw new UsageError({ what, value: text, allowed: DATE_ORDERS, todo: 'give one of these' });
}

/** Formats the summary of a roster for 80 columns. */
export function formatRosterSummary(summary: readonly SummaryLine[]): string[] {
  return summary.flatMap(([label, text]) =>
    wrap(sanitizeLine(text, 800), 69).map(
      (line, i) => `${(i === 0 ? label : '').padEnd(10)} ${line}`,
    ),
  );
}

/**
 * Rejects a roster if no student's folder was found, or if several folders hold submissions.
 * Grading would then only hand out zeros.
 */
export function requireStudentFolders(path: string, { students, ambiguousBases }: Roster): void {
  const todo = 'name the folder that holds them with --submissions, or add a column dir';
  if (ambiguousBases) {
    const what = 'several folders hold submissions of this class';
    throw new UsageError({
      what,
      allowed: ambiguousBases.map((folder) => displayPath(folder)),
      todo,
    });
  }
  if (students.some(({ folder, unclear }) => unclear || existsSync(folder))) return;
  const what = `no student of ${JSON.stringify(path)} has a folder`;
  throw new UsageError({ what, todo });
}
