/**
 * Gives a long, changing array of numbers a small id, such that two ids are equal exactly when the
 * contents are. It is a hash-consed tree: blocks of sixteen elements are interned, then blocks of
 * those blocks, so an update costs a few lookups.
 */
const BLOCK_SIZE = 16;

export class HashConsedArray {
  readonly #levels: number[][] = [];
  readonly #blockIds = new Map<string, number>();

  constructor(length: number) {
    let level = Array.from({ length }, () => 0);
    for (;;) {
      this.#levels.push(level);
      if (level.length <= 1) break;
      const childLevel = level;
      level = Array.from({ length: Math.ceil(level.length / BLOCK_SIZE) }, (_, i) =>
        this.#blockId(childLevel, i),
      );
    }
  }

  /** The id of the current contents. */
  get id(): number {
    return this.#levels.at(-1)?.[0] ?? 0;
  }

  set(index: number, value: number): void {
    let at = index;
    let current = value;
    for (const [i, level] of this.#levels.entries()) {
      level[at] = current;
      if (i + 1 === this.#levels.length) return;
      at = Math.floor(at / BLOCK_SIZE);
      current = this.#blockId(level, at);
    }
  }

  #blockId(level: readonly number[], block: number): number {
    const key = level.slice(block * BLOCK_SIZE, (block + 1) * BLOCK_SIZE).join();
    let id = this.#blockIds.get(key);
    if (id === undefined) {
      id = this.#blockIds.size;
      this.#blockIds.set(key, id);
    }
    return id;
  }
}
