/**
 * The program on a client that calls the student's classes. Like a real one, it stands still while
 * its node is paused, and ends when its node crashes.
 */

import type { Cluster, NodeId } from 'faultlab';

const RESUME_POLL_MS = 50;

export class ClientPrograms {
  readonly #cluster: Cluster;
  readonly #restartCounts = new Map<NodeId, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    // The first boot of a node is not a restart, and may follow the first step of its program.
    cluster.onBoot((node) => {
      if (cluster.nowMs > 0)
        this.#restartCounts.set(node, (this.#restartCounts.get(node) ?? 0) + 1);
    });
  }

  /** Takes the client's next step after `ms`, unless the client has restarted by then. */
  scheduleStep(client: NodeId, ms: number, step: () => void): void {
    const restartCount = this.#restartCounts.get(client);
    this.#cluster.after(ms, () => {
      if (this.#restartCounts.get(client) === restartCount) this.runWhenUnpaused(client, step);
    });
  }

  /** Takes the step now, or when the client is no longer paused. */
  runWhenUnpaused(client: NodeId, step: () => void): void {
    if (this.#cluster.isPaused(client)) this.scheduleStep(client, RESUME_POLL_MS, step);
    else step();
  }
}

export const clientPrograms = (cluster: Cluster): ClientPrograms =>
  cluster.state('programs', () => new ClientPrograms(cluster));
