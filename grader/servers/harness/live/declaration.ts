/** How a simulated lab says that its submission is a key-value store, which `lab up` can run. */
import type { NodeId } from '../../../node.ts';
import type { NodeCounts } from '../../../sim/names.ts';

/** One instance of the submission's client. It gets one operation at a time. */
export interface LiveClient {
  /** Calls a method of the submission's class for the kind `c`. */
  call<Result>(method: string, ...args: readonly unknown[]): Promise<Result>;
  /** Calls a method of a node, in a lab without a client. Rejects if the node does not answer. */
  callNode<Result>(node: NodeId, method: string, ...args: readonly unknown[]): Promise<Result>;
  /** All nodes, in the order in which this client should try them. */
  readonly nodes: readonly NodeId[];
  /** Moves a node to the end of `nodes`. A `callNode` that fails does so, too. */
  avoid(node: NodeId): void;
  /**
   * In a store with siblings, a put names the values that it has read, before it replaces them. Any
   * other value that disappears counts as lost.
   */
  replaces(values: readonly string[]): void;
  /** Ends an operation that certainly had no effect. After any other error, that is unknown. */
  refuse(reason: string): never;
}

/** A node's row in the table of `lab status`. */
export interface LiveRow {
  readonly role: string;
  /** Whether it accepts writes. `lab shell <lab> leader` and `lab bench` look for such a node. */
  readonly takesWrites: boolean;
  readonly figures?: Readonly<Record<string, unknown>>;
}

/** A further command of the gateway, such as one that moves a shard. It is not recorded. */
export interface LiveCommand {
  /** Its arguments, such as `<shard> <group>`. Their number is checked. */
  readonly usage: string;
  readonly help: string;
  run(client: LiveClient, ...args: string[]): Promise<string>;
}

/** The processes of `lab up`, and how the commands of real clients become calls of a submission. */
export interface Live {
  /** The servers. Clients are created as they are needed. */
  readonly nodes: NodeCounts;
  /**
   * What `lab verify` demands. With `regular`, a get may return several values, and none of them may
   * have been overwritten by a put that was acknowledged before the get began.
   * @default 'linearizable'
   */
  readonly guarantee?: 'linearizable' | 'regular';
  /** The kinds of nodes that the contract never crashes. After such a restart nothing is promised. */
  readonly neverCrash?: readonly string[];
  /** Whether the contract has a node fall silent when its disk fails. The table shows it as halted. */
  readonly haltsOnDiskError?: boolean;
  /** Runs once, when the nodes have started. */
  setUp?(client: LiveClient): Promise<unknown>;
  /** Resolves to the value, to null if there is none, or to all siblings. */
  get(client: LiveClient, key: string): Promise<string | null | readonly string[]>;
  put(client: LiveClient, key: string, value: string): Promise<unknown>;
  append?(client: LiveClient, key: string, value: string): Promise<unknown>;
  /** Resolves to whether the key held `from`, and now holds `to`. */
  cas?(client: LiveClient, key: string, from: string, to: string): Promise<boolean>;
  /** Resolves to whether the key had a value, in one step with removing that. */
  remove?(client: LiveClient, key: string): Promise<boolean>;
  /** By name, in lower case. */
  readonly commands?: Readonly<Record<string, LiveCommand>>;
  /** `state` is what the node's `inspect()` returns, or empty if it has no such method. */
  row(state: Readonly<Record<string, unknown>>, node: NodeId): LiveRow;
}
