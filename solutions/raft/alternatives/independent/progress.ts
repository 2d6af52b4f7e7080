/**
 * What a leader knows of one follower, and how much it may send there. It probes with one message
 * at a time until the logs agree, and then streams batches without waiting for their
 * acknowledgements. Time is counted in heartbeats.
 */
import type { LogIndex } from '../../contract.ts';

/** How many batches may be unacknowledged. */
const WINDOW = 8;
/** After this many heartbeats without progress, what is in flight counts as lost. */
const BATCH_TIMEOUT_TICKS = 4;
const SNAPSHOT_TIMEOUT_TICKS = 10;
/** Nothing is sent again to a follower that has been silent for more heartbeats than this. */
const SILENT_TICKS_MAX = 2;

export class Progress {
  match: LogIndex = 0;
  next: LogIndex;
  /** The latest round of reads in which the follower has confirmed the leader. */
  round = 0;
  /** Heartbeats since its last reply. */
  silentTicks = 0;
  #streaming = false;
  /** The last index of each unacknowledged message. */
  #inFlight: LogIndex[] = [];
  #timeoutTicks = 0;

  constructor(next: LogIndex) {
    this.next = next;
  }

  get idle(): boolean {
    return this.#inFlight.length === 0;
  }

  get maySend(): boolean {
    return this.#inFlight.length < (this.#streaming ? WINDOW : 1);
  }

  onBatchSent(last: LogIndex): void {
    if (this.idle) this.#timeoutTicks = BATCH_TIMEOUT_TICKS;
    this.#inFlight.push(last);
    if (this.#streaming) this.next = last + 1;
  }

  onSnapshotSent(last: LogIndex): void {
    this.#streaming = false;
    this.#inFlight = [last];
    this.#timeoutTicks = SNAPSHOT_TIMEOUT_TICKS;
  }

  onReply(round: number): void {
    this.silentTicks = 0;
    this.round = Math.max(this.round, round);
  }

  onAck(index: LogIndex): void {
    if (index <= this.match) return;
    this.match = index;
    this.#timeoutTicks = BATCH_TIMEOUT_TICKS;
    if (!this.#streaming && index >= this.next - 1) {
      this.#streaming = true;
      this.#inFlight = [];
    }
    this.#inFlight = this.#inFlight.filter((last) => last > index);
    this.next = Math.max(this.next, index + 1);
  }

  /** The follower does not have the entry at `prev`. The logs may agree at `candidate`. */
  onReject(prev: LogIndex, candidate: LogIndex): void {
    const outdated = prev <= this.match || (!this.#streaming && prev !== this.next - 1);
    if (!outdated) this.#probe(Math.max(this.match + 1, Math.min(prev, candidate + 1)));
  }

  tick(): void {
    this.silentTicks++;
    if (this.idle || --this.#timeoutTicks > 0) return;
    if (this.silentTicks <= SILENT_TICKS_MAX)
      this.#probe(this.#streaming ? this.match + 1 : this.next);
  }

  #probe(next: LogIndex): void {
    this.#streaming = false;
    this.#inFlight = [];
    this.next = next;
  }
}
