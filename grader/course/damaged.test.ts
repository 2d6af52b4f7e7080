/**
 * Fuzzes the roster reader with fixed seeds. A damaged roster is either rejected with a reason or
 * read without affecting its intact rows.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { readRoster } from './roster.ts';
import { RosterError } from './roster-error.ts';

const RUNS = { seed: 1, numRuns: Number(process.env.ROSTERS ?? 60) };

const base = mkdtempSync(join(tmpdir(), 'roster-'));
afterAll(() => rmSync(base, { recursive: true }));

/** The fields that decide each student's points, or the RosterError. Other errors fail the test. */
async function read(contents: string | Uint8Array): Promise<string[] | RosterError> {
  const file = join(base, 'roster.csv');
  writeFileSync(file, contents);
  try {
    const { students } = await readRoster(file, {
      timezone: 'Europe/Berlin',
      due: '2026-12-01 23:59',
    });
    return students.map(
      (student) =>
        `${JSON.stringify(student.handIn)} ${student.submittedAt} ${student.extensionDays}`,
    );
  } catch (error) {
    if (error instanceof RosterError) return error;
    throw error;
  }
}

describe.each([
  [',', '2026-12-02T00:30:00+01:00'],
  [';', '13.12.2026 00:30'],
  ['\t', '46358.5'],
])('separated by %j, with times like %s', (separator, time) => {
  const rowOf = (name: string) => [name, name, time, '2', `"Müller, ${name}"`].join(separator);
  const header = ['student', 'dir', 'submitted_at', 'extension_days', 'note'].join(separator);
  const around = (row: string) => [header, rowOf('ada'), row, rowOf('cem'), ''].join('\n');
  const row = rowOf('bob');

  test('damage to one row loses nobody, and changes nothing for the others', async () => {
    const others = (await read(around(''))) as string[];
    expect(others).toHaveLength(2);
    const noise = fc.string({ unit: fc.constantFrom(...'",;\t|\n\r\0 -+:./0139Té'), maxLength: 2 });
    const property = fc.asyncProperty(
      fc.nat(row.length),
      fc.nat(2),
      noise,
      async (at, cut, text) => {
        const students = await read(around(row.slice(0, at) + text + row.slice(at + cut)));
        if (students instanceof RosterError) {
          expect(students.message).toMatch(/line [345]|not a text file/);
          return;
        }
        expect(students).toEqual(expect.arrayContaining(others));
        expect(students.length).toBeGreaterThan(others.length);
      },
    );
    await fc.assert(property, RUNS);
  });

  test('any bytes in any place are read or refused', async () => {
    const whole = Buffer.from(around(row));
    const offset = fc.nat(whole.length);
    const property = fc.asyncProperty(offset, fc.uint8Array(), offset, async (to, bytes, from) => {
      expect(
        await read(Buffer.concat([whole.subarray(0, to), bytes, whole.subarray(from)])),
      ).not.toEqual([]);
    });
    await fc.assert(property, RUNS);
  });
});
