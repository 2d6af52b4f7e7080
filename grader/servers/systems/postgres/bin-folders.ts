/**
 * Finds the folders with PostgreSQL's programs: `FAULTLAB_PG_BIN`, the answer of `pg_config`, and
 * those that distributions use. Each `lab shell` looks for psql here, so this file avoids the load
 * time of execa.
 */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

const SERVER_PROGRAMS = ['postgres', 'initdb'];

/** Distributions and installers put one folder for each major version into these. */
const INSTALL_ROOTS = [
  '/usr/lib/postgresql',
  '/opt/homebrew/opt',
  '/usr/local/opt',
  '/Library/PostgreSQL',
  '/Applications/Postgres.app/Contents/Versions',
  '/usr',
];

async function candidates(): Promise<string[]> {
  const { FAULTLAB_PG_BIN, PATH = '' } = process.env;
  // An explicit choice has no fallback.
  if (FAULTLAB_PG_BIN) return [FAULTLAB_PG_BIN];
  const configured = await promisify(execFile)('pg_config', ['--bindir']).then(
    ({ stdout }) => [stdout.trim()],
    () => [],
  );
  const installed = INSTALL_ROOTS.filter((root) => existsSync(root)).flatMap((root) =>
    readdirSync(root)
      .filter((name) => /^(postgresql@?|pgsql-)?\d*$/.test(name))
      .sort((a, b) => Number(b.replace(/\D/g, '')) - Number(a.replace(/\D/g, '')))
      .map((name) => join(root, name, 'bin')),
  );
  return [...configured, ...installed, ...PATH.split(delimiter)];
}

/** The folders that have a server, in order of preference. Their versions are not checked. */
export async function findBinFolders(): Promise<string[]> {
  return (await candidates()).filter((folder) =>
    SERVER_PROGRAMS.every((name) => existsSync(join(folder, name))),
  );
}
