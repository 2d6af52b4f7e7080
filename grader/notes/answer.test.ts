import { expect, test } from 'vitest';
import { blankAnswer, parseAnswer, withText, withTicked } from './answer.ts';
import { parseNote } from './note.ts';

const BLANK = blankAnswer('raft', { title: 'Why?', text: 'Tell me.\n\nAnd then?' });
const TEXT = '> A quotation.\n\n# My heading\n\n---\n\nticked: 5\n\nIt costs $& and $1.';
const WRITTEN = withText(BLANK, TEXT);

test('an answer is a note, and a draft until it is written', () => {
  const noteOf = (source: string) => parseNote('notes/raft-answer.md', source);
  expect(noteOf(BLANK).gaps).not.toEqual([]);
  expect(noteOf(WRITTEN)).toMatchObject({ kind: 'answer', lab: 'raft', title: 'Why?', gaps: [] });
});

test.each([
  ['no file', undefined],
  ['the question alone', BLANK],
  ['a removed gap', BLANK.replace('[…]', '')],
  ['a comment', withText(BLANK, '<!-- later -->')],
  ['a draft', withText(BLANK, 'Because […]')],
])('%s is no written answer', (_, source) => {
  expect(parseAnswer(source).isWritten).toBe(false);
});

test('the text comes back as it was written', () => {
  expect(parseAnswer(WRITTEN)).toEqual({ text: TEXT, isWritten: true, ticked: undefined });
});

test('new ticks replace the old ones, and change nothing else', () => {
  const source = withTicked(withTicked(WRITTEN, [2]), [3, 1, 3]);
  expect(source.replace('ticked: 1 3\n', '')).toBe(WRITTEN);
});

test('to tick nothing differs from not having ticked', () => {
  expect(parseAnswer(withTicked(WRITTEN, [])).ticked).toEqual([]);
});

test('a file that has only the text keeps it when it is ticked', () => {
  expect(parseAnswer(withTicked('Because.', [1]))).toMatchObject({ text: 'Because.', ticked: [1] });
});

test('CRLF, a byte order mark and another case read like a clean file', () => {
  const clean = withTicked(WRITTEN, [1, 2]);
  const other = `\uFEFF${clean.replace('ticked: 1 2', 'Ticked: 1, 2').replaceAll('\n', '\r\n')}`;
  expect(parseAnswer(other)).toEqual(parseAnswer(clean));
});
