/**
 * Writes a replica's changes to its WAL in the background: in order, batched, retried on failure.
 */
import { sleep } from 'faultlab/node';
import { Condition } from './condition.ts';
import type { Wal } from './wal.ts';

const RETRY_DELAY_MS = 40;

export class Journal<Item> {
  readonly #wal: Wal<Item>;
  readonly #checkpoint: () => readonly Item[];
  readonly #pending: Item[] = [];
  readonly #flushed = new Condition();
  #durableCount = 0;
  #isFlushing = false;

  /** @param checkpoint the state after all records added so far, durable or not */
  constructor(wal: Wal<Item>, checkpoint: () => readonly Item[]) {
    this.#wal = wal;
    this.#checkpoint = checkpoint;
  }

  add(record: Item): void {
    this.#pending.push(record);
  }

  /** Resolves once all records added before this call are durable, however long that takes. */
  async sync(): Promise<void> {
    const targetCount = this.#durableCount + this.#pending.length;
    void this.#flush();
    await this.#flushed.until(() => this.#durableCount >= targetCount);
  }

  compactIfNeeded(): void {
    if (this.#wal.needsCompaction) void this.#flush();
  }

  async #flush(): Promise<void> {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    while (this.#pending.length > 0 || this.#wal.needsCompaction) {
      const batch = [...this.#pending];
      const isDurable = await this.#wal.write(batch, this.#checkpoint);
      if (isDurable) {
        this.#pending.splice(0, batch.length);
        this.#durableCount += batch.length;
        this.#flushed.notify();
      }
      const hasCompactionFailed = batch.length === 0 && this.#wal.needsCompaction;
      if (!isDurable || hasCompactionFailed) await sleep(RETRY_DELAY_MS);
    }
    this.#isFlushing = false;
  }
}
