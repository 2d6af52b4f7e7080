/** What a system of servers provides to the labs. Gradings and commands know a system only by this. */
import type { Servers, ServersSpec } from './harness/cluster/servers.ts';
import type { Backend, BackendKind } from './harness/machines/machine.ts';

export interface System<C extends Servers = Servers, Spec extends ServersSpec = ServersSpec> {
  /** `PostgreSQL` */
  readonly title: string;
  /** In the order in which they are tried. Each rejects with what is missing, and the line that installs it. */
  readonly backends: Partial<Record<BackendKind, () => Promise<Backend>>>;
  /** Boots a cluster; resolves when it takes writes. */
  create(backend: Backend, spec: Spec): Promise<C>;
  /** The cluster of `lab up <system> --healthy`, and the one that `lab doctor` tries. */
  readonly healthy: Spec;
  readonly shell: Shell;
}

/** What `lab shell` offers on a node, besides faults, start, stop, restart and programs. */
export interface Shell {
  /** The tool that gets all words that mean nothing else: `member list` is `etcdctl member list`. */
  readonly client: string;
  /** Words for that tool that show a newcomer something. */
  readonly example: string;
  readonly verbs: Readonly<Record<string, Verb>>;
}

export interface Verb {
  /** Its arguments, which are counted before `request` is called: `<name> [value]`. */
  readonly takes: string;
  readonly help: string;
  /** One of the node's `operations()`, with its arguments. A text or an object that it gives is printed. */
  request(args: readonly string[]): readonly [op: string, ...args: unknown[]];
}
