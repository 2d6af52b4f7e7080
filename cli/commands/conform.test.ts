/** `lab conform` on the solution of `raft` and on its planted bugs. `scripts/verify/conformance.ts` tries all of them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { labFolder } from '../../grader/os/paths.ts';
import { main } from '../main.ts';

/** Lines move when the solution is edited: their text is shown, too. */
const withoutLines = (text: string) => text.replaceAll(/(raft\.ts):[\d:]+/g, '$1');

async function conform(words: string) {
  const texts: unknown[] = [];
  const keep = (text: unknown) => texts.push(text) > 0;
  const printing = vi.spyOn(process.stdout, 'write').mockImplementation(keep);
  onTestFinished(() => printing.mockRestore());
  const code = await main(['conform', ...words.split(' ')], { out: keep, err: keep });
  return { code, text: withoutLines(texts.join('')) };
}

test('the handout shows a request that is not allowed, with the line that sent it', async () => {
  const { code, text } = await conform('raft A5 --seed 1 --mutant half-is-a-majority');
  expect([code, text]).toEqual([1, expect.stringContaining('Sent at')]);
  const handout = withoutLines(readFileSync(join(labFolder('tla-raft'), 'README.md'), 'utf8'));
  expect(handout.replaceAll('npx ', '')).toContain(
    text.replace(' --mutant half-is-a-majority', ''),
  );
});

test.each([
  ['raft D9 --solution', 0],
  ['raft B7 --mutant up-to-date-by-length', 1],
  ['raft B4 --mutant commits-old-term-entries', 1],
  ['raft B8 --mutant truncates-without-conflict', 1],
  ['raft B1 --mutant proposal-index-one-less', 1],
  ['clocks', 2],
])('lab conform %s', async (words, wanted) => {
  const { code, text } = await conform(`${words} --seed 1`);
  expect(code).toBe(wanted);
  expect(`\n${text}`).toMatchSnapshot();
});
