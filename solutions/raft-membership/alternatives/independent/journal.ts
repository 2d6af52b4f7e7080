/**
 * A write-ahead journal with group commit. A file is one generation: a checkpoint of the whole
 * state, then changes, each on a line with a checksum. Nothing is renamed or overwritten.
 * Compaction, and each boot, begin a new generation, and the newest one with an intact checkpoint
 * counts.
 */
import type { Disk } from 'faultlab/node';

const PREFIX = 'journal-';

export class Journal<Checkpoint, Change> {
  readonly #disk: Disk;
  /** The whole state, with all changes that have been recorded. */
  readonly #checkpoint: () => Checkpoint;
  #generation = 0;
  #checkpointDue = false;
  readonly #lines: string[] = [];
  /** How many changes and checkpoints have been asked for, and how many of them are durable. */
  #recordedCount = 0;
  #durableCount = 0;
  #waiters: { readonly upTo: number; readonly resolve: () => void }[] = [];
  #flushing = false;

  constructor(disk: Disk, checkpoint: () => Checkpoint) {
    this.#disk = disk;
    this.#checkpoint = checkpoint;
  }

  /**
   * Reads what an earlier incarnation wrote. Its file may end in a torn line, so `rewrite` must
   * come next.
   */
  async recover(): Promise<[Checkpoint, ...Change[]] | undefined> {
    const generations = await this.#generations();
    this.#generation = generations[0] ?? 0;
    for (const generation of generations) {
      const records = decode((await this.#disk.read(PREFIX + generation)) ?? '');
      if (records.length > 0) return records as [Checkpoint, ...Change[]];
    }
    return undefined;
  }

  record(change: Change): void {
    this.#lines.push(encode(change));
    this.#schedule();
  }

  /** Begins a new generation. */
  rewrite(): void {
    this.#checkpointDue = true;
    this.#schedule();
  }

  /** Resolves when everything that was recorded before this call is durable. */
  sync(): Promise<void> {
    if (this.#durableCount === this.#recordedCount) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push({ upTo: this.#recordedCount, resolve }));
  }

  #schedule(): void {
    this.#recordedCount++;
    if (this.#flushing) return;
    this.#flushing = true;
    // Deferred: the caller may have more to record, and its state must be consistent for a
    // checkpoint.
    void Promise.resolve().then(() => this.#flush());
  }

  async #flush(): Promise<void> {
    while (this.#durableCount < this.#recordedCount) {
      const upTo = this.#recordedCount;
      const changes = this.#lines.splice(0).join('');
      const isCheckpoint = this.#checkpointDue;
      this.#checkpointDue = false;
      if (isCheckpoint) this.#generation++;
      const file = PREFIX + this.#generation;
      await this.#disk.append(file, isCheckpoint ? encode(this.#checkpoint()) : changes);
      await this.#disk.fsync(file);

      this.#durableCount = upTo;
      for (const waiter of this.#waiters) if (waiter.upTo <= upTo) waiter.resolve();
      this.#waiters = this.#waiters.filter((waiter) => waiter.upTo > upTo);
      if (isCheckpoint) await this.#removeOldGenerations();
    }
    this.#flushing = false;
  }

  /** Need not be durable: if a crash undoes a removal, recovery picks the newer generation. */
  async #removeOldGenerations(): Promise<void> {
    const old = (await this.#generations()).filter((generation) => generation < this.#generation);
    for (const generation of old) await this.#disk.remove(PREFIX + generation);
  }

  /** The generations on the disk, newest first. */
  async #generations(): Promise<number[]> {
    return (await this.#disk.list())
      .filter((file) => file.startsWith(PREFIX))
      .map((file) => Number(file.slice(PREFIX.length)))
      .sort((a, b) => b - a);
  }
}

function encode(record: unknown): string {
  const json = JSON.stringify(record);
  return `${checksum(json)} ${json}\n`;
}

/** The records before the first damaged line. */
function decode(text: string): unknown[] {
  const records: unknown[] = [];
  for (const line of text.split('\n')) {
    const space = line.indexOf(' ');
    const json = line.slice(space + 1);
    if (space < 0 || line.slice(0, space) !== checksum(json)) break;
    records.push(JSON.parse(json));
  }
  return records;
}

/** FNV-1a. */
function checksum(text: string): string {
  const { imul } = Math;
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(16);
}
