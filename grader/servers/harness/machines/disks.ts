/** Size-limited disks for local machines. They are tmpfs mounts, so they need Linux and root. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { InfrastructureError } from '../../wait.ts';
import { runUtilitySync } from './exec.ts';
import { serverUser } from './server-user.ts';

let isSupported: boolean | undefined;

/** Whether such disks work here. The first call tries to mount one below `folder`. */
export function canLimitDisks(folder: string): boolean {
  isSupported ??= process.platform === 'linux' && process.getuid?.() === 0 && probeSupport(folder);
  return isSupported;
}

function probeSupport(folder: string): boolean {
  const probe = mkdtempSync(join(folder, 'probe-'));
  const isMounted = mount(probe, 1) === undefined;
  if (isMounted) unmount(probe);
  rmdirSync(probe);
  return isMounted;
}

/** Creates a folder that can hold at most `sizeMb`. */
export function makeDisk(folder: string, sizeMb: number): void {
  mkdirSync(folder, { recursive: true });
  const error = mount(folder, sizeMb);
  if (error) throw new InfrastructureError(`a disk of ${sizeMb} MB cannot be made: ${error}`);
}

/** Returns an error message, or undefined on success. */
function mount(folder: string, sizeMb: number): string | undefined {
  const { uid = 0, gid = 0 } = serverUser;
  const options = `size=${sizeMb}m,mode=0755,uid=${uid},gid=${gid}`;
  return runUtilitySync('mount', ['-t', 'tmpfs', '-o', options, 'faultlab', folder]).error;
}

/** Unmounts lazily, so that it succeeds even while the disk is in use. */
function unmount(folder: string): void {
  runUtilitySync('umount', ['-l', folder]);
}

/**
 * Unmounts all disks below a folder. Each is emptied first, because the mount namespace of another
 * cluster's server may keep it alive.
 */
export function removeDisks(folder: string): void {
  if (process.platform !== 'linux') return;
  for (const line of readFileSync('/proc/mounts', 'utf8').split('\n')) {
    const mountPoint = line.split(' ')[1];
    if (!mountPoint?.startsWith(`${folder}/`)) continue;
    for (const name of readdirSync(mountPoint))
      rmSync(join(mountPoint, name), { recursive: true, force: true });
    unmount(mountPoint);
  }
}
