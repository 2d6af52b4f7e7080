/**
 * The operations and goals that a student can choose in `lab steer kv-raft`, which steps through a
 * run by hand. Clients are `c1`…, servers `n1`…. No clock can be trusted, so each has its own time.
 */
import type { Steering, SteeringOperation } from 'faultlab';
import { raftGoals } from '../../kit/raft-goals.ts';
import type { KvInput, OperationKind } from './envelope.ts';

const singleOperation = (kind: OperationKind): SteeringOperation => ({
  nodeKinds: ['c'],
  input: { kinds: [kind], count: 1, keyCount: 1 } satisfies KvInput,
});

export const steering: Steering = {
  clocks: 'independent',
  operations: {
    get: singleOperation('get'),
    put: singleOperation('put'),
    append: singleOperation('append'),
    cas: singleOperation('cas'),
  },
  goals: raftGoals(['n']),
};
