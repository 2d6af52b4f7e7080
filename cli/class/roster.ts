/** Reads the roster for a command, formats its summary, and turns its errors into usage errors. */
import { existsSync } from 'node:fs';
import type { SearchedFolder } from '../../grader/course/locate.ts';
import {
  type RosterOptions as ReadOptions,
  type Roster,
  readRoster,
} from '../../grader/course/roster.ts';
import type { SummaryLine } from '../../grader/course/roster-summary.ts';
import { type HandIn, handInsOf } from '../../grader/course/student.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { wrap, wrapIndented } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { type DateOrder, isZone } from '../../grader/text/times.ts';
import type { ValuesOf } from '../command.ts';
import { closestMatches, UsageError } from '../terminal/errors.ts';
import { withUsageErrors } from '../terminal/table-errors.ts';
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
    help: 'the encoding of the roster: windows-1250 (default: UTF-8)',
  },
  graceHours: {
    type: 'count',
    value: 'hours',
    min: 0,
    help: 'how many hours late cost nothing (default: 0)',
  },
} as const;

type RosterOptions = ValuesOf<typeof ROSTER_OPTIONS> &
  Pick<
    ReadOptions,
    'lab' | 'submissions' | 'storedMatches' | 'teamList' | 'extended' | 'ignoresTeams'
  > & {
    /** The name under which the roster may have the times of an assignment. @default the lab */
    readonly title?: string | undefined;
  };

/** @throws {UsageError} if the roster is unreadable, or ambiguous in a way that affects grades */
export async function loadRoster(path: string, options: RosterOptions): Promise<Roster> {
  const { timezone, title: lab = options.lab, ...choices } = options;
  if (timezone !== undefined && !isZone(timezone)) {
    const zones = Intl.supportedValuesOf('timeZone');
    const city = timezone.split('/').at(-1)?.replaceAll(' ', '_') ?? '';
    const zonesOfCity = zones.filter((zone) =>
      zone.toLowerCase().endsWith(`/${city.toLowerCase()}`),
    );
    throw new UsageError({
      problem: `--timezone got ${JSON.stringify(timezone)}`,
      allowed: zonesOfCity.length > 0 ? zonesOfCity : closestMatches(timezone, zones),
      advice: 'give a name such as Europe/Berlin, or an offset such as +01:00',
    });
  }
  const dateOrder = parseDateOrder(options.dateOrder);
  const read = () => readRoster(path, { ...choices, lab, timezone, dateOrder });
  return withUsageErrors(read, `the roster ${JSON.stringify(path)}`);
}

const DATE_ORDERS = ['day-first', 'month-first'] as const;

export function parseDateOrder(text: string | undefined): DateOrder | undefined {
  const order = DATE_ORDERS.find((candidate) => candidate === text);
  if (order !== undefined || text === undefined) return order;
  const problem = `--date-order got ${JSON.stringify(text)}`;
  throw new UsageError({ problem, value: text, allowed: DATE_ORDERS, advice: 'give one of these' });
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
 * Rejects a roster if no submission was found, or if several locations contain some. Grading would
 * then only hand out zeros.
 */
export function requireSubmissions(path: string, { students, location }: Roster): void {
  if (location?.type === 'ambiguous') {
    throw new UsageError({
      problem: 'several folders or zip files hold submissions of this class',
      allowed: location.folders.map((folder) => sanitizeLine(displayPath(folder.path))),
      advice: 'name the one that counts with --submissions',
    });
  }
  const hasSubmission = ({ upload }: HandIn) =>
    upload.type === 'explicit-path' ? existsSync(upload.path) : upload.type !== 'none';
  if (students.flatMap(handInsOf).some(hasSubmission)) return;
  const firstUpload = students[0]?.upload;
  const folderDescriptions = (location?.type === 'not-found' ? location.folders : []).map(
    describeSearchedFolder,
  );
  const lines = [
    `no student of ${JSON.stringify(path)} has a folder or a file`,
    `looked for: ${abbreviateList(students.map(({ name }) => name))}, and their other names and ids in the roster`,
    ...folderDescriptions.slice(0, FOLDERS_SHOWN_MAX),
    ...(firstUpload?.type === 'explicit-path'
      ? [`${sanitizeLine(displayPath(firstUpload.path))} is missing`]
      : []),
  ];
  throw new UsageError({
    problem: lines.flatMap((line, i) => (i === 0 ? line : wrapIndented(line, 80))).join('\n'),
    advice: 'give the download of this class with --submissions, or add a column dir',
  });
}

const FOLDERS_SHOWN_MAX = 5;

function describeSearchedFolder({ path, items, openError }: SearchedFolder): string {
  const contents =
    items.length > 0 ? `has ${abbreviateList(items.map(({ name }) => name))}` : 'has nothing else';
  return `${JSON.stringify(sanitizeLine(displayPath(path)))} ${openError ?? contents}`;
}
