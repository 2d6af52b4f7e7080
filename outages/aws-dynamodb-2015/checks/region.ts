/**
 * The grader's model of the region: it sets up a run, injects faults and measures. Every verdict
 * rests on these measurements, never on what the student's code reports.
 */
import { type Cluster, type EmitArguments, nodesOfKind } from 'faultlab';
import type { FaultEvent, Settings } from '../contract.ts';
import type { RetryStormContract } from './types.ts';

const METADATA = 'm1';

/** The load is a fifth of the capacity of the metadata service: 3.3 requests a second, of 16.7. */
export const DEFAULT_SETTINGS: Settings = { renewEveryMs: 30_000, answerMs: 120, receiveMs: 2 };
export const CPUS = 2;

/** Chart marks that the questions of part E search for. */
export const CHART_MARKS = { networkRestored: 'the network is back' };

/** The region of this run. The first call sets it up. */
export const regionOf = (cluster: Cluster<RetryStormContract>, settings?: Settings): Region =>
  cluster.state('region', () => new Region(cluster, settings));

export class Region {
  readonly servers: readonly string[];
  readonly #cluster: Cluster<RetryStormContract>;
  /** For each server that is out of service, the time at which it left. */
  readonly #outOfServiceSinceMs = new Map<string, number>();
  readonly #confirmedAtMs = new Map<string, number>();
  readonly #cuts = new Set<ReadonlySet<string>>();
  readonly #serversEverCutOff = new Set<string>();
  readonly #departedServers: string[] = [];
  #healedAtMs = 0;
  #settings: Settings;
  #cpus = CPUS;
  #repliesInTime = 0;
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
        read: () => this.repliesInTime,
      },
    ]);
    cluster.cpu(METADATA, { workers: CPUS });
    this.#bootMetadata();
    for (const server of this.servers) {
      const ageMs = cluster.invoke(server, 'begin', settings) ?? 0;
      this.#confirmedAtMs.set(server, cluster.nowMs - ageMs);
    }
  }

  /** The share of the storage servers that take requests, 0 … 1. */
  get inServiceShare(): number {
    // This is not computed as 1 - share, because in floating point 1 - 95/100 exceeds 5/100.
    return (this.servers.length - this.#outOfServiceSinceMs.size) / this.servers.length;
  }

  /** The server that has been out of service for longest, and since when. */
  get longestOutOfService(): readonly [server: string, sinceMs: number] | undefined {
    const [first] = this.#outOfServiceSinceMs;
    return first;
  }

  /** How often a server has left the service. */
  get departures(): number {
    return this.#departedServers.length;
  }

  /** The server of each departure, in order of time. */
  get departedServers(): readonly string[] {
    return this.#departedServers;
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
  get repliesInTime(): number {
    return this.#repliesInTime;
  }

  /** CPU time that the metadata service has spent. */
  get cpuTimeMs(): number {
    return this.#cluster.cpu(METADATA).workedMs;
  }

  get renewEveryMs(): number {
    return this.#settings.renewEveryMs;
  }

  get answerMs(): number {
    return this.#settings.answerMs;
  }

  get cpus(): number {
    return this.#cpus;
  }

  /** How long servers waited for the answers that came in time, in order of arrival. */
  get latenciesMs(): readonly number[] {
    return this.#latenciesMs;
  }

  /** The servers that have lost their network at some time. */
  get serversEverCutOff(): ReadonlySet<string> {
    return this.#serversEverCutOff;
  }

  /** For how long every server has had its network: 0 during a cut. */
  get healedForMs(): number {
    return Math.max(0, this.#cluster.nowMs - this.#healedAtMs);
  }

  isInService(server: string): boolean {
    return !this.#outOfServiceSinceMs.has(server);
  }

  membershipAgeMs(server: string): number {
    return this.#cluster.nowMs - (this.#confirmedAtMs.get(server) ?? 0);
  }

  /** Injects the fault of a trigger event now, and ends it after its duration. */
  injectFault(event: FaultEvent): void {
    const cluster = this.#cluster;
    const seconds = `${event.forMs / 1000} s`;
    switch (event.do) {
      case 'cut-network': {
        const count = Math.round(event.share * this.servers.length);
        this.cutOff(cluster.rng.shuffle(this.servers).slice(0, count), event.forMs);
        break;
      }
      case 'stop-metadata':
        cluster.markChart(`the metadata service is off for ${seconds}`);
        cluster.crash(METADATA);
        cluster.after(event.forMs, () => {
          cluster.restart(METADATA);
          this.#bootMetadata();
        });
        break;
      case 'grow-memberships': {
        cluster.markChart(`memberships are ${event.times} × as large for ${seconds}`);
        const previousSettings = this.#settings;
        this.#configure({ ...previousSettings, answerMs: previousSettings.answerMs * event.times });
        cluster.after(event.forMs, () => this.#configure(previousSettings));
        break;
      }
    }
  }

  /** Cuts servers off. Each notices when the last of its cuts is over. */
  cutOff(servers: readonly string[], forMs: number): void {
    const cluster = this.#cluster;
    const subject =
      servers.length === 1
        ? `${servers[0]} loses`
        : `${servers.length} of ${this.servers.length} servers lose`;
    cluster.markChart(`${subject} the network for ${forMs / 1000} s`);
    cluster.cut(servers, METADATA);
    cluster.cut(METADATA, servers);
    this.#healedAtMs = Math.max(this.#healedAtMs, cluster.nowMs + forMs);
    for (const server of servers) this.#serversEverCutOff.add(server);
    const cut = new Set(servers);
    this.#cuts.add(cut);
    cluster.after(forMs, () => this.#endCut(cut));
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
      this.#cluster.healLink(this.servers, METADATA);
      this.#cluster.markChart('questions are let in again');
    });
  }

  #endCut(cut: ReadonlySet<string>): void {
    const cluster = this.#cluster;
    this.#cuts.delete(cut);
    const otherCuts = [...this.#cuts];
    const reconnectedServers = [...cut].filter(
      (server) => !otherCuts.some((other) => other.has(server)),
    );
    if (reconnectedServers.length === 0) return;
    cluster.healLink(reconnectedServers, METADATA);
    cluster.healLink(METADATA, reconnectedServers);
    cluster.markChart(
      otherCuts.length === 0
        ? CHART_MARKS.networkRestored
        : `${CHART_MARKS.networkRestored} for ${reconnectedServers.length}`,
    );
    for (const server of reconnectedServers) cluster.invoke(server, 'networkIsBack');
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

  #onEmit(...[node, name, value]: EmitArguments<RetryStormContract>): void {
    if (name === 'left') {
      this.#outOfServiceSinceMs.set(node, this.#cluster.nowMs);
      this.#departedServers.push(node);
    }
    if (name !== 'confirmed') return;
    this.#outOfServiceSinceMs.delete(node);
    this.#repliesInTime++;
    const { tookMs } = value;
    this.#confirmedAtMs.set(node, this.#cluster.nowMs - tookMs);
    this.#latenciesMs.push(tookMs);
  }
}
