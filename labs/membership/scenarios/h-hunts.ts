/** The hunts: the swarms, and those scenarios of the parts that differ most from seed to seed. */
import type { Hunt } from 'faultlab';
import { changingGroupSwarm, fixedGroupSwarm, largeGroupSwarm } from '../checks/swarms.ts';
import type { MembershipContract } from '../checks/types.ts';
import { detector } from './a-detector.ts';
import { swim } from './b-swim.ts';
import { joinAndLeave } from './c-join-and-leave.ts';

const RANDOM_SCENARIOS = ['A8', 'B4', 'B9', 'B10', 'B12', 'C8', 'C9'];

const swarms = [
  { title: 'a fixed group, under any mix of faults', needs: ['B'], ...fixedGroupSwarm },
  { title: 'a changing group, under any mix of faults', needs: ['B', 'C'], ...changingGroupSwarm },
  { title: 'a large group, under a few faults', needs: ['B', 'C'], ...largeGroupSwarm },
];

const scenarios = [...detector, ...swim, ...joinAndLeave]
  .filter(({ id }) => RANDOM_SCENARIOS.includes(id))
  .map(({ points, seeds, ...scenario }) => ({ ...scenario, needs: [scenario.id.charAt(0)] }));

export const hunts: readonly Hunt<MembershipContract>[] = [...swarms, ...scenarios].map(
  (hunt, i) => ({ ...hunt, id: `H${i + 1}` }),
);
