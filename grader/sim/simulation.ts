/**
 * The discrete-event loop. Nothing happens between events, an event happens in no time, and the
 * order of events is decided by (virtual time, sequence) alone; so one seed gives one run.
 */
import { type EventGroup, EventQueue, SimEvent } from './queue.ts';

/**
 * The default limit on events per run; a typical run has 10,000. The limit turns an event storm
 * into a verdict instead of a hang.
 */
export const EVENTS_MAX = 200_000;

/** A run with more events than this in one virtual microsecond fails as an event storm. */
const EVENTS_PER_INSTANT_MAX = 50_000;

/**
 * The number of events between calls of `onProgress`, small enough that a single slow event stands
 * out.
 */
const EVENTS_PER_PROGRESS_CHECK = 64;

/** Thrown when the submission generates events without end. */
export class EventStorm extends Error {
  override readonly name = 'EventStorm';
}

export class Simulation {
  readonly seed: number;
  /** Virtual time in whole microseconds. */
  nowUs = 0;
  /** Events fired so far. */
  events = 0;
  readonly #eventsMax: number;
  readonly #onProgress: (() => void) | undefined;
  readonly #queue = new EventQueue();
  #sequence = 0;
  #instantUs = 0;
  #instantEvents = 0;

  /**
   * `onProgress` is called periodically between events, which shows that no event is stuck.
   */
  constructor(seed: number, eventsMax = EVENTS_MAX, onProgress?: () => void) {
    this.seed = seed;
    this.#eventsMax = eventsMax;
    this.#onProgress = onProgress;
  }

  /** Virtual time in milliseconds. */
  get nowMs(): number {
    return this.nowUs / 1000;
  }

  /** Calls `fire` with `payload` after `delayUs` (rounded, at least 0). */
  schedule(delayUs: number, fire: () => void): SimEvent;
  schedule<T>(
    delayUs: number,
    fire: (payload: T) => void,
    payload: T,
    group?: EventGroup,
  ): SimEvent;
  schedule(
    delayUs: number,
    fire: (payload: never) => void,
    payload?: unknown,
    group?: EventGroup,
  ): SimEvent {
    const atUs = this.nowUs + Math.max(0, Math.round(delayUs));
    const event = new SimEvent(atUs, this.#sequence++, fire, payload, group);
    this.#queue.push(event);
    return event;
  }

  /** The time until the next event of a group; undefined if it has none. */
  usUntilNext(group: EventGroup): number | undefined {
    const next = this.#queue.pending.find((event) => event.group === group);
    return next && next.atUs - this.nowUs;
  }

  /** Unschedules the calls of `fire` whose payloads match, and returns these in order. */
  unschedule<T>(fire: (payload: T) => void, matches: (payload: T) => boolean): T[] {
    return this.#queue
      .remove((event) => event.fire === fire && matches(event.payload as T))
      .map(({ payload }) => payload as T);
  }

  /** Moves the events of a group to another simulation. Each keeps its remaining delay. */
  transferGroup(group: EventGroup, target: Simulation): void {
    for (const event of this.#queue.remove((candidate) => candidate.group === group)) {
      event.atUs += target.nowUs - this.nowUs;
      event.sequence = target.#sequence++;
      target.#queue.push(event);
    }
  }

  /**
   * Fires all events up to and including `untilUs`, and advances time to it. Returns true, without
   * advancing further, as soon as `condition` holds after an event.
   */
  runUntil(untilUs: number, condition?: () => boolean): boolean {
    this.#onProgress?.();
    for (;;) {
      const event = this.#queue.peek();
      if (event === undefined || event.atUs > untilUs) break;
      this.#queue.pop();
      const { fire, payload } = event;
      if (fire === undefined || event.group?.isCancelled) continue;
      event.cancel();
      this.#advance(event.atUs);
      fire(payload as never);
      if (condition?.()) return true;
    }
    this.nowUs = Math.max(this.nowUs, untilUs);
    return false;
  }

  #advance(toUs: number): void {
    this.nowUs = toUs;
    if (++this.events % EVENTS_PER_PROGRESS_CHECK === 0) this.#onProgress?.();
    if (toUs !== this.#instantUs) {
      this.#instantUs = toUs;
      this.#instantEvents = 0;
    } else if (++this.#instantEvents > EVENTS_PER_INSTANT_MAX) {
      throw new EventStorm(`${EVENTS_PER_INSTANT_MAX} events without virtual time advancing`);
    }
    if (this.events > this.#eventsMax) {
      throw new EventStorm(`more than ${this.#eventsMax} events in one run`);
    }
  }
}
