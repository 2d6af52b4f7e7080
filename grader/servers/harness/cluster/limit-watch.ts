/** Watches a cluster and its submission for the first limit that one of them reaches. */
import { setTimeout } from 'node:timers/promises';
import { BYTES_PER_MB } from '../../../os/limits.ts';
import { ANSWERS, MEMORY_MB_MAX, type ReachedLimit } from '../machines/limits.ts';
import { enforceLimits } from '../machines/process-limits.ts';
import { isSupervisor, killStrays, limitOfSubmission } from '../machines/supervisor.ts';
import type { Servers } from './servers.ts';

/** A sandbox has few processes to list, and nothing else stops one that grows. */
const SANDBOX_SAMPLE_MS = 100;
const SAMPLE_MS = 1000;

export class LimitWatch {
  readonly #cluster: Servers;
  readonly #onReached: () => void;
  /** A supervisor serves one run after another, and does not shrink at once. */
  readonly #initialBytes = process.memoryUsage.rss();
  #reached: ReachedLimit | undefined;
  #isStopped = false;

  /** `onReached` is called for each sample that finds a limit. */
  constructor(cluster: Servers, onReached: () => void) {
    this.#cluster = cluster;
    this.#onReached = onReached;
    void this.#watch();
  }

  async #watch(): Promise<void> {
    for (;;) {
      await setTimeout(isSupervisor() ? SANDBOX_SAMPLE_MS : SAMPLE_MS, undefined, { ref: false });
      if (this.#isStopped) return;
      await this.check();
    }
  }

  /** Takes a sample, and resolves to the first limit that has been reached so far. */
  async check(): Promise<ReachedLimit | undefined> {
    const { folder, nodes } = this.#cluster;
    const reached =
      this.#enforceOwnLimit() ??
      enforceLimits(
        folder,
        nodes.map(({ name }) => name),
      ) ??
      (await Promise.all([this.#cluster.reachedLimit(), limitOfSubmission()])).find(Boolean);
    this.#reached ??= reached;
    const node = nodes.find(({ name }) => name === reached?.who);
    if (node) node.reachedLimit = reached?.limit;
    if (reached) this.#onReached();
    return this.#reached;
  }

  #enforceOwnLimit(): ReachedLimit | undefined {
    const grownMb = (process.memoryUsage.rss() - this.#initialBytes) / BYTES_PER_MB;
    if (!isSupervisor() || grownMb <= MEMORY_MB_MAX) return undefined;
    killStrays();
    return { limit: 'memory', who: ANSWERS };
  }

  stop(): void {
    this.#isStopped = true;
  }
}
