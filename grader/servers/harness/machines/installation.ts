/** Describes how a system's programs are found and run on this machine. local.ts runs them. */
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { ToolResult } from '../../common.ts';
import { runUtility } from './exec.ts';
import type { InstallAdvice } from './install-advice.ts';
import type { InstalledPrograms, Machine } from './machine.ts';

type Env = Readonly<Record<string, string>>;

export interface ServerCommand {
  /** Relative to the installation's folder, or absolute. It must stay in the foreground. */
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: Env;
  /** @default the folder above the data directory */
  readonly cwd?: string;
}

export interface ToolCall {
  readonly node: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly serverPid: number | undefined;
}

export interface Installation {
  /** @default 'local' */
  readonly kind?: 'local' | 'embedded';
  readonly title: string;
  readonly version: string;
  readonly folder: string;
  /** The programs in that folder that a runbook may run. */
  readonly tools: ReadonlySet<string>;
  readonly programs: () => InstalledPrograms;
  /** The absolute path of a launcher for all tools, such as java. `toolArgs` selects the tool. */
  readonly toolRunner?: string;
  /** The names of a server's ports, other than the client port. See `Machine.otherAddresses`. */
  readonly otherPorts?: readonly string[];
  /** The file next to the data directory that receives the server's stdout and stderr. */
  readonly logFile: string;
  /** The name of the server's pid file in the data directory, if it has one. */
  readonly pidFile?: string;
  /** Whether the server is the user's own program, which needs neither another user nor guards. */
  readonly runsAsOwner?: boolean;
  /** The folder that each data directory is copied from. By default, no directory is created. */
  readonly template?: () => Promise<string>;
  /**
   * The server's command line. `args` are those of {@link Machine.launch}.
   * @throws {ServerError} when this machine cannot start it
   */
  readonly serverCommand: (machine: Machine, args: readonly string[]) => ServerCommand;
  /** Points a tool at this node by default, so that it never reaches another server on the host. */
  readonly toolEnv: (machine: Machine) => Env;
  /** Arguments with the effect of `toolEnv`, which go before the caller's arguments. */
  readonly toolArgs?: (machine: Machine, program: string) => readonly string[];
  /** Selects the arguments that could be paths, as opposed to keys or statements. @default all */
  readonly pathArguments?: (program: string, args: readonly string[]) => readonly string[];
  /** Runs `cp`, `cat` and the like, once their paths are checked. @default on this machine */
  readonly runShellTool?: (
    node: string,
    command: ServerCommand,
    withinMs: number,
  ) => Promise<ToolResult>;
  /** @throws {ServerError} when a tool call would reach outside the cluster */
  readonly checkTool?: (call: ToolCall) => void;
}

export interface ProgramSearch {
  /** The required programs, all in one folder. The first one is asked for its `--version`. */
  readonly needed: readonly [string, ...string[]];
  /** The environment variable that overrides the PATH, such as `FAULTLAB_ETCD_BIN`. */
  readonly variable: string;
  readonly versionMin: string;
  readonly advice: InstallAdvice;
}

/** Looks for programs on the PATH. @throws {Error} that says what is missing and what to install */
export async function findPrograms(
  { needed, variable, versionMin, advice }: ProgramSearch,
  env: NodeJS.ProcessEnv = process.env,
): Promise<{ folder: string; version: string }> {
  const configured = env[variable];
  const folder = (configured ? [configured] : (env.PATH ?? '').split(delimiter))
    .map((candidate) => resolve(candidate))
    .find((candidate) => needed.every((name) => existsSync(join(candidate, name))));
  if (folder === undefined) {
    const names = needed.join(' and ');
    throw new Error(
      configured
        ? `${variable} is ${configured}, which has no ${names} in it`
        : `no ${names} on this machine: ${advice.ifMissing}, or say where they are with ${variable}=/path/to/bin`,
    );
  }
  const program = join(folder, needed[0]);
  const stdout = await readVersionOutput(program);
  const installHint = `${advice.ifTooOld}, and say where it is with ${variable}=/path/to/bin`;
  return {
    folder,
    version: parseVersion(stdout, { programName: program, versionMin, installHint }),
  };
}

/** Extracts the version from the output of `--version`. @throws {Error} when it is too old */
export function parseVersion(
  output: string,
  {
    programName,
    versionMin,
    installHint,
  }: { readonly programName: string; readonly versionMin: string; readonly installHint: string },
): string {
  const version = /\d+(\.\d+)+/.exec(output)?.[0] ?? '0';
  if (version.localeCompare(versionMin, 'en', { numeric: true }) >= 0) return version;
  throw new Error(
    `${programName} has version ${version}; the labs need ${versionMin} or newer: ${installHint}`,
  );
}

/** @throws {Error} when the program does not run */
export async function readVersionOutput(program: string): Promise<string> {
  const { stdout, error } = await runUtility(program, ['--version']);
  if (error === undefined) return stdout;
  throw new Error(`${program} --version does not work: ${error}`);
}
