/** The lab's contract as the grader's types, so that scenarios and invariants need no casts. */
import type { Cluster, Invariant, MessageOf } from 'faultlab';
import type { RaftNode, RaftOutputs, RaftRpcs, RaftState } from '../contract.ts';

export interface RaftContract {
  methods: RaftNode;
  rpcs: RaftRpcs;
  outputs: RaftOutputs;
  state: RaftState;
}

export type RaftCluster = Cluster<RaftContract>;
export type RaftMessage = MessageOf<RaftContract>;
export type RaftInvariant = Invariant<RaftContract>;
