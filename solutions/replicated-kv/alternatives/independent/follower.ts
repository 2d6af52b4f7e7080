/** The receiving side of replication: merges a primary's entries and snapshots into the log. */
import type { AppendArgs, AppendReply, Epoch, LogIndex, Snapshot } from '../../contract.ts';
import type { ReplicaLog } from './log.ts';
import type { AppendRequest, InstallRequest, SnapshotChunk } from './messages.ts';
import type { Pair } from './table.ts';

/** A chunked snapshot that is not complete yet. */
interface Transfer {
  readonly epoch: Epoch;
  readonly index: LogIndex;
  readonly chunks: Map<number, readonly Pair[]>;
}

/** The epoch of a request, or a later one, must be promised before the request is passed in. */
export class Follower {
  readonly #log: ReplicaLog;
  #transfer: Transfer | undefined;

  constructor(log: ReplicaLog) {
    this.#log = log;
  }

  async append(request: AppendRequest): Promise<AppendReply> {
    const { epoch, prev, entries, commit, chunk } = request;
    if (!this.#isCurrent(epoch)) return this.#refuse();
    if (chunk) {
      const snapshot = this.#assemble(request, chunk);
      return snapshot
        ? this.install({ epoch, snapshot, divergedCommit: chunk.divergedCommit })
        : this.#refuse();
    }
    if (!this.#log.has(prev)) return this.#refuse();

    // Known entries are skipped, so that a late or repeated append never shortens the log.
    const missing = entries.filter((entry) => !this.#log.has(entry));
    // Only a snapshot can undo applied entries. The primary sees the need for one in `agreed`.
    if (missing.some(({ index }) => index <= this.#log.commit.index)) return this.#refuse();
    for (const entry of missing) this.#log.append(entry);
    return this.#confirm(epoch, Math.min(commit, prev.index + entries.length));
  }

  async install(request: InstallRequest): Promise<AppendReply> {
    if (!this.#isCurrent(request.epoch)) return this.#refuse();
    if (this.#needsSnapshot(request)) this.#log.restore(request.snapshot);
    return this.#confirm(request.epoch, request.snapshot.index);
  }

  #needsSnapshot({ snapshot, divergedCommit }: InstallRequest): boolean {
    const { base, commit } = this.#log;
    if (
      divergedCommit &&
      divergedCommit.index === commit.index &&
      divergedCommit.epoch === commit.epoch
    )
      return true;
    // A later epoch at an index that this log has passed means that the log has diverged.
    if (snapshot.index < base.index) return snapshot.epoch > base.epoch;
    return !this.#log.has(snapshot);
  }

  /** The whole snapshot, if this was its last missing chunk. */
  #assemble({ epoch, prev }: AppendArgs, chunk: SnapshotChunk): Snapshot | undefined {
    if (this.#transfer?.epoch !== epoch || this.#transfer.index < prev.index) {
      this.#transfer = { epoch, index: prev.index, chunks: new Map() };
    }
    const { index, chunks } = this.#transfer;
    if (prev.index < index) return undefined;
    chunks.set(chunk.number, chunk.pairs);
    if (chunks.size < chunk.count) return undefined;
    this.#transfer = undefined;
    return { ...prev, values: Object.fromEntries([...chunks.values()].flat()) };
  }

  async #confirm(epoch: Epoch, commitIndex: LogIndex): Promise<AppendReply> {
    await this.#log.sync();
    // A fence or a later primary may have come during the write.
    if (!this.#isCurrent(epoch)) return this.#refuse();
    this.#log.commitTo(commitIndex);
    return { ok: true, epoch, agreed: this.#log.commit };
  }

  async #refuse(): Promise<AppendReply> {
    await this.#log.sync();
    return { ok: false, epoch: this.#log.durableEpoch, agreed: this.#log.commit };
  }

  #isCurrent(epoch: Epoch): boolean {
    return epoch === this.#log.promisedEpoch;
  }
}
