/** What `lab hunt` runs: the random scenario of each part, with one seed after another. */
import type { Hunt } from 'faultlab';
import { randomNameRuns, randomTextRuns, randomValueRuns } from '../checks/random-runs.ts';
import { gossipSwarm, sharedSetSwarm } from '../checks/swarms.ts';
import type { CrdtContract } from '../checks/types.ts';

export const hunts: readonly Hunt<CrdtContract>[] = [
  {
    id: 'H1',
    title: 'whatever is written and merged, each replica shows what it knows',
    needs: ['A'],
    hint: 'which states had this replica merged, and in which order?',
    ...randomValueRuns,
  },
  {
    id: 'H2',
    title: 'under any faults, gossip delivers everything, once and in order',
    needs: ['B'],
    hint: 'who had this operation last, and whom did that node talk to?',
    ...gossipSwarm,
  },
  {
    id: 'H3',
    title: 'whatever is typed, pasted and deleted, the texts agree',
    needs: ['C'],
    hint: 'which of the edits did this replica know when the texts parted?',
    ...randomTextRuns,
  },
  {
    id: 'H4',
    title: 'under any faults, the shared set loses nothing and brings nothing back',
    needs: ['D'],
    hint: 'which replica was the first to be wrong, and what had it heard just before?',
    ...sharedSetSwarm,
  },
  {
    id: 'H5',
    title: 'whoever asks for which names, each loss is told once',
    needs: ['E'],
    hint: 'what does a leader conclude from a state that is older than what it knows?',
    ...randomNameRuns,
  },
];
