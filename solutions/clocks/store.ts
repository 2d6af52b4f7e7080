/**
 * External consistency (Corbett et al. 2012, §4.1.2). Start rule: a commit's timestamp is at least
 * the absolute time at which it began. Commit wait: it stays invisible until that timestamp has
 * certainly passed. So a commit that begins after it is visible gets a higher one, on any node.
 */
import { sleep } from 'faultlab/node';
import type { IntervalClock, StoreLike, Version } from './contract.ts';

export default class Store implements StoreLike {
  readonly #time: IntervalClock;
  /** In timestamp order. The newest versions may still be in commit wait, and so invisible. */
  readonly #versions = new Map<string, Version[]>();
  #lastAt = 0;
  /** The latest time known to be past. It never decreases, even when the clock is set back. */
  #watermarkMs = 0;

  constructor(time: IntervalClock) {
    this.#time = time;
  }

  async commit(key: string, value: string): Promise<number> {
    const at = Math.max(this.#time.now().latestMs, this.#lastAt + 1);
    this.#lastAt = at;
    const versions = this.#versions.get(key) ?? [];
    this.#versions.set(key, versions);
    versions.push({ value, at });
    await this.#waitUntilPast(at);
    return at;
  }

  async read(key: string): Promise<Version | null> {
    return this.#newest(key, (at) => this.#isPast(at));
  }

  /** Once `at` is past, every new commit gets a higher timestamp: nothing can be missed. */
  async readAt(key: string, at: number): Promise<Version | null> {
    await this.#waitUntilPast(at);
    return this.#newest(key, (other) => other <= at);
  }

  #newest(key: string, isVisible: (at: number) => boolean): Version | null {
    return this.#versions.get(key)?.findLast(({ at }) => isVisible(at)) ?? null;
  }

  /** TT.after of the paper: certainly past, whatever this clock's error is. */
  #isPast(at: number): boolean {
    this.#watermarkMs = Math.max(this.#watermarkMs, this.#time.now().earliestMs);
    return this.#watermarkMs > at;
  }

  async #waitUntilPast(at: number): Promise<void> {
    while (!this.#isPast(at)) await sleep(Math.max(1, at - this.#watermarkMs));
  }
}
