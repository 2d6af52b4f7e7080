import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const REGISTRY = new URL('./registry.ts', import.meta.url);

/** Creates a cluster folder while the RAM disk is full, then frees it and gets the state folder. */
const OWNER_SCRIPT = `
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
let bavail = 0;
fs.statfsSync = () => ({ bavail, blocks: 8, bsize: 1024 ** 3 });
syncBuiltinESMExports();
const { createClusterFolder, stateFolder } = await import(${JSON.stringify(REGISTRY)});
const claimed = createClusterFolder();
bavail = 8;
console.log(JSON.stringify({ claimed, state: stateFolder() }));`;

test.skipIf(process.platform === 'win32')(
  'a process and its reaper keep their state folder when free space changes',
  { tags: ['long'] },
  async () => {
    const base = mkdtempSync(join(tmpdir(), 'faultlab-registry-'));
    onTestFinished(() => rmSync(base, { recursive: true }));
    const output = execFileSync(
      process.execPath,
      ['--import=tsx', '--input-type=module', '-e', OWNER_SCRIPT],
      {
        env: { PATH: process.env.PATH, TMPDIR: base },
        encoding: 'utf8',
      },
    );
    const { claimed, state } = JSON.parse(output);
    expect(state).toBe(dirname(claimed));
    await expect.poll(() => existsSync(claimed), { timeout: 20_000 }).toBe(false);
  },
);
