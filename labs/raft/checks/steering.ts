/** What `lab steer raft` offers. Safety does not depend on clocks, so each node has its own time. */
import type { Steering } from 'faultlab';
import { raftGoals } from '../../kit/raft-goals.ts';
import { read } from './reads.ts';
import { machinesOf } from './state-machines.ts';
import type { RaftContract } from './types.ts';
import { raft } from './workload.ts';

const PARTS_WITH_LOG = ['B', 'C', 'D', 'E'];

export const steering: Steering<RaftContract> = {
  clocks: 'independent',
  operations: {
    propose: {
      of: ['n'],
      parts: PARTS_WITH_LOG,
      begin: (cluster, node) => raft(cluster).propose(node) !== undefined,
    },
    snapshot: {
      of: ['n'],
      parts: ['D', 'E'],
      begin(cluster, node) {
        machinesOf(cluster).takeSnapshot(node);
        return raft(cluster).appliedUpTo(node) > 0;
      },
    },
    read: {
      of: ['n'],
      parts: ['E'],
      begin(cluster, node) {
        read(cluster, node);
        return true;
      },
    },
  },
  goals: raftGoals(['n'], PARTS_WITH_LOG),
};
