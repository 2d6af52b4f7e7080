/** What is said when an image cannot be used, with a script in the place of Docker. Real ones run in `.ci/run`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { imageBackend } from './image.ts';

const SEARCH = {
  needed: ['store', 'storectl'],
  tools: ['storectl'],
  versionMin: '3.4',
  variable: 'STORE_IMAGE',
  knock: () => ['storectl'] as const,
} as const;

test.for([
  ['no image is named: pull one with store and storectl, and set STORE_IMAGE', '', ''],
  ['Docker does not answer: start it, or install it', 'store:3', 'exit 1'],
  [
    'there is no image store:3: docker pull store:3, or set STORE_IMAGE',
    'store:3',
    'test $1 != image',
  ],
  [
    'store:3 has no storectl on its PATH: set STORE_IMAGE',
    'store:3',
    'case "$*" in *storectl*) exit 127; esac',
  ],
  [
    'store:3 has version 3.3.9; the labs need 3.4 or newer: set STORE_IMAGE',
    'store:3',
    'echo v3.3.9',
  ],
  [
    "containers do not share the network of this machine: turn on Docker's host networking, or install store here",
    'store:3',
    'echo v3.10.0',
  ],
])('%s', async ([message, image, script]) => {
  const folder = mkdtempSync(join(tmpdir(), 'docker-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'docker'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', folder).stubEnv('STORE_IMAGE', image);
  await expect(imageBackend(SEARCH, () => expect.unreachable())).rejects.toThrow(
    new Error(message),
  );
});
