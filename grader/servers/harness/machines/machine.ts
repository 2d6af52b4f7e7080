/**
 * The interface of a backend: machines that run the servers of one system. Clusters (../cluster)
 * are built only on this, so a lab behaves the same on every backend.
 */

import type { NodeId } from '../../../node.ts';
import { ServerError, type ToolResult } from '../../common.ts';
import type { ExecCommand } from './exec.ts';
import type { Limit } from './limits.ts';

export type BackendKind = 'containers' | 'local' | 'embedded';

/** A program (`pg_rewind`) or a fault (`disk-limit`) that only some backends have. */
export type Capability = string;

const REQUIREMENTS: Partial<Record<Capability, string>> = {
  'disk-limit': 'Linux and root, or containers',
};

/** Formats capabilities for a message: `disk-limit (needs Linux and root, or containers)`. */
export function describeCapabilities(missing: readonly Capability[]): string {
  return missing
    .map((name) => (REQUIREMENTS[name] ? `${name} (needs ${REQUIREMENTS[name]})` : name))
    .join(', ');
}

export type ServerSignal = 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** One machine: a disk with a data directory, and at most one server on it. */
export interface Machine {
  readonly name: NodeId;
  readonly dataDir: string;
  /** Where this process, and a student's client, reach the server. */
  readonly address: Address;
  /** The server's other listening addresses by purpose, such as `peer` or `bus`. */
  readonly otherAddresses: Readonly<Record<string, Address>>;
  /** Spawns the server and does not wait for it. Rejects when one is running already. */
  launch(args?: readonly string[]): Promise<void>;
  /** Whether the server's main process exists. */
  isUp(): Promise<boolean>;
  signalServer(name: ServerSignal): Promise<void>;
  /** Kills all processes of the server at once. */
  powerOff(): Promise<void>;
  /** Suspends all processes of the server. */
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  /** Runs a program as the server's user. A non-zero exit code does not reject. */
  run(program: string, args: readonly string[], withinMs?: number): Promise<ToolResult>;
  /** Paths are absolute or relative to the data directory. Rejects if the file is missing. */
  readFile(path: string): Promise<string>;
  writeFile(path: string, text: string): Promise<void>;
  list(path: string): Promise<string[]>;
  remove(path: string): Promise<void>;
  /** The last lines of the server's log. */
  logTail(lines: number): Promise<string>;
  /** The limit that its containers have reached. For other machines, see process-limits.ts. */
  reachedLimit?(): Promise<Limit | undefined>;
}

/** The machines of one cluster. */
export interface MachineGroup {
  readonly machines: readonly Machine[];
  /** The cluster's folder. A process with this path on its command line dies with the group. */
  readonly folder: string;
  /** A folder that all machines share, for archives and backups. */
  readonly archiveDir: string;
  /** The address on which proxies must listen, so that the machines can reach them. */
  readonly proxyHost: string;
  /** The host name or address by which a machine reaches those proxies. */
  readonly proxyAddress: string;
  /** Kills all servers and removes all files. */
  destroy(): Promise<void>;
}

/** Where the programs of local machines listen. */
export interface MachineNetwork {
  hostOf(node: NodeId): string;
  /** Wraps a command to run on a node's network stack. The program must keep the spawned pid. */
  enter(node: NodeId, command: ExecCommand): ExecCommand;
}

export interface MachineGroupSpec {
  /** Only the local backend supports it. @default all machines share 127.0.0.1 */
  readonly network?: MachineNetwork;
  readonly names: readonly NodeId[];
  /** Disk sizes in megabytes, by node. WAL and data share the disk. */
  readonly diskMb?: Readonly<Record<NodeId, number>>;
}

/** What a sandbox needs in order to run a system's programs. */
export interface InstalledPrograms {
  /** The files and folders that it must show. */
  readonly files: readonly string[];
  /** The variables that lead to them, if a search in there could find others. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface MachineBackend {
  readonly kind: BackendKind;
  /** `15.14` */
  readonly version: string;
  readonly capabilities: ReadonlySet<Capability>;
  /** A description such as `PostgreSQL 15.14, local binaries in /usr/lib/postgresql/15/bin`. */
  readonly description: string;
  createMachines(spec: MachineGroupSpec): Promise<MachineGroup>;
  /** Containers bring their own. */
  programs?(): InstalledPrograms;
  /** This backend with a pool of servers that the runs of one grading reuse, if it has one. */
  pooled?(): PooledBackend;
}

export interface PooledBackend extends MachineBackend {
  /** Removes the pooled servers. All clusters must have been destroyed. */
  close(): Promise<void>;
}

/** A machine was asked to run a program that it does not have. */
export class ProgramNotFoundError extends ServerError {}
