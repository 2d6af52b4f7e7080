/** The lab's contract as the grader's types, so that scenarios and invariants need no casts. */
import type { Cluster, InvariantContext, MessageOf } from 'faultlab';
import type { CoordinatorLike, CoordinatorState, FileRpcs, Outputs } from '../contract.ts';

/** What the grader calls on the file service, skeleton/files.ts. */
interface FileMethods {
  put(name: string, text: string): void;
  take(name: string): string | null;
}

export interface MapReduceContract {
  methods: CoordinatorLike & FileMethods;
  /** The coordinator and the workers also exchange RPCs of the student's design. */
  rpcs: FileRpcs;
  outputs: Outputs;
  state: CoordinatorState;
}

export type MapReduceCluster = Cluster<MapReduceContract>;
/** The state of a run, which scenarios and invariants share. */
export type RunState = Pick<InvariantContext, 'state'>;
export type MapReduceMessage = MessageOf<MapReduceContract>;
