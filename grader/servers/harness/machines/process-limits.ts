/**
 * Enforces the limits on processes of this machine, by measuring them. The kernel would do it only
 * for a control group, which an ordinary user cannot create.
 */
import { readlinkSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { BYTES_PER_MB } from '../../../os/limits.ts';
import {
  type Limit,
  MEMORY_MB_MAX,
  PROCESSES_MAX,
  type ReachedLimit,
  SUBMISSION,
} from './limits.ts';
import {
  listProcesses,
  processTreeOf,
  proportionalBytesOf,
  signal,
  usageOf,
} from './process-tree.ts';
import { processesUsing } from './registry.ts';
import { removeSegmentsOf } from './shared-memory.ts';
import { isSupervisor, killStrays, SUPERVISOR_PID } from './supervisor.ts';

const BYTES_MAX = MEMORY_MB_MAX * BYTES_PER_MB;
/** Each sandbox keeps these folders in memory. */
const TEMPORARY_FOLDERS = ['tmp', 'dev', 'dev/shm'];

/** Kills the processes of the first node that is over a limit, or those of the submission. */
export function enforceLimits(folder: string, nodes: readonly string[]): ReachedLimit | undefined {
  for (const [who, pids] of processesByOwner(folder, nodes)) {
    const limit = exceededLimitOf(pids);
    if (limit === undefined) continue;
    killStrays();
    for (const name of ['SIGSTOP', 'SIGKILL'] as const) for (const pid of pids) signal(pid, name);
    removeSegmentsOf(pids);
    return { limit, who };
  }
  // The disks of a sandbox are in memory too, and the nodes share them.
  if (!isSupervisor() || usedBytesOf(folder) <= nodes.length * BYTES_MAX) return undefined;
  killStrays();
  return { limit: 'memory', who: 'the files of each node' };
}

/** A process belongs to the node in whose folder it or one of its ancestors works. */
function processesByOwner(folder: string, nodes: readonly string[]): Map<string, number[]> {
  const all = listProcesses();
  const owners = new Map<number, string>();
  for (const node of nodes) {
    const roots = all.filter(({ cwd }) => `${cwd}/`.startsWith(`${join(folder, node)}/`));
    for (const pid of processTreeOf(
      roots.map(({ pid }) => pid),
      all,
    ))
      owners.set(pid, node);
  }
  const pids = isSupervisor()
    ? all.map(({ pid }) => pid).filter((pid) => pid > SUPERVISOR_PID)
    : processesUsing(folder, all);
  return Map.groupBy(pids, (pid) => owners.get(pid) ?? SUBMISSION);
}

function exceededLimitOf(pids: readonly number[]): Limit | undefined {
  if (pids.length > PROCESSES_MAX) return 'processes';
  const { threads, residentBytes } = usageOf(pids);
  if (threads > PROCESSES_MAX) return 'processes';
  const freeBytes = BYTES_MAX - (isSupervisor() ? temporaryBytesOf(pids) : 0);
  // The first measure is cheap, but counts a shared page once for each process.
  return residentBytes > freeBytes && proportionalBytesOf(pids) > freeBytes ? 'memory' : undefined;
}

/** The files that these processes keep in the memory of their sandboxes. */
function temporaryBytesOf(pids: readonly number[]): number {
  const bytesBySandbox = new Map<string, number>();
  for (const pid of pids) {
    try {
      const sandbox = readlinkSync(`/proc/${pid}/ns/mnt`);
      if (bytesBySandbox.has(sandbox)) continue;
      const sizes = TEMPORARY_FOLDERS.map((name) => usedBytesOf(`/proc/${pid}/root/${name}`));
      bytesBySandbox.set(
        sandbox,
        sizes.reduce((sum, bytes) => sum + bytes),
      );
    } catch {
      // The process has exited in the meantime.
    }
  }
  return bytesBySandbox.values().reduce((sum, bytes) => sum + bytes, 0);
}

const TMPFS_TYPE = 0x01021994;

function usedBytesOf(folder: string): number {
  const { type, blocks, bfree, bsize } = statfsSync(folder);
  return type === TMPFS_TYPE ? (blocks - bfree) * bsize : 0;
}
