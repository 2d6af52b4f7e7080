/** A follower of a track is led along its steps, and on to something that runs. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { findCluster, listClusters, stopDaemon } from '../../cli/servers/daemons.ts';
import { SYLLABUS } from '../../grader/lab/syllabus.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { findTool } from '../../grader/servers/network/namespaces.ts';
import { DEEP, LONG, lab, run, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const runLab = (args: string, exitCode = 0) => lab(args, { cwd: folder(), exitCode });
beforeAll(() => writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}'));

const copySolution = (slug: string, name: string) =>
  cpSync(join(solutionFolder(slug), name), join(folder(), 'work', slug, name));

const lastStepOf = (slug: string) =>
  SYLLABUS.tracks
    ?.find(({ name }) => name === 'store')
    ?.steps.find((step) => step.lab === slug)
    ?.only?.at(-1);

test.skipIf(!findTool('redis-cli'))(
  'a store with only the steps of its track outlives its leader',
  DEEP,
  async () => {
    onTestFinished(
      async () =>
        void (await Promise.all(
          listClusters(folder()).map((cluster) => stopDaemon(folder(), cluster)),
        )),
    );
    await runLab('track store');
    await runLab('start payments');
    copySolution('payments', 'payments.ts');
    expect(await runLab('test')).toContain('lab start raft');
    for (const [slug, scenario, next] of [
      ['raft', 'C1', 'start'],
      ['kv-raft', 'B1', 'up'],
    ] as const) {
      await runLab(`start ${slug}`);
      expect(await runLab(`reset ${slug} --after ${scenario} --yes`)).toContain(lastStepOf(slug));
      expect(await runLab('test')).toMatch(new RegExp(`Next: .*lab ${next} kv-raft`));
    }

    expect(await runLab('up kv-raft --port 0')).not.toContain('lose writes');
    const port = String(findCluster(folder()).store?.port);
    const redis = (...args: string[]) => run('redis-cli', ['-p', port, ...args], { cwd: folder() });
    expect(await redis('set', 'greeting', 'hello')).toBe('OK');
    await runLab('shell kv-raft leader kill');
    await expect.poll(() => redis('get', 'greeting'), { timeout: 60_000 }).toBe('hello');
    expect(await runLab('verify kv-raft')).toContain('✓ linearizable');
    expect(await runLab('list')).toMatch(/✓ .*lab up kv-raft/);
  },
);

test(
  'a test shows an outage when it is first reproduced, and after that the repair',
  LONG,
  async () => {
    await runLab('start facebook-2021');
    copySolution('facebook-2021', 'trigger.ts');
    expect(await runLab('test', 1)).toMatch(/You have caused the outage:\n.*█/);
    expect(await runLab('test', 1)).toContain('✗ F');
    expect(await runLab('test R')).toContain('You have caused the outage');
  },
);
