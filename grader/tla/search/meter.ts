/** How far a search has come: for its limits, for whoever waits for it, and for `TLCGet`. */

import { string } from '../values/atoms.ts';
import { FunctionValue, recordDomain, type Value } from '../values/value.ts';
import type { Limit } from './finding.ts';

export interface Limits {
  readonly statesMax?: number | undefined;
  readonly seconds?: number | undefined;
  /** Whether the memory that the search may use is used up. */
  readonly isFull?: (() => boolean) | undefined;
}

export interface Progress {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  /** States whose successors are not known yet. */
  readonly waiting: number;
  /** Threads that are at work. */
  readonly workers: number;
  readonly seconds: number;
}

export interface SearchOptions {
  readonly limits?: Limits;
  readonly onProgress?: (progress: Progress) => void;
  readonly onPrint?: (text: string) => void;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Decides constants that are drawn with `RandomElement` and the like; 1 by default. */
  readonly seed?: number;
  readonly random?: () => number;
}

export class Meter {
  distinct = 0;
  generated = 0;
  depth = 0;
  /** States whose successors are known. */
  expanded = 0;
  /** Of the state whose successors are being found: an initial state has 1. */
  level = 0;
  workers = 1;
  readonly options: SearchOptions;
  readonly #startedAtMs = performance.now();

  constructor(options: SearchOptions) {
    this.options = options;
  }

  get seconds(): number {
    return (performance.now() - this.#startedAtMs) / 1000;
  }

  get isLate(): boolean {
    const seconds = this.options.limits?.seconds;
    return seconds !== undefined && this.seconds >= seconds;
  }

  /** The limit that is reached. If there is none, it tells the progress. */
  look(): Limit | undefined {
    const { limits = {}, onProgress } = this.options;
    const { distinct, generated, depth, workers, seconds } = this;
    if (limits.statesMax !== undefined && distinct >= limits.statesMax) return 'states';
    if (this.isLate) return 'time';
    if (limits.isFull?.()) return 'memory';
    const waiting = distinct - this.expanded;
    onProgress?.({ distinct, generated, depth, waiting, workers, seconds });
    return undefined;
  }

  /** `TLCGet(name)` */
  statistic(name: string, model: { readonly checkDeadlock: boolean }): Value | undefined {
    switch (name) {
      case 'distinct':
        return this.distinct;
      case 'generated':
        return this.generated;
      case 'diameter':
        return this.depth;
      case 'duration':
        return Math.floor(this.seconds);
      case 'queue':
        return this.distinct - this.expanded;
      case 'config': {
        const isRandom = this.options.random !== undefined;
        return record({
          deadlock: model.checkDeadlock,
          depth: -1,
          mode: string(isRandom ? 'simulate' : 'bfs'),
          traces: -1,
          worker: 1,
        });
      }
      case 'stats':
        return record({
          diameter: this.depth,
          distinct: this.distinct,
          duration: Math.floor(this.seconds),
          generated: this.generated,
        });
      default:
        return undefined;
    }
  }
}

/** @param fields in the order of their names */
function record(fields: Readonly<Record<string, Value>>): Value {
  return new FunctionValue(recordDomain(Object.keys(fields)), Object.values(fields));
}
