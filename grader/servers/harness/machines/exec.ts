/**
 * Starts the programs of real servers, with execa. Loading execa takes about 120 ms, so keep this
 * file out of the static import graph of `faultlab`, `lab --help` and simulated grading.
 *
 * execa's `cleanup` is off throughout. It would install signal handlers in the grader, and the
 * reaper (registry.ts) ends these processes even after a SIGKILL.
 */

import { closeSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { execa, execaSync } from 'execa';
import type { ToolResult } from '../../common.ts';
import { InfrastructureError } from '../../wait.ts';

/** A program with its arguments, and the user to run it as. */
export interface ExecCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly uid?: number;
  readonly gid?: number;
}

interface CommandOptions {
  readonly cwd: string;
  /** The whole environment, apart from `PATH` and `LC_ALL`. Nothing else is inherited. */
  readonly env?: Readonly<Record<string, string>> | undefined;
}

export const OUTPUT_LENGTH_MAX = 4 * 1024 * 1024;
/** The deadline of a request to a container engine, and of any other short command. */
export const ENGINE_TIMEOUT_MS = 45_000;

function execaOptions({ uid, gid }: ExecCommand, { cwd, env }: CommandOptions) {
  return {
    uid,
    gid,
    cwd,
    env: { PATH: process.env.PATH ?? '', LC_ALL: 'C', ...env },
    extendEnv: false,
    cleanup: false,
    reject: false,
  } as const;
}

/** That of timeout(1). */
export const TIMEOUT_EXIT_CODE = 124;

/** The result of a tool that was killed at its deadline. */
export const timeoutResult = (output: string, withinMs: number): ToolResult => ({
  exitCode: TIMEOUT_EXIT_CODE,
  output: `${output}\n(stopped after ${withinMs / 1000} s)`,
});

export const overflowResult = (output: string): ToolResult => ({
  exitCode: 128,
  output: `${output}\n(too much output)`,
});

/** Runs a program until it exits and merges stdout and stderr. Rejects only if it cannot start. */
export async function runCommand(
  command: ExecCommand,
  options: CommandOptions & { readonly withinMs: number; readonly input?: Readable | undefined },
): Promise<ToolResult> {
  const subprocess = execa(command.file, command.args, {
    ...execaOptions(command, options),
    stdin: options.input ? 'pipe' : 'ignore',
    all: true,
    stripFinalNewline: false,
    maxBuffer: OUTPUT_LENGTH_MAX,
    timeout: options.withinMs,
    killSignal: 'SIGKILL',
  });
  const { stdin } = subprocess.nodeChildProcess;
  if (stdin) options.input?.pipe(stdin.on('error', () => {}));
  // A child of the killed program may hold the pipes open, and execa would wait for it.
  subprocess.nodeChildProcess.once('exit', () => {
    if (!subprocess.nodeChildProcess.killed) return;
    subprocess.stdout.destroy();
    subprocess.stderr.destroy();
  });
  const result = await subprocess;
  const { all: output = '', exitCode, signal } = result;
  if (result.timedOut) return timeoutResult(output, options.withinMs);
  if (result.isMaxBuffer) return overflowResult(output);
  if (signal !== undefined) return { exitCode: 128, output: `${output}\n(${signal})` };
  if (exitCode === undefined) throw new Error(result.originalMessage);
  return { exitCode, output };
}

export interface ServerProcess {
  readonly pid: number;
  readonly exited: Promise<unknown>;
}

/**
 * Starts a server in the background, with both streams on `logFd`, which it closes. It leads its own
 * process group, so Ctrl-C reaches only the grader, which then shuts the server down.
 * @throws {InfrastructureError} when it cannot be spawned
 */
export async function spawnServer(
  command: ExecCommand,
  options: CommandOptions & { readonly program: string; readonly logFd: number },
): Promise<ServerProcess> {
  // execa takes any file descriptor, but its types list only 3 to 9.
  const log = options.logFd as 3;
  const subprocess = execa(command.file, command.args, {
    ...execaOptions(command, options),
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  subprocess.nodeChildProcess.unref();
  if (subprocess.pid !== undefined) return { pid: subprocess.pid, exited: subprocess };
  const { originalMessage } = await subprocess;
  throw new InfrastructureError(`${options.program} does not start: ${originalMessage}`);
}

/**
 * Starts a background process whose stdin is a pipe from this process. It reads end-of-file when
 * this process exits, however that happens.
 */
export function spawnWatchdog(
  file: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): void {
  const subprocess = execa(file, args, {
    env,
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    cleanup: false,
    reject: false,
  });
  subprocess.nodeChildProcess.unref();
  (subprocess.stdin as { unref?(): void } | null)?.unref?.();
}

export interface UtilityResult {
  readonly stdout: string;
  readonly stderr: string;
  /** Why it failed or did not start; undefined if it exited with 0. */
  readonly error: string | undefined;
}

/** The output is parsed, so it must not be translated. */
const UTILITY_OPTIONS = {
  stdin: 'ignore',
  reject: false,
  env: { LC_ALL: 'C' },
  timeout: ENGINE_TIMEOUT_MS,
  killSignal: 'SIGKILL',
} as const;

function utilityResultOf(result: Partial<UtilityResult> & { shortMessage?: string }) {
  const { stdout = '', stderr = '', shortMessage } = result;
  return { stdout, stderr, error: shortMessage && (stderr.trim() || shortMessage) };
}

/** Runs a short command as this user, with this process's environment. Never rejects. */
export async function runUtility(file: string, args: readonly string[]): Promise<UtilityResult> {
  return utilityResultOf(await execa(file, args, { ...UTILITY_OPTIONS, cleanup: false }));
}

/** Like {@link runUtility}, but synchronous, for cleanup at process exit. */
export function runUtilitySync(file: string, args: readonly string[], cwd = '/'): UtilityResult {
  return utilityResultOf(execaSync(file, args, { ...UTILITY_OPTIONS, cwd }));
}
