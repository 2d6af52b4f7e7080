/**
 * Cleans up System V shared memory, of which PostgreSQL uses a small segment as a lock. A segment
 * outlives a killed server, and a machine with 4096 of them (32 on macOS) cannot start another.
 */

import { readFileSync } from 'node:fs';
import { runUtilitySync } from './exec.ts';

/** Removes the segments that these dead processes created. */
export function removeSegmentsOf(pids: readonly number[]): void {
  if (pids.length === 0) return;
  const dead = new Set(pids);
  const orphaned = listSegments().filter(({ creator }) => dead.has(creator));
  for (const { id } of orphaned) runUtilitySync('ipcrm', ['-m', String(id)]);
}

export interface SharedMemorySegment {
  readonly id: number;
  /** The pid of the process that created it. */
  readonly creator: number;
}

/** All segments of this machine, or none if the system does not list them. */
export function listSegments(): SharedMemorySegment[] {
  try {
    if (process.platform === 'linux') {
      return parseSegments(readFileSync('/proc/sysvipc/shm', 'utf8'), 'shmid', 'cpid');
    }
    return parseSegments(runUtilitySync('ipcs', ['-mp']).stdout, 'ID', 'CPID');
  } catch {
    return [];
  }
}

/** Reads two columns of a table, which are identified by their headers. */
function parseSegments(table: string, id: string, creator: string): SharedMemorySegment[] {
  const rows = table.split('\n').map((line) => line.trim().split(/\s+/));
  const header = rows.find((row) => row.includes(id) && row.includes(creator)) ?? [];
  const [idColumn, creatorColumn] = [header.indexOf(id), header.indexOf(creator)];
  return rows
    .slice(rows.indexOf(header) + 1)
    .map((row) => ({ id: Number(row[idColumn]), creator: Number(row[creatorColumn]) }))
    .filter((segment) => Number.isInteger(segment.id) && Number.isInteger(segment.creator));
}
