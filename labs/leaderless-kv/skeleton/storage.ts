/**
 * Tables on the disk, as a log with one change in each line. This file is given. You do not change
 * it.
 */
import type { Disk } from 'faultlab/node';
import type { Storage, Table } from './contract.ts';

/** A line of the log. A change without a row deletes the key. */
type Change = readonly [table: string, key: string, row?: unknown];

const FILE = 'tables';

export class LogStorage implements Storage {
  readonly #disk: Disk;
  readonly #tables = new Map<string, Map<string, unknown>>();
  #lastWrite = Promise.resolve();
  /** Changes made during one write are batched into the next. */
  #pendingLines = '';

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** Replays the log, then compacts it, which drops overwritten rows and a torn last line. */
  async recover(): Promise<void> {
    const log = await this.#disk.read(FILE);
    if (log === undefined) return;
    for (const line of log.split('\n').slice(0, -1)) this.#apply(line);
    await this.#disk.write(`${FILE}.next`, this.lines().join(''));
    await this.#disk.fsync(`${FILE}.next`);
    await this.#disk.rename(`${FILE}.next`, FILE);
    await this.#disk.fsyncDirectory();
  }

  table<Row>(name: string): Table<Row> {
    const rows = this.#rows(name) as Map<string, Row>;
    return {
      get: (key) => rows.get(key),
      entries: () => [...rows],
      set: (key, row) => this.#record([name, key, row]),
      delete: (key) => this.#record([name, key]),
    };
  }

  synced(): Promise<void> {
    return this.#lastWrite;
  }

  /** Returns one log line for each row of each table. */
  lines(): string[] {
    return [...this.#tables].flatMap(([name, rows]) =>
      [...rows].map(([key, row]) => lineOf([name, key, row])),
    );
  }

  #rows(name: string): Map<string, unknown> {
    const rows = this.#tables.get(name) ?? new Map();
    this.#tables.set(name, rows);
    return rows;
  }

  #apply(line: string): void {
    const [name, key, row]: Change = JSON.parse(line);
    if (row === undefined) this.#rows(name).delete(key);
    else this.#rows(name).set(key, row);
  }

  #record(change: Change): Promise<void> {
    const line = lineOf(change);
    this.#apply(line);
    if (this.#pendingLines === '') this.#lastWrite = this.#lastWrite.then(() => this.#write());
    this.#pendingLines += line;
    return this.#lastWrite;
  }

  async #write(): Promise<void> {
    const lines = this.#pendingLines;
    this.#pendingLines = '';
    await this.#disk.append(FILE, lines);
    await this.#disk.fsync(FILE);
  }
}

const lineOf = (change: Change) => `${JSON.stringify(change)}\n`;
