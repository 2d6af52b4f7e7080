/**
 * The sandbox of every process that runs a submission or acts for it. bubblewrap starts such a
 * process in empty namespaces, into which only the system's programs and the named paths are
 * mounted. It needs Linux, and root or user namespaces; {@link whyNoSandbox} tries it on canaries.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Probe } from './probe.ts';
import { findProgram, programFiles } from './program-files.ts';
import { mountOptions, type Visibility } from './sandbox-mounts.ts';

export interface UserIds {
  readonly uid?: number;
  readonly gid?: number;
}

export const NOBODY = { uid: 65534, gid: 65534 } as const;

export interface Sandbox extends Visibility {
  /** @default '/' */
  readonly cwd?: string;
  /** What it has in common with the process that starts it. @default nothing */
  readonly shares?: readonly ('network' | 'processes')[];
  /** Whom root runs the program as. @default root itself, without its privileges */
  readonly user?: UserIds;
  /** For our own code only: it is root inside, and can mount disks and start further sandboxes. */
  readonly isSupervisor?: boolean;
}

function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
}

/** Whether this process can become another user. The root of an ordinary user's sandbox cannot. */
export const isRoot = (): boolean =>
  process.getuid?.() === 0 && !/^\s*0\s+\d+\s+1\s*$/.test(readProc('self/uid_map'));

/** The words to put before a command. It gets the environment of their process, and its pipes. */
export function sandboxPrefix(sandbox: Sandbox): [string, ...string[]] {
  const { cwd = '/', shares = [], isSupervisor, readable = [] } = sandbox;
  const bwrap = findProgram('bwrap') ?? 'bwrap';
  return [
    bwrap,
    '--die-with-parent',
    '--new-session',
    '--unshare-cgroup-try',
    '--unshare-uts',
    '--hostname',
    'localhost',
    ...(shares.includes('network') ? [] : ['--unshare-net']),
    ...(shares.includes('processes') ? [] : ['--unshare-pid', '--unshare-ipc']),
    ...mountOptions({
      ...sandbox,
      readable: [...readable, ...(isSupervisor ? programFiles(bwrap) : [])],
    }),
    '--chdir',
    cwd,
    ...identityOptions(sandbox),
  ];
}

/** The last options of bubblewrap, and what follows them. */
function identityOptions({ user = {}, isSupervisor }: Sandbox): string[] {
  if (!isRoot()) {
    // A user namespace of its own keeps the program out of its supervisor's memory and files.
    const id = String(isSupervisor ? 0 : NOBODY.uid);
    const capabilities = [isSupervisor ? '--cap-add' : '--cap-drop', 'ALL'];
    return ['--unshare-user', '--uid', id, '--gid', id, ...capabilities, '--'];
  }
  if (isSupervisor) return ['--'];
  // The mounted files may belong to the user who called sudo.
  const kept = ['DAC_OVERRIDE', ...(user.uid === undefined ? [] : ['SETUID', 'SETGID'])];
  const options = ['--cap-drop', 'ALL', ...kept.flatMap((name) => ['--cap-add', `CAP_${name}`])];
  if (user.uid === undefined) return [...options, '--'];
  const ids = [`--reuid=${user.uid}`, `--regid=${user.gid}`, '--clear-groups', '--inh-caps=-all'];
  return [...options, '--', 'setpriv', ...ids, '--'];
}

/**
 * The pid of the program in a sandbox, given that of the spawned process, which only waits for it.
 * Undefined before the program has started, and after it has ended.
 */
export function sandboxedPidOf(pid: number | undefined): number | undefined {
  const child = Number.parseInt(readProc(`${pid}/task/${pid}/children`), 10) || undefined;
  // The first process of a namespace is bubblewrap's, too. All others die with it, whatever their user.
  const isFirst = child !== undefined && /^NSpid:.*\s1$/m.test(readProc(`${child}/status`));
  return isFirst ? sandboxedPidOf(child) : child;
}

const PROBE_TIMEOUT_MS = 30_000;
const probes = new Map<boolean, string | undefined>();

/**
 * Why sandboxes do not hold on this machine; undefined if they do. The first call tries one.
 * @param isNested whether to try it inside that of a supervisor, as servers need
 */
export function whyNoSandbox(isNested = false): string | undefined {
  if (process.platform !== 'linux') return 'only Linux has the namespaces for a sandbox';
  if (findProgram('bwrap') === undefined) return 'the package bubblewrap is not installed';
  if (!existsSync(`/proc/self/task/${process.pid}/children`))
    return 'this kernel does not list the children of a process';
  return probes.getOrInsertComputed(isNested, () => probe(isNested));
}

function probe(isNested: boolean): string | undefined {
  using probe = new Probe();
  const cwd = join(probe.folder, 'own');
  mkdirSync(cwd);
  chmodSync(cwd, 0o777);
  const [file = '', ...args] = [
    ...(isNested ? sandboxPrefix({ writable: [probe.folder], isSupervisor: true }) : []),
    ...sandboxPrefix({ writable: [cwd], cwd, user: NOBODY }),
    ...probe.command,
  ];
  const options = { cwd, env: {}, encoding: 'utf8', timeout: PROBE_TIMEOUT_MS } as const;
  const { stdout, stderr, error } = spawnSync(file, args, options);
  const problem = probe.problemOf(error?.message ?? stderr + stdout);
  return problem && `the sandbox of bubblewrap ${problem}`;
}
