/**
 * The password of `postgres` on the servers of this user's labs. They listen on this machine, where others may
 * have accounts, and whoever is a superuser there runs programs as the servers' user. It lies in a file that
 * only its owner reads, in the form that PostgreSQL's programs take by `PGPASSFILE`.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stateFolder } from '../../harness/machines/registry.ts';

/** The file; made when it is not there. */
export function passFile(): string {
  const file = join(stateFolder(), 'pgpass');
  if (existsSync(file)) return file;
  const own = `${file}.${process.pid}`;
  writeFileSync(own, `*:*:*:postgres:${randomBytes(18).toString('hex')}\n`, { mode: 0o600 });
  try {
    // Unlike a rename this keeps the one that another process has made in the meantime.
    linkSync(own, file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(own);
  }
  return file;
}

const known = new Map<string, string>();

/** The password in such a file. */
export function passwordIn(file: string): string {
  const found = known.get(file) ?? readFileSync(file, 'utf8').trim().split(':').at(-1) ?? '';
  known.set(file, found);
  return found;
}

export const password = (): string => passwordIn(passFile());
