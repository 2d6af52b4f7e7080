/**
 * Reads the resident memory of processes, on every system. On Linux it is read directly. Elsewhere
 * a program lists all processes in the background, and a reading is up to a second old.
 */
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';

const BYTES_PER_KB = 1024;

interface ProcessInfo {
  readonly pid: number;
  /** Not available on Windows. */
  readonly parentPid?: number;
  readonly program: string;
  readonly bytes: number;
}

interface ProcessListCommand {
  readonly command: readonly [string, ...string[]];
  readonly intervalMs: number;
  readonly parse: (output: string) => ProcessInfo[];
}

export const PS: ProcessListCommand = {
  command: ['ps', '-axww', '-o', 'pid=,ppid=,rss=,comm='],
  intervalMs: 200,
  parse: (output) =>
    [...output.matchAll(/^ *(\d+) +(\d+) +(\d+) +(.*)$/gm)].map(
      ([, pid, parentPid, kilobytes, path = '']) => ({
        pid: Number(pid),
        parentPid: Number(parentPid),
        program: path.slice(path.lastIndexOf('/') + 1),
        bytes: Number(kilobytes) * BYTES_PER_KB,
      }),
    ),
};

export const TASKLIST: ProcessListCommand = {
  command: ['tasklist', '/FO', 'CSV', '/NH'],
  // One listing takes a tenth of a second.
  intervalMs: 1000,
  // The last column is in the user's language: `12,345 K`, `12.345 K`, `12 345 Ko`.
  parse: (output) =>
    [...output.matchAll(/^"([^"]*)","(\d+)",.*"([^"]*)"\s*$/gm)].map(
      ([, program = '', pid, kilobytes = '']) => ({
        pid: Number(pid),
        program,
        bytes: Number(kilobytes.replaceAll(/\D/g, '')) * BYTES_PER_KB,
      }),
    ),
};

let snapshot = { takenAtMs: -Infinity, processes: [] as readonly ProcessInfo[] };
let nextSnapshotAtMs = 0;

/** Returns the cached process list, or none if it predates `sinceMs`. Starts a refresh when due. */
function getProcessSnapshot(sinceMs: number): readonly ProcessInfo[] {
  const takenAtMs = performance.now();
  if (takenAtMs >= nextSnapshotAtMs) {
    nextSnapshotAtMs = Infinity;
    const { command, intervalMs, parse } = process.platform === 'win32' ? TASKLIST : PS;
    const [file, ...args] = command;
    // If the program fails, the listing is empty, and only the heap limit applies.
    execFile(file, args, { windowsHide: true, maxBuffer: Infinity }, (_, output) => {
      snapshot = { takenAtMs, processes: parse(output) };
      nextSnapshotAtMs = performance.now() + intervalMs;
    });
  }
  return snapshot.takenAtMs >= sinceMs ? snapshot.processes : [];
}

function readProc(path: string): string | undefined {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return undefined;
  }
}

let hasProc: boolean | undefined;

function isProcReadable(): boolean {
  hasProc ??= readProc('self/status') !== undefined;
  return hasProc;
}

/** `status` counts kilobytes. `statm` counts pages, whose size depends on the kernel. */
const readRssBytes = (pid: number | string) =>
  Number(/^VmRSS:\s*(\d+)/m.exec(readProc(`${pid}/status`) ?? '')?.[1] ?? 0) * BYTES_PER_KB;

/**
 * Returns a function that reads the resident bytes of a process, or 0 if it cannot. It ignores
 * earlier listings, in which the pid may have been that of another process.
 */
export function memoryGaugeOf(pid: number | undefined): () => number {
  const sinceMs = performance.now();
  if (pid === undefined) return () => 0;
  if (isProcReadable()) return () => readRssBytes(pid);
  return () => getProcessSnapshot(sinceMs).find((entry) => entry.pid === pid)?.bytes ?? 0;
}

/** Like `memoryGaugeOf`, summed over the children that run `program`. Reads 0 on Windows. */
export function memoryGaugeOfChildren(program: string): () => number {
  const { pid } = process;
  const sinceMs = performance.now();
  const sum = (sizes: readonly number[]) => sizes.reduce((total, bytes) => total + bytes, 0);
  if (process.platform === 'win32') return () => 0;
  if (!isProcReadable()) {
    const isMatchingChild = (entry: ProcessInfo) =>
      entry.parentPid === pid && entry.program === program;
    return () =>
      sum(
        getProcessSnapshot(sinceMs)
          .filter(isMatchingChild)
          .map(({ bytes }) => bytes),
      );
  }
  return () => {
    const children = readProc(`${pid}/task/${pid}/children`)?.split(' ') ?? [];
    return sum(
      children.filter((child) => readProc(`${child}/comm`)?.trim() === program).map(readRssBytes),
    );
  };
}

/**
 * Returns a function that lists a process and all its descendants, each with its resident bytes. On
 * Windows, it finds no descendants.
 */
export function treeGaugeOf(root: number): () => { pid: number; bytes: number }[] {
  const sinceMs = performance.now();
  const childrenOf = (pid: number): number[] => {
    if (!isProcReadable())
      return getProcessSnapshot(sinceMs).flatMap((entry) =>
        entry.parentPid === pid ? entry.pid : [],
      );
    // Each thread has its own list of children.
    const lists = globSync(`/proc/${pid}/task/*`).map((task) =>
      readProc(`${pid}/task/${basename(task)}/children`),
    );
    return lists.join(' ').match(/\d+/g)?.map(Number) ?? [];
  };
  const bytesOf = (pid: number) =>
    isProcReadable()
      ? readRssBytes(pid)
      : (getProcessSnapshot(sinceMs).find((entry) => entry.pid === pid)?.bytes ?? 0);
  const treeOf = (pid: number): number[] => [pid, ...childrenOf(pid).flatMap(treeOf)];
  return () => treeOf(root).map((pid) => ({ pid, bytes: bytesOf(pid) }));
}

/** Returns a function that reads the peak RSS of this process, or 0 until it grows. */
export function peakMemoryGauge(): () => number {
  // On Linux, a process inherits its parent's peak RSS.
  const inheritedKb = process.resourceUsage().maxRSS;
  return () => {
    const { maxRSS } = process.resourceUsage();
    return maxRSS > inheritedKb ? maxRSS * BYTES_PER_KB : 0;
  };
}
