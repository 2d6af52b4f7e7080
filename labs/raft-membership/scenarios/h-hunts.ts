/** The hunts, for `lab hunt`. */
import type { Hunt } from 'faultlab';
import { JOINT_CHANGES, SINGLE_CHANGES } from '../checks/envelope.ts';
import { membershipSwarm } from '../checks/swarm.ts';
import type { RaftContract } from '../checks/types.ts';

const LOOK_AT = 'which configuration had each server at that moment, and who was counted in it?';

export const hunts: readonly Hunt<RaftContract>[] = [
  {
    id: 'H1',
    title: 'voters come and go one by one',
    needs: ['B'],
    lookAt: LOOK_AT,
    ...membershipSwarm(SINGLE_CHANGES),
  },
  {
    id: 'H2',
    title: 'any voters are replaced',
    needs: ['C'],
    lookAt: LOOK_AT,
    ...membershipSwarm([...SINGLE_CHANGES, ...JOINT_CHANGES]),
  },
  {
    id: 'H3',
    title: 'the whole contract holds',
    needs: ['E'],
    lookAt: LOOK_AT,
    ...membershipSwarm(),
  },
];
