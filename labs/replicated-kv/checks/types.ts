/**
 * The lab's contract as the grader sees it. `wellFormed` validates messages and outputs against it.
 */
import type { Cluster, Invariant, MessageOf } from 'faultlab';
import type {
  ClientLike,
  LogPosition,
  Mode,
  ReplicaLike,
  ReplicaOutputs,
  ReplicaRpcs,
  ReplicaState,
} from '../contract.ts';

export interface ReplicatedKvContract {
  /** The methods of clients, replicas and the view service. Stores are called untyped. */
  methods: ClientLike & ReplicaLike & { configure(mode: Mode): void };
  rpcs: ReplicaRpcs;
  outputs: ReplicaOutputs;
  state: ReplicaState;
}

/** One case of a scripted scenario. */
export type ScriptedCase = (cluster: Cluster<ReplicatedKvContract>) => void;

export type Message = MessageOf<ReplicatedKvContract>;
export type RequestOf<Method> = Extract<Message, { kind: 'request'; method: Method }>;
export type ReplyOf<Method> = Extract<Message, { kind: 'reply'; method: Method }>;

/** The RPCs that carry a part of the log. */
export type LogMethod = 'append' | 'install';

/** The position up to which an append or install reaches. */
export const lastPositionOf = ({ method, args }: ReplyOf<LogMethod>): LogPosition =>
  method === 'install' ? args.snapshot : (args.entries.at(-1) ?? args.prev);

/** The parameters of `onEmit`, for invariants that are classes. */
export type EmitArguments = Parameters<Required<Invariant<ReplicatedKvContract>>['onEmit']>;
