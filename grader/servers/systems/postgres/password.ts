/**
 * The password of the `postgres` role on this user's lab servers. Other users of the host can reach
 * their ports, and a superuser can run programs as the server user, so a password is needed. It is
 * kept in a `PGPASSFILE` that only its owner can read.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stateFolder } from '../../harness/machines/registry.ts';

/** The path of the password file, which is created on first use. */
export function passFile(): string {
  const file = join(stateFolder(), 'pgpass');
  if (existsSync(file)) return file;
  const temporary = `${file}.${process.pid}`;
  writeFileSync(temporary, `*:*:*:postgres:${randomBytes(18).toString('hex')}\n`, { mode: 0o600 });
  try {
    // Unlike a rename, a link does not replace a file that another process has just created.
    linkSync(temporary, file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(temporary);
  }
  return file;
}

const cache = new Map<string, string>();

/** Reads the password from such a file. */
export function readPassword(file: string): string {
  return cache.getOrInsertComputed(
    file,
    () => readFileSync(file, 'utf8').trim().split(':').at(-1) ?? '',
  );
}

export const password = (): string => readPassword(passFile());
