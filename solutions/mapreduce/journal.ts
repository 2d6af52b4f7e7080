/**
 * The coordinator's durable state: a file with one record per line. Each record begins with its
 * line break, so that a torn record does not damage the next one.
 */
import type { Disk } from 'faultlab/node';
import type { Job } from './contract.ts';
import type { OutputLocation } from './messages.ts';

export type Entry =
  /** The incarnation number: how often the coordinator has booted. */
  | { readonly incarnation: number }
  | { readonly job: Job }
  | { readonly mapOutput: OutputLocation }
  /** This attempt becomes the output of the reduce task, and no other ever will. */
  | { readonly commitDecision: OutputLocation };

const FILE = 'journal';
const TEMP_FILE = 'journal.next';

export class Journal {
  readonly #disk: Disk;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  async read(): Promise<Entry[]> {
    const text = (await this.#disk.read(FILE)) ?? '';
    return text.split('\n').flatMap((line) => {
      try {
        return [JSON.parse(line) as Entry];
      } catch {
        return []; // empty, or torn
      }
    });
  }

  async add(entry: Entry): Promise<void> {
    await this.#disk.append(FILE, lineOf(entry));
    await this.#disk.fsync(FILE);
  }

  /** Resolves when the records of all earlier calls of `add` are durable. */
  sync(): Promise<void> {
    return this.#disk.fsync(FILE);
  }

  /** Replaces all records, in one step: a crash leaves either the old ones or the new ones. */
  async rewrite(entries: readonly Entry[]): Promise<void> {
    await this.#disk.write(TEMP_FILE, entries.map(lineOf).join(''));
    await this.#disk.fsync(TEMP_FILE);
    await this.#disk.rename(TEMP_FILE, FILE);
    await this.#disk.fsyncDirectory();
  }
}

const lineOf = (entry: Entry) => `\n${JSON.stringify(entry)}`;
