/**
 * The grader's model of the region: it sets up a run, injects faults and measures. Every verdict
 * rests on these measurements, never on what the student's code reports.
 */
import { type Cluster, type Emitted, nodesOfKind } from 'faultlab';
import type { Disturbance, Settings } from '../contract.ts';
import type { RetryStormContract } from './types.ts';

const METADATA = 'm1';
/**
 * Tolerance for rounding: servers report whole milliseconds and a timer takes at least one, so
 * leaving right at the limit is in time.
 */
const ROUNDING_MS = 2;

/** The load is a fifth of the capacity of the metadata service: 3.3 requests a second, of 16.7. */
export const DEFAULT_SETTINGS: Settings = { renewEveryMs: 30_000, answerMs: 120, receiveMs: 2 };
export const CPUS = 2;

/** Chart marks that the questions of part E search for. */
export const MARKS = { back: 'the network is back' };

export class Region {
  readonly servers: readonly string[];
  readonly #cluster: Cluster<RetryStormContract>;
  /** For each server that is out of service, the time at which it left. */
  readonly #outSinceMs = new Map<string, number>();
  readonly #confirmedAtMs = new Map<string, number>();
  #settings: Settings;
  #cpus = CPUS;
  #confirmed = 0;
  #departures = 0;
  #otherCause: string | undefined;
  readonly #latenciesMs: number[] = [];

  constructor(cluster: Cluster<RetryStormContract>, settings: Settings = DEFAULT_SETTINGS) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.servers = nodesOfKind(cluster, 's');
    cluster.onEmit((...output) => this.#onEmit(...output));
    cluster.chart(1000, [
      { name: 'in service', unit: '%', of: 'level', read: () => 100 * this.inServiceShare },
      { name: 'questions', unit: '/s', of: 'count', read: () => this.requests },
      { name: 'answers', unit: '/s', of: 'count', read: () => this.replies },
      {
        name: '… in time',
        unit: '/s',
        of: 'count',
        scaledAs: 'answers',
        read: () => this.confirmed,
      },
    ]);
    cluster.cpu(METADATA, { workers: CPUS });
    this.#bootMetadata();
    for (const server of this.servers) cluster.invoke(server, 'begin', settings);
  }

  /** The share of the storage servers that take requests, 0 … 1. */
  get inServiceShare(): number {
    // This is not computed as 1 - share, because in floating point 1 - 95/100 exceeds 5/100.
    return (this.servers.length - this.#outSinceMs.size) / this.servers.length;
  }

  /** The server that has been out of service for longest, and since when. */
  get longestOutOfService(): readonly [server: string, sinceMs: number] | undefined {
    const [first] = this.#outSinceMs;
    return first;
  }

  /** How often a server has left the service. */
  get departures(): number {
    return this.#departures;
  }

  /** Requests sent so far, in the whole region. */
  get requests(): number {
    return this.#cluster.count('requests', 'membership');
  }

  /** Replies that the metadata service has computed. */
  get replies(): number {
    return this.#cluster.count('messages', 'membership') - this.requests;
  }

  /** Replies that arrived while the server was still waiting. */
  get confirmed(): number {
    return this.#confirmed;
  }

  /** CPU time that the metadata service has spent. */
  get workedMs(): number {
    return this.#cluster.cpu(METADATA).workedMs;
  }

  get renewEveryMs(): number {
    return this.#settings.renewEveryMs;
  }

  get cpus(): number {
    return this.#cpus;
  }

  /** A fault of the trigger other than a network cut, if there was one. */
  get otherCause(): string | undefined {
    return this.#otherCause;
  }

  /** How long servers waited for the answers that came in time, in order of arrival. */
  get latenciesMs(): readonly number[] {
    return this.#latenciesMs;
  }

  /** The servers in service whose membership is older than `ageMs`, and its age. */
  staleServers(ageMs: number): readonly { server: string; ageMs: number }[] {
    const { nowMs } = this.#cluster;
    return this.servers
      .filter((server) => !this.#outSinceMs.has(server))
      .map((server) => ({ server, ageMs: nowMs - (this.#confirmedAtMs.get(server) ?? 0) }))
      .filter((entry) => entry.ageMs > ageMs + ROUNDING_MS);
  }

  /** Injects the fault of a trigger event now, and ends it after its duration. */
  injectFault(event: Disturbance): void {
    const cluster = this.#cluster;
    const seconds = `${event.forMs / 1000} s`;
    switch (event.do) {
      case 'cut-network': {
        const count = Math.round(event.share * this.servers.length);
        const cut = cluster.draw.shuffle(this.servers).slice(0, count);
        cluster.markChart(
          `${count} of ${this.servers.length} servers lose the network for ${seconds}`,
        );
        this.cutOff(cut, event.forMs);
        break;
      }
      case 'stop-metadata':
        cluster.markChart(`the metadata service is off for ${seconds}`);
        this.#otherCause = `the metadata service was off for ${seconds}`;
        cluster.crash(METADATA);
        cluster.after(event.forMs, () => {
          cluster.restart(METADATA);
          this.#bootMetadata();
        });
        break;
      case 'grow-memberships': {
        cluster.markChart(`memberships are ${event.times} × as large for ${seconds}`);
        this.#otherCause = `memberships were ${event.times} × as large for ${seconds}`;
        const before = this.#settings;
        this.#configure({ ...before, answerMs: before.answerMs * event.times });
        cluster.after(event.forMs, () => this.#configure(before));
        break;
      }
    }
  }

  /** Cuts servers off; they notice when the network is back. */
  cutOff(servers: readonly string[], forMs: number): void {
    const cluster = this.#cluster;
    cluster.cut(servers, METADATA);
    cluster.cut(METADATA, servers);
    cluster.after(forMs, () => {
      cluster.mend(servers, METADATA);
      cluster.mend(METADATA, servers);
      cluster.markChart(MARKS.back);
      for (const server of servers) cluster.invoke(server, 'networkIsBack');
    });
  }

  /** Multiplies the CPUs of the metadata service. */
  multiplyCapacity(factor: number): void {
    this.#cluster.markChart(`${factor} × the capacity`);
    const addedCpus = (factor - 1) * this.#cpus;
    this.#cpus += addedCpus;
    this.#cluster.cpu(METADATA, { workers: this.#cpus });
    this.#startWorkers(addedCpus);
  }

  /** Blocks all requests to the metadata service for a while, as operators can from outside. */
  pauseRequests(forMs: number): void {
    this.#cluster.markChart(`questions are held back for ${forMs / 1000} s`);
    this.#cluster.cut(this.servers, METADATA);
    this.#cluster.after(forMs, () => {
      this.#cluster.mend(this.servers, METADATA);
      this.#cluster.markChart('questions are let in again');
    });
  }

  #bootMetadata(): void {
    this.#configure(this.#settings);
    this.#startWorkers(this.#cpus);
  }

  #configure(settings: Settings): void {
    this.#settings = settings;
    this.#cluster.invoke(METADATA, 'configure', settings);
  }

  #startWorkers(workers: number): void {
    for (let i = 0; i < workers; i++) this.#cluster.invoke(METADATA, 'work');
  }

  #onEmit(...[node, name, value]: Emitted<RetryStormContract>): void {
    if (name === 'left') {
      this.#outSinceMs.set(node, this.#cluster.nowMs);
      this.#departures++;
    }
    if (name !== 'confirmed') return;
    this.#outSinceMs.delete(node);
    this.#confirmed++;
    const { tookMs } = value;
    this.#confirmedAtMs.set(node, this.#cluster.nowMs - tookMs);
    this.#latenciesMs.push(tookMs);
  }
}
