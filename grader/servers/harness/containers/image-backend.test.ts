/** The messages for an image that cannot be used. None of this needs Docker. */
import { expect, test } from 'vitest';
import { imageBackend, inspectImage } from './image-backend.ts';
import { requirePackage } from './optional-package.ts';

const SEARCH = {
  needed: ['store', 'storectl'],
  tools: ['storectl'],
  versionMin: '3.4',
  variable: 'STORE_IMAGE',
  connectCommand: () => ['storectl'] as const,
} as const;

test('a system without a default image asks for one', async () => {
  await expect(imageBackend(SEARCH, () => expect.unreachable())).rejects.toThrow(
    'no image is named: pull one with store and storectl, and set STORE_IMAGE',
  );
});

test('a system whose image is in no registry says how to build it', async () => {
  const search = { ...SEARCH, buildCommand: 'sh store-image.sh NAME' };
  await expect(imageBackend(search, () => expect.unreachable())).rejects.toThrow(
    'no image is named: sh store-image.sh NAME, and set STORE_IMAGE',
  );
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
  await expect(inspectImage('store:3', SEARCH, run)).rejects.toThrow(new Error(message));
});

test('a missing package is reported with the command that installs it', async () => {
  const notFound = Object.assign(new Error(), { code: 'ERR_MODULE_NOT_FOUND' });
  await expect(requirePackage('@a/b', Promise.reject(notFound))).rejects.toThrow(
    'the package @a/b is not installed: npm install @a/b',
  );
  await expect(requirePackage('@a/b', Promise.reject(new Error('bug')))).rejects.toThrow('bug');
});
