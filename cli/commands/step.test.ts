import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import { formatMarkdown } from '../terminal/markdown.ts';
import { piecesOf, standaloneText } from '../workspace/handout.ts';
import { handoutFile } from '../workspace/root.ts';

const format = (text: string) => formatMarkdown(text, { colours: NO_COLOURS });

describe('Markdown in a terminal', () => {
  it('hangs the lines of an item below its text', () => {
    expect(format(`1. ${'word '.repeat(16)}\n2. two\n   - three`)).toEqual([
      `1. ${'word '.repeat(15).trim()}`,
      '   word',
      '2. two',
      '   • three',
    ]);
  });

  it('keeps a command on one line', () => {
    expect(format(`${'word '.repeat(14)}\`lab test raft\``).at(-1)).toBe('`lab test raft`');
  });

  it('describes a figure, and lists an address below the text', () => {
    expect(format('![Two logs](a.svg)\n\n<!-- end -->\n\n[Raft](https://raft.github.io)')).toEqual([
      '[Figure: Two logs]',
      '',
      'Raft [1]',
      '',
      '[1] https://raft.github.io',
    ]);
  });
});

it.each(course)('the steps of $slug are its whole handout', { tags: 'long' }, async (entry) => {
  const { parts } = await entry.load();
  const handout = readFileSync(handoutFile(entry.slug), 'utf8');
  const pieces = piecesOf(handout, parts);
  expect(pieces.map(({ markdown }) => markdown).join('')).toBe(handout);
  expect(pieces.flatMap(({ scenarios }) => scenarios).sort()).toEqual(
    parts.flatMap(({ scenarios }) => scenarios.map(({ id }) => id)).sort(),
  );
  for (const piece of pieces)
    expect(format(standaloneText(piece, handout)).join(' ')).not.toMatch(/ \[[\w ]+\]\[[a-z-]+\]/);
  // Code and addresses are not broken.
  const prose = format(handout.replaceAll(/^ *```.*?^ *```/gms, ''));
  expect(prose.filter((line) => line.length > 80 && !/^\[\d+\] http/.test(line))).toEqual([]);
});
