/**
 * Resolves the deadline and the submission times of a roster to instants. An ambiguous time is
 * accepted as long as the ambiguity affects neither a student's lateness nor which submission is
 * the latest.
 */

import {
  type Ambiguity,
  type DateOrder,
  findRelevantAmbiguity,
  formatDate,
  type Interpretation,
  instantOf,
  interpretationsOf,
  type ParsedTime,
  parseTime,
} from '../text/times.ts';
import { daysLate, deadlineWith, type Extension, longestOf } from './late.ts';
import { RosterError } from './roster-error.ts';

export interface TimeOptions {
  /** The time zone of times that do not name one. */
  readonly timezone?: string | undefined;
  readonly dateOrder?: DateOrder | undefined;
}

/** The deadline of an assignment. */
export interface Deadline {
  readonly cell: TimeCell;
  readonly times: TimeColumn;
  readonly graceHours: number;
  /** ISO 8601. */
  readonly iso: string;
  /** The zone in which its days are counted. */
  readonly zone: string;
}

/** @throws {RosterError} if `due` is not a time */
export function deadlineOf({
  due,
  graceHours = 0,
  ...options
}: TimeOptions & { readonly due?: string | undefined; readonly graceHours?: number }):
  | Deadline
  | undefined {
  if (due === undefined) return undefined;
  const cell = parseTimeCell('--due', due);
  const times = new TimeColumn([cell], options);
  const zone = options.timezone ?? cell.parsed.offset ?? 'UTC';
  return { cell, times, graceHours, zone, iso: new Date(times.instantOf(cell)).toISOString() };
}

/** A time with its location for messages, such as `line 3: submitted_at`. */
export interface TimeCell {
  readonly location: string;
  readonly parsed: ParsedTime;
}

/** @throws {RosterError} if the string is not a time */
export function parseTimeCell(location: string, text: string): TimeCell {
  const parsed = parseTime(text);
  if (!('problem' in parsed)) return { location, parsed };
  throw new RosterError(
    `${location} is ${JSON.stringify(text)}: ${parsed.problem}`,
    'write dates as 2026-12-01 23:59',
  );
}

/** The dates until which a roster gives a student more time. */
export interface Extensions {
  readonly dates: readonly TimeCell[];
  /** Cells that may grant an extension but could not be read, each as `line 3: Status is "…"`. */
  readonly unreadable: readonly string[];
}

interface TimedSubmission {
  readonly name: string;
  readonly time?: TimeCell | undefined;
  readonly hasCommits?: true | undefined;
  readonly extensionDays: number;
  readonly extensions?: Extensions;
}

const unreadableExtensionError = (cell: string, decision: string) =>
  new RosterError(
    `${cell}, which may be an extension; ${decision} depends on that`,
    'give the days of extension, or 0, in a column extension_days',
  );

/** The times of one column. If one cell shows the day/month order, it applies to all cells. */
export class TimeColumn {
  readonly #interpretations: readonly Interpretation[];
  readonly #sample: TimeCell | undefined;
  readonly #options: TimeOptions;

  /** @throws {RosterError} when two cells contradict one another */
  constructor(cells: readonly TimeCell[], options: TimeOptions) {
    const findCellWithOrder = (order: DateOrder) =>
      cells.find(({ parsed }) => parsed.provenOrder === order);
    const [dayFirst, monthFirst] = [
      findCellWithOrder('day-first'),
      findCellWithOrder('month-first'),
    ];
    if (dayFirst && monthFirst) {
      const conflictingCells = [dayFirst, monthFirst].map(
        (cell) => `${cell.location} is "${cell.parsed.text}"`,
      );
      throw new RosterError(
        `the day comes first in one date and the month in another: ${conflictingCells.join(', ')}`,
        'write all dates as 2026-12-01',
      );
    }
    const order = dayFirst ? 'day-first' : monthFirst ? 'month-first' : options.dateOrder;
    this.#options = options;
    this.#interpretations = interpretationsOf({ zone: options.timezone, order });
    this.#sample = cells.find(({ parsed }) => parsed.order === 'ambiguous') ?? cells[0];
  }

  /** Whether `cell` is later than `other`. @throws {RosterError} if that is ambiguous */
  isLater(cell: TimeCell, other: TimeCell): boolean {
    const results = this.#interpretations.map(
      (interpretation) =>
        instantOf(cell.parsed, interpretation) > instantOf(other.parsed, interpretation),
    );
    this.#rejectIfAmbiguous(
      cell,
      findRelevantAmbiguity(this.#interpretations, results),
      'which hand-in is the latest',
    );
    return results[0] === true;
  }

  /** Returns epoch milliseconds in the first interpretation. See `requireUnambiguous`. */
  instantOf(cell: TimeCell): number {
    return instantOf(cell.parsed, this.#interpretations[0] as Interpretation);
  }

  /** The only instant that a cell can mean. @throws {RosterError} if `decision` is ambiguous */
  onlyInstantOf(cell: TimeCell, decision: string): number {
    const instants = this.#interpretations.map((each) => instantOf(cell.parsed, each));
    this.#rejectIfAmbiguous(cell, findRelevantAmbiguity(this.#interpretations, instants), decision);
    return this.instantOf(cell);
  }

  /** The roster's days of extension, and the latest of its dates. */
  extensionOf(
    { extensionDays, extensions }: TimedSubmission,
    interpretation = this.#interpretations[0] as Interpretation,
  ): Extension {
    const dates = (extensions?.dates ?? []).map(({ parsed }) => ({
      extensionDays: 0,
      extendedUntil: new Date(instantOf(parsed, interpretation)).toISOString(),
    }));
    return longestOf([{ extensionDays }, ...dates]);
  }

  /**
   * Checks that each submission is equally late in every interpretation, and that no late one has
   * an extension that could not be read.
   *
   * @throws {RosterError} naming the ambiguous cell
   */
  requireUnambiguous(submissions: readonly TimedSubmission[], due: Deadline): void {
    const dueInstants = due.times.#interpretations.map((interpretation) =>
      instantOf(due.cell.parsed, interpretation),
    );
    for (const submission of submissions) {
      const { name, time: cell, extensions } = submission;
      if (submission.hasCommits) this.#requireOneDeadline(submission, due);
      if (cell === undefined) continue;
      // One row for each interpretation of the roster, one column for each of the deadline.
      const lateness = this.#interpretations.map((interpretation) => {
        const at = new Date(instantOf(cell.parsed, interpretation)).toISOString();
        const extension = this.extensionOf(submission, interpretation);
        return dueInstants.map((dueMs) =>
          daysLate({ ...due, deadlineMs: deadlineWith(dueMs, extension, due.zone) }, at),
        );
      });
      const decision = `how late ${name} is`;
      for (const results of lateness) {
        const ambiguity = findRelevantAmbiguity(due.times.#interpretations, results);
        due.times.#rejectIfAmbiguous(due.cell, ambiguity, decision);
      }
      const vagueExtension = extensions?.dates.find(
        ({ parsed }) => parsed.time === undefined || parsed.order === 'ambiguous',
      );
      for (const i of dueInstants.keys()) {
        const ambiguity = findRelevantAmbiguity(
          this.#interpretations,
          lateness.map((row) => row[i]),
        );
        this.#rejectIfAmbiguous(vagueExtension ?? cell, ambiguity, decision);
      }
      const [unreadable] = extensions?.unreadable ?? [];
      if (unreadable !== undefined && lateness.flat().some((days) => days > 0))
        throw unreadableExtensionError(unreadable, decision);
    }
  }

  /** A commit may have any time, so every ambiguity of its deadline matters. */
  #requireOneDeadline({ name, extensions }: TimedSubmission, due: Deadline): void {
    const decision = `which commit of ${name} counts`;
    due.times.onlyInstantOf(due.cell, decision);
    for (const cell of extensions?.dates ?? []) this.onlyInstantOf(cell, decision);
    const [unreadable] = extensions?.unreadable ?? [];
    if (unreadable !== undefined) throw unreadableExtensionError(unreadable, decision);
  }

  #rejectIfAmbiguous(
    { location, parsed }: TimeCell,
    ambiguity: Ambiguity | undefined,
    decision: string,
  ): void {
    if (ambiguity === undefined) return;
    const [first, last] = [this.#interpretations[0], this.#interpretations.at(-1)] as [
      Interpretation,
      Interpretation,
    ];
    const [reason, advice] = {
      order: [
        `which may be ${formatDate(parsed, first)} or ${formatDate(parsed, last)}`,
        'add --date-order day-first or --date-order month-first',
      ],
      zone: [
        'which names no time zone',
        'say where the clock was: --timezone Europe/Berlin, or --timezone +01:00',
      ],
      timeOfDay: ['without a time of day', 'write the time too, as in 2026-12-01 23:59'],
      disambiguation: [
        `an hour that the clocks of ${this.#options.timezone} skipped or repeated`,
        'write the time with its offset, as in 2026-10-25 02:30 +01:00',
      ],
    }[ambiguity] as [string, string];
    throw new RosterError(
      `${location} is "${parsed.text}", ${reason}; ${decision} depends on that`,
      advice,
    );
  }

  /** Shows by example how the column was read: `02.12.2026 00:30 is 2 December 2026, 00:30`. */
  get description(): string {
    if (this.#sample === undefined) return '';
    const { parsed } = this.#sample;
    const [first, last] = [this.#interpretations[0], this.#interpretations.at(-1)] as [
      Interpretation,
      Interpretation,
    ];
    const [firstDate, lastDate] = [formatDate(parsed, first), formatDate(parsed, last)];
    const zone = parsed.offset ?? this.#options.timezone;
    const serialNote = parsed.isSerial ? ', as spreadsheets store it' : '';
    const dateText =
      firstDate === lastDate ? firstDate : `${firstDate} or ${lastDate} (nothing depends on which)`;
    const zoneNote = zone ? ` (${zone})` : ' (of no known time zone; nothing depends on it)';
    return `${parsed.text} is ${dateText}${zoneNote}${serialNote}`;
  }
}
