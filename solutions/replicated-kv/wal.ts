/**
 * A write-ahead log in one file, with group commit: records that are appended during an fsync wait,
 * and share the next one.
 *
 * When the log is too long or an fsync has failed, it is rewritten: write a new file, fsync it,
 * rename it, fsync the directory. Retrying a failed fsync is not safe, because the kernel has
 * dropped the dirty pages and the retry would succeed without writing them ("fsyncgate"; Rebello et
 * al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
 */
import type { Disk } from 'faultlab/node';
import { decode, encode } from './records.ts';

export interface WalOptions<Item> {
  readonly disk: Disk;
  readonly file: string;
  /** The records that a rewritten log starts with: all state that is durable so far. */
  checkpoint(): readonly Item[];
  /**
   * Whether the checkpoint also includes records that are not durable yet. If so, they are not
   * written after the checkpoint, where recovery would replay them over newer state.
   */
  readonly checkpointCoversPending?: boolean;
  /** Called with records that have become durable, in the order in which they were appended. */
  durable(records: readonly Item[]): void;
}

interface PendingWrite<Item> {
  /** Empty once a checkpoint covers the record. */
  records: readonly Item[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The log is rewritten when it exceeds this size and `GROWTH_FACTOR` times its last rewritten size.
 */
const LOG_BYTES_MIN = 16 * 1024;
const GROWTH_FACTOR = 4;

export class Wal<Item> {
  readonly #options: WalOptions<Item>;
  #waiting: PendingWrite<Item>[] = [];
  #isFlushing = false;
  #bytes = 0;
  /** Size of the log when it was last rewritten. */
  #baseBytes = 0;
  /** Whether a failed write has left the file's contents unknown. */
  #needsRewrite = false;

  constructor(options: WalOptions<Item>) {
    this.#options = options;
  }

  /** Recovers the records of earlier incarnations. @throws {CorruptLog} */
  async open(): Promise<Item[]> {
    const { disk, file } = this.#options;
    const bytes = await disk.readBytes(file);
    if (bytes === undefined) return [];
    const { records, wholeBytes } = decode(bytes);
    // Cut off a torn tail, so that the next record starts at a record boundary.
    if (wholeBytes < bytes.length) await disk.truncate(file, wholeBytes);
    this.#bytes = wholeBytes;
    return records as Item[];
  }

  /** Resolves when the record is durable. @throws {DiskError} if it cannot be made durable */
  append(record: Item): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ records: [record], resolve, reject });
      if (!this.#isFlushing) void this.#flush();
    });
  }

  async #flush(): Promise<void> {
    this.#isFlushing = true;
    while (this.#waiting.length > 0) {
      const batch = this.#waiting;
      this.#waiting = [];
      const records = batch.flatMap((write) => write.records);
      try {
        await this.#write(records);
        this.#options.durable(records);
        for (const { resolve } of batch) resolve();
      } catch (error) {
        for (const { reject } of batch) reject(error);
        continue;
      }
      if (this.#bytes > Math.max(LOG_BYTES_MIN, GROWTH_FACTOR * this.#baseBytes)) {
        await this.#rewrite([]).catch(() => {}); // the next write tries again
      }
    }
    this.#isFlushing = false;
  }

  async #write(records: readonly Item[]): Promise<void> {
    const { disk, file } = this.#options;
    if (!this.#needsRewrite) {
      const text = records.map(encode).join('');
      try {
        await disk.append(file, text);
        await disk.fsync(file);
        this.#bytes += text.length;
        return;
      } catch {
        this.#needsRewrite = true;
      }
    }
    await this.#rewrite(records);
  }

  /** Atomically replaces the log with one that has the checkpoint and `records`. */
  async #rewrite(records: readonly Item[]): Promise<void> {
    const { disk, file, checkpoint, checkpointCoversPending } = this.#options;
    const next = `${file}.next`;
    const tail = checkpointCoversPending ? [] : records;
    if (checkpointCoversPending) for (const write of this.#waiting) write.records = [];
    const text = [...checkpoint(), ...tail].map(encode).join('');
    this.#needsRewrite = true;
    try {
      await disk.write(next, text);
      await disk.fsync(next);
    } catch (error) {
      await disk.remove(next);
      throw error;
    }
    await disk.rename(next, file);
    await disk.fsyncDirectory();
    this.#needsRewrite = false;
    this.#bytes = text.length;
    this.#baseBytes = text.length;
  }
}
