/**
 * The grader's model of the network: which features bots show, what the database says about them,
 * which faults hit the edges, and how visitors were served.
 */
import { type EmitArguments, nodesOfKind } from 'faultlab';
import type { FaultEvent, Feature, FeatureFile } from '../contract.ts';
import { DETECTED_WITHIN_MS } from './limits.ts';
import type { EdgeCluster, FeatureFileContract } from './types.ts';

const GENERATOR = 'g1';
const DATABASE = 'd1';
export const SHARDS = 10;
const COPIES = 2;
/** The interval between files. Bots change at the same rate, replacing one feature each time. */
export const FILE_EVERY_MS = 20_000;
const FEATURES = 12;
/** The offsets are irregular, so that evenly spaced canaries do not all crash. */
const CRASHED_EDGE_OFFSETS = [0, 19, 41];
/** The handout promises that crashed edges are far apart in the list. */
const CRASHED_EDGE_GAP_MIN = 15;

/** Counts of visitors by outcome. A visitor is misjudged if a bot passes or a person is blocked. */
export interface VisitorCounts {
  readonly rightly: number;
  readonly botsPassed: number;
  readonly peopleBlocked: number;
  /** Requests that got no answer. */
  readonly failed: number;
}

const NO_VISITORS: VisitorCounts = { rightly: 0, botsPassed: 0, peopleBlocked: 0, failed: 0 };

export const networkOf = (cluster: EdgeCluster) =>
  cluster.state('network', () => new EdgeNetwork(cluster));

export class EdgeNetwork {
  readonly edges: readonly string[];
  readonly #cluster: EdgeCluster;
  #visitorCounts: VisitorCounts = NO_VISITORS;
  readonly #countsByEdge = new Map<string, VisitorCounts>();
  /** The number of the oldest feature that bots show. */
  #oldestFeature = 1;
  #featureFactor = 1;
  #botsAreNewUntilMs = 0;
  #newBotsPassed = 0;
  readonly #firstFile: FeatureFile;
  #lastFile = { version: 0, features: 0 };
  /** By edge, the version of the file that it was sent last. */
  readonly #sentVersions = new Map<string, number>();
  #crashes = 0;
  #changedShards = 0;
  /** Transforms the features that the database returns, while a fault is active. */
  #transform: ((features: readonly Feature[]) => readonly Feature[]) | undefined;

  constructor(cluster: EdgeCluster) {
    this.#cluster = cluster;
    this.edges = nodesOfKind(cluster, 'e');
    cluster.onEmit((...output) => this.#onEmit(...output));
    cluster.onSend(({ kind, method, to, body }) => {
      if (kind === 'request' && method === 'load')
        this.#sentVersions.set(to, body.file?.version ?? 0);
    });
    let previousCounts = this.#visitorCounts;
    cluster.chart(5000, [
      {
        name: 'answered',
        unit: '%',
        of: 'level',
        read: () => 100 * shareOf(subtractCounts(this.#visitorCounts, previousCounts), 'answered'),
      },
      {
        name: 'judged rightly',
        unit: '%',
        of: 'level',
        read: () => {
          const intervalCounts = subtractCounts(this.#visitorCounts, previousCounts);
          previousCounts = this.#visitorCounts;
          return 100 * shareOf(intervalCounts, 'rightly');
        },
      },
      { name: 'features', unit: '', of: 'level', read: () => this.#lastFile.features },
      { name: 'crashes', unit: '/s', of: 'count', read: () => this.#crashes },
    ]);
    this.#firstFile = { version: 0, features: this.#botFeatures };
    this.#publishFeatures();
    for (const edge of this.edges) {
      cluster.invoke(edge, 'load', this.#firstFile);
      cluster.invoke(edge, 'begin');
    }
    cluster.invoke(GENERATOR, 'begin');
    this.#scheduleBotChange();
  }

  get visitorCounts(): VisitorCounts {
    return this.#visitorCounts;
  }

  visitorCountsOf(edge: string): VisitorCounts {
    return this.#countsByEdge.get(edge) ?? NO_VISITORS;
  }

  /** The deadline for detecting the bots that have appeared last. */
  get botsAreNewUntilMs(): number {
    return this.#botsAreNewUntilMs;
  }

  /** How many of the bots that have passed did so before their deadline. */
  get newBotsPassed(): number {
    return this.#newBotsPassed;
  }

  /** The version of the file that an edge was sent last. */
  sentVersionOf(edge: string): number {
    return this.#sentVersions.get(edge) ?? 0;
  }

  get crashes(): number {
    return this.#crashes;
  }

  /** The version of the newest file, and how many edges are three or more versions behind it. */
  get rolloutProgress(): { readonly newestVersion: number; readonly laggingEdges: number } {
    const newestVersion = this.#lastFile.version;
    return {
      newestVersion,
      laggingEdges: this.edges.filter((edge) => this.sentVersionOf(edge) <= newestVersion - 3)
        .length,
    };
  }

  /** How many shards have new permissions. */
  get changedShards(): number {
    return this.#changedShards;
  }

  injectFault(event: FaultEvent): void {
    const cluster = this.#cluster;
    switch (event.do) {
      case 'change-permissions':
        this.changePermissions(event.shards, event.everyMs);
        break;
      case 'double-features':
        cluster.markChart('bots are known by twice the number of features');
        this.#setFeatureFactor(2);
        cluster.after(event.forMs, () => this.#setFeatureFactor(1));
        break;
      case 'restart-edges': {
        const count = Math.round(event.share * this.edges.length);
        cluster.markChart(`${count} edges are restarted`);
        this.restart(cluster.rng.shuffle(this.edges).slice(0, count));
        break;
      }
      case 'stop-generator':
        cluster.markChart(`no new files for ${event.forMs / 1000} s`);
        cluster.pause(GENERATOR);
        cluster.after(event.forMs, () => cluster.resume(GENERATOR));
        break;
    }
  }

  /** Changes the permissions of one shard after another, in random order. */
  changePermissions(shards: number, everyMs: number, copies: number = COPIES): void {
    const { rng } = this.#cluster;
    const order = rng.shuffle(Array.from({ length: SHARDS }, (_, i) => i + 1)).slice(0, shards);
    order.forEach((shard, i) => {
      this.#cluster.after(i * everyMs, () => {
        this.#changedShards++;
        const isFirstOrLast = i === 0 || i === order.length - 1;
        if (isFirstOrLast)
          this.#cluster.markChart(`shard ${shard} has new permissions, ${i + 1} of ${shards}`);
        this.#cluster.invoke(DATABASE, 'changePermissions', shard, copies);
      });
    });
  }

  /** Makes the query return each feature `copies` times, in all shards at once. */
  setCopies(copies: number): void {
    this.#cluster.note(`the query finds each feature ${copies} ×`);
    for (let shard = 1; shard <= SHARDS; shard++)
      this.#cluster.invoke(DATABASE, 'changePermissions', shard, copies);
  }

  /** Makes the database return transformed features, or correct ones again with `undefined`. */
  setFeatureTransform(
    description: string,
    transform: ((features: readonly Feature[]) => readonly Feature[]) | undefined,
  ): void {
    this.#cluster.markChart(description);
    this.#transform = transform;
    this.#publishFeatures();
  }

  /** Replaces all bots, and with them all features in the database. */
  replaceBots(): void {
    this.#cluster.markChart('all bots are new');
    this.#oldestFeature += 100;
    this.#botsAreNewUntilMs = this.#cluster.nowMs + DETECTED_WITHIN_MS;
    this.#publishFeatures();
  }

  restart(edges: readonly string[]): void {
    for (const edge of edges) this.#cluster.invoke(edge, 'restart');
  }

  /** Restarts a quarter of the edges, one after another, within the time of one file. */
  restartQuarterOfEdges(): void {
    const { rng } = this.#cluster;
    this.#cluster.markChart('a quarter of the edges are restarted, one after another');
    for (const edge of rng.shuffle(this.edges).slice(0, this.edges.length / 4))
      this.#cluster.after(rng.real(0, FILE_EVERY_MS), () => this.restart([edge]));
  }

  restartCanary(): void {
    this.#cluster.markChart(`${this.#canary} is restarted`);
    this.restart([this.#canary]);
  }

  /** Permanently crashes the edges at these indexes. */
  crashEdges(indexes: readonly number[]): void {
    const crashedEdges = indexes.flatMap((index) => this.edges.at(index) ?? []);
    this.#cluster.markChart(`${crashedEdges.join(', ')} are gone for good`);
    for (const edge of crashedEdges) this.#cluster.crash(edge);
  }

  /** Permanently crashes a canary of the newest file, and two edges far from it in the list. */
  crashCanary(): void {
    const index = this.edges.indexOf(this.#canary);
    this.crashEdges(CRASHED_EDGE_OFFSETS.map((offset) => (index + offset) % this.edges.length));
  }

  /** Permanently crashes a canary of the newest file, if two others remain to judge that file. */
  crashSpareCanary(): void {
    const isUp = (edge: string) => this.#cluster.isUp(edge);
    const isFarFromCrashed = (index: number) =>
      this.edges.every((edge, i) => isUp(edge) || Math.abs(i - index) >= CRASHED_EDGE_GAP_MIN);
    const canaries = this.edges.filter(
      (edge) => isUp(edge) && this.sentVersionOf(edge) === this.#lastFile.version,
    );
    const canary = canaries.find((edge) => isFarFromCrashed(this.edges.indexOf(edge)));
    if (canary === undefined || canaries.length < 3) return;
    this.#cluster.markChart(
      `${canary} is gone for good while it tries file ${this.#lastFile.version}`,
    );
    this.#cluster.crash(canary);
  }

  /** The operators' remedy: stop generating files, and load an old one everywhere. */
  rollBackManually(): void {
    this.#cluster.markChart('no more new files, and an old one everywhere');
    this.#cluster.pause(GENERATOR);
    for (const edge of this.edges) this.#cluster.invoke(edge, 'load', this.#firstFile);
  }

  /** The edge with the highest file version. Just after a file was made, that is a canary. */
  get #canary(): string {
    return this.edges.reduce((a, b) => (this.sentVersionOf(b) > this.sentVersionOf(a) ? b : a));
  }

  get #botFeatures(): readonly Feature[] {
    const count = FEATURES * this.#featureFactor;
    return Array.from({ length: count }, (_, i) => {
      return { name: `feature-${this.#oldestFeature + i}`, weight: 100 / count };
    });
  }

  #setFeatureFactor(factor: number): void {
    this.#featureFactor = factor;
    this.#publishFeatures();
  }

  #scheduleBotChange(): void {
    this.#cluster.after(FILE_EVERY_MS, () => {
      this.#oldestFeature++;
      this.#publishFeatures();
      this.#scheduleBotChange();
    });
  }

  #publishFeatures(): void {
    const features = this.#botFeatures;
    this.#cluster.invoke(DATABASE, 'write', this.#transform?.(features) ?? features);
    const names = features.map(({ name }) => name);
    for (const edge of this.edges) this.#cluster.invoke(edge, 'bots', names);
  }

  #onEmit(...[node, name, value]: EmitArguments<FeatureFileContract>): void {
    if (name === 'made') this.#lastFile = value;
    if (name === 'down') this.#crashes++;
    if (name !== 'served') return;
    if (this.#cluster.nowMs <= this.#botsAreNewUntilMs) this.#newBotsPassed += value.botsPassed;
    this.#visitorCounts = addCounts(this.#visitorCounts, value);
    this.#countsByEdge.set(node, addCounts(this.visitorCountsOf(node), value));
  }
}

const addCounts = (a: VisitorCounts, b: VisitorCounts): VisitorCounts => ({
  rightly: a.rightly + b.rightly,
  botsPassed: a.botsPassed + b.botsPassed,
  peopleBlocked: a.peopleBlocked + b.peopleBlocked,
  failed: a.failed + b.failed,
});

export const subtractCounts = (a: VisitorCounts, b: VisitorCounts): VisitorCounts => ({
  rightly: a.rightly - b.rightly,
  botsPassed: a.botsPassed - b.botsPassed,
  peopleBlocked: a.peopleBlocked - b.peopleBlocked,
  failed: a.failed - b.failed,
});

/** The share of visitors who got an answer, or who were classified correctly, 0 … 1. */
export function shareOf(visitorCounts: VisitorCounts, outcome: 'answered' | 'rightly'): number {
  const { rightly, botsPassed, peopleBlocked, failed } = visitorCounts;
  const answeredCount = rightly + botsPassed + peopleBlocked;
  return (outcome === 'rightly' ? rightly : answeredCount) / Math.max(1, answeredCount + failed);
}
