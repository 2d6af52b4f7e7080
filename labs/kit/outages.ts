/**
 * What outages share: the headings of their contracts, and the helpers of part R, which run the
 * student's trigger and check for goodput collapse.
 */
import { type Cluster, readTrigger, type TriggerBudget } from 'faultlab';
import { percent } from './format.ts';

/** Values for a clause's `when`, which split an outage's contract into two sections. */
export const IN_REPRODUCTION = 'What your trigger must show (part R)';
export const IN_FIX = 'What your repair must keep (part F)';

interface TimedEvent {
  readonly atMs: number;
  readonly forMs?: number;
}

/**
 * Schedules the events of the student's trigger, relative to now, and returns them in time order.
 * The budget has already validated them as events of this outage.
 */
export function scheduleTrigger<Event extends TimedEvent>(
  cluster: Cluster,
  budget: TriggerBudget,
  inject: (event: Event) => void,
): readonly [Event, ...Event[]] {
  const events = readTrigger(cluster, budget) as unknown as readonly [Event, ...Event[]];
  for (const event of events) cluster.after(event.atMs, () => inject(event));
  return events;
}

/** When the last event of a trigger is over. */
export const triggerEndMs = (events: readonly TimedEvent[]): number =>
  Math.max(...events.map(({ atMs, forMs = 0 }) => atMs + forMs));

/** A server's load over some interval. */
export interface ServerLoad {
  /** How busy its CPUs were, from 0 to 1. */
  readonly utilisation: number;
  readonly answers: number;
  /** The share of its answers that arrived before the caller's timeout. */
  readonly inTime: number;
}

/** Checks for a metastable overload: nothing is broken, yet nearly all answers come too late. */
export function expectGoodputCollapse(
  cluster: Cluster,
  server: string,
  { utilisation, answers, inTime }: ServerLoad,
  hint: string,
): void {
  cluster.expect(utilisation >= 0.95 && inTime <= 0.05, {
    ruleId: 'work-for-nobody',
    rule: `The ${server} is busy, and nearly all of its answers are late (handout, Part R)`,
    evidence: `its CPUs were ${percent(utilisation)} busy, and ${percent(inTime)} of ${answers} answers came in time`,
    hint,
  });
}
