/**
 * The grader's model of the site: it sets up a run, injects faults and measures. Every verdict
 * rests on the pages, the messages and the CPU time of the database.
 */
import { type Cluster, type EmitArguments, nodesOfKind } from 'faultlab';
import { type FaultEvent, isValid, type Settings, type Value } from '../contract.ts';
import { FRESH_WITHIN_MS } from './limits.ts';
import type { CacheRepairContract } from './types.ts';

const CACHE = 'm1';
const DATABASE = 'd1';
const CPUS = 4;
/**
 * A published value reaches the cache this much later, so that it arrives after any reply that
 * carries an older value.
 */
const CACHE_PUSH_DELAY_MS = 500;
const INVALID_LIMIT = -1;

/** The site serves 50 pages a second. The database can do 10 queries a second, but mostly idles. */
export const DEFAULT_SETTINGS: Settings = { keys: ['limit-1'], pageEveryMs: 2000, queryMs: 400 };

export const makeKeys = (count: number) =>
  Array.from({ length: count }, (_, i) => `limit-${i + 1}`);

/** A page that was served with a stale, invalid or unpublished value. */
export interface BadPage {
  readonly server: string;
  readonly key: string;
  readonly value: Value;
  readonly newestValue: Value;
  /** How long before the page the value had been replaced. */
  readonly staleForMs: number;
  readonly cacheEntry: CacheEntry | undefined;
}

/** What the cache was last given for a key. */
interface CacheEntry {
  readonly value: Value;
  readonly writer: string;
}

interface PublishOptions {
  readonly keys?: readonly string[];
  readonly inCache?: boolean;
  /** The `limit` of the published value. By default it is drawn from the seed. */
  readonly limit?: number | undefined;
}

interface Publication {
  readonly value: Value;
  readonly atMs: number;
}

export class Site {
  readonly servers: readonly string[];
  readonly #cluster: Cluster<CacheRepairContract>;
  readonly #settings: Settings;
  /** All valid values of a key so far, the newest last. */
  readonly #publications = new Map<string, Publication[]>();
  readonly #cacheEntries = new Map<string, CacheEntry>();
  #badPage: BadPage | undefined;
  #version = 0;
  #cpus = CPUS;
  #pages = 0;
  #pagesServed = 0;
  #answersInTime = 0;
  #validValuesRemoved = 0;

  constructor(cluster: Cluster<CacheRepairContract>, settings: Partial<Settings> = {}) {
    this.#cluster = cluster;
    this.#settings = { ...DEFAULT_SETTINGS, ...settings };
    this.servers = nodesOfKind(cluster, 'w');
    cluster.onEmit((...output) => this.#onEmit(...output));
    cluster.chart(1000, [
      { name: 'pages', unit: '/s', of: 'count', read: () => this.#pages },
      { name: '… made', unit: '/s', of: 'count', scaledAs: 'pages', read: () => this.#pagesServed },
      { name: 'queries', unit: '/s', of: 'count', read: () => this.queries },
      {
        name: '… in time',
        unit: '/s',
        of: 'count',
        scaledAs: 'queries',
        read: () => this.#answersInTime,
      },
    ]);
    cluster.cpu(DATABASE, { workers: CPUS });
    cluster.invoke(DATABASE, 'configure', this.#settings);
    for (const key of this.#settings.keys) {
      this.#writeToDatabase(key, ++this.#version);
      this.#putInCache(key, this.newestPublication(key).value, 'console');
    }
    for (const server of this.servers) cluster.invoke(server, 'begin', this.#settings);
  }

  get pages(): number {
    return this.#pages;
  }

  /** Pages that were made with some value. */
  get pagesServed(): number {
    return this.#pagesServed;
  }

  /** Queries that were sent to the database. */
  get queries(): number {
    return this.#cluster.count('requests', 'query');
  }

  /** How many queries the database can answer in a second. */
  get capacityPerS(): number {
    return (1000 * this.#cpus) / this.#settings.queryMs;
  }

  get answers(): number {
    return this.#cluster.count('messages', 'query') - this.queries;
  }

  /** Replies of the database that arrived before the web server timed out. */
  get answersInTime(): number {
    return this.#answersInTime;
  }

  get cpuTimeMs(): number {
    return this.#cluster.cpu(DATABASE).workedMs;
  }

  get cpus(): number {
    return this.#cpus;
  }

  /** How often a key with a valid value was removed from the cache. */
  get validValuesRemoved(): number {
    return this.#validValuesRemoved;
  }

  /** The first page with a value that was never published, not valid, or outdated for too long. */
  get badPage(): BadPage | undefined {
    return this.#badPage;
  }

  /** Whether no query waits for a CPU of the database. */
  get isDatabaseKeepingUp(): boolean {
    return !this.#cluster.isPaused(DATABASE) && this.#cluster.cpu(DATABASE).waiting === 0;
  }

  /** A key for which the cache has no valid value. */
  get unfilledKey(): string | undefined {
    return this.#settings.keys.find((key) => {
      const entry = this.#cacheEntries.get(key);
      return entry === undefined || !isValid(entry.value);
    });
  }

  get crashedServers(): readonly string[] {
    return this.servers.filter((server) => !this.#cluster.isUp(server));
  }

  newestPublication(key: string): Publication {
    return this.#publications.get(key)?.at(-1) as Publication;
  }

  injectFault(event: FaultEvent): void {
    const cluster = this.#cluster;
    switch (event.do) {
      case 'publish-invalid':
        this.publishInvalid();
        cluster.after(event.forMs, () => this.publishValid());
        break;
      case 'damage-cache':
        this.corruptCache();
        break;
      case 'stop-cache':
        this.stopCache(event.forMs);
        break;
      case 'stop-database':
        cluster.markChart(`the database stops for ${event.forMs / 1000} s`);
        cluster.pause(DATABASE);
        cluster.after(event.forMs, () => cluster.resume(DATABASE));
        break;
      case 'more-pages':
        cluster.markChart(`${event.times} × the pages for ${event.forMs / 1000} s`);
        for (const server of this.servers) cluster.invoke(server, 'visitors', true, event.times);
        cluster.after(event.forMs, () => this.admitVisitors(1));
        break;
    }
  }

  /** Publishes an invalid value in the database and in the cache, by default for every key. */
  publishInvalid({ keys = this.#settings.keys, limit = INVALID_LIMIT } = {}): void {
    this.#cluster.markChart(`a value that is not valid is published${this.#describeKeys(keys)}`);
    for (const key of keys) {
      const value = { version: ++this.#version, limit };
      this.#cluster.invoke(DATABASE, 'publish', key, value);
      this.#cluster.after(CACHE_PUSH_DELAY_MS, () => this.#putInCache(key, value, 'console'));
    }
  }

  /**
   * Publishes a new, valid value in the database: by default for every key, and in the cache too.
   */
  publishValid({ keys = this.#settings.keys, inCache = true, limit }: PublishOptions = {}): void {
    const destination = inCache ? 'everywhere' : 'in the database, and not in the cache';
    this.#cluster.markChart(`a valid value is published${this.#describeKeys(keys)} ${destination}`);
    for (const key of keys) {
      this.#writeToDatabase(key, ++this.#version, limit);
      const { value } = this.newestPublication(key);
      if (inCache)
        this.#cluster.after(CACHE_PUSH_DELAY_MS, () => this.#putInCache(key, value, 'console'));
    }
  }

  /** Corrupts every value in the cache, and maps its version through `versionOf`. */
  corruptCache(versionOf: (version: number) => number = () => 0): void {
    this.#cluster.markChart('what the cache has is damaged');
    for (const key of this.#settings.keys) {
      const version = versionOf(this.newestPublication(key).value.version);
      this.#putInCache(key, { version, limit: INVALID_LIMIT }, 'chance');
    }
  }

  /** Stops the cache. It comes back empty. */
  stopCache(forMs: number): void {
    this.#cluster.markChart(
      forMs === 0 ? 'the cache restarts' : `the cache is off for ${forMs / 1000} s`,
    );
    this.#cluster.crash(CACHE);
    this.#cacheEntries.clear();
    this.#cluster.after(forMs, () => {
      this.#cluster.markChart('the cache is back, and empty');
      this.#cluster.restart(CACHE);
    });
  }

  /** Multiplies the CPUs of the database. */
  multiplyCapacity(factor: number): void {
    this.#cluster.markChart(`${factor} × the capacity of the database`);
    this.#cpus *= factor;
    this.#cluster.cpu(DATABASE, { workers: this.#cpus });
  }

  /** Lets this share of the web servers take visitors, 0 … 1. */
  admitVisitors(share: number): void {
    const count = Math.round(share * this.servers.length);
    this.#cluster.markChart(`${count} of ${this.servers.length} web servers take visitors`);
    this.servers.forEach((server, i) => {
      this.#cluster.invoke(server, 'visitors', i < count, 1);
    });
  }

  /** Restarts a web server, which loses its memory. */
  restart(server: string): void {
    this.#cluster.crash(server);
    this.#cluster.restart(server);
    this.#cluster.invoke(server, 'begin', this.#settings);
  }

  #describeKeys(keys: readonly string[]): string {
    return keys.length < this.#settings.keys.length ? ` for ${keys.join(', ')}` : '';
  }

  #writeToDatabase(key: string, version: number, limit = this.#cluster.rng.int(1, 1000)): void {
    const value = { version, limit };
    const publications = this.#publications.getOrInsert(key, []);
    publications.push({ value, atMs: this.#cluster.nowMs });
    this.#cluster.invoke(DATABASE, 'publish', key, value);
  }

  #putInCache(key: string, value: Value, writer: string): void {
    this.#cluster.invoke(CACHE, 'put', key, value, writer);
  }

  #onEmit(...[node, name, event]: EmitArguments<CacheRepairContract>): void {
    if (name === 'answered') this.#answersInTime++;
    if (name === 'removed' && event.value !== null && isValid(event.value))
      this.#validValuesRemoved++;
    if (name === 'removed') this.#cacheEntries.delete(event.key);
    if (name === 'filled') {
      // A repair may write the `undefined` of a failed query, which leaves the key empty.
      if (event.value) this.#cacheEntries.set(event.key, { value: event.value, writer: event.by });
      else this.#cacheEntries.delete(event.key);
    }
    if (name !== 'page') return;
    this.#pages++;
    const { key, value } = event;
    if (value === null) return;
    this.#pagesServed++;
    const publications = this.#publications.get(key) ?? [];
    const i = publications.findIndex((publication) => publication.value.version === value.version);
    const newestValue = this.newestPublication(key).value;
    const wasPublished = i >= 0 && publications[i]?.value.limit === value.limit;
    const replacedAtMs =
      (wasPublished ? publications[i + 1]?.atMs : undefined) ?? this.#cluster.nowMs;
    const staleForMs = this.#cluster.nowMs - replacedAtMs;
    if (wasPublished && staleForMs <= FRESH_WITHIN_MS) return;
    this.#badPage ??= {
      server: node,
      key,
      value,
      newestValue,
      staleForMs,
      cacheEntry: this.#cacheEntries.get(key),
    };
  }
}
