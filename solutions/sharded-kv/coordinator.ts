/**
 * The two-phase commit coordinator, which the leader of a group runs. All its work is derived from
 * the records and prepared parts in its shards, so any later leader or owner finishes what another
 * began. Every step is idempotent.
 */
import type Client from './client.ts';
import { type Attempt, type Shard, TICKS, type Timestamp } from './contract.ts';
import type { Jobs } from './jobs.ts';
import type { ShardState } from './shard.ts';
import type { PreparedPart, TransactionRecord } from './transactions.ts';

/** A participant that has been prepared for this long asks the anchor for the outcome. */
const INQUIRE_AFTER_MS = 500;

export type TransactionCommand =
  /**
   * Commits a transaction that is anchored here at this timestamp, or aborts it if that is null.
   */
  | { readonly kind: 'conclude'; readonly attempt: Attempt; readonly at: Timestamp | null }
  /** Removes the record, once all participants know the decision. */
  | { readonly kind: 'end'; readonly attempt: Attempt };

type Shards = ReadonlyMap<Shard, ShardState>;

export class Coordinator {
  readonly #jobs: Jobs;
  /** The client through which this replica reaches the owners of shards, including its own. */
  readonly #client: Client;
  /** Submits a command to the group's log. */
  readonly #submit: (command: TransactionCommand) => Promise<unknown>;

  constructor(
    jobs: Jobs,
    client: Client,
    submit: (command: TransactionCommand) => Promise<unknown>,
  ) {
    this.#jobs = jobs;
    this.#client = client;
    this.#submit = submit;
  }

  /** Starts all outstanding work for these shards that is not already running. */
  tick(shards: Shards): void {
    for (const { transactions } of shards.values()) {
      for (const record of transactions.records.values())
        if (record.decision === undefined) this.coordinate(shards, record.attempt);
        else
          this.#jobs.startUnlessRunning(`tell ${record.attempt.id}`, () =>
            this.#sendDecision(record),
          );
      for (const prepared of transactions.prepared.values())
        if (Date.now() * TICKS - prepared.at > INQUIRE_AFTER_MS * TICKS)
          this.#jobs.startUnlessRunning(`inquire ${prepared.attempt.id}`, () =>
            this.#inquire(prepared),
          );
    }
  }

  /**
   * Resolves when an attempt that is anchored in these shards is decided, or has no record there.
   */
  coordinate(shards: Shards, attempt: Attempt): Promise<void> {
    const record = shards.get(attempt.anchor)?.transactions.records.get(attempt.id);
    return this.#jobs.startUnlessRunning(`decide ${attempt.id}`, () => this.#collectVotes(record));
  }

  /** Phase one: commits if all participants vote yes, and aborts otherwise. */
  async #collectVotes(record: TransactionRecord | undefined): Promise<void> {
    if (record === undefined || record.decision !== undefined) return;
    const { attempt, parts } = record;
    const pending = parts.map((part) => this.#client.prepare(attempt, part));
    const times = (await Promise.all(pending)).flat();
    const isPrepared = times.every((at) => at !== undefined);
    const at = isPrepared ? Math.max(...(times as Timestamp[])) : null;
    await this.#submit({ kind: 'conclude', attempt, at });
  }

  /** Phase two: sends the decision to all participants, and then removes the record. */
  async #sendDecision({ attempt, parts, decision }: TransactionRecord): Promise<void> {
    if (decision === undefined) return;
    await Promise.all(parts.map((part) => this.#client.decide(attempt, part, decision)));
    await this.#submit({ kind: 'end', attempt });
  }

  /** Asks the anchor for the outcome of a long-prepared part, and applies it if it is known. */
  async #inquire({ attempt, part }: PreparedPart): Promise<void> {
    const { done, at = 0 } = await this.#client.inquire(attempt);
    if (done !== undefined) await this.#client.decide(attempt, part, done ? at : null);
  }
}
