/** The lab's contract as the grader's types, so that scenarios and invariants need no casts. */
import type { Cluster, MessageOf, NodeId } from 'faultlab';
import type {
  AcceptorRpcs,
  Outputs,
  ProposerLike,
  ReplicaLike,
  ReplicaState,
} from '../contract.ts';

/** An RPC to an acceptor: its method and its arguments. */
export type AcceptorRequest = {
  [Method in keyof AcceptorRpcs]: readonly [Method, Parameters<AcceptorRpcs[Method]>[0]];
}[keyof AcceptorRpcs];

/** The grader's own node, `t1` in skeleton/main.ts. */
interface Tester {
  ask(to: NodeId, ...request: AcceptorRequest): Promise<unknown>;
}

/** Replicas also exchange RPCs of the student's design, which `rpcs` does not list. */
export interface PaxosContract {
  methods: ProposerLike & ReplicaLike & Tester;
  rpcs: AcceptorRpcs;
  outputs: Outputs;
  state: ReplicaState;
}

export type PaxosCluster = Cluster<PaxosContract>;
export type PaxosMessage = MessageOf<PaxosContract>;
