/** The interface that each system implements. The grader and the CLI depend only on this. */
import type { Servers, ServersSpec } from './harness/cluster/servers.ts';
import type { ImageChoice } from './harness/containers/images.ts';
import type { BackendKind, MachineBackend } from './harness/machines/machine.ts';

export interface System<C extends Servers = Servers, Spec extends ServersSpec = ServersSpec> {
  /** The display name, such as `PostgreSQL`. */
  readonly title: string;
  /** In order of preference. Each rejects with what is missing and the command that installs it. */
  readonly backends: Partial<Record<BackendKind, () => Promise<MachineBackend>>>;
  /** That of the backend `containers`. */
  readonly image: ImageChoice;
  /** Boots a cluster, and resolves once it accepts writes. */
  create(backend: MachineBackend, spec: Spec): Promise<C>;
  /** The cluster of `lab up <system> --healthy`, and the one that `lab doctor` tries. */
  readonly defaultSpec: Spec;
  readonly shell: ShellSpec;
}

/** What `lab shell` offers on a node, besides faults, start, stop, restart and programs. */
export interface ShellSpec {
  /** The tool that receives unknown commands: `member list` runs `etcdctl member list`. */
  readonly client: string;
  /** Example arguments for that tool, which `lab up` shows to newcomers. */
  readonly example: string;
  readonly commands: Readonly<Record<string, ShellCommand>>;
}

export interface ShellCommand {
  /**
   * Its arguments, such as `<name> [value]`. Their number is checked before `request` is called.
   */
  readonly usage: string;
  readonly help: string;
  /**
   * Maps the arguments to one of the node's `operations()`. A string or object result is printed.
   */
  request(args: readonly string[]): readonly [op: string, ...args: unknown[]];
}
