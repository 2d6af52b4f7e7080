/**
 * What the backends need of a container engine. In a process on this machine that is Docker. In the
 * supervisor of a pod (pod.ts) it is the process that has started the pod.
 */
import type { Readable } from 'node:stream';
import type { ToolResult } from '../../common.ts';
import { OUTPUT_LENGTH_MAX, overflowResult, timeoutResult } from '../machines/exec.ts';
import type { ServerCommand } from '../machines/installation.ts';
import type { Limit } from '../machines/limits.ts';
import type { ImageChoice } from './images.ts';

/** The name by which a container on Docker's bridge reaches this machine. */
export const DOCKER_HOST_NAME = 'host.docker.internal';
export const NOT_FOUND_EXIT_CODE = 127;
export const TOOL_TIMEOUT_MS = 60_000;
/** Further tools of a node wait for their turn, so that a runbook cannot flood the engine. */
export const CONCURRENT_TOOLS_MAX = 8;

/** One process in a container of its own, without privileges, on a file system that it cannot change. */
export interface ContainerSpec extends ServerCommand {
  readonly image: string;
  /** @default the user of the servers */
  readonly user?: string | undefined;
  /** Folders in memory that it can write to, with their sizes. */
  readonly disksMb?: Readonly<Record<string, number>> | undefined;
  /** A pod ignores this and the fields below: there, every container gets what its role allows. */
  readonly clusterFolder: string;
  /** Folders or volumes, as `source:target:modes`. */
  readonly binds?: readonly string[];
  /**
   * With a port, it is on Docker's bridge, and the port is published on 127.0.0.1. That is only for
   * a server: Testcontainers waits for the port, which a tool that has exited no longer has.
   */
  readonly network: 'none' | 'host' | 'bridge' | `container:${string}` | { readonly port: number };
  readonly input?: Readable | undefined;
}

export interface ExecOptions {
  readonly user: string;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly withinMs: number;
  /** A pod takes only text. */
  readonly input?: Readable | string | undefined;
}

/**
 * Requests to a container that has exited are ignored. Each rejects with an `InfrastructureError` if
 * the engine does not answer in time.
 */
export interface Container {
  readonly id: string;
  /** Resolves to the exit code, once all output has arrived and the container is removed. */
  readonly exited: Promise<number>;
  signal(name: NodeJS.Signals): Promise<void>;
  /** The table of `ps`. */
  listProcesses(): Promise<string>;
  /** Never use this with {@link exec}: a pause that meets a starting command wedges the container. */
  pause(): Promise<void>;
  unpause(): Promise<void>;
  /** Runs a further program in it. At the deadline the program is left to itself. */
  exec(command: readonly string[], options: ExecOptions): Promise<ToolResult>;
  /** The limit that it has reached so far. Never rejects. */
  reachedLimit(): Promise<Limit | undefined>;
  /** Kills the process, even a paused one, and waits until it has exited. */
  kill(): Promise<void>;
}

export interface Engine {
  /** Whether all containers share a private network and the cluster's folder with this process. */
  readonly isPod: boolean;
  /** The id of an image that suits this engine. @throws {Error} that says what is missing */
  imageId(choice: ImageChoice): Promise<string>;
  /** Runs a program that sees nothing but its image. */
  query(image: string, program: string, args: readonly string[]): Promise<ToolResult>;
  /** @throws {InfrastructureError} when the container does not start */
  start(spec: ContainerSpec, onOutput: (text: string) => void): Promise<Container>;
}

/** Runs a tool to completion. As in a shell, the exit code is 127 if the program is missing. */
export async function runTool(
  engine: Pick<Engine, 'start'>,
  spec: ContainerSpec,
  withinMs = TOOL_TIMEOUT_MS,
): Promise<ToolResult> {
  let output = '';
  let tool: Container;
  try {
    tool = await engine.start(spec, (text) => {
      if (output.length <= OUTPUT_LENGTH_MAX) output += text;
    });
  } catch (error) {
    const { message } = error as Error;
    if (!/executable file .*not found/.test(message)) throw error;
    return { exitCode: NOT_FOUND_EXIT_CODE, output: message };
  }
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), withinMs);
  });
  const exitCode = await Promise.race([tool.exited, deadline]).finally(() => clearTimeout(timer));
  if (exitCode !== undefined)
    return output.length > OUTPUT_LENGTH_MAX ? overflowResult(output) : { exitCode, output };
  await tool.kill();
  return timeoutResult(output, withinMs);
}
