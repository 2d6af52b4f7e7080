/**
 * Lists processes and signals whole process trees. Commands such as `lab shell` check pids with
 * this file on every call, so it avoids the load time of execa.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { waitFor } from '../../wait.ts';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** Whether it has a controlling terminal. */
  readonly hasTerminal: boolean;
  readonly command: string;
  /** Empty on systems that do not report it. */
  readonly cwd: string;
}

/** All visible processes, except zombies. */
export function listProcesses(): ProcessInfo[] {
  return process.platform === 'linux' ? fromProc() : fromPs();
}

function fromProc(): ProcessInfo[] {
  return readdirSync('/proc').flatMap((name) => {
    if (!/^\d+$/.test(name)) return [];
    try {
      const [state, parent, group, , terminal] = statFieldsOf(name);
      if (state === 'Z' || state === 'X') return [];
      const command = readFileSync(`/proc/${name}/cmdline`, 'utf8').replaceAll('\0', ' ');
      return [
        {
          pid: Number(name),
          parent: Number(parent),
          group: Number(group),
          hasTerminal: terminal !== '0',
          command,
          cwd: cwdOf(name),
        },
      ];
    } catch {
      return []; // The process has exited in the meantime.
    }
  });
}

/** The fields after `pid (name)`. The name may hold spaces and brackets. */
function statFieldsOf(pid: number | string): string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Whether a process has the environment of a Linux desktop session. Servers inherit none. */
export function hasDisplay(pid: number): boolean {
  try {
    const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
    return variables.some((variable) => /^(WAYLAND_)?DISPLAY=/.test(variable));
  } catch {
    return false;
  }
}

function cwdOf(pid: string): string {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return '';
  }
}

/** Runs `ps`, whose output otherwise depends on the user's time zone, language and terminal. */
function ps(args: readonly string[]): string {
  // In the C locale, `ps` would escape non-ASCII characters in paths.
  const env = { PATH: process.env.PATH, TZ: 'UTC', LC_ALL: 'en_US.UTF-8' };
  return execFileSync('ps', ['-ww', ...args], { encoding: 'utf8', env, maxBuffer: Infinity });
}

function fromPs(): ProcessInfo[] {
  const output = ps(['-axo', 'pid=,ppid=,pgid=,tty=,stat=,command=']);
  return output.split('\n').flatMap((line) => {
    const [, pid, parent, group, terminal, state, command] =
      /^\s*(\d+)\s+(\d+)\s+(\d+)\s+(\S+)\s+(\S+)\s+(.*)$/.exec(line) ?? [];
    if (pid === undefined || state?.startsWith('Z')) return [];
    return [
      {
        pid: Number(pid),
        parent: Number(parent),
        group: Number(group),
        hasTerminal: !/^[?-]/.test(terminal ?? '?'),
        command: command ?? '',
        cwd: '',
      },
    ];
  });
}

/** The pids of one or more processes and all their descendants, the roots first. */
export function processTreeOf(
  roots: number | readonly number[],
  all: readonly Pick<ProcessInfo, 'pid' | 'parent'>[] = listProcesses(),
): number[] {
  const childrenOf = Map.groupBy(all, ({ parent }) => parent);
  const found = new Set([roots].flat());
  for (const pid of found) for (const child of childrenOf.get(pid) ?? []) found.add(child.pid);
  return [...found];
}

/** The sum of the named figures in a file of each process. Those that have exited count as 0. */
function sumOfFields(pids: readonly number[], file: string, ...names: string[]): number[] {
  const texts = pids.map((pid) => {
    try {
      return readFileSync(`/proc/${pid}/${file}`, 'utf8');
    } catch {
      return '';
    }
  });
  return names.map((name) => {
    const pattern = new RegExp(`^${name}:\\s*(\\d+)`, 'm');
    return texts.reduce((sum, text) => sum + Number(pattern.exec(text)?.[1] ?? 0), 0);
  });
}

/** What these processes use together. Only Linux tells their threads. */
export function usageOf(pids: readonly number[]): { threads: number; residentBytes: number } {
  if (process.platform === 'linux') {
    const [threads = 0, rssKb = 0, swapKb = 0] = sumOfFields(
      pids,
      'status',
      'Threads',
      'VmRSS',
      'VmSwap',
    );
    return { threads, residentBytes: (rssKb + swapKb) * 1024 };
  }
  const rows = [...ps(['-axo', 'pid=,rss=']).matchAll(/(\d+) +(\d+)/g)];
  const sizesKb = rows.map(([, pid, kb]) => (pids.includes(Number(pid)) ? Number(kb) : 0));
  return { threads: pids.length, residentBytes: sizesKb.reduce((sum, kb) => sum + kb, 0) * 1024 };
}

/** Their memory, with each shared page divided among its users where the system tells that. */
export function proportionalBytesOf(pids: readonly number[]): number {
  const [pssKb = 0, swapKb = 0] = sumOfFields(pids, 'smaps_rollup', 'Pss', 'SwapPss');
  return (pssKb + swapKb) * 1024 || usageOf(pids).residentBytes;
}

/** A process's start time as an opaque string. Undefined if there is no such process. */
export function startTimeOf(pid: number): string | undefined {
  try {
    if (process.platform === 'linux') {
      const fields = statFieldsOf(pid);
      return fields[0] === 'Z' ? undefined : fields[19];
    }
    const [state = 'Z', ...start] =
      ps(['-o', 'stat=,lstart=', '-p', String(pid)]).match(/\S+/g) ?? [];
    return state.startsWith('Z') ? undefined : start.join(' ');
  } catch {
    return undefined;
  }
}

/** Undefined on systems without process groups. */
export function ownProcessGroup(): number | undefined {
  try {
    if (process.platform === 'linux') return Number(statFieldsOf(process.pid)[2]);
    return Number(ps(['-o', 'pgid=', '-p', String(process.pid)]));
  } catch {
    return undefined;
  }
}

export function isAlive(pid: number): boolean {
  return startTimeOf(pid) !== undefined;
}

/** Sends a signal, and ignores a process that has already exited. */
export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** Suspends a process tree. The root goes first, so that it forks no more children. */
export function freeze(root: number): number[] {
  signal(root, 'SIGSTOP');
  const tree = processTreeOf(root);
  for (const pid of tree) signal(pid, 'SIGSTOP');
  return tree;
}

/** Resumes a suspended process tree, the root last. */
export function thaw(root: number): void {
  for (const pid of processTreeOf(root).reverse()) signal(pid, 'SIGCONT');
}

/**
 * Kills a process tree at once, and returns its pids. If only the root were
 * killed, its children would keep writing for a while.
 */
export async function killTree(root: number): Promise<number[]> {
  const tree = freeze(root);
  for (const pid of tree.toReversed()) signal(pid, 'SIGKILL');
  await waitFor(`processes ${tree.join(', ')} to be gone`, () => !tree.some(isAlive), {
    withinMs: 10_000,
    everyMs: 2,
  });
  return tree;
}

/** What `ps` shows on a node. */
export const PROCESS_COLUMNS = 'pid,stat,etime,rss,args';
