/** The lab's contract as the grader sees it. */
import type { ReplicaState } from '../../kit/state-machines.ts';
import type {
  Kv,
  Operator,
  ShardOutputs,
  ShardServer,
  TimedKv,
  TransactionalKv,
} from '../contract.ts';

/**
 * Messages stay untyped: scenarios classify them by sender and receiver, as students may add RPCs.
 */
export interface ShardedKvContract {
  methods: Kv & Operator & TimedKv & TransactionalKv & Pick<ShardServer, 'dump'>;
  outputs: ShardOutputs;
  state: ReplicaState;
}
