/** What a realm keeps of a node. */
import type { NodeId } from '../node.ts';
import type { Pending } from '../sim/pending.ts';
import type { PendingDisk } from './disk.ts';
import type { TimerSet } from './globals.ts';

interface PendingCall {
  readonly peer: NodeId;
  readonly method: string;
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

export type Handler = (args: unknown, from: NodeId) => unknown;

/** All the state of one node between a boot and a crash. */
export interface Life {
  readonly calls: Pending<PendingCall>;
  readonly handlers: Map<string, Handler>;
  readonly diskOperations: Pending<PendingDisk>;
  readonly work: Pending<() => void>;
  readonly timers: TimerSet;
  nextId: number;
  node: Record<string, unknown>;
  randomState: number;
  /** Its values of the variables that kept code mentions, while another life has its turn. */
  readonly variables: unknown[];
  /** The last copy of what `inspect` gave, and the members that it was made of. */
  state: unknown;
  readonly stateSeen: unknown[];
  /** All nodes run the same class: a method that one of them does not serve, none does. */
  isOneProgram: boolean;
}
