import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { adviceFor } from './install-advice.ts';
import { findPrograms } from './installation.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultlab-programs-'));
writeFileSync(join(folder, 'db'), '#!/bin/sh\necho db version 3.10.2\n', { mode: 0o755 });
afterAll(() => rmSync(folder, { recursive: true }));

const search = {
  needed: ['db'],
  variable: 'DB_BIN',
  versionMin: '3.9',
  advice: { ifMissing: 'brew install db', ifTooOld: 'download it' },
} as const;

test('versions are compared by their numbers', async () => {
  expect(await findPrograms(search, { PATH: folder })).toEqual({ folder, version: '3.10.2' });
  await expect(
    findPrograms({ ...search, versionMin: '3.10.11' }, { PATH: folder }),
  ).rejects.toThrow(
    `${folder}/db has version 3.10.2; the labs need 3.10.11 or newer: download it, and say where it is with DB_BIN=/path/to/bin`,
  );
});

test('what is missing is named, with what to do', async () => {
  const empty = join(folder, 'empty');
  await expect(findPrograms(search, { PATH: empty })).rejects.toThrow(
    'no db on this machine: brew install db, or say where they are with DB_BIN=/path/to/bin',
  );
  await expect(findPrograms(search, { PATH: folder, DB_BIN: empty })).rejects.toThrow(
    `DB_BIN is ${empty}, which has no db in it`,
  );
});

test.each([
  ['apt', 'apt-get install db-server', 'download it'],
  ['brew', 'brew install db', 'brew install db'],
  ['other', "install your system's package, or download it", 'download it'],
] as const)(
  'the advice for %s does not lead back to an old package',
  (manager, ifMissing, ifTooOld) => {
    const sources = { apt: 'db-server', brew: 'db', download: 'download it' };
    expect(adviceFor(sources, manager)).toEqual({ ifMissing, ifTooOld });
  },
);
