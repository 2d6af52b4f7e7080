/** Text for the evidence of findings. */
import type { ScenarioContext } from 'faultlab';
import { ORDERS, TOPIC } from '../contract.ts';

export async function describePartition({ cluster }: ScenarioContext<'kafka'>): Promise<string> {
  const state = await cluster.stateOf(ORDERS);
  if (state === undefined) return `there is no topic ${TOPIC}`;
  const { leader = 'nobody', replicas, inSync } = state;
  return `${TOPIC}-0 is on ${replicas.join(', ')} and led by ${leader}; in sync: ${inSync.join(', ') || 'nobody'}`;
}
