/** What the grader and the process of a member say to each other. */
import type { LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import type { NodeId } from '../../../node.ts';
import type { Address } from '../machines/machine.ts';

/** All that a member needs to start. It comes over IPC, or in a file named on the command line. */
export interface Boot {
  /** The node that runs here, and its peers. A member without one only hosts clients. */
  readonly node?: { readonly id: NodeId; readonly peers: readonly NodeId[] };
  readonly bundle: Pick<LoadedBundle, 'code' | 'map'>;
  readonly address: Address;
  /** The address at which this member reaches each node. */
  readonly addresses: Readonly<Record<NodeId, Address>>;
  readonly dataDir: string;
  /** The factor by which the member's clock is slowed. @default 1 */
  readonly slowdown?: number;
  /** Whether what the submission logs is dropped. */
  readonly isQuiet?: boolean;
}

/** Sent over IPC. A member without that channel prints the text of the last two. */
export type FromMember =
  | { readonly type: 'booted' }
  | { readonly type: 'log'; readonly text: string }
  | { readonly type: 'crashed'; readonly text: string };

/** Marks the line of a log that says what the submission threw, and where. */
export const CRASH_MARK = 'crashed: ';

/** With this beginning of a line in its log, a node says that it has stopped by itself, and why. */
export const HALT_MARK = 'halted: ';

export interface Inspection {
  readonly pid: number;
  /** What the node's `inspect()` returns. */
  readonly state: unknown;
  /** Whether its `start()` is probably still recovering from the disk. */
  readonly isStarting: boolean;
  /** The cause that it has logged after {@link HALT_MARK}. */
  readonly halt: string | undefined;
  readonly diskFailure: string | undefined;
}

export interface MethodCall {
  /** The client to call, which is created on first use. Without one, the node is called. */
  readonly client?: { readonly id: NodeId; readonly peers: readonly NodeId[] };
  readonly method: string;
  readonly args: readonly unknown[];
}

/** The RPCs that each member serves for the grader, beside those of the submission. */
export interface ControlRpcs {
  $call(call: MethodCall): unknown;
  /** From now on, this client neither sends nor receives. */
  $abandon(client: NodeId): void;
  $inspect(_: null): Inspection;
}
