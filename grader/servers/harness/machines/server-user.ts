/** The user that servers run as. PostgreSQL refuses to run as root, so root uses another user. */
import { chownSync, readFileSync } from 'node:fs';
import type { ExecCommand } from './exec.ts';

interface UserIds {
  readonly uid?: number;
  readonly gid?: number;
}

const NOBODY = 65534;

/** The ids to spawn servers with. Empty unless this process is root. */
export const serverUser: UserIds = process.getuid?.() === 0 ? findUnprivilegedUser() : {};

function findUnprivilegedUser(): UserIds {
  let users = '';
  try {
    users = readFileSync('/etc/passwd', 'utf8');
  } catch {}
  const [, uid, gid] = /^postgres:[^:]*:(\d+):(\d+):/m.exec(users) ?? [];
  return uid === undefined ? { uid: NOBODY, gid: NOBODY } : { uid: Number(uid), gid: Number(gid) };
}

/** Makes the server user the owner of a file or folder. */
export function chownToServerUser(path: string): void {
  const { uid, gid } = serverUser;
  if (uid !== undefined && gid !== undefined) chownSync(path, uid, gid);
}

export function asServerUser(file: string, args: readonly string[]): ExecCommand {
  return { file, args, ...serverUser };
}
