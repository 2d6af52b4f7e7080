/**
 * Runs the real `lab check-history` with several files, and with limits that stop a search but not
 * the command.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { embeddedDataOf } from '../../grader/viewer/shared/build-page.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultlab-'));
afterAll(() => rmSync(folder, { recursive: true }));

const checkCommand = [process.execPath, join(ROOT, 'bin', 'lab.mjs'), 'check-history'];

function check(...args: string[]) {
  const [node = '', ...command] = checkCommand;
  const options = { cwd: folder, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(node, [...command, ...args], options);
  return { status, stdout, stderr };
}

const writeHistory = (name: string, text: string) => writeFileSync(join(folder, name), text);
const logWithRead = (read: number) =>
  `0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read ${read}`;
writeHistory('good.txt', logWithRead(1));
writeHistory('bad.txt', logWithRead(2));
writeHistory('other.txt', 'Dear diary');

/**
 * Forty concurrent updates and a final read. Most orders fail only at that read, so the search is
 * slow.
 */
const casEvents = (type: string) =>
  Array.from({ length: 40 }, (_, i) => `${i} :${type} :cas [${(i * i) % 7} ${(i * 5 + 3) % 6}]`);
const initialWrite = ['99 :invoke :write 0', '99 :ok :write 0'];
const finalRead = ['99 :invoke :read nil', '99 :ok :read 5'];
writeHistory(
  'hard.txt',
  [...initialWrite, ...casEvents('invoke'), ...casEvents('ok'), ...finalRead].join('\n'),
);

test('each file is judged, and the worst verdict is the exit code', () => {
  expect(
    check('good.txt', 'bad.txt', 'other.txt', 'good.txt', '--model', 'register'),
  ).toMatchSnapshot();
  expect(check('good.txt', 'other.txt', '--model', 'register').status).toBe(2);
  expect(check('good.txt', 'good.txt', '--model', 'register').status).toBe(0);
});

test('a line of JSON for each', () => {
  const { stdout } = check('good.txt', 'bad.txt', '--model', 'register', '--json');
  const verdicts = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(verdicts).toMatchObject([
    { file: 'good.txt', verdict: 'ok' },
    { file: 'bad.txt', verdict: 'illegal' },
  ]);
});

test.each([
  ['--steps', '5'],
  ['--timeout', '1'],
  ['--memory', '16'],
])('past a limit, %s, it is undecided', (option, value) => {
  expect(
    check(
      'hard.txt',
      '--model',
      'cas',
      '--consistency',
      'sequential',
      '--steps',
      '900000000',
      option,
      value,
    ),
  ).toMatchSnapshot();
});

test('the exit code is the verdict even if stdout is closed early', () => {
  const command = `"${checkCommand.join('" "')}" good.txt bad.txt --model register | true; exit \${PIPESTATUS[0]}`;
  expect(spawnSync('bash', ['-c', command], { cwd: folder }).status).toBe(1);
});

test('standard input is judged, and drawn', { tags: ['long'] }, () => {
  const command = `(sleep 1; cat bad.txt) | "${checkCommand.join('" "')}" - --model register --html bad.html`;
  const { status, stdout } = spawnSync('bash', ['-c', command], { cwd: folder, encoding: 'utf8' });
  expect([status, stdout]).toEqual([1, expect.stringMatching(/^✗ not linearizable/)]);
  expect(embeddedDataOf(readFileSync(join(folder, 'bad.html'), 'utf8'))).toMatchObject({
    title: 'standard input',
    verdict: 'violated',
  });
});

writeHistory('no-default.ts', 'export const model = {};');
writeHistory('broken.ts', 'export default {');
writeHistory('no-step.ts', 'export default { initial: 0 };');

test.each([
  ['good.txt --model cas --html bad.txt'],
  ['good.txt bad.txt --model cas --html both.html'],
  ['- - --model cas'],
  ['good.txt --model cas --total 3'],
  ['good.txt --model bank --consistency sequential'],
  ['good.txt --model ./missing.ts'],
  ['good.txt --model no-default.ts'],
  ['good.txt --model broken.ts'],
  ['good.txt --model no-step.ts'],
])('%s is refused', { tags: ['long'] }, (command) => {
  expect(check(...command.split(' '))).toMatchSnapshot();
});
