/**
 * Walls around a cluster's folder: a process in a cage sees the whole file system, and can write to nothing but
 * that folder. So neither a forgotten option of a program nor a statement such as `COPY … TO PROGRAM` harms the
 * rest of the machine. Linux has what it takes (mount namespaces) for root, and mostly for others, too; where
 * the system refuses, processes run without a cage.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { asServer, hand, type Invocation, identity } from './identity.ts';
import { stateFolder } from './registry.ts';

/**
 * In a mount namespace of its own: makes all mounts read-only but those in the folder $0, then runs the rest.
 * What is in /proc and /sys belongs to the kernel, which looks after it.
 */
const WALL_IN = `
mount --rbind "$0" "$0" && cd "$PWD" || exit
while read -r _ _ _ _ at options _; do
  case $at in "$0"|"$0"/*|/proc|/proc/*|/sys|/sys/*) continue ;; esac
  case $at in *\\\\*) at=$(printf %b "$at") ;; esac
  case $options in rw*) mount -o remount,bind,ro "$at" 2>/dev/null ;; esac
done </proc/self/mountinfo
exec "$@"`;

/** A program of the servers' user that can write below `folder` only, if this machine can do that. */
export function caged(folder: string, file: string, args: readonly string[]): Invocation {
  return canBeCaged() ? wrapped(folder, file, args) : asServer(file, args);
}

let known: boolean | undefined;

/** Whether this machine can do that, found out by doing it. */
export function canBeCaged(): boolean {
  known ??= process.platform === 'linux' && tryOne();
  return known;
}

/** The process becomes that of the program: its id stays. */
function wrapped(folder: string, file: string, args: readonly string[]): Invocation {
  const { uid, gid } = identity;
  const isRoot = uid !== undefined;
  // Root puts up the walls and becomes the servers' user; others are root of a namespace for a moment.
  const enter = isRoot ? ['--mount'] : ['--mount', '--map-root-user'];
  const leave = isRoot
    ? [`--setuid=${uid}`, `--setgid=${gid}`]
    : ['--user', `--map-user=${process.getuid?.()}`, `--map-group=${process.getgid?.()}`];
  const inside = ['sh', '-c', WALL_IN, realpathSync(folder), 'unshare', ...leave, '--', file];
  return { file: 'unshare', args: [...enter, '--', ...inside, ...args] };
}

/** Puts a process into a cage, and has it try to write outside. */
function tryOne(): boolean {
  const around = mkdtempSync(join(stateFolder(), 'probe-'));
  const folder = join(around, 'cage');
  try {
    mkdirSync(folder);
    for (const path of [around, folder]) hand(path);
    const script = 'touch inside && ! touch ../outside 2>/dev/null';
    const { file, args } = wrapped(folder, 'sh', ['-c', script]);
    return spawnSync(file, [...args], { cwd: folder, stdio: 'ignore' }).status === 0;
  } finally {
    rmSync(around, { recursive: true, force: true });
  }
}
