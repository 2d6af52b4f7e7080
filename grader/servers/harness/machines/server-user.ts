/** The user that servers run as. PostgreSQL refuses to run as root, so root uses another user. */
import { chownSync, readFileSync } from 'node:fs';
import { isRoot, NOBODY, type UserIds } from '../../../os/sandbox.ts';
import type { ExecCommand } from './exec.ts';

/** The ids to spawn servers with. Empty unless this process is root. */
export const serverUser: UserIds = isRoot() ? findUnprivilegedUser() : {};

function findUnprivilegedUser(): UserIds {
  let users = '';
  try {
    users = readFileSync('/etc/passwd', 'utf8');
  } catch {}
  const [, uid, gid] = /^postgres:[^:]*:(\d+):(\d+):/m.exec(users) ?? [];
  return uid === undefined ? NOBODY : { uid: Number(uid), gid: Number(gid) };
}

/** The same user, as Docker names one. */
export function containerUser(): string {
  const { uid = process.getuid?.(), gid = process.getgid?.() } = serverUser;
  return `${uid}:${gid}`;
}

/** Makes the server user the owner of a file or folder. */
export function chownToServerUser(path: string): void {
  const { uid, gid } = serverUser;
  if (uid !== undefined && gid !== undefined) chownSync(path, uid, gid);
}

export function asServerUser(file: string, args: readonly string[]): ExecCommand {
  return { file, args, ...serverUser };
}
