/**
 * Keeps one value on the disk, by replacing a file atomically. That costs the size of the whole
 * state for each write. The reference of the lab `raft` has a journal; this lab is about something
 * else.
 */
import type { Disk } from 'faultlab/node';

const FILE = 'state';
const NEXT_FILE = 'state.next';

export class Storage<State> {
  readonly #disk: Disk;
  readonly #current: () => State;
  #lastWrite: Promise<void> = Promise.resolve();
  #isQueued = false;

  constructor(disk: Disk, current: () => State) {
    this.#disk = disk;
    this.#current = current;
  }

  async read(): Promise<State | undefined> {
    const text = await this.#disk.read(FILE);
    return text === undefined ? undefined : JSON.parse(text);
  }

  /** Call this after each change. Changes that come during a write share the next one. */
  save(): void {
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#lastWrite = this.#lastWrite.then(() => this.#write());
  }

  /** Resolves when all changes so far are durable. */
  sync(): Promise<void> {
    return this.#lastWrite;
  }

  async #write(): Promise<void> {
    this.#isQueued = false;
    await this.#disk.write(NEXT_FILE, JSON.stringify(this.#current()));
    await this.#disk.fsync(NEXT_FILE);
    await this.#disk.rename(NEXT_FILE, FILE);
    await this.#disk.fsyncDirectory();
  }
}
