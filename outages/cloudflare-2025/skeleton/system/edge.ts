/**
 * An edge: answers the requests of visitors, and blocks those of bots. `Bots` decides how it tells them
 * apart. An error there takes it down, and it starts again with the last file to arrive.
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

const START_MS = 3000;
const VISITORS_EVERY_MS = 2000;
const VISITORS = 4;
/** How many of the features by which bots are recognised a bot shows, and a person by chance. */
const SHOWN_BY_BOTS = 10;
const SHOWN_BY_PEOPLE = 4;

export class Edge implements EdgeDisk {
  readonly #node: EdgeContext;
  /** The bot detector; undefined while the edge is down. */
  #bots: Bots | undefined;
  /** The file that arrived last. It is on disk, so it survives a crash. */
  #file: FeatureFile | undefined;
  #kept: FeatureFile | undefined;
  #botFeatures: readonly string[] = [];
  #atMs = 0;
  #passed = 0;
  #blocked = 0;
  #failed = 0;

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
    setTimeout(() => this.#visitors(), VISITORS_EVERY_MS * Math.random());
  }

  /** Called by the grader: what bots show from now on, whether anybody knows it or not. */
  bots(features: readonly string[]): void {
    this.#botFeatures = features;
  }

  /** Called by the grader: the edge loses power for a moment. */
  restart(): void {
    this.#goDown('restarted');
  }

  /** Also called by the grader, as if somebody did it by hand. */
  load(file: FeatureFile): void {
    this.#file = file;
    [this.#atMs, this.#passed, this.#blocked, this.#failed] = [performance.now(), 0, 0, 0];
    this.#crashOnError(() => this.#bots?.load(file));
  }

  get file(): FeatureFile | undefined {
    return this.#kept;
  }

  keep(file: FeatureFile): void {
    this.#kept = file;
  }

  #boot(): void {
    this.#crashOnError(() => {
      this.#bots = new Bots(this);
      if (this.#file !== undefined) this.#bots.load(this.#file);
      this.#node.emit('up', { version: this.#file?.version ?? 0 });
    });
  }

  #crashOnError(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#goDown(error instanceof Error ? error.message : String(error));
    }
  }

  #goDown(error: string): void {
    if (this.#bots === undefined) return;
    this.#bots = undefined;
    this.#node.emit('down', { version: this.#file?.version ?? 0, error });
    setTimeout(() => this.#boot(), START_MS);
  }

  #health(): Health {
    const forMs = performance.now() - this.#atMs;
    const [passed, blocked, failed] = [this.#passed, this.#blocked, this.#failed];
    return { version: this.#file?.version ?? 0, forMs, passed, blocked, failed };
  }

  #visitors(): void {
    const count = { rightly: 0, botsPassed: 0, peopleBlocked: 0, failed: 0 };
    for (let i = 0; i < VISITORS; i++) count[this.#serve(Math.random() < 0.5)]++;
    this.#node.emit('served', count);
    setTimeout(() => this.#visitors(), VISITORS_EVERY_MS);
  }

  #serve(isBot: boolean): keyof EdgeOutputs['served'] {
    const request = this.#requestOf(isBot);
    let isBlocked: boolean | undefined;
    this.#crashOnError(() => {
      isBlocked = this.#bots?.isBot(request);
    });
    if (isBlocked === undefined) {
      this.#failed++;
      return 'failed';
    }
    if (isBlocked) this.#blocked++;
    else this.#passed++;
    if (isBlocked === isBot) return 'rightly';
    return isBot ? 'botsPassed' : 'peopleBlocked';
  }

  #requestOf(isBot: boolean): Request {
    const shown = isBot ? SHOWN_BY_BOTS : SHOWN_BY_PEOPLE;
    const from = Math.floor(this.#botFeatures.length * Math.random());
    const shows = new Set<string>();
    for (let i = 0; i < shown; i++)
      shows.add(this.#botFeatures[(from + i) % this.#botFeatures.length] as string);
    return { shows };
  }
}
