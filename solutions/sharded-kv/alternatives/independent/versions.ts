/** The keys of a shard, each with its recent versions. */
import { HISTORY_MS, MAX_OFFSET_MS, TICKS, type Timestamp } from '../../contract.ts';

export type Version = readonly [at: Timestamp, value: string];

const UNWRITTEN: Version = [0, ''];
/** The time of a write may be ahead of other clocks, so versions stay longer than is promised. */
const RETENTION_TICKS = (HISTORY_MS + 2 * MAX_OFFSET_MS) * TICKS;

export class Versions {
  /** Oldest first. A list begins with UNWRITTEN until that is dropped like any other version. */
  readonly #lists: Map<string, Version[]>;

  constructor(lists: Iterable<[string, Version[]]> = []) {
    this.#lists = new Map(lists);
  }

  latest(key: string): Version {
    return this.#lists.get(key)?.at(-1) ?? UNWRITTEN;
  }

  /** The last version up to a time, or undefined if it is gone. */
  upTo(key: string, time: Timestamp): Version | undefined {
    return (this.#lists.get(key) ?? [UNWRITTEN]).findLast(([at]) => at <= time);
  }

  write(key: string, value: string, at: Timestamp): void {
    this.#lists.set(key, [...(this.#lists.get(key) ?? [UNWRITTEN]), [at, value]]);
    for (const list of this.#lists.values()) {
      const oldestNeeded = list.findLastIndex(([time]) => time <= at - RETENTION_TICKS);
      if (oldestNeeded > 0) list.splice(0, oldestNeeded);
    }
  }

  /** Forgets all other keys. */
  keepOnly(isKept: (key: string) => boolean): void {
    for (const key of this.#lists.keys()) if (!isKept(key)) this.#lists.delete(key);
  }

  /** All keys, emptied ones too, with their values. */
  entries(): [key: string, value: string][] {
    return [...this.#lists.keys()].map((key) => [key, this.latest(key)[1]]);
  }

  toJSON() {
    return [...this.#lists];
  }
}
