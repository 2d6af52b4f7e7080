/** Parsing of dates and times, and when an ambiguous time is rejected. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { deadlineSummaryOf } from '../testing/marks.ts';
import { instantOf, interpretationsOf, parseTime } from '../text/times.ts';
import { type RosterOptions, readRoster } from './roster.ts';

const [BERLIN] = interpretationsOf({ zone: 'Europe/Berlin', order: 'day-first' });

describe('one instant, however it is written', () => {
  test.each([
    ['2026-12-02T00:30:00+01:00'],
    ['2026-12-01T23:30:00Z'],
    ['2026-12-01T23:30:00.123Z'],
    ['2026-12-01 15:30:00 -0800'],
    ['2026-12-01 15:30 PST'],
    ['2026-12-01 23:30:00 UTC'],
    ['2026-12-02 00:30'],
    ['2026/12/02 0:30'],
    ['02.12.2026 00:30'],
    ['2. 12. 2026, 0:30 Uhr'],
    ['02/12/2026 12:30 AM'],
    ['02-12-26 00:30'],
    ['2026-12-01 24:30'.replace('24:30', '23:30Z')],
    ['Wednesday, 2 December 2026, 12:30 AM'],
    ['Dec 2, 2026 at 12:30am'],
    ['Mittwoch, 2. Dezember 2026, 00:30'],
    ['mercredi 2 décembre 2026, 00:30'],
    ['miércoles, 2 de diciembre de 2026, 00:30'],
    ['quarta-feira, 2 de dezembro de 2026, 00:30'],
    ['1º de dezembro de 2026, 23:30 UTC'],
    ['1.º de diciembre de 2026 a las 23:30 UTC'],
    ['1° dicembre 2026, 23:30 UTC'],
    ['02/12/2026 às 00:30'],
    ['środa, 2 grudnia 2026, 00:30'],
    ['Wed Dec 2 00:30:00 2026 +0100'],
    ['Tue, 01 Dec 2026 23:30:00 GMT'],
    ['Tue Dec 01 2026 15:30:00 GMT-0800 (Pacific Standard Time)'],
    ['46358.0208333333'],
    ['46358,0208333333'],
  ])('%s', (text) => {
    const parsed = parseTime(text);
    if ('problem' in parsed) throw new Error(parsed.problem);
    expect(Math.trunc(instantOf(parsed, BERLIN!) / 1000)).toBe(
      Date.parse('2026-12-01T23:30:00Z') / 1000,
    );
  });
  test('24:00 is the end of a day', () => {
    const parsed = parseTime('2026-12-01T24:00:00Z');
    if ('problem' in parsed) throw new Error(parsed.problem);
    expect(instantOf(parsed, BERLIN!)).toBe(Date.parse('2026-12-02T00:00:00Z'));
  });
});

test.each([
  ['31.02.2026', 'there is no such day'],
  ['2026-13-01', 'there is no such day'],
  ['2026-12-01 25:00', 'there is no such time of day'],
  ['2026-12-01 13:00 PM', 'there is no such time of day'],
  ['2026-12-01 12:00 +91:00', 'no time zone has this offset'],
  ['2026-12-01 12:00 +01:90', 'no time zone has this offset'],
  ['Dec 4 at 11:59pm', 'it names no year'],
  ['2026', 'that is no date that could be read'],
  ['99999', 'a spreadsheet would not mean a date by it'],
  ['2026-12-01 23:59 XYZ', 'that is no date that could be read'],
])('%s: %s', (text, problem) => expect(parseTime(text)).toEqual({ problem }));

test.each('en de fr es it pt nl sv da nb pl fi'.split(' '))(
  'all months and weekdays in %s',
  (language) => {
    for (const style of ['long', 'short'] as const) {
      const format = new Intl.DateTimeFormat(language, {
        weekday: style,
        day: 'numeric',
        month: style,
        year: 'numeric',
        hour: 'numeric',
        minute: 'numeric',
        timeZone: 'UTC',
      });
      for (let month = 1; month <= 12; month++) {
        // The 3rd falls on every weekday in a year, and on a Tuesday in March: both can be `mar`.
        const text = format.format(Date.UTC(2026, month - 1, 3, 23, 59));
        expect
          .soft(parseTime(text), text)
          .toMatchObject({ year: 2026, dayAndMonth: [3, month], time: { hour: 23, minute: 59 } });
      }
    }
  },
);

describe('an ambiguous time is rejected only if lateness depends on it', () => {
  let tempDir: string;
  beforeEach(() => {
    tempDir = mkdtempSync(join(tmpdir(), 'times-'));
  });
  afterEach(() => rmSync(tempDir, { recursive: true, force: true }));
  /** The part of the summary that says who submitted late. */
  async function latenessSummary(
    cells: readonly string[],
    options: RosterOptions,
  ): Promise<string> {
    const rows = cells.map((cell, i) => `s${i + 1};${cell}\n`);
    writeFileSync(join(tempDir, 'roster.csv'), `student;submitted_at\n${rows.join('')}`);
    const summary = deadlineSummaryOf(await readRoster(join(tempDir, 'roster.csv'), options));
    return (
      summary
        .find(([label]) => label === 'Deadline')?.[1]
        .split('; ')
        .at(-1) ?? ''
    );
  }
  const due = '2026-12-01T23:59:00+01:00';
  const timezone = 'Europe/Berlin';

  test.each([
    [
      'a day after it, in German',
      ['02.12.2026 00:30'],
      { due, timezone },
      '1 of 1 handed in late: s1',
    ],
    ['a serial date', ['46358.5'], { due, timezone }, '1 of 1 handed in late: s1'],
    ['no zone, long before', ['2026-11-20 12:00'], { due }, '0 of 1 handed in late'],
    ['no time of day, a day before', ['2026-11-30'], { due, timezone }, '0 of 1 handed in late'],
    [
      'another cell shows that the day comes first',
      ['02/12/2026 12:00', '13/11/2026 12:00'],
      { due, timezone },
      '1 of 2 handed in late: s1',
    ],
    [
      'the order is given',
      ['02/12/2026 12:00'],
      { due, timezone, dateOrder: 'month-first' },
      '0 of 1 handed in late',
    ],
    ['due in the same unknown zone, but nobody has a time', [''], { due: '2026-12-01' }, ''],
  ] as const)('%s', async (_name, cells, options, summary) => {
    expect(await latenessSummary(cells, options)).toContain(summary);
  });

  test.each([
    [
      ['2026-12-02 00:30'],
      { due },
      'line 2: submitted_at is "2026-12-02 00:30", which names no time zone; how late s1 is depends on that',
    ],
    [
      ['02/12/2026 12:00'],
      { due, timezone },
      'which may be 2 December 2026, 12:00 or 12 February 2026, 12:00; how late s1 is',
    ],
    [
      ['2026-12-01'],
      { due: '2026-12-01T12:00Z', timezone },
      'is "2026-12-01", without a time of day',
    ],
    [
      ['2026-12-01T22:00:00Z'],
      { due: '2026-12-01 23:59' },
      '--due is "2026-12-01 23:59", which names no time zone',
    ],
    [
      ['2026-10-25 02:30'],
      { due: '2026-10-25T00:45:00Z', timezone },
      'an hour that the clocks of Europe/Berlin skipped or repeated',
    ],
    [['13/11/2026', '11/13/2026'], {}, 'the day comes first in one date and the month in another'],
  ] as const)('%j %j', async (cells, options, problem) => {
    await expect(latenessSummary(cells, options)).rejects.toThrow(problem);
  });
});
