/**
 * What a watcher has heard from one sender, and which intervals it may therefore regard as usual.
 * While it cannot know the real interval yet, any between the candidates is accepted.
 */
import { ADAPTATION_HEARTBEATS, ASSUMED_INTERVAL_MS, WARM_UP_HEARTBEATS } from './limits.ts';

/** After a silence of so many intervals, a detector may begin its history anew. */
const PAUSE_INTERVALS = 10;

export class HeartbeatHistory {
  everyMs: number;
  /** The heartbeats that have arrived in the whole run. */
  heartbeatCount = 0;
  /** When the last heartbeat arrived, or the watching began. */
  silentSinceMs = 0;
  /** The last suspicion that was sampled in this silence. */
  suspicion = 0;
  #candidatesMs: readonly number[] = [];
  #heartbeatsToLearn = 0;

  constructor(everyMs: number) {
    this.everyMs = everyMs;
    this.onWatched(0);
  }

  onWatched(nowMs: number): void {
    this.silentSinceMs = nowMs;
    this.suspicion = 0;
    this.#heartbeatsToLearn = 0;
    this.#relearn(WARM_UP_HEARTBEATS);
  }

  onIntervalChange(everyMs: number): void {
    this.#relearn(ADAPTATION_HEARTBEATS);
    this.everyMs = everyMs;
  }

  onHeartbeat(nowMs: number): void {
    if (nowMs - this.silentSinceMs >= PAUSE_INTERVALS * this.everyMs)
      this.#relearn(WARM_UP_HEARTBEATS);
    this.heartbeatCount++;
    this.#heartbeatsToLearn--;
    this.silentSinceMs = nowMs;
    this.suspicion = 0;
  }

  #relearn(heartbeats: number): void {
    this.#candidatesMs = [...this.#acceptedMs, ASSUMED_INTERVAL_MS];
    this.#heartbeatsToLearn = Math.max(this.#heartbeatsToLearn, heartbeats);
  }

  get #acceptedMs(): number[] {
    return this.#heartbeatsToLearn > 0 ? [this.everyMs, ...this.#candidatesMs] : [this.everyMs];
  }

  get shortestIntervalMs(): number {
    return Math.min(...this.#acceptedMs);
  }

  get longestIntervalMs(): number {
    return Math.max(...this.#acceptedMs);
  }
}
