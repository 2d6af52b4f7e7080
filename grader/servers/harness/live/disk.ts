/**
 * Implements the `Disk` of `faultlab/node` with a folder. Members are killed, but the host never
 * loses power, so their writes survive in the page cache. `fsync` therefore only checks that the
 * file exists. Since Node 26, the permission model would refuse a real fsync.
 */
import {
  appendFile,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { type Disk, DiskError, type DiskErrorCode } from '../../../node.ts';

export class FolderDisk implements Disk {
  readonly #folder: string;
  #queue: Promise<unknown> = Promise.resolve();

  /** The folder must exist. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Runs the operations one at a time, in the order in which they were called. */
  #enqueue<T>(file: string, action: (path: string) => Promise<T>): Promise<T> {
    const done = this.#queue.then(() => action(join(this.#folder, encodeURIComponent(file))));
    this.#queue = done.catch(() => {});
    return done.catch((error: NodeJS.ErrnoException) => {
      const knownCodes: readonly string[] = ['ENOENT', 'ENOSPC'];
      const code = (knownCodes.includes(error.code ?? '') ? error.code : 'EIO') as DiskErrorCode;
      throw new DiskError(code, file, error.message);
    });
  }

  #read<T>(file: string, action: (path: string) => Promise<T>): Promise<T | undefined> {
    return this.#enqueue(file, action).catch((error: DiskError) => {
      if (error.code === 'ENOENT') return undefined;
      throw error;
    });
  }

  read = (file: string) => this.#read(file, (path) => readFile(path, 'utf8'));
  readBytes = (file: string) =>
    this.#read(file, async (path) => new Uint8Array(await readFile(path)));
  write = (file: string, data: string | Uint8Array) =>
    this.#enqueue(file, (path) => writeFile(path, data));
  append = (file: string, data: string | Uint8Array) =>
    this.#enqueue(file, (path) => appendFile(path, data));
  /** Never extends the file, as in the simulation. */
  truncate = (file: string, sizeBytes: number) =>
    this.#enqueue(file, async (path) =>
      truncate(path, Math.min(sizeBytes, (await stat(path)).size)),
    );
  remove = (file: string) => this.#enqueue(file, (path) => rm(path, { force: true }));
  rename = (from: string, to: string) =>
    this.#enqueue(from, (path) => rename(path, join(this.#folder, encodeURIComponent(to))));
  list = () =>
    this.#enqueue('', async () => (await readdir(this.#folder)).map(decodeURIComponent).sort());

  fsync = (file: string) => this.#enqueue(file, async (path) => void (await stat(path)));
  fsyncDirectory = () => this.#enqueue('', async (path) => void (await stat(path)));
}
