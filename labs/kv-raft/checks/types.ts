/** The lab's contract as the grader sees it. */
import type { ReplicaState } from '../../kit/state-machines.ts';
import type { Kv, KvOutputs, KvRpcs, StateMachine } from '../contract.ts';

/** The methods of `ServerProgram` in `skeleton/main.ts`. */
interface ServerMethods extends Pick<StateMachine, 'dump'> {
  stall(): void;
  applyNext(): void;
  unstall(): void;
  readIndexMs(): number;
}

export interface ServerState extends ReplicaState {
  /** The index of the last snapshot that the state machine has taken or restored. */
  readonly snapshotIndex: number;
}

export interface KvRaftContract {
  methods: Kv & ServerMethods;
  /** Raft's messages use the same network, so test `method` before reading a body. */
  rpcs: KvRpcs;
  outputs: KvOutputs;
  state: ServerState;
}
