/** The clients of a cluster that a person breaks freely. They follow its leaders, and read back what they wrote. */
import type { NodeId } from '../../../node.ts';
import { sleep } from '../../common.ts';
import { within } from '../../wait.ts';
import { healthOf, type NodeHealth } from './health.ts';
import type { Servers } from './servers.ts';
import { Workload } from './workload.ts';

const PAUSE_MS = 100;
const LOOK_EVERY_MS = 250;
const READ_WITHIN_MS = 1500;
/** More than half an hour. A cluster that is forgotten must not fill the memory. */
const WRITES_MAX = 50_000;

export interface Tally {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  /** For each node that takes writes and answers a read: how many acknowledged writes it lacks. */
  readonly lost: readonly { readonly node: NodeId; readonly count: number }[];
  /** The longest time without an acknowledgement, including one that still lasts. */
  readonly longestGapMs: number;
  readonly isWriting: boolean;
}

const takersOf = (health: readonly NodeHealth[]) =>
  health.filter(({ takesWrites }) => takesWrites).map(({ name }) => name);

export class Traffic {
  readonly #cluster: Servers;
  readonly #workload: Workload;
  /** When several nodes claim to take writes, each gets a client. */
  #takers: readonly NodeId[];
  #stoppedAtMs: number | undefined;

  private constructor(cluster: Servers, first: NodeId) {
    this.#cluster = cluster;
    this.#takers = [first];
    const to = (client: number) => this.#takers[client % this.#takers.length] as NodeId;
    this.#workload = new Workload(cluster.writes, { to, pauseMs: PAUSE_MS, sizeBytes: 10 });
    void this.#follow();
  }

  static async start(cluster: Servers): Promise<Traffic> {
    const [first = 'n1'] = takersOf(await healthOf(cluster));
    await cluster.writes.prepare?.(first);
    return new Traffic(cluster, first);
  }

  async #follow(): Promise<void> {
    while (this.#stoppedAtMs === undefined && this.#workload.writes.length < WRITES_MAX) {
      const takers = takersOf(await healthOf(this.#cluster));
      if (takers.length > 0) this.#takers = takers;
      await sleep(LOOK_EVERY_MS);
    }
    this.stop();
  }

  /** Does not wait for the clients: their server may be frozen. */
  stop(): void {
    this.#stoppedAtMs ??= this.#workload.nowMs;
    void this.#workload.stop();
  }

  async tally(health: readonly NodeHealth[]): Promise<Tally> {
    // Before the reads: what is acknowledged later need not be in them.
    const answered = this.#workload.writes.filter(({ answeredAtMs }) =>
      Number.isFinite(answeredAtMs),
    );
    const ok = answered.filter(({ outcome }) => outcome === 'ok');
    const refused = answered.filter(({ outcome }) => outcome === 'fail').length;
    const timesMs = [
      ...ok.map(({ answeredAtMs }) => answeredAtMs),
      this.#stoppedAtMs ?? this.#workload.nowMs,
    ].sort((a, b) => a - b);
    const lostOn = async (node: NodeId) => {
      const there = new Set(await within(node, READ_WITHIN_MS, this.#cluster.writes.read(node)));
      return [{ node, count: ok.filter(({ id }) => !there.has(id)).length }];
    };
    const lost = await Promise.all(takersOf(health).map((node) => lostOn(node).catch(() => [])));
    return {
      acknowledged: ok.length,
      refused,
      unknown: answered.length - ok.length - refused,
      lost: lost.flat(),
      longestGapMs: timesMs.reduce(
        (most, atMs, i) => Math.max(most, atMs - (timesMs[i - 1] ?? 0)),
        0,
      ),
      isWriting: this.#stoppedAtMs === undefined,
    };
  }
}
