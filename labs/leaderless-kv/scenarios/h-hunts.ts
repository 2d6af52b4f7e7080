/** The hunts: the swarm of each part, its other random scenario, and rings of random nodes. */
import type { Hunt } from 'faultlab';
import type { LeaderlessContract } from '../checks/types.ts';
import { ring } from './a-ring.ts';
import { quorums } from './b-quorums.ts';
import { handoff } from './c-hinted-handoff.ts';
import { antiEntropy } from './d-anti-entropy.ts';
import { deletes } from './e-deletes.ts';

const PARTS = [
  { needs: ['A'], scenarios: ring.slice(0, 1) },
  { needs: ['B'], scenarios: quorums.filter(({ plan }) => plan) },
  { needs: ['B', 'C'], scenarios: handoff.filter(({ plan }) => plan) },
  { needs: ['B', 'D'], scenarios: antiEntropy.filter(({ plan }) => plan) },
  { needs: ['B', 'C', 'D', 'E'], scenarios: deletes.filter(({ plan }) => plan) },
];

export const hunts: readonly Hunt<LeaderlessContract>[] = PARTS.flatMap(({ needs, scenarios }) =>
  scenarios.map(({ points, seeds, ...scenario }) => ({ ...scenario, needs })),
).map((hunt, i) => ({ ...hunt, id: `H${i + 1}` }));
