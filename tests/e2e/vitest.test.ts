/**
 * Runs the test files that labs ship (`labAsTests`) in a real vitest process, as an editor does.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { scenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';

let workspace: string;
beforeEach(() => {
  workspace = mkdtempSync(join(tmpdir(), 'faultlab-vitest-'));
  writeFileSync(join(workspace, 'package.json'), '{"name": "faultlab"}');
});
afterEach(() => rmSync(workspace, { recursive: true, force: true }));

function runNode(...args: string[]) {
  // The child must not take itself for a worker of the vitest that runs this file.
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('VITEST'));
  const env = Object.fromEntries(variables);
  return spawnSync(process.execPath, args, { cwd: workspace, env, encoding: 'utf8' });
}

const runLab = (...args: string[]) => runNode(join(ROOT, 'bin', 'lab.mjs'), ...args);

const copySolution = (slug: string) =>
  cpSync(solutionFolder(slug), join(workspace, 'work', slug), { recursive: true });

/** Runs the lab's test file, or only the tests whose names match `pattern`. */
function runVitest(slug: string, pattern = '.') {
  const reportFile = join(workspace, 'report.json');
  const { status } = runNode(
    join(ROOT, 'node_modules', 'vitest', 'vitest.mjs'),
    'run',
    `labs/${slug}/${slug}.test.ts`,
    `--root=${ROOT}`,
    `--testNamePattern=${pattern}`,
    '--reporter=json',
    `--outputFile=${reportFile}`,
  );
  const report: JsonTestResults = JSON.parse(readFileSync(reportFile, 'utf8'));
  const tests = report.testResults.flatMap((file) => file.assertionResults);
  return {
    exitCode: status,
    tests,
    executedTests: tests.filter(({ status }) => status !== 'skipped'),
  };
}

describe('labAsTests', { tags: ['long', 'deep'], timeout: 600_000 }, () => {
  test('skips a lab that is not started, and says how to start it', () => {
    expect(runVitest('kv-server')).toMatchObject({
      exitCode: 0,
      tests: [{ status: 'skipped', title: 'kv-server is not started: npx lab start kv-server' }],
    });
  });

  test('fails the skeleton with the broken rule and a replay command that works', () => {
    runLab('start', 'kv-server');
    const { exitCode, executedTests } = runVitest('kv-server', 'A1 ');
    expect({ exitCode, executedTests }).toMatchObject({
      exitCode: 1,
      executedTests: [{ status: 'failed' }],
    });
    const message = executedTests[0]?.failureMessages?.[0] ?? '';
    const report = JSON.parse(runLab('test', 'kv-server', 'A1', '--json').stdout);
    const { seed, finding } = report.parts[0].scenarios[0].firstBad;
    expect(message).toContain(finding.rule);
    expect(message).toContain(`Replay    npx lab replay kv-server A1 --seed ${seed}`);
    expect(runLab('replay', 'kv-server', 'A1', '--seed', String(seed)).status).toBe(1);
  });

  test('passes the solution, with one test per scenario', async () => {
    copySolution('kv-server');
    const { exitCode, tests } = runVitest('kv-server');
    const scenarios = scenariosOf(await loadLab('kv-server'));
    expect(tests).toMatchObject(
      scenarios.map(({ id, title }) => ({ title: `${id}  ${title}`, status: 'passed' })),
    );
    expect(exitCode).toBe(0);
  });

  test('runs a lab on the student’s own solution of the lab that it uses', () => {
    copySolution('kv-raft');
    expect(runVitest('kv-raft')).toMatchObject({
      exitCode: 1,
      tests: [{ status: 'failed', title: expect.stringContaining('can be loaded') }],
    });
    copySolution('raft');
    expect(runVitest('kv-raft', 'A1 ').executedTests).toMatchObject([{ status: 'passed' }]);
  });

  test('follows the choice of --with-reference', () => {
    copySolution('kv-raft');
    runLab('start', 'raft');
    runLab('test', 'kv-raft', 'A1', '--seed', '1', '--with-reference', 'raft');
    expect(runVitest('kv-raft', 'A1 ').executedTests).toMatchObject([{ status: 'passed' }]);
  });
});
