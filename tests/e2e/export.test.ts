/**
 * The copy of the course that students get works on its own, and has no solution that was not asked
 * for.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { LONG, lab, run, temporaryFolder } from './shell.ts';

const exportFolder = temporaryFolder();

describe('an exported course', LONG, () => {
  let outputBeforeInstall = '';

  beforeAll(async () => {
    const args = 'export . --labs kv-server,raft,kv-raft --keep-reference raft';
    expect(await lab(args, { cwd: exportFolder() })).toContain('3 labs');
    const place = { root: exportFolder(), cwd: exportFolder() };
    outputBeforeInstall = await lab('list', { ...place, exitCode: 3 });
    await run('npm', ['ci', '--no-audit', '--no-fund'], { cwd: exportFolder() });
  }, LONG.timeout);

  test('asks for npm ci until its packages are installed', () => {
    expect(outputBeforeInstall.trim()).toBe(
      'lab: the package esbuild is not installed\n  do: npm ci',
    );
  });

  // In this order: later commands need the work that earlier ones start.
  test.each([
    ['list', 0, 'kv-raft'],
    ['start kv-server', 0, 'work/kv-server'],
    ['start kv-raft', 0, 'with --with-reference raft'],
    ['test kv-server --part A', 1, 'Broken rule'],
    ['test kv-raft A1 --with-reference raft', 1, 'Broken rule'],
    ['hint kv-server A1', 0, 'On the rule that broke'],
    ['replay kv-server A1 --solution', 2, 'has no solution to kv-server'],
    ['reset kv-server --after A1 --yes', 2, 'has no solution to kv-server'],
    ['grade . --seeds 1', 1, 'Part A'],
    ['status --markdown', 0, '| A key-value server and a lock |'],
    ['pack gradescope kv-server', 2, 'made for students'],
  ])('lab %s', async (args, exitCode, expected) => {
    expect(await lab(args, { root: exportFolder(), cwd: exportFolder(), exitCode })).toContain(
      expected,
    );
  });

  test('has the run behind a figure, but not the script that made it', () => {
    const has = (name: string) => existsSync(join(exportFolder(), 'labs', 'raft', name));
    expect(['figures/election.json', 'figures.ts'].map(has)).toEqual([true, false]);
  });

  test('installs nothing that its labs do not need', () => {
    const installedPackages = readdirSync(join(exportFolder(), 'node_modules'));
    expect(installedPackages).toEqual(expect.arrayContaining(['esbuild', 'typescript', 'vitest']));
    const unneededPattern = /biome|codemirror|wasm$|typescript-6|playwright|testcontainers|kafka/;
    expect(installedPackages.filter((name) => unneededPattern.test(name))).toEqual([]);
  });

  test('runs a lab as tests in an editor', async () => {
    const args = ['vitest', 'run', 'labs/kv-server', '-t', 'A1'];
    expect(await run('npx', args, { cwd: exportFolder(), exitCode: 1 })).toContain(
      'lab replay kv-server A1',
    );
  });

  test.each([
    ['export .', 'it holds an export'],
    ['export . --update --for-grading', 'must not get hidden parts'],
    ['export work --update', 'was not made by lab export'],
    ['export README.md', 'is a file'],
    ['export new --labs ,', 'names no lab'],
  ])('an instructor’s lab %s is refused', async (args, expected) => {
    expect(await lab(args, { cwd: exportFolder(), exitCode: 2 })).toContain(expected);
  });

  test('takes another lab in mid-term, and keeps work and edits', async () => {
    const [readme, handout, work] = ['README.md', 'labs/raft/README.md', 'work/kv-server/lock.ts'];
    for (const name of [readme, handout, work])
      writeFileSync(join(exportFolder(), name), '// mine');
    const output = await lab('export . --update --labs etcd-lock', { cwd: exportFolder() });
    const [backup = ''] = /\.lab.backups\S+/.exec(output) ?? [];
    expect(
      output.replace(backup, 'BACKUP').replace(/\d+ (files|written)/g, 'N $1'),
    ).toMatchInlineSnapshot(`
      "4 labs, N files: .
        added    etcd-lock
        files    N written, 0 removed
        kept     labs/raft/README.md (changed by you)
        replaced README.md; yours are in BACKUP
        then     commit it; after a pull, students run npm ci"
    `);
    for (const name of [join(backup, readme), handout, work])
      expect(readFileSync(join(exportFolder(), name), 'utf8')).toBe('// mine');
    expect(existsSync(join(exportFolder(), 'solutions', 'raft', 'raft.ts'))).toBe(true);
    await run('npm', ['ci', '--omit=dev', '--no-audit', '--no-fund'], { cwd: exportFolder() });
    expect(existsSync(join(exportFolder(), 'node_modules', 'execa'))).toBe(true);
    expect(existsSync(join(exportFolder(), 'node_modules', 'vitest'))).toBe(false);
    expect(await lab('start etcd-lock', { root: exportFolder(), cwd: exportFolder() })).toContain(
      'work/etcd-lock',
    );
  });

  test('has no mutants, no variants and no other solutions', () => {
    const files = readdirSync(exportFolder(), { recursive: true, encoding: 'utf8' });
    const secretPattern =
      /\.patch$|(^|\/)(mutants|variants)\.|(^|\/)alternatives(\/|$)|solutions\/(?!raft)/;
    expect(
      files.filter((file) => !file.startsWith('node_modules') && secretPattern.test(file)),
    ).toEqual([]);
  });
});
