/** `lab steer --terminal` in a workspace, with its choices from a pipe. */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import { loadSteerableLab } from '../steering/program.ts';
import { saveScenario } from '../steering/save.ts';
import type { Ui } from '../terminal/ui.ts';
import { requireSolution } from '../workspace/root.ts';
import { command } from './steer.ts';
import { command as testCommand } from './test.ts';

const FIGURE_8_SCRIPT = /^elect n1[^`]*/m.exec(
  readFileSync(new URL('../../docs/students/steering.md', import.meta.url), 'utf8'),
)?.[0];

const originalCwd = process.cwd();
const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultlab-')));
const fileOf = (lab: string, name: string) => join(root, 'work', lab, name);
const ownScenarios = fileOf('payments', 'my.scenarios.ts');

beforeAll(() => {
  writeFileSync(join(root, 'package.json'), '{"name": "faultlab"}');
  for (const lab of ['raft', 'payments'])
    cpSync(requireSolution(lab), join(root, 'work', lab), { recursive: true });
  process.chdir(root);
});

beforeEach(() => rmSync(ownScenarios, { force: true }));

afterAll(() => {
  vi.restoreAllMocks();
  process.chdir(originalCwd);
  rmSync(root, { recursive: true });
});

/** Returns what a command prints, and last its exit code or its error. */
async function outputOf(run: (ui: Ui) => Promise<number>): Promise<string> {
  const lines: string[] = [];
  const style = { colours: NO_COLOURS, command: 'lab' };
  const out = (...newLines: readonly string[]) => void lines.push(...newLines);
  const exitLine = await run({ out, err() {}, interactive: false, style, command: 'lab' }).then(
    (code) => `exit ${code}`,
    (error) => `${error.name}: ${error.message}`,
  );
  return [...lines, exitLine].join('\n');
}

type Options = Partial<Parameters<typeof command.run>[1]>;

function steer(lab: string, input = '', options: Options = {}): Promise<string> {
  const stdin = Readable.from([input]) as typeof process.stdin;
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin);
  return outputOf((ui) => command.run(ui, { lab, terminal: true, open: false, ...options }));
}

const testSavedScenario = (lab: string) =>
  outputOf((ui) => testCommand.run(ui, { lab, which: ['M1'], jobs: 1 }));

describe('lab steer', { tags: ['long'], timeout: 300_000 }, () => {
  test('Figure 8, as the manual plays it, becomes a scenario that catches the bug', async () => {
    expect(await steer('raft', FIGURE_8_SCRIPT, { part: 'c', nodes: '5' })).toMatchSnapshot();
    expect(readFileSync(fileOf('raft', 'my.scenarios.ts'), 'utf8')).toMatchSnapshot();
    expect(await testSavedScenario('raft')).toMatch(/✓ M1 +Figure 8[\s\S]*exit 0$/);

    const source = readFileSync(fileOf('raft', 'raft.ts'), 'utf8');
    const patchSource = (find: string, replace: string) =>
      writeFileSync(fileOf('raft', 'raft.ts'), source.replace(find, replace));
    patchSource(' || this.#log.termAt(index) !== this.#term) return;', ') return;');
    expect(await testSavedScenario('raft')).toMatch(/only entries of its own term[\s\S]*exit 1$/);
    const failure = await steer('raft', 'back\nsteps', { scenario: 'm1' });
    expect(failure.replaceAll(/(?<=\.ts):\d+/g, '')).toMatchSnapshot();

    patchSource('this.#becomeLeader();', '');
    expect(await testSavedScenario('raft')).toMatch(
      /step 1 \(n1 is elected by n2, n3\)[\s\S]*exit 3$/,
    );
  });

  test('a lost reply, a step back and a branch', async () => {
    const input = `# Windows line ends, capitals and spaces\r\n\r\n  PAY S1  dollars=42\r\nshow\r\ndeliver 1\r\ndrop 1
      wait\nshow\nback 2\nduplicate 1\nbranch\nbranch 1\nsteps\nfinish\nhelp`;
    expect(await steer('payments', input)).toMatchSnapshot();
  });

  test('it begins within a failure, where another choice avoids it', async () => {
    const options = { scenario: 'B4', mutant: 'commits-old-term-entries' };
    expect(await steer('raft', 'run 100', options)).toMatch(
      /^1\. run for 100 ms[\s\S]*Broken rule[\s\S]*exit 1$/,
    );
    expect(await steer('raft', 'heal\nleader\nfinish', { ...options, from: 100 })).toMatch(
      /^passed: /m,
    );
  });

  test('a line that makes no sense ends a pipe', async () => {
    const lines = [
      'delivr 1',
      'deliver 1',
      'pay',
      'pay s9',
      'pay s1 dollars=7',
      'pay s1 euros=5',
      'pay b1',
    ];
    const outputs = [];
    for (const line of [
      ...lines,
      'timer s1',
      'crash s1',
      'run 1e3',
      'heal now',
      'save',
      'branch 2',
      'wait 31000',
    ])
      outputs.push(`> ${line}\n${await steer('payments', `${line}\nshow`)}`);
    expect(outputs.join('\n\n')).toMatchSnapshot();
    expect(await steer('payments', 's\0h\0o\0w\0')).toContain('line 1: the input is not in UTF-8');
  });

  test('what cannot be steered is refused', async () => {
    const outputs = [
      await steer('membership'),
      await steer('consistency'),
      await steer('postgres-lag'),
      await steer('paxos'),
      await steer('raft', '', { part: 'Z' }),
      await steer('raft', '', { nodes: '50' }),
      await steer('raft', '', { from: 5 }),
      await steer('raft', '', { scenario: 'A1', nodes: '5' }),
      await steer('payments', '', { scenario: 'A1', from: 999_999 }),
    ];
    expect(outputs.join('\n\n')).toMatchSnapshot();
  });

  test.each([
    ['is in UTF-16', Buffer.from('\ufeffexport default [];', 'utf16le'), 'is not text in UTF-8'],
    ['has no plain list', Buffer.from('export default [];'), "do: 'begin', operation: 'pay'"],
    [
      'does not compile',
      Buffer.from('export default defineScenarios([{ a b }]);'),
      'my.scenarios.ts',
    ],
  ])('a file that %s stays as it is', async (_, content, message) => {
    const lab = await loadSteerableLab('payments');
    writeFileSync(ownScenarios, content);
    const steps = [{ do: 'begin', operation: 'pay', node: 's1' } as const];
    await expect(saveScenario(root, lab, { title: 't', basedOn: 'A5', steps })).rejects.toThrow(
      message,
    );
    expect(readFileSync(ownScenarios)).toEqual(content);
  });

  test('simultaneous saves are each told their own id', async () => {
    const lab = await loadSteerableLab('payments');
    rmSync(ownScenarios, { force: true });
    const steps = [{ do: 'begin', operation: 'pay', node: 's1' } as const];
    const saved = await Promise.all(
      ['a', 'b', 'c'].map((title) => saveScenario(root, lab, { title, basedOn: 'A5', steps })),
    );
    expect(saved.map(({ id }) => id).sort()).toEqual(['M1', 'M2', 'M3']);
  });

  test('a step that was edited wrongly is named', async () => {
    await steer('payments', 'pay s1\nexchange\nsave mine');
    writeFileSync(ownScenarios, readFileSync(ownScenarios, 'utf8').replace('exchange', 'swap'));
    expect(await testSavedScenario('payments')).toMatchSnapshot();
  });
});
