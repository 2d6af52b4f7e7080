/**
 * A database. The primary takes writes and answers at once; replicas fetch its log ten times a
 * second, so they lag by up to that interval plus the network latency. A database with writes that
 * its source lacks can no longer follow it: it would have to forget them.
 */
import { RpcError } from 'faultlab/node';
import type { DatabaseContext, Entry, EpochHistory, Status } from '../contract.ts';

const FETCH_EVERY_MS = 100;
const FETCH_TIMEOUT = { timeoutMs: 500 };
const ENTRIES_MAX = 500;

export class Database {
  readonly #node: DatabaseContext;
  readonly #log: Entry[] = [];
  #source: string;
  #epoch = 1;
  #isDiverged = false;
  #isFetching = false;
  #lastContactMs = 0;
  #leaseExpiryMs = Number.POSITIVE_INFINITY;

  constructor(node: DatabaseContext) {
    this.#node = node;
    this.#source = 'e1';
    node.serve('write', ({ id }) => this.#write(id));
    node.serve('entries', ({ after, last }) => this.#entries(after, last));
    node.serve('history', () => this.#history());
    node.serve('status', ({ leaseMs }) => this.#status(leaseMs));
    node.serve('promote', ({ epoch }) => this.#promote(epoch));
    node.serve('follow', ({ source, epoch }) => this.#follow(source, epoch));
    node.serve('setAside', async () => {
      const writes = (await this.#divergentEntries()).map(({ id }) => id);
      if (writes.length > 0) node.emit('set-aside', { writes });
      return writes.length;
    });
    node.serve('rejoin', async () => {
      const divergent = await this.#divergentEntries();
      this.#log.length -= divergent.length;
      this.#isDiverged = false;
      if (divergent.length > 0) node.emit('discarded', { writes: divergent.map(({ id }) => id) });
      return divergent.length;
    });
  }

  start(): void {
    setInterval(() => this.#fetch(), FETCH_EVERY_MS);
  }

  /** Called by the grader: the ids of all writes in the log. */
  writes(): readonly string[] {
    return this.#log.map(({ id }) => id);
  }

  get #isPrimary(): boolean {
    return this.#source === this.#node.id;
  }

  #write(id: string) {
    const ok = this.#isPrimary && performance.now() < this.#leaseExpiryMs;
    if (ok) this.#log.push({ id, epoch: this.#epoch });
    return { ok, epoch: this.#epoch };
  }

  #status(leaseMs: number | null): Status {
    this.#leaseExpiryMs = performance.now() + (leaseMs ?? Number.POSITIVE_INFINITY);
    return {
      isPrimary: this.#isPrimary,
      epoch: this.#epoch,
      position: this.#log.length,
      sourceSilentMs: this.#isPrimary ? 0 : performance.now() - this.#lastContactMs,
      isDiverged: this.#isDiverged,
    };
  }

  #promote(epoch: number): boolean {
    if (epoch <= this.#epoch) return false;
    this.#epoch = epoch;
    this.#source = this.#node.id;
    this.#isDiverged = false;
    this.#node.emit('promoted', { epoch });
    return true;
  }

  #follow(source: string, epoch: number): boolean {
    if (epoch < this.#epoch) return false;
    this.#epoch = epoch;
    this.#source = source;
    this.#isDiverged = false;
    this.#lastContactMs = performance.now();
    return true;
  }

  async #fetch(): Promise<void> {
    if (this.#isPrimary || this.#isDiverged || this.#isFetching) return;
    this.#isFetching = true;
    const source = this.#source;
    const args = { after: this.#log.length, last: this.#log.at(-1) ?? null };
    try {
      const reply = await this.#node.call(source, 'entries', args, FETCH_TIMEOUT);
      if (source === this.#source && args.after === this.#log.length) this.#applyReply(reply);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
    }
    this.#isFetching = false;
  }

  #applyReply(reply: { entries: readonly Entry[] } | { diverged: true }): void {
    this.#lastContactMs = performance.now();
    if ('entries' in reply) this.#log.push(...reply.entries);
    else {
      this.#isDiverged = true;
      this.#node.emit('diverged', { from: this.#source });
    }
  }

  #entries(after: number, last: Entry | null) {
    const previous = this.#log[after - 1];
    const isMatch = last === null || (previous?.id === last.id && previous.epoch === last.epoch);
    if (!isMatch) return { diverged: true as const };
    return { entries: this.#log.slice(after, after + ENTRIES_MAX) };
  }

  #history(): EpochHistory {
    const epochs = this.#log
      .map(({ epoch }, from) => ({ epoch, from }))
      .filter(({ epoch, from }) => from === 0 || this.#log[from - 1]?.epoch !== epoch);
    return { epochs, end: this.#log.length };
  }

  /** The writes after the position at which the two logs diverge. */
  async #divergentEntries(): Promise<readonly Entry[]> {
    const sourceHistory = await this.#node
      .call(this.#source, 'history', {}, FETCH_TIMEOUT)
      // The fork point is unknown without the source's history, so never reply.
      .catch(() => new Promise<never>(() => {}));
    // The logs fork at the start of the source's first epoch that is missing from this log.
    const ownEpochs = new Set(this.#history().epochs.map(({ epoch }) => epoch));
    const forkIndexes = sourceHistory.epochs
      .filter(({ epoch }) => !ownEpochs.has(epoch))
      .map(({ from }) => from);
    return this.#log.slice(Math.min(...forkIndexes, sourceHistory.end));
  }
}
