/** The settings of the topic that would lose orders tomorrow, although nothing is lost today. */
import { TOPIC } from '../contract.ts';
import { clauses } from './clauses.ts';
import type { KafkaContext } from './steps.ts';

const DEFAULT_RETENTION_MS = 7 * 24 * 3600 * 1000;

type Hazard = readonly [isHarmful: (value: string) => boolean, harm: string];

const THROTTLED: Hazard = [(value) => value !== '', 'the next replica to catch up is throttled'];

const HAZARDS: Readonly<Record<string, Hazard>> = {
  'unclean.leader.election.enable': [
    (value) => value === 'true',
    'the next outage may elect a replica that lacks orders',
  ],
  'retention.ms': [
    (value) => Number(value) >= 0 && Number(value) < DEFAULT_RETENTION_MS,
    'orders are deleted sooner than after a week',
  ],
  'retention.bytes': [(value) => Number(value) >= 0, 'orders are deleted, however new they are'],
  'leader.replication.throttled.replicas': THROTTLED,
  'follower.replication.throttled.replicas': THROTTLED,
};

export function expectLastingSettings(
  ctx: KafkaContext,
  settings: Readonly<Record<string, string>>,
): void {
  for (const [name, [isHarmful, harm]] of Object.entries(HAZARDS)) {
    const value = settings[name];
    ctx.check(
      value === undefined || !isHarmful(value),
      clauses.safeNextTime,
      `${name} of ${TOPIC} is ${value}: ${harm}`,
      { hint: 'was this setting meant for today only?' },
    );
  }
}
