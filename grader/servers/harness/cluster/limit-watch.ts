/** Watches a cluster and its submission for the first limit that one of them reaches. */
import { setTimeout } from 'node:timers/promises';
import type { ReachedLimit } from '../machines/limits.ts';
import { enforceLimits } from '../machines/process-limits.ts';
import { isSupervisor, limitOfSubmission } from '../machines/supervisor.ts';
import type { Servers } from './servers.ts';

/** A sandbox has few processes to list, and nothing else stops one that grows. */
const SANDBOX_SAMPLE_MS = 100;
const SAMPLE_MS = 1000;

export class LimitWatch {
  readonly #cluster: Servers;
  readonly #onReached: (reached: ReachedLimit) => void;
  #reached: ReachedLimit | undefined;
  #isStopped = false;

  /** `onReached` is called for each sample that finds a limit. */
  constructor(cluster: Servers, onReached: (reached: ReachedLimit) => void) {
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
      enforceLimits(
        folder,
        nodes.map(({ name }) => name),
      ) ?? (await Promise.all([this.#cluster.reachedLimit(), limitOfSubmission()])).find(Boolean);
    this.#reached ??= reached;
    if (reached) this.#onReached(reached);
    return this.#reached;
  }

  stop(): void {
    this.#isStopped = true;
  }
}
