/** The lab's contract as the grader's types, so that scenarios and invariants need no casts. */
import type { Cluster, NodeId } from 'faultlab';
import type { MemberLike, MemberOutputs } from '../contract.ts';

/** The methods of the programs of part A, in skeleton/main.ts. */
interface DetectorMethods {
  beat(everyMs: number): void;
  /** The values come from the submission, and are validated. */
  suspicions(): Readonly<Record<NodeId, unknown>>;
}

export interface MembershipContract {
  methods: MemberLike & DetectorMethods;
  outputs: MemberOutputs & { heard: { readonly from: NodeId } };
}

export type MembershipCluster = Cluster<MembershipContract>;
