/**
 * The hunts. The first runs random episodes. They must follow each other, and are relative to the
 * current leader, so the plan is a list of them and does not come from `swarm()`.
 */
import { definePlan, type Hunt, withTriggers } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { ENVELOPE, NODES } from '../checks/envelope.ts';
import { loseMessages, partitionWithoutQuorum, partitionWithQuorum } from '../checks/episodes.ts';
import { startStore } from '../checks/leadership.ts';
import { drawTopology } from '../checks/topologies.ts';
import type { PartialPartitionContract } from '../checks/types.ts';
import { successiveLeaderCrashes } from './f-fix.ts';

const EPISODES_MAX = 4;
const { inputs } = ENVELOPE;

export const hunts: readonly Hunt<PartialPartitionContract>[] = [
  withTriggers({
    id: 'H1',
    title: 'the contract holds in any series of faults of the switch',
    needs: ['F'],
    hint: 'what does a member remember from one fault when the next one comes?',
    nodes: ENVELOPE.sizes[0],
    envelope: ENVELOPE,
    prepare: (cluster) =>
      void startStore(cluster, { hasWorkload: pickBySeed(cluster, [true, false]) }),
    // An episode lets time pass, and the next step begins when it is over.
    ...definePlan({ partitionWithQuorum, partitionWithoutQuorum, loseMessages }, (rng) =>
      Array.from({ length: rng.int(1, EPISODES_MAX) }, () => {
        const seconds = rng.pick(inputs.seconds);
        if (rng.chance(0.6))
          return { atMs: 0, do: 'partitionWithQuorum', ...drawTopology(rng), seconds };
        if (rng.chance(0.3)) return { atMs: 0, do: 'loseMessages', seconds };
        return {
          atMs: 0,
          do: 'partitionWithoutQuorum',
          majorityLoss: rng.pick(inputs.majorityLoss),
        };
      }),
    ),
    run: () => {},
  }),
  {
    id: 'H2',
    title: 'whichever members die, and whoever times out first, a leader follows in time',
    needs: ['F'],
    hint: 'what happens when two members try at the same moment?',
    nodes: NODES,
    run: successiveLeaderCrashes,
  },
];
