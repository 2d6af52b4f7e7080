/** The lab's contract as the grader sees it. Students choose their own RPCs. */
import type { Cluster, NodeId } from 'faultlab';
import type { ReplicaLike } from '../contract.ts';

/** The methods of `Program` in `skeleton/main.ts`. */
interface ProgramMethods extends ReplicaLike {
  preferenceLists(keys: readonly string[], nodes?: readonly NodeId[]): (readonly NodeId[])[];
}

export interface LeaderlessContract {
  methods: ProgramMethods;
}

export type LeaderlessCluster = Cluster<LeaderlessContract>;
