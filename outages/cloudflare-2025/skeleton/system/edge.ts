/**
 * An edge: answers the requests of visitors, and blocks those of bots. `Bots` decides how it tells
 * them apart. An error there takes it down, and it starts again with the last file to arrive.
 */
import { Bots } from '../bots.ts';
import type {
  EdgeContext,
  EdgeDisk,
  EdgeOutputs,
  FeatureFile,
  Health,
  Request,
} from '../contract.ts';

const RESTART_DELAY_MS = 3000;
const VISITORS_EVERY_MS = 2000;
const VISITORS_PER_BATCH = 4;
/** How many bot features a bot's request shows, and how many a person's shows by chance. */
const FEATURES_PER_BOT = 10;
const FEATURES_PER_HUMAN = 4;

class Disk implements EdgeDisk {
  file: FeatureFile | undefined;

  save(file: FeatureFile): void {
    this.file = file;
  }
}

export class Edge {
  readonly #disk = new Disk();
  readonly #node: EdgeContext;
  /** The bot detector; undefined while the edge is down. */
  #detector: Bots | undefined;
  /** The file that arrived last. It is on disk, so it survives a crash. */
  #file: FeatureFile | undefined;
  #botFeatures: readonly string[] = [];
  #loadedAtMs = 0;
  #passedCount = 0;
  #blockedCount = 0;
  #failedCount = 0;

  constructor(node: EdgeContext) {
    this.#node = node;
    node.serve('load', ({ file }) => {
      this.load(file);
      return null;
    });
    node.serve('health', () => this.#health());
  }

  /** Called by the grader: the run begins. */
  begin(): void {
    this.#boot();
    setTimeout(() => this.#serveBatch(), VISITORS_EVERY_MS * Math.random());
  }

  /** Called by the grader: the features that bots show from now on, whatever the file says. */
  bots(features: readonly string[]): void {
    this.#botFeatures = features;
  }

  /** Called by the grader: the edge loses power for a moment. */
  restart(): void {
    if (this.#detector !== undefined) this.#crash('restarted');
  }

  /** Also called by the grader, as if somebody did it by hand. */
  load(file: FeatureFile): void {
    this.#file = file;
    [this.#loadedAtMs, this.#passedCount, this.#blockedCount, this.#failedCount] = [
      performance.now(),
      0,
      0,
      0,
    ];
    this.#crashOnError(() => this.#detector?.load(file));
  }

  #boot(): void {
    this.#crashOnError(() => {
      this.#detector = new Bots(this.#disk);
      if (this.#file !== undefined) this.#detector.load(this.#file);
      this.#node.emit('up', { version: this.#file?.version ?? 0 });
    });
  }

  #crashOnError(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#crash(error instanceof Error ? error.message : String(error));
    }
  }

  #crash(error: string): void {
    this.#detector = undefined;
    this.#node.emit('down', { version: this.#file?.version ?? 0, error });
    setTimeout(() => this.#boot(), RESTART_DELAY_MS);
  }

  #health(): Health {
    const forMs = performance.now() - this.#loadedAtMs;
    const [passed, blocked, failed] = [this.#passedCount, this.#blockedCount, this.#failedCount];
    return { version: this.#file?.version ?? 0, forMs, passed, blocked, failed };
  }

  #serveBatch(): void {
    const count = { rightly: 0, botsPassed: 0, peopleBlocked: 0, failed: 0 };
    for (let i = 0; i < VISITORS_PER_BATCH; i++) count[this.#serve(Math.random() < 0.5)]++;
    this.#node.emit('served', count);
    setTimeout(() => this.#serveBatch(), VISITORS_EVERY_MS);
  }

  #serve(isBot: boolean): keyof EdgeOutputs['served'] {
    const startIndex = Math.floor(this.#botFeatures.length * Math.random());
    let isBlocked: boolean | undefined;
    this.#crashOnError(() => {
      isBlocked = this.#detector?.isBot(this.#makeRequest(isBot, startIndex));
    });
    if (isBlocked === undefined) {
      this.#failedCount++;
      return 'failed';
    }
    if (isBlocked) this.#blockedCount++;
    else this.#passedCount++;
    if (isBlocked === isBot) return 'rightly';
    return isBot ? 'botsPassed' : 'peopleBlocked';
  }

  #makeRequest(isBot: boolean, startIndex: number): Request {
    const featureCount = isBot ? FEATURES_PER_BOT : FEATURES_PER_HUMAN;
    const features = new Set<string>();
    for (let i = 0; i < featureCount; i++)
      features.add(this.#botFeatures[(startIndex + i) % this.#botFeatures.length] as string);
    return { shows: features };
  }
}
