/** The lab's contract as the grader's types, so that scenarios and invariants need no casts. */
import type { Cluster, NodeId } from 'faultlab';
import type { GossipLike, Reports, SharedSetLike, TypeName } from '../contract.ts';

/** The methods of the programs in skeleton/main.ts. */
interface StateMethods {
  do(id: number, type: TypeName, method: string, ...args: (string | number)[]): void;
  wallClockMs(): number;
}

interface TextMethods {
  insert(id: number, at: number, text: string): void;
  delete(id: number, at: number, count: number): void;
}

/**
 * The methods that send, save and load state. A replica of parts A and E holds several values, so
 * it takes the value's type as an argument. A replica of part C holds only one text.
 */
interface TransferMethods {
  send(...args: [type: TypeName, to: NodeId] | [to: NodeId]): void;
  save(type?: TypeName): unknown;
  load(saved: unknown, from?: NodeId): void;
}

export interface CrdtContract {
  methods: StateMethods & TextMethods & GossipLike & SharedSetLike & TransferMethods;
  /** The RPCs of the given programs. Parts B and D use RPCs of the student's design. */
  rpcs: {
    state(snapshot: { readonly type: TypeName }): null;
    edits(args: { readonly edits: readonly unknown[] }): null;
  };
  outputs: Reports;
}

export type CrdtCluster = Cluster<CrdtContract>;
