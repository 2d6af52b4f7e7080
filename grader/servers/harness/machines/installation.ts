/** The programs of a system on this machine: all that local.ts has to know in order to run them. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Machine } from './machine.ts';

type Env = Readonly<Record<string, string>>;

export interface ServerCommand {
  /** In the folder of the installation, or a full path. It has to stay in the foreground. */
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
  /** The full path of a program that is run in place of each tool, as java is. `toolArgs` tell it which. */
  readonly toolRunner?: string;
  /** What a server needs a port for, besides its clients: see {@link Machine.otherAddresses}. */
  readonly otherPorts?: readonly string[];
  /** Beside the data directory; gets both streams of the server. */
  readonly logFile: string;
  /** In the data directory, if the server keeps one. */
  readonly pidFile?: string;
  /** A folder that each data directory begins as a copy of. Without one, there is no data directory at first. */
  readonly template?: () => Promise<string>;
  /** `args` are those of {@link Machine.launch}. @throws {ServerError} when this machine cannot start it */
  readonly server: (machine: Machine, args: readonly string[]) => ServerCommand;
  /** Where nothing is said a tool must mean this node, never a server that the host has besides. */
  readonly toolEnv: (machine: Machine) => Env;
  /** The same for a tool that reads no variables: these come before the arguments that were given. */
  readonly toolArgs?: (machine: Machine, program: string) => readonly string[];
  /** The arguments of a tool that could name files, unlike keys and statements. @default all */
  readonly pathsAmong?: (program: string, args: readonly string[]) => readonly string[];
  /** @throws {ServerError} when a call of a tool would reach out of the cluster */
  readonly checkTool?: (call: ToolCall) => void;
}

export interface ProgramSearch {
  /** All in one folder; the first is asked for its `--version`. */
  readonly needed: readonly [string, ...string[]];
  /** Names that folder, instead of the PATH: `FAULTLAB_ETCD_BIN`. */
  readonly variable: string;
  readonly versionMin: string;
  /** The commands that install them. */
  readonly advice: string;
}

/** Looks for programs on the PATH. @throws {Error} that says what is missing and what to install */
export async function findPrograms(
  { needed, variable, versionMin, advice }: ProgramSearch,
  env: NodeJS.ProcessEnv = process.env,
): Promise<{ folder: string; version: string }> {
  const asked = env[variable];
  const folder = (asked ? [asked] : (env.PATH ?? '').split(delimiter))
    .map((at) => resolve(at))
    .find((at) => needed.every((name) => existsSync(join(at, name))));
  if (folder === undefined) {
    const names = needed.join(' and ');
    throw new Error(
      asked
        ? `${variable} is ${asked}, which has no ${names} in it`
        : `no ${names} on this machine: ${advice}, or say where they are with ${variable}=/path/to/bin`,
    );
  }
  const program = join(folder, needed[0]);
  const { stdout } = await promisify(execFile)(program, ['--version']).catch((error: Error) => {
    throw new Error(`${program} --version does not work: ${error.message.trim()}`);
  });
  return { folder, version: versionIn(stdout, { of: program, versionMin, advice }) };
}

/** In what a program has said to `--version`. @throws {Error} when it is too old */
export function versionIn(
  said: string,
  {
    of,
    versionMin,
    advice,
  }: Pick<ProgramSearch, 'versionMin' | 'advice'> & { readonly of: string },
): string {
  const version = /\d+(\.\d+)+/.exec(said)?.[0] ?? '0';
  if (version.localeCompare(versionMin, 'en', { numeric: true }) >= 0) return version;
  throw new Error(`${of} has version ${version}; the labs need ${versionMin} or newer: ${advice}`);
}
