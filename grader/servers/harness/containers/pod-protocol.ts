/** The calls within a pod (pod.ts), and the folders that its containers have in common. */
import type { ToolResult } from '../../common.ts';
import type { Container, ContainerSpec } from './engine.ts';
import type { ImageChoice } from './images.ts';

/** The templates and their password. It outlives the pod, and a run cannot write to it. */
export const CACHE_FOLDER = '/faultlab-cache';
/** Has the sockets on which the supervisor talks to the containers of the submission. */
export const SOCKET_FOLDER = '/faultlab-sockets';

/**
 * What a container gets. A `server` or its tool has the cluster's network and files. A `runbook` has
 * neither. A `member` of the submission's own store has both.
 */
export type Role = 'server' | 'runbook' | 'member';

export type PodContainerSpec = Omit<ContainerSpec, 'clusterFolder' | 'binds' | 'network' | 'input'>;

export type ContainerMethod = Exclude<keyof Container, 'id'>;

/** What the supervisor asks of the process on this machine. It chooses the `key` of a container. */
export interface HostCalls {
  imageId(choice: ImageChoice): Promise<string>;
  query(image: string, program: string, args: readonly string[]): Promise<ToolResult>;
  start(key: number, role: Role, spec: PodContainerSpec): Promise<string>;
  invoke(key: number, method: ContainerMethod, args: readonly unknown[]): Promise<unknown>;
}

export interface SupervisorCalls {
  work(job: unknown): Promise<unknown>;
  output(key: number, text: string): void;
}

/** What the supervisor asks of launcher.ts. A message is a structured clone, in Base64. */
export interface LauncherCalls {
  fork(key: number, file: string, execArgv: readonly string[]): void;
  send(key: number, message: string): void;
  signal(key: number, name: NodeJS.Signals): void;
}

export interface LauncherEvents {
  message(key: number, message: string): void;
  exit(key: number, code: number | null, signal: NodeJS.Signals | null): void;
}
