/** What `lab steer paxos` offers. Safety does not depend on clocks, so each node has its own time. */
import type { Steering } from 'faultlab';
import { propose } from './commands.ts';
import { leaders, leadershipOf } from './leaders.ts';
import { read } from './reads.ts';
import type { PaxosCluster, PaxosContract } from './types.ts';

export const steering: Steering<PaxosContract> = {
  clocks: 'independent',
  operations: {
    send: { of: ['t'], parts: ['A', 'D'] },
    decide: { of: ['p'], input: { characters: 8 } },
    propose: {
      of: ['r'],
      begin(cluster, node) {
        propose(cluster, node);
        return leadershipOf(cluster, node) !== undefined;
      },
    },
    read: {
      of: ['r'],
      parts: ['E'],
      begin(cluster, node) {
        read(cluster, node);
        return true;
      },
    },
  },
  goals: {
    leader: {
      text: 'there is a leader',
      parts: ['C', 'D', 'E'],
      isReached: (cluster: PaxosCluster) => leaders(cluster).length > 0,
    },
    elect: {
      text: 'completes phase 1 with',
      of: ['r'],
      peers: ['a'],
      isReached: (cluster, { node }) => leadershipOf(cluster, node) !== undefined,
    },
  },
};
