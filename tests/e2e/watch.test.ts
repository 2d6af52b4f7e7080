/** Runs the real `lab test --watch` in a temporary workspace, and edits files as a student does. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT, solutionFolder, WORKER_FILE } from '../../grader/os/paths.ts';
import mutants from '../../solutions/kv-server/mutants.ts';

const LAB = 'kv-server';
/** The last line of each result. */
const FOOTER = 'Ctrl-C quits\n';

function createWorkspace(): { root: string; folder: string } {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-watch-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  writeFileSync(join(root, 'package.json'), '{"name": "faultlab"}');
  const folder = join(root, 'work', LAB);
  cpSync(solutionFolder(LAB), folder, { recursive: true });
  return { root, folder };
}

function startWatching(root: string, ...args: string[]) {
  const command = [join(ROOT, 'bin', 'lab.mjs'), 'test', LAB, '--watch', '--jobs', '1', ...args];
  const env = { ...process.env, NO_COLOR: '1' };
  const child = spawn(process.execPath, command, { cwd: root, env });
  const closeEvent = once(child, 'close');
  onTestFinished(async () => {
    child.kill();
    await closeEvent;
  });
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
    });
  }
  let resultCount = 0;
  return {
    /** The process ids of its workers. */
    async workers(): Promise<string> {
      const args = ['-P', String(child.pid), '-f', WORKER_FILE];
      return (await execa('pgrep', args, { reject: false })).stdout;
    },
    /** Waits for the next complete result, and returns its text. */
    async nextResult(): Promise<string> {
      while (output.stdout.split(FOOTER).length <= resultCount + 1) {
        const hasExited = await Promise.race([
          once(child.stdout, 'data').then(() => false),
          closeEvent.then(() => true),
        ]);
        if (hasExited) throw new Error(`lab exited early:\n${output.stdout}${output.stderr}`);
      }
      return output.stdout.split(FOOTER)[resultCount++] as string;
    },
    async stop(signal: NodeJS.Signals) {
      child.kill(signal);
      const [code] = await closeEvent;
      // A slow run logs its progress on stderr.
      return { code, errors: output.stderr.replaceAll(/^lab: \d+\/\d+ runs.*\n/gm, '') };
    },
  };
}

/** The ids of the scenarios that a result lists, in order. */
const scenariosIn = (result: string) => [
  ...new Set([...result.matchAll(/^\s*[✓✗] ([A-Z]\d+) /gm)].map(([, id]) => id)),
];

test('each save reruns the failing scenario until it passes', { tags: ['long'] }, async () => {
  const { root, folder } = createWorkspace();
  const mutant = mutants.find(({ killedBy, edit }) => killedBy[0] === 'B' && edit.length === 1);
  const [edit] = mutant?.edit ?? [];
  if (mutant === undefined || edit === undefined) throw new Error('no suitable mutant');
  const failingScenario = mutant.killedBy;
  const file = join(folder, edit.file);
  const correctSource = readFileSync(file, 'utf8');
  const brokenSource = correctSource.replace(edit.find, () => edit.replace);
  writeFileSync(file, brokenSource);

  const watcher = startWatching(root, 'A1', failingScenario);
  const firstResult = await watcher.nextResult();
  expect(firstResult).toContain(`${LAB} all scenarios`);
  expect(firstResult).toContain('1 of 2 scenarios pass');
  expect(scenariosIn(firstResult)).toEqual([failingScenario]);
  expect(firstResult).toContain(`lab replay ${LAB} ${failingScenario} --seed`);

  writeFileSync(file, `${brokenSource}\n// still broken\n`);
  const secondResult = await watcher.nextResult();
  expect(scenariosIn(secondResult)).toEqual([failingScenario]);
  expect(secondResult).toContain(`✗ ${failingScenario}`);

  // When it passes, all are tested again without being asked for.
  writeFileSync(file, correctSource);
  const thirdResult = await watcher.nextResult();
  expect(thirdResult).toMatch(
    new RegExp(`✓ ${failingScenario}[^]*all scenarios[^]*✓ A1[^]*Next: `),
  );
  expect(await watcher.stop('SIGINT')).toEqual({ code: 0, errors: '' });
});

test('a syntax error is reported, and watching goes on', { tags: ['long'] }, async () => {
  const { root, folder } = createWorkspace();
  const file = join(folder, 'server.ts');
  const correctSource = readFileSync(file, 'utf8');
  const watcher = startWatching(root, 'A1');
  expect(await watcher.nextResult()).toContain('✓ A1');

  writeFileSync(file, 'export {');
  expect(await watcher.nextResult()).toContain('server.ts:1:');

  writeFileSync(file, correctSource);
  expect(await watcher.nextResult()).toContain('✓ A1');
  expect(await watcher.stop('SIGTERM')).toEqual({ code: 0, errors: '' });
});

test('a save is tested by the worker that is already warm', { tags: ['long'] }, async () => {
  const { root, folder } = createWorkspace();
  const watcher = startWatching(root, 'A1');
  await watcher.nextResult();
  const workers = await watcher.workers();
  expect(workers).not.toBe('');
  appendFileSync(join(folder, 'server.ts'), 'console.log(1);\n');
  expect(await watcher.nextResult()).not.toContain('Not run again');
  expect(await watcher.workers()).toBe(workers);
});
