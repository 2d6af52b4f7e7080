/** The lab's contract as the grader sees it. */
import type { Cluster, MessageOf } from 'faultlab';
import type { Kv, KvOutputs, KvRpcs, WriteReply } from '../contract.ts';

/** The methods of `ClientProgram` in `skeleton/main.ts`. */
export interface ClientMethods extends Kv {
  acquire(name: string): Promise<void>;
  release(name: string): Promise<void>;
  acquireLease(name: string, leaseMs: number): Promise<number>;
  renewLease(name: string): Promise<boolean>;
  releaseLease(name: string): Promise<void>;
  write(token: number, value: string): Promise<WriteReply | null>;
}

export interface KvServerContract {
  methods: ClientMethods;
  rpcs: KvRpcs;
  outputs: KvOutputs;
}

export type KvServerCluster = Cluster<KvServerContract>;
export type KvServerMessage = MessageOf<KvServerContract>;
