/** Part R of outages: the trigger of a student takes its course, and the system is busy with work for nobody. */
import { type Cluster, readTrigger, type TriggerBudget } from 'faultlab';
import { percent } from './words.ts';

interface Timed {
  readonly atMs: number;
  readonly forMs?: number;
}

/**
 * From now on, each event of the student's trigger happens at its time. Returns them in that order.
 * The budget has made sure that they are events of this outage.
 */
export function pullTrigger<Event extends Timed>(
  cluster: Cluster,
  budget: TriggerBudget,
  disturb: (event: Event) => void,
): readonly [Event, ...Event[]] {
  const events = readTrigger(cluster, budget) as unknown as readonly [Event, ...Event[]];
  for (const event of events) cluster.after(event.atMs, () => disturb(event));
  return events;
}

/** When the last event of a trigger is over. */
export const overAtMs = (events: readonly Timed[]): number =>
  Math.max(...events.map(({ atMs, forMs = 0 }) => atMs + forMs));

/** What a server has done within some time. */
export interface Served {
  /** How busy its CPUs were, from 0 to 1. */
  readonly utilisation: number;
  readonly answers: number;
  /** The share of its answers that somebody was still waiting for. */
  readonly inTime: number;
}

/** The mark of a lasting overload: nothing is broken, and nearly all work is for nobody. */
export function expectWorkForNobody(
  cluster: Cluster,
  server: string,
  { utilisation, answers, inTime }: Served,
  lookAt: string,
): void {
  cluster.expect(utilisation >= 0.95 && inTime <= 0.05, {
    ruleId: 'work-for-nobody',
    rule: `The ${server} is busy, and nearly all of its answers are late (handout, Part R)`,
    evidence: `its CPUs were ${percent(utilisation)} busy, and ${percent(inTime)} of ${answers} answers came in time`,
    lookAt,
  });
}
