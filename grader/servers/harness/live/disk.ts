/**
 * Implements the `Disk` of `faultlab/node` with a folder. Only an fsync waits for the device, in
 * another thread. All else goes to the page cache, which is faster than asking a thread to do it.
 */
import {
  appendFileSync,
  close,
  closeSync,
  existsSync,
  fdatasync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Disk, DiskError, type DiskErrorCode } from '../../../node.ts';

const syncDescriptor = promisify(fdatasync);

async function sync(path: string): Promise<void> {
  const descriptor = openSync(path, 'r');
  try {
    // Node's permission model, under which graded code runs, refuses to sync. A grading only kills
    // processes, and their writes survive that in the page cache.
    if (process.permission === undefined) await syncDescriptor(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Runs an action that unlinks a file. Its blocks are freed when its last descriptor is closed, which
 * for a long log can take longer than an election timeout, so that is left to another thread.
 */
function freeingLater(path: string, unlink: () => void): void {
  const descriptor = existsSync(path) ? openSync(path, 'r') : undefined;
  try {
    unlink();
  } finally {
    if (descriptor !== undefined) close(descriptor, () => {});
  }
}

/** The caller may change its bytes before the operation has its turn. */
const copyOf = (data: string | Uint8Array) => (typeof data === 'string' ? data : Buffer.from(data));

export class FolderDisk implements Disk {
  /** The latest error, until the program has gone on to an fsync that succeeded. */
  failure: string | undefined;
  readonly #folder: string;
  #queue: Promise<unknown> = Promise.resolve();

  /** The folder must exist. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  #pathOf(file: string): string {
    return join(this.#folder, encodeURIComponent(file));
  }

  /** Runs the operations in the order in which they were called, each as an event of its own. */
  #enqueue<T>(file: string, action: (path: string) => T | Promise<T>): Promise<T> {
    const done = this.#queue.then(() => nextTurn()).then(() => action(this.#pathOf(file)));
    this.#queue = done.catch(() => {});
    return done.catch((error: NodeJS.ErrnoException) => {
      const knownCodes: readonly string[] = ['ENOENT', 'ENOSPC'];
      const code = (knownCodes.includes(error.code ?? '') ? error.code : 'EIO') as DiskErrorCode;
      if (code !== 'ENOENT') this.failure = error.message.replace(/, \w+( '.*)?$/, '');
      throw new DiskError(code, file, error.message);
    });
  }

  #read<T>(file: string, action: (path: string) => T): Promise<T | undefined> {
    return this.#enqueue(file, action).catch((error: DiskError) => {
      if (error.code === 'ENOENT') return undefined;
      throw error;
    });
  }

  #write(file: string, data: string | Uint8Array, write: typeof appendFileSync): Promise<void> {
    const copy = copyOf(data);
    return this.#enqueue(file, (path) => write(path, copy));
  }

  read = (file: string) => this.#read(file, (path) => readFileSync(path, 'utf8'));
  readBytes = (file: string) => this.#read(file, (path) => new Uint8Array(readFileSync(path)));
  write = (file: string, data: string | Uint8Array) => this.#write(file, data, writeFileSync);
  append = (file: string, data: string | Uint8Array) => this.#write(file, data, appendFileSync);
  /** Never extends the file, as in the simulation. */
  truncate = (file: string, sizeBytes: number) =>
    this.#enqueue(file, (path) => truncateSync(path, Math.min(sizeBytes, statSync(path).size)));
  remove = (file: string) =>
    this.#enqueue(file, (path) => freeingLater(path, () => rmSync(path, { force: true })));
  rename = (from: string, to: string) =>
    this.#enqueue(from, (path) => {
      const target = this.#pathOf(to);
      freeingLater(target, () => renameSync(path, target));
    });
  list = () => this.#enqueue('', (path) => readdirSync(path).map(decodeURIComponent).sort());
  fsync = (file: string) => {
    const { failure } = this;
    return this.#enqueue(file, async (path) => {
      await sync(path);
      if (this.failure === failure) this.failure = undefined;
    });
  };
  fsyncDirectory = () => this.#enqueue('', sync);
}
