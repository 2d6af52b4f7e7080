/**
 * What a watcher has heard from one sender, and which intervals it may therefore regard as usual.
 * During warm-up, any interval between the shortest and the longest candidate is accepted.
 */
import { ADAPTATION_HEARTBEATS, ASSUMED_INTERVAL_MS, WARM_UP_HEARTBEATS } from './limits.ts';

/** After a silence of this many intervals, a detector may reset its history. */
const PAUSE_INTERVALS = 10;

export class HeartbeatHistory {
  everyMs: number;
  /** The heartbeats that have arrived in the whole run. */
  heartbeatCount = 0;
  /** When the last heartbeat arrived, or the watching began. */
  silentSinceMs = 0;
  /** The last suspicion that was sampled in this silence. */
  suspicion = 0;
  #candidateIntervalsMs: readonly number[] = [];
  #warmUpHeartbeatsLeft = 0;

  constructor(everyMs: number) {
    this.everyMs = everyMs;
    this.onWatchStart(0);
  }

  onWatchStart(nowMs: number): void {
    this.silentSinceMs = nowMs;
    this.suspicion = 0;
    this.#warmUpHeartbeatsLeft = 0;
    this.#restartWarmUp(WARM_UP_HEARTBEATS);
  }

  onIntervalChange(everyMs: number): void {
    this.#restartWarmUp(ADAPTATION_HEARTBEATS);
    this.everyMs = everyMs;
  }

  onHeartbeat(nowMs: number): void {
    if (nowMs - this.silentSinceMs >= PAUSE_INTERVALS * this.everyMs)
      this.#restartWarmUp(WARM_UP_HEARTBEATS);
    this.heartbeatCount++;
    this.#warmUpHeartbeatsLeft--;
    this.silentSinceMs = nowMs;
    this.suspicion = 0;
  }

  #restartWarmUp(heartbeats: number): void {
    this.#candidateIntervalsMs = [...this.#acceptedIntervalsMs, ASSUMED_INTERVAL_MS];
    this.#warmUpHeartbeatsLeft = Math.max(this.#warmUpHeartbeatsLeft, heartbeats);
  }

  get #acceptedIntervalsMs(): number[] {
    return this.#warmUpHeartbeatsLeft > 0
      ? [this.everyMs, ...this.#candidateIntervalsMs]
      : [this.everyMs];
  }

  get shortestIntervalMs(): number {
    return Math.min(...this.#acceptedIntervalsMs);
  }

  get longestIntervalMs(): number {
    return Math.max(...this.#acceptedIntervalsMs);
  }
}
