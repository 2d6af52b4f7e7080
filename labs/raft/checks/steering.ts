/**
 * What `lab steer raft` offers. Safety does not depend on clocks, so each node has its own time.
 */
import type { Steering } from 'faultlab';
import { raftGoals } from '../../kit/raft-goals.ts';
import { issueRead } from './reads.ts';
import { stateMachinesOf } from './state-machines.ts';
import type { RaftContract } from './types.ts';
import { workloadOf } from './workload.ts';

const PARTS_WITH_LOG = ['B', 'C', 'D', 'E'];

export const steering: Steering<RaftContract> = {
  clocks: 'independent',
  operations: {
    propose: {
      nodeKinds: ['n'],
      parts: PARTS_WITH_LOG,
      begin: (cluster, node) => workloadOf(cluster).propose(node) !== undefined,
    },
    snapshot: {
      nodeKinds: ['n'],
      parts: ['D', 'E'],
      begin(cluster, node) {
        stateMachinesOf(cluster).takeSnapshot(node);
        return workloadOf(cluster).appliedUpTo(node) > 0;
      },
    },
    read: {
      nodeKinds: ['n'],
      parts: ['E'],
      begin(cluster, node) {
        issueRead(cluster, node);
        return true;
      },
    },
  },
  goals: raftGoals(['n'], PARTS_WITH_LOG),
};
