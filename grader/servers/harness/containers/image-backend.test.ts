/** The messages for an image that cannot be used. None of this needs Docker. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { inspectImage, requireHostNetwork } from './image-backend.ts';
import { MissingImageError } from './images.ts';
import { requirePackage } from './optional-package.ts';

const SEARCH = {
  needed: ['store', 'storectl'],
  tools: ['storectl'],
  versionMin: '3.4',
  image: { variable: 'STORE_IMAGE', default: 'store:3' },
  connectCommand: () => ['storectl'] as const,
} as const;

test('only a default image is fetched: by its engine, or by its script', () => {
  const commandOf = (script?: string) =>
    new MissingImageError({ ...SEARCH.image, script }, 'podman').fetchCommand?.join(' ');
  expect(commandOf()).toBe('podman pull store:3');
  expect(commandOf('store.sh')).toMatch(/^sh .*store\.sh store:3$/);
  vi.stubEnv('STORE_IMAGE', 'mine');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(commandOf()).toBeUndefined();
});

test.for([
  { message: 'store:3 has no storectl on its PATH: set STORE_IMAGE', missing: 'storectl' },
  {
    message: 'store:3 has version 3.3.9; the labs need 3.4 or newer: set STORE_IMAGE',
    output: 'v3.3.9',
  },
  {
    message:
      "containers do not share the network of this machine: turn on Docker's host networking, or install store here",
  },
])('$message', async ({ message, missing, output = 'v3.10.0' }) => {
  const run = async (program: string) => ({ exitCode: program === missing ? 127 : 0, output });
  const requireNetwork = (programs: string) => requireHostNetwork(programs, async () => {});
  await expect(inspectImage({ name: 'store:3', run, requireNetwork }, SEARCH)).rejects.toThrow(
    new Error(message),
  );
});

test('a missing package is reported with the command that installs it', async () => {
  const notFound = Object.assign(new Error(), { code: 'ERR_MODULE_NOT_FOUND' });
  await expect(requirePackage(Promise.reject(notFound))).rejects.toThrow(
    'Testcontainers is not installed: npm install --no-save testcontainers @testcontainers/postgresql',
  );
  await expect(requirePackage(Promise.reject(new Error('bug')))).rejects.toThrow('bug');
});
