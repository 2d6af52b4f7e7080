/** `lab answer` as a learner uses it, with and without a terminal, and a question of an author's. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { writeWorkspace } from './parrot.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const root = temporaryFolder();
const run = (args: string, exitCode = 0) => lab(args, { cwd: root(), exitCode });
const noteOf = (slug: string) => join(root(), 'notes', `${slug}-answer.md`);
const readNote = (slug: string) => readFileSync(noteOf(slug), 'utf8');
const hasScript = process.platform === 'linux' && spawnSync('script', ['-V']).status === 0;
const FIRST_POINT = 'A timeout does not say';

/** Runs `lab answer` in a terminal, and types each text once its prompt has appeared. */
async function typeInTerminal(slug: string, inputs: Readonly<Record<string, string>>) {
  const command = `'${process.execPath}' '${join(ROOT, 'bin', 'lab.mjs')}' answer ${slug}`;
  const child = execa('script', ['-qec', command, '/dev/null'], { cwd: root(), reject: false });
  onTestFinished(() => void child.kill());
  let screen = '';
  child.stdout.on('data', (text) => {
    screen += text;
  });
  for (const [prompt, keys] of Object.entries(inputs)) {
    await expect.poll(() => screen, { timeout: 60_000 }).toContain(prompt);
    child.stdin.write(keys);
  }
  expect((await child).exitCode, screen).toBe(0);
  return screen;
}

// Order matters: each test depends on the state that the previous one leaves.
describe('the closing question', LONG, () => {
  beforeAll(() => void writeWorkspace(root()));

  test('is offered when the lab is done, and not before', async () => {
    await run('start payments');
    expect(await run('status')).not.toContain('lab answer');
    const file = 'payments.ts';
    cpSync(join(solutionFolder('payments'), file), join(root(), 'work', 'payments', file));
    expect(await run('test')).toMatch(/Next: .*lab answer payments/);
  });

  test('shows no point before the answer is written', async () => {
    const output = await run('answer');
    expect(output).toMatch(/Can a payment happen exactly once\?.*notes\/payments-answer\.md/s);
    expect(output + readNote('payments')).not.toContain(FIRST_POINT);
    expect(await run('answer --ticked 1', 2)).toContain('write your answer first');
  });

  test('shows the points once it is', async () => {
    writeFileSync(noteOf('payments'), readNote('payments').replace('[…]', 'Send a key.'));
    expect(await run('answer')).toContain(`1. ${FIRST_POINT}`);
  });

  test('refuses a point that it does not have', async () => {
    expect(await run('answer --ticked 2,5', 2)).toContain('from 1 to 4');
    expect(readNote('payments')).not.toContain('ticked');
  });

  test('leads from each missing point to a command that works', async () => {
    const output = await run('answer --ticked 1,3');
    expect(output).toContain('You made 2 of 4 points.');
    const commands = output.match(/(?<=• `(?:npx )?lab )[^`]+/g) ?? [];
    expect(commands).toEqual([
      'step payments A2',
      'view payments A2',
      'step payments A4',
      'read concepts',
    ]);
    for (const command of commands) await run(command);
  });

  test('is not offered again, and has changed no points', async () => {
    const output = await run('status');
    expect(output).not.toContain('lab answer');
    expect(output).toContain('100/100');
  });

  test.skipIf(!hasScript)('is typed and ticked in a terminal', async () => {
    const inputs = { 'Your answer': 'One.\r\rTwo.\x04', 'Which of these points': ' \r' };
    expect(await typeInTerminal('tla-lock', inputs)).toContain('You made 1 of 5 points.');
    expect(readNote('tla-lock')).toMatch(/ticked: 1\n.*\n\nOne\.\n\nTwo\.\n$/s);
  });

  test.skipIf(!hasScript)('keeps what was typed before Ctrl-C as a draft', async () => {
    await typeInTerminal('etcd-lock', { 'Your answer': 'A pause', 'A pause': '\x03' });
    expect(readNote('etcd-lock')).toMatch(/\nA pause \[…\]\n$/);
  });

  test('is optional in a lab of an instructor', async () => {
    expect(await run('answer parrot', 2)).toContain('parrot has no closing question');
  });

  test('is checked by lab check', async () => {
    const question =
      '# Why?\n\nTell me.\n\n## A good answer\n\n- So.\n  - [Gone](README.md#gone)\n';
    writeFileSync(join(root(), 'labs', 'parrot', 'question.md'), question);
    expect(await run('check parrot', 1)).toContain('point 1 leads to [Gone]');
  });
});
