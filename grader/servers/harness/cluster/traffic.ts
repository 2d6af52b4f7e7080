/**
 * The clients of `lab up --healthy`. They write to whichever nodes claim to lead, and read their
 * writes back to count the lost ones.
 */
import type { NodeId } from '../../../node.ts';
import { sleep } from '../../common.ts';
import { withDeadline } from '../../wait.ts';
import { healthOf, type NodeHealth } from './health.ts';
import type { Servers } from './servers.ts';
import { Workload } from './workload.ts';

const PAUSE_MS = 100;
const POLL_INTERVAL_MS = 250;
const READ_TIMEOUT_MS = 1500;
/** Enough for over half an hour. The limit keeps a forgotten cluster from filling the memory. */
const WRITES_MAX = 50_000;

export interface WriteStats {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  /**
   * The acknowledged writes that are missing on each writable node that answered a read. A student's
   * store is read as a whole, and has one count without a node.
   */
  readonly lost: readonly { readonly node?: NodeId; readonly count: number }[];
  /** The keys of such a store that have not been read since the last fault. */
  readonly unreadKeyCount?: number;
  /** If all reads fail, the number of writes missing at the last successful read. */
  readonly lastLostCount?: number;
  /** The longest time without an acknowledgement, including the current gap. */
  readonly longestGapMs: number;
  readonly isWriting: boolean;
}

const writableNodesOf = (health: readonly NodeHealth[]) =>
  health.filter(({ takesWrites }) => takesWrites).map(({ name }) => name);

export class Traffic {
  readonly #cluster: Servers;
  readonly #workload: Workload;
  /** The clients are spread over the nodes that claim to accept writes. */
  #writableNodes: readonly NodeId[];
  #stoppedAtMs: number | undefined;
  #lastLostCount = 0;

  private constructor(cluster: Servers, first: NodeId) {
    this.#cluster = cluster;
    this.#writableNodes = [first];
    const to = (client: number) =>
      this.#writableNodes[client % this.#writableNodes.length] as NodeId;
    this.#workload = new Workload(cluster.writes, { to, pauseMs: PAUSE_MS, sizeBytes: 10 });
    void this.#followLeaders();
  }

  static async start(cluster: Servers): Promise<Traffic> {
    const [first = 'n1'] = writableNodesOf(await healthOf(cluster));
    await cluster.writes.prepare?.(first);
    return new Traffic(cluster, first);
  }

  async #followLeaders(): Promise<void> {
    while (this.#stoppedAtMs === undefined && this.#workload.writes.length < WRITES_MAX) {
      const writable = writableNodesOf(await healthOf(this.#cluster));
      if (writable.length > 0) this.#writableNodes = writable;
      await sleep(POLL_INTERVAL_MS);
    }
    this.stop();
  }

  /** Does not wait for the clients, because their server may be frozen. */
  stop(): void {
    this.#stoppedAtMs ??= this.#workload.nowMs;
    void this.#workload.stop();
  }

  async collectStats(health: readonly NodeHealth[]): Promise<WriteStats> {
    // Collect these before reading, since a read need not include writes acknowledged after it
    // began.
    const completed = this.#workload.writes.filter(({ completedAtMs }) =>
      Number.isFinite(completedAtMs),
    );
    const ok = completed.filter(({ outcome }) => outcome === 'ok');
    const refused = completed.filter(({ outcome }) => outcome === 'fail').length;
    const timesMs = [
      ...ok.map(({ completedAtMs }) => completedAtMs),
      this.#stoppedAtMs ?? this.#workload.nowMs,
    ].sort((a, b) => a - b);
    const lostOn = async (node: NodeId) => {
      const stored = new Set(
        await withDeadline(node, READ_TIMEOUT_MS, this.#cluster.writes.read(node)),
      );
      return [{ node, count: ok.filter(({ id }) => !stored.has(id)).length }];
    };
    const reads = writableNodesOf(health).map((node) => lostOn(node).catch(() => []));
    const lost = (await Promise.all(reads)).flat();
    if (lost.length > 0) this.#lastLostCount = Math.max(...lost.map(({ count }) => count));
    return {
      acknowledged: ok.length,
      refused,
      unknown: completed.length - ok.length - refused,
      lost,
      ...(lost.length === 0 ? { lastLostCount: this.#lastLostCount } : {}),
      longestGapMs: timesMs.reduce(
        (longest, atMs, i) => Math.max(longest, atMs - (timesMs[i - 1] ?? 0)),
        0,
      ),
      isWriting: this.#stoppedAtMs === undefined,
    };
  }
}
