/**
 * Fuzzes the roster reader with fixed seeds. A damaged roster is either rejected with a reason or
 * read without affecting its intact rows.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { readRoster } from './roster.ts';
import { RosterError } from './roster-error.ts';

const FUZZ_OPTIONS = { seed: 1, numRuns: Number(process.env.ROSTERS ?? 60) };

const tempDir = mkdtempSync(join(tmpdir(), 'roster-'));
afterAll(() => rmSync(tempDir, { recursive: true }));

/** The fields that decide each student's points, or the RosterError. Other errors fail the test. */
async function readStudents(contents: string | Uint8Array): Promise<string[] | RosterError> {
  const file = join(tempDir, 'roster.csv');
  writeFileSync(file, contents);
  try {
    const { students } = await readRoster(file, {
      timezone: 'Europe/Berlin',
      due: '2026-12-01 23:59',
    });
    return students.map(
      (student) =>
        `${JSON.stringify(student.upload)} ${student.submittedAt} ${student.extensionDays}`,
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
  const rosterWithRow = (row: string) => [header, rowOf('ada'), row, rowOf('cem'), ''].join('\n');
  const row = rowOf('bob');

  test('damage to one row loses nobody, and changes nothing for the others', async () => {
    const intactStudents = (await readStudents(rosterWithRow(''))) as string[];
    expect(intactStudents).toHaveLength(2);
    const noise = fc.string({ unit: fc.constantFrom(...'",;\t|\n\r\0 -+:./0139Té'), maxLength: 2 });
    const property = fc.property(
      fc.nat(row.length),
      fc.nat(2),
      noise,
      async (position, deleteCount, text) => {
        const students = await readStudents(
          rosterWithRow(row.slice(0, position) + text + row.slice(position + deleteCount)),
        );
        if (students instanceof RosterError) {
          expect(students.message).toMatch(/line [345]|not text in UTF-8/);
          return;
        }
        expect(students).toEqual(expect.arrayContaining(intactStudents));
        expect(students.length).toBeGreaterThan(intactStudents.length);
      },
    );
    await fc.assert(property, FUZZ_OPTIONS);
  });

  test('any bytes in any place are read or refused', async () => {
    const rosterBytes = Buffer.from(rosterWithRow(row));
    const offset = fc.nat(rosterBytes.length);
    const property = fc.property(
      offset,
      fc.uint8Array(),
      offset,
      async (prefixEnd, bytes, suffixStart) => {
        expect(
          await readStudents(
            Buffer.concat([
              rosterBytes.subarray(0, prefixEnd),
              bytes,
              rosterBytes.subarray(suffixStart),
            ]),
          ),
        ).not.toEqual([]);
      },
    );
    await fc.assert(property, FUZZ_OPTIONS);
  });
});
