/**
 * `lab conform` on the Raft solution and some of its mutants. `scripts/verify/conformance.ts` tries
 * all of them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { labFolder } from '../../grader/os/paths.ts';
import { main } from '../main.ts';

/** Line numbers change whenever the solution is edited. The output quotes each line anyway. */
const withoutLineNumbers = (text: string) => text.replaceAll(/(raft\.ts):[\d:]+/g, '$1');

async function runConform(args: string) {
  const texts: unknown[] = [];
  const capture = (text: unknown) => texts.push(text) > 0;
  const stdoutSpy = vi.spyOn(process.stdout, 'write').mockImplementation(capture);
  onTestFinished(() => stdoutSpy.mockRestore());
  const code = await main(['conform', ...args.split(' ')], { out: capture, err: capture });
  return { code, text: withoutLineNumbers(texts.join('')) };
}

test('the handout shows a request that is not allowed, with the line that sent it', async () => {
  const { code, text } = await runConform('raft A5 --seed 1 --mutant half-is-a-majority');
  expect([code, text]).toEqual([1, expect.stringContaining('Sent at')]);
  const handout = withoutLineNumbers(
    readFileSync(join(labFolder('tla-raft'), 'README.md'), 'utf8'),
  );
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
])('lab conform %s', async (args, expectedCode) => {
  const { code, text } = await runConform(`${args} --seed 1`);
  expect(code).toBe(expectedCode);
  expect(`\n${text}`).toMatchSnapshot();
});
