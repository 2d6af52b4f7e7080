/** `lab status` while a cluster of the lab is running. Skipped without a local etcd. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';

const skipReason = await openBackend('etcd', 'local').then(
  () => undefined,
  (error: Error) => error.message,
);
if (skipReason !== undefined) console.warn(`skipped, no local etcd: ${skipReason}`);

test.skipIf(skipReason)(
  'it shows the nodes once',
  { tags: ['long'], timeout: 180_000 },
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultlab-status-'));
    writeFileSync(join(cwd, 'package.json'), '{"name": "faultlab"}');
    const runLab = async (...args: string[]) =>
      (await execa(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], { cwd })).stdout;
    onTestFinished(async () => {
      await runLab('down', 'etcd-quorum').catch(() => undefined);
      rmSync(cwd, { recursive: true });
    });
    const nodeTablePattern = /A1 is up, variant 1\nnode +role.*\nn1 .*\nn2 .*\nn3 /;

    await runLab('up', 'etcd-quorum', 'A1', '--seed', '1');
    expect(await runLab('status', 'etcd-quorum')).toMatch(nodeTablePattern);
    expect(await runLab('status')).toMatch(/^node +role.*\nn1 /);

    await runLab('start', 'etcd-quorum');
    const statusAfterStart = await runLab('status');
    expect(statusAfterStart).toContain('Part A  Replace a member');
    expect(statusAfterStart).toMatch(nodeTablePattern);

    await runLab('down', 'etcd-quorum');
    expect(await runLab('status')).not.toContain('is up');
  },
);
