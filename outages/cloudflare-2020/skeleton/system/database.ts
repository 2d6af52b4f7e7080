/**
 * A database cluster, as its manager sees it. Five times a second, the manager reports to the store
 * that the primary is healthy. If too few of these writes succeed, it declares the primary dead and
 * promotes the replica. All replicas are then rebuilt, which takes hours, so there is no second
 * replica to promote.
 */
import { RpcError } from 'faultlab/node';
import type { DatabaseContext } from '../contract.ts';

const TIMEOUT = { timeoutMs: 500 };
/** The replica is promoted if the success rate over this window falls below the minimum. */
const WINDOW_MS = 20_000;
const SUCCESS_RATE_MIN = 0.7;

export class Database {
  readonly #node: DatabaseContext;
  #targetIndex = 0;
  #reportCount = 0;
  /** How the last reports ended, oldest first. */
  readonly #results: { readonly atMs: number; readonly ok: boolean }[] = [];
  #startedAtMs = 0;
  #isPromoted = false;

  constructor(node: DatabaseContext) {
    this.#node = node;
  }

  /** Called by the grader: how often it reports. */
  begin(everyMs: number): void {
    this.#startedAtMs = performance.now();
    setInterval(() => this.#report(), everyMs);
  }

  async #report(): Promise<void> {
    const report = `${this.#node.id}-${++this.#reportCount}`;
    const attemptedIndex = this.#targetIndex;
    const to = this.#node.peers[attemptedIndex] as string;
    let leader: string | null = null;
    try {
      const reply = await this.#node.call(to, 'write', { report }, TIMEOUT);
      if (reply.ok) {
        this.#recordResult(true);
        this.#node.emit('reported', { report, to });
        return;
      }
      leader = reply.leader;
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
    }
    this.#node.emit('failed', { report });
    this.#recordResult(false);
    if (attemptedIndex !== this.#targetIndex) return; // A concurrent report changed the target.
    const leaderIndex = leader === null ? -1 : this.#node.peers.indexOf(leader);
    this.#targetIndex =
      leaderIndex >= 0 && leaderIndex !== attemptedIndex
        ? leaderIndex
        : (attemptedIndex + 1) % this.#node.peers.length;
  }

  #recordResult(ok: boolean): void {
    const nowMs = performance.now();
    this.#results.push({ atMs: nowMs, ok });
    while ((this.#results[0]?.atMs ?? nowMs) < nowMs - WINDOW_MS) this.#results.shift();
    const successRate = this.#results.filter((result) => result.ok).length / this.#results.length;
    if (
      this.#isPromoted ||
      nowMs < this.#startedAtMs + WINDOW_MS ||
      successRate >= SUCCESS_RATE_MIN
    )
      return;
    this.#isPromoted = true;
    this.#node.emit('promoted', { writtenPercent: Math.round(100 * successRate) });
  }
}
