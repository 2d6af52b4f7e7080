/**
 * The hunts of `lab hunt replicated-kv`: the random scenarios of each part, and the whole envelope.
 */
import type { Hunt, Scenario } from 'faultlab';
import { envelope } from '../checks/envelope.ts';
import { replicaSwarm } from '../checks/replica-swarm.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';

const PARTS = ['A', 'B', 'C', 'D'];

export function huntsFor(
  scenarios: readonly Scenario<ReplicatedKvContract>[],
): Hunt<ReplicatedKvContract>[] {
  const scenarioHunts = scenarios
    .filter(({ plan }) => plan !== undefined)
    .map(({ id, points: _points, seeds: _seeds, ...scenario }) => ({
      ...scenario,
      needs: PARTS.filter((part) => part <= id.charAt(0)),
    }));
  const fullEnvelopeHunt = {
    title: 'any mix of faults, up to the limits of the contract',
    needs: PARTS,
    hint: 'what had this replica promised, what was on its disk, and what did it say?',
    ...replicaSwarm(envelope),
  };
  return [...scenarioHunts, fullEnvelopeHunt].map((hunt, i) => ({ ...hunt, id: `H${i + 1}` }));
}
