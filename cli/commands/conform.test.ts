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
  ['B7', 'up-to-date-by-length', 'A node votes only for a log', 'Handled at', 'Vote'],
  ['B4', 'commits-old-term-entries', 'A leader counts copies only', 'Emitted at', 'Apply'],
  ['B8', 'truncates-without-conflict', 'A follower removes entries', 'Handled at', 'TruncateLog'],
])('%s with %s takes a step that is not allowed', async (id, mutant, rule, place, action) => {
  const run = `raft ${id} --seed 1 --mutant ${mutant}`;
  const { code, text } = await runConform(run);
  expect(code).toBe(1);
  const expectedLines = [
    `✗ ${id} +seed 1: \\d+ steps allowed, and the next is not$`,
    '  Event +\\d\\.\\d+ s n\\d',
    `  ${place} +raft\\.ts\\n +\\S`,
    `  Broken rule +${rule}`,
    '  Evidence +n\\d',
    `  Action +${action}, labs/tla-raft/modules/LabWire\\.tla:\\d+$`,
    `  Replay +lab replay ${run} --from \\d+ --until \\d+$`,
  ];
  expect(text).toMatch(new RegExp(`^${expectedLines.join('[^]*^')}`, 'm'));
});

test.each([
  ['raft D9 --solution', 0, /^✓ D9 +seed 1: \d+ steps allowed\n$/],
  [
    'raft B1 --mutant proposal-index-one-less',
    1,
    /^\? B1 +seed 1: \d+ steps allowed, but the scenario fails\n\n.*what may happen.*\nlab test raft /,
  ],
  ['clocks', 2, /^lab: there is no specification for runs of "clocks"\n +allowed: raft\n +do: /],
])('lab conform %s', async (args, code, pattern) => {
  expect(await runConform(`${args} --seed 1`)).toEqual({
    code,
    text: expect.stringMatching(pattern),
  });
});
