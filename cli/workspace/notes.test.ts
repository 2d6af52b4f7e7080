/** Reads the sample workspace in `cli/testdata/notes/`, which has the stored format of notes. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readNotes, readStoredRun } from './notes.ts';
import { ROOT } from './root.ts';

const SAMPLE = join(ROOT, 'cli', 'testdata', 'notes');
const notes = readNotes(SAMPLE);

test('a note or a postmortem is a draft while it has a gap or an open question', () => {
  expect(notes.map(({ path, gaps }) => [path, gaps])).toEqual([
    ['notes/payments-a3.md', []],
    ['notes/raft-b7.md', [16]],
    ['postmortems/2027-01-08-1.md', []],
    ['postmortems/2027-01-08-2.md', [19, 23, 27]],
  ]);
});

test('a note names its subject and its runs', () => {
  const [note] = notes;
  expect(note).toMatchObject({
    title: 'A timeout does not mean no',
    kind: 'bug',
    lab: 'payments',
    scenario: 'A3',
    date: '2027-01-09',
  });
  const runs = note?.figures.map(({ runPath }) => readStoredRun(SAMPLE, runPath));
  expect(runs?.map((run) => run?.verdict)).toEqual(['failed', 'passed']);
});

test('a postmortem without front matter has a subject and a date', () => {
  const subject = { kind: 'incident', lab: 'postgres-lag', scenario: 'A1', date: '2027-01-08' };
  expect(notes[2]).toMatchObject(subject);
});
