/**
 * The grader's model of the two regions: which database took which write, which ones have it, and
 * the faults of the network. No measurement relies on what the student's code reports.
 */
import { type EmitArguments, type MessageFault, nodesOfKind } from 'faultlab';
import { longestGapMs } from '../../../labs/kit/outages.ts';
import type { FaultEvent } from '../contract.ts';
import type { RegionCluster, RegionFailoverContract } from './types.ts';

const CONTROLLER = 'k1';
const EAST_APP = 'a1';
const WEST_APP = 'a2';
/** 18 writes a second in the East, 2 in the West. */
const EAST_WRITE_INTERVAL_MS = 55;
const WEST_WRITE_INTERVAL_MS = 500;
/** The one-way latency between the regions. */
const WAN_LATENCY_MS = 30;
/** A write under an old epoch may have been on its way for this long. */
const IN_FLIGHT_MS = 1000;
/**
 * When a cut ends, the controller's first status poll renews the old primary's lease, a moment
 * before the `follow` command. No failover can prevent that.
 */
const LEASE_RENEWAL_GRACE_MS = 2000;

/** The commands that the controller sends during a failover. */
export type Command = 'promote' | 'setAside' | 'rejoin';

export interface AcknowledgedWrite {
  readonly write: string;
  readonly by: string;
  readonly epoch: number;
  readonly tookMs: number;
  readonly atMs: number;
  readonly app: string;
}

/** A write accepted in an old epoch, over `IN_FLIGHT_MS` after a newer primary's first write. */
interface SplitBrainWrite {
  readonly staleWrite: AcknowledgedWrite;
  readonly newEpochWrite: AcknowledgedWrite;
}

export class Regions {
  readonly east: readonly string[];
  readonly west: readonly string[];
  readonly #cluster: RegionCluster;
  readonly #acknowledgedWrites: AcknowledgedWrite[] = [];
  /** How many acknowledged writes the databases of each region accepted. */
  readonly #writesByRegion = { east: 0, west: 0 };
  readonly #quarantinedWrites = new Set<string>();
  readonly #discardedWrites: string[] = [];
  readonly #splitBrainWrites: SplitBrainWrite[] = [];
  /** The first write of the newest epoch. */
  #firstWriteOfNewestEpoch: AcknowledgedWrite | undefined;
  readonly #promotions: { name: string; epoch: number; atMs: number }[] = [];
  #commandLosses: MessageFault[] = [];
  readonly #primaryCrashesAtMs: number[] = [];
  #healedAtMs = Number.NEGATIVE_INFINITY;
  #lastDropAtMs = Number.NEGATIVE_INFINITY;
  #failedWriteCount = 0;

  constructor(cluster: RegionCluster) {
    this.#cluster = cluster;
    this.east = nodesOfKind(cluster, 'e');
    this.west = nodesOfKind(cluster, 'w');
    cluster.network({ minMs: 1, typicalMs: 2, tailChance: 0 });
    const eastNodes = new Set([...this.east, EAST_APP]);
    cluster.delay(({ from, to }) => eastNodes.has(from) !== eastNodes.has(to), WAN_LATENCY_MS, {
      isTold: false,
    });
    cluster.onEmit((...output) => this.#onEmit(...output));
    cluster.chart(1000, [
      { name: 'East takes', unit: '/s', of: 'count', read: () => this.#writesByRegion.east },
      { name: 'West takes', unit: '/s', of: 'count', read: () => this.#writesByRegion.west },
      { name: 'failed', unit: '/s', of: 'count', read: () => this.#failedWriteCount },
      { name: 'East waits', unit: 'ms', of: 'level', read: () => this.eastLatencyMs(1000) },
    ]);
    cluster.invoke(EAST_APP, 'begin', EAST_WRITE_INTERVAL_MS);
    cluster.invoke(WEST_APP, 'begin', WEST_WRITE_INTERVAL_MS);
  }

  /** Acknowledged writes, in order of time. */
  get acknowledgedWrites(): readonly AcknowledgedWrite[] {
    return this.#acknowledgedWrites;
  }

  get splitBrainWrites(): readonly SplitBrainWrite[] {
    return this.#splitBrainWrites;
  }

  get promotions(): readonly {
    readonly name: string;
    readonly epoch: number;
    readonly atMs: number;
  }[] {
    return this.#promotions;
  }

  /** The database that was promoted last. */
  get primary(): string {
    return this.#promotions.at(-1)?.name ?? 'e1';
  }

  /** When primaries have died. */
  get primaryCrashesAtMs(): readonly number[] {
    return this.#primaryCrashesAtMs;
  }

  /** The databases that run, other than the primary. */
  get replicas(): readonly string[] {
    return [...this.east, ...this.west].filter(
      (name) => name !== this.primary && this.#cluster.isUp(name),
    );
  }

  /** The replicas that run in the primary's region. */
  get inRegionReplicas(): readonly string[] {
    const region = this.isPrimaryInEast ? this.east : this.west;
    return this.replicas.filter((name) => region.includes(name));
  }

  get isPrimaryInEast(): boolean {
    return this.east.includes(this.primary);
  }

  /** When a command was last dropped. */
  get lastDropAtMs(): number {
    return this.#lastDropAtMs;
  }

  get quarantinedCount(): number {
    return this.#quarantinedWrites.size;
  }

  /** Writes that databases discarded in order to rejoin. */
  get discardedWrites(): readonly string[] {
    return this.#discardedWrites;
  }

  /** The longest time without any write, from `fromMs` on. */
  longestWriteGapMs(fromMs: number): number {
    const timesMs = this.#acknowledgedWrites.map(({ atMs }) => atMs);
    return longestGapMs(timesMs, fromMs, this.#cluster.nowMs);
  }

  /** The median latency of the East's writes in the last `ms`, or 0 if there were none. */
  eastLatencyMs(ms: number): number {
    const sinceMs = this.#cluster.nowMs - ms;
    const latencies: number[] = [];
    for (let i = this.#acknowledgedWrites.length - 1; i >= 0; i--) {
      const { app, atMs, tookMs } = this.#acknowledgedWrites[i] as AcknowledgedWrite;
      if (atMs < sinceMs) break;
      if (app === EAST_APP) latencies.push(tookMs);
    }
    return latencies.sort((a, b) => a - b)[Math.floor(latencies.length / 2)] ?? 0;
  }

  /** Acknowledged writes of `databases` that none of `others` has. */
  writesOnlyIn(
    databases: readonly string[],
    others: readonly string[],
  ): readonly AcknowledgedWrite[] {
    const storedWrites = new Set(others.flatMap((name) => this.#writesOf(name)));
    return this.#acknowledgedWrites.filter(
      ({ by, write }) => databases.includes(by) && !storedWrites.has(write),
    );
  }

  /** Whether a database has writes that the primary lacks. */
  hasDiverged(name: string): boolean {
    const primaryWrites = new Set(this.#writesOf(this.primary));
    return this.#writesOf(name).some((write) => !primaryWrites.has(write));
  }

  /** Acknowledged writes that the primary lacks, and that `setAside` has not quarantined. */
  get lostWrites(): readonly AcknowledgedWrite[] {
    const storedWrites = new Set(this.#writesOf(this.primary));
    // The primary's log is read now, so it includes writes that were acknowledged in this instant.
    return this.#acknowledgedWrites.filter(
      ({ write }) => !storedWrites.has(write) && !this.#quarantinedWrites.has(write),
    );
  }

  /** The databases that run, but lack more than `maxLag` of the primary's writes. */
  laggingDatabases(maxLag: number): readonly string[] {
    const primaryWrites = this.#writesOf(this.primary);
    // A diverged log can be as long as the primary's.
    const lagOf = (name: string) => {
      const writes = new Set(this.#writesOf(name));
      return primaryWrites.filter((write) => !writes.has(write)).length;
    };
    return [...this.east, ...this.west].filter(
      (name) => this.#cluster.isUp(name) && lagOf(name) > maxLag,
    );
  }

  injectFault(event: FaultEvent): void {
    const cluster = this.#cluster;
    switch (event.do) {
      case 'cut-east':
        this.partitionEast(event.forMs);
        break;
      case 'hang-east':
        this.#hang([...this.east, EAST_APP], 'the East', event.forMs);
        break;
      case 'hang-primary':
        this.#hang(['e1'], 'e1', event.forMs);
        break;
      case 'cut-controller':
        cluster.markChart(`${CONTROLLER} cannot be reached`);
        cluster.isolate(CONTROLLER);
        cluster.after(event.forMs, () => this.#heal());
        break;
    }
  }

  /** Partitions the East from everything else for `forMs`. */
  partitionEast(forMs: number): void {
    const cluster = this.#cluster;
    cluster.markChart('the East cannot be reached');
    cluster.partition([...this.east, EAST_APP], [...this.west, CONTROLLER, WEST_APP]);
    cluster.after(forMs, () => this.#heal());
  }

  /** Cuts only the link between the controller and one database. */
  cutFromController(name: string, forMs: number): void {
    const cluster = this.#cluster;
    cluster.markChart(`${CONTROLLER} and ${name} cannot reach each other`);
    cluster.cut(CONTROLLER, name);
    cluster.cut(name, CONTROLLER);
    cluster.after(forMs, () => this.#heal());
  }

  /** Stops a replica from fetching from the present primary. */
  cutReplica(name: string): void {
    this.#cluster.markChart(`${name} gets nothing from ${this.primary} any more`);
    this.#cluster.cut(name, this.primary);
  }

  /** Drops the next `count` requests with this command to each database, and no others. */
  dropCommands(command: Command, count: number): void {
    this.stopDroppingCommands();
    for (const name of [...this.east, ...this.west]) this.#drop(command, name, count);
  }

  /** Drops the next request with this command, whichever database it is for. */
  dropOneCommand(command: Command): void {
    this.#drop(command, [...this.east, ...this.west], 1);
  }

  stopDroppingCommands(): void {
    for (const loss of this.#commandLosses) loss.end();
    this.#commandLosses = [];
  }

  #drop(command: Command, to: string | readonly string[], times: number): void {
    // Each message that the rule asks about is lost.
    const where = () => {
      this.#lastDropAtMs = this.#cluster.nowMs;
      return true;
    };
    const selector = { request: [command], to, where, label: `${command} requests to ${to}` };
    this.#commandLosses.push(this.#cluster.drop(selector, { times }));
  }

  crash(names: readonly string[]): void {
    this.#cluster.markChart(
      `${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} gone for good`,
    );
    if (names.includes(this.primary)) this.#primaryCrashesAtMs.push(this.#cluster.nowMs);
    for (const name of names) this.#cluster.crash(name);
  }

  repairByHand(): void {
    this.#cluster.markChart('people set the writes aside, and have the databases rejoin');
    this.#cluster.invoke(CONTROLLER, 'repairByHand');
  }

  #heal(): void {
    this.#cluster.heal();
    this.#healedAtMs = this.#cluster.nowMs;
    this.#cluster.markChart('the network is back');
  }

  #hang(nodes: readonly string[], description: string, forMs: number): void {
    const cluster = this.#cluster;
    cluster.markChart(`${description} hangs`);
    for (const node of nodes) cluster.pause(node);
    cluster.after(forMs, () => {
      for (const node of nodes) cluster.resume(node);
      cluster.markChart(`${description} goes on`);
    });
  }

  #writesOf(name: string): readonly string[] {
    return this.#cluster.invoke(name, 'writes') ?? [];
  }

  #onEmit(...[node, name, value]: EmitArguments<RegionFailoverContract>): void {
    const { nowMs } = this.#cluster;
    if (name === 'written') this.#onWritten({ ...value, app: node, atMs: nowMs });
    if (name === 'failed') this.#failedWriteCount++;
    if (name === 'promoted') {
      this.#promotions.push({ name: node, epoch: value.epoch, atMs: nowMs });
      this.#cluster.markChart(`${node} is promoted`);
    }
    if (name === 'set-aside') for (const write of value.writes) this.#quarantinedWrites.add(write);
    if (name === 'discarded') this.#discardedWrites.push(...value.writes);
  }

  #onWritten(write: AcknowledgedWrite): void {
    this.#acknowledgedWrites.push(write);
    this.#writesByRegion[this.east.includes(write.by) ? 'east' : 'west']++;
    const newEpochWrite = this.#firstWriteOfNewestEpoch;
    if (newEpochWrite === undefined || write.epoch > newEpochWrite.epoch)
      this.#firstWriteOfNewestEpoch = write;
    else if (write.epoch < newEpochWrite.epoch && write.atMs > newEpochWrite.atMs + IN_FLIGHT_MS) {
      const isUnavoidable = write.atMs < this.#healedAtMs + LEASE_RENEWAL_GRACE_MS;
      if (!isUnavoidable) this.#splitBrainWrites.push({ staleWrite: write, newEpochWrite });
    }
  }
}
