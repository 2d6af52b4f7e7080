/**
 * Isolation levels: how far a worker process trusts the code of a submission. At every level,
 * realms confine code that is not malicious. The restrictions here are for code that escapes its
 * realm.
 */
import { join } from 'node:path';
import { ROOT } from './paths.ts';

export const ISOLATIONS = ['home', 'course', 'official'] as const;

/**
 * `home` is for your own code. `course` is for other people's, and runs it in the same process as
 * the simulation. `official` is for untrusted code, and runs each node in a separate process that
 * can use only the node API.
 */
export type Isolation = (typeof ISOLATIONS)[number];

/** What each level protects against and what it does not, as shown to the user. */
export const GUARANTEES: Readonly<Record<Isolation, string>> = {
  home: 'resists accidents: endless loops, memory, files, network, time, randomness',
  course:
    'resists accidents and casual cheating: no files beyond the grader, no processes, no code from text; ' +
    'it does not keep code that breaks out of its realm off the network, or from forging a result',
  official:
    'resists code that breaks out of its realm: it runs in processes without files, network or ' +
    'rights, and knows neither seeds nor checkers; it does not resist a hole in the kernel',
};

/**
 * The guarantees for labs on real servers, where a submission operates them from its own process.
 */
export const SERVER_LAB_GUARANTEES: Readonly<Record<Isolation, string>> = {
  home: 'resists accidents, on real servers: what hangs or throws does so in a process of its own',
  course:
    'resists accidents and casual cheating, on real servers: the code has a process of its own, without files, other ' +
    'processes or code from text; but it is a superuser on the servers, and through them may read files and run ' +
    'programs as their user. On Linux these write to files of their cluster only; in ' +
    'containers, all of that stays inside the containers',
  official:
    'is no more than "course" on real servers: the code is a superuser on the servers, and through them reads ' +
    'files and runs programs as their user. Grade untrusted code in containers, on a machine of its own',
};

/** The flag is stable since Node 23.5, and experimental before. */
const PERMISSION_FLAG = process.allowedNodeEnvironmentFlags.has('--permission')
  ? '--permission'
  : '--experimental-permission';

/** A worker may read its own code, its dependencies and the package manifest. */
const READABLE_PATHS = [
  join(ROOT, 'dist/'),
  join(ROOT, 'node_modules/'),
  join(ROOT, 'package.json'),
];

/** Node options for a process that runs a submission's code. They allow no file access. */
export const sandboxOptions = (): readonly string[] => [
  '--no-warnings',
  '--disallow-code-generation-from-strings',
  '--frozen-intrinsics',
  PERMISSION_FLAG,
];

/** Node options for a worker process. It may also read `labFile`, a compiled custom lab. */
export function nodeOptions(isolation: Isolation, labFile?: string): readonly string[] {
  // With `home` the code is trusted, and with `official` it does not run in the worker.
  if (isolation !== 'course') return [];
  const readablePaths = labFile === undefined ? READABLE_PATHS : [...READABLE_PATHS, labFile];
  return [...sandboxOptions(), ...readablePaths.map((path) => `--allow-fs-read=${path}`)];
}

/** Since Node 25 the permission model covers the network, too; before, there is no such option. */
const NETWORK_FLAGS = process.allowedNodeEnvironmentFlags.has('--allow-net') ? ['--allow-net'] : [];

/**
 * Node options for a process that operates servers. A member of a replicated store gets a `folder`,
 * in which it may read and write, and may connect to the other members.
 */
export function serverLabNodeOptions(isolation: Isolation, folder?: string): readonly string[] {
  // The process runs only the submission, so it may modify its own built-ins.
  const options = nodeOptions(isolation === 'official' ? 'course' : isolation).filter(
    (option) => option !== '--frozen-intrinsics',
  );
  if (options.length === 0 || folder === undefined) return options;
  return [
    ...options,
    ...NETWORK_FLAGS,
    `--allow-fs-read=${folder}/`,
    `--allow-fs-write=${folder}/`,
  ];
}

/**
 * Whether a worker leads its own process group. Its children then die with it, and a signal to its
 * group reaches no other process. With `home` it does not, so that Ctrl-C reaches it too.
 */
export const hasOwnProcessGroup = (isolation: Isolation) =>
  isolation !== 'home' && process.platform !== 'win32';
