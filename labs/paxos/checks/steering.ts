/**
 * What `lab steer paxos` offers. Safety does not depend on clocks, so each node has its own time.
 */
import type { Steering } from 'faultlab';
import { propose } from './commands.ts';
import { leaderBallotOf, leaders } from './leaders.ts';
import { read } from './reads.ts';
import type { PaxosCluster, PaxosContract } from './types.ts';

export const steering: Steering<PaxosContract> = {
  clocks: 'independent',
  operations: {
    send: { nodeKinds: ['t'], parts: ['A', 'D'] },
    decide: { nodeKinds: ['p'], input: { characters: 8 } },
    propose: {
      nodeKinds: ['r'],
      begin(cluster, node) {
        propose(cluster, node);
        return leaderBallotOf(cluster, node) !== undefined;
      },
    },
    read: {
      nodeKinds: ['r'],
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
      nodeKinds: ['r'],
      peerKinds: ['a'],
      isReached: (cluster, { node }) => leaderBallotOf(cluster, node) !== undefined,
    },
  },
};
