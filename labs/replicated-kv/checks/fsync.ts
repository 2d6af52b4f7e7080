/**
 * Checks that every ok is backed by an fsync. A replica that acknowledges an entry or promises an
 * epoch must have begun and finished an fsync since it received that. For a put the fsync must be
 * the primary's, whichever node replies. This catches a missing fsync without needing a power
 * failure.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Entry, Epoch, LogIndex, LogPosition, PutArgs, PutReply } from '../contract.ts';
import { clauses } from './clauses.ts';
import { logHistory } from './log-history.ts';
import type { EmitArguments, Message, ReplicatedKvContract } from './types.ts';

/** When a node first received everything up to `highWaterMark`, an index or an epoch. */
interface Arrival {
  readonly highWaterMark: number;
  readonly atMs: number;
}

interface FsyncInterval {
  readonly fromMs: number;
  readonly toMs: number;
}

class FsyncInvariant implements Invariant<ReplicatedKvContract> {
  readonly name = 'disks';
  /** The start times of the pending fsyncs, which complete in this order. */
  readonly #pendingStartsMs = new Map<NodeId, number[]>();
  /** The last fsync of each node that succeeded. */
  readonly #lastSuccessfulFsyncs = new Map<NodeId, FsyncInterval>();
  /** The last fsync of each node that failed. */
  readonly #lastFailedFsyncs = new Map<NodeId, FsyncInterval>();
  /** When an entry first reached a node, by node, index and epoch. */
  readonly #entryArrivals = new Map<NodeId, Map<string, number>>();
  /** The snapshots that each node received. A snapshot delivers all entries up to its index. */
  readonly #snapshotArrivals = new Map<NodeId, Arrival[]>();
  /** When a node first heard of an epoch. */
  readonly #epochArrivals = new Map<NodeId, Arrival[]>();
  /** When each put first reached any replica. It may be retried or forwarded later. */
  readonly #putArrivals = new Map<string, number>();
  readonly #primaries = new Map<Epoch, NodeId>();
  readonly #appliedEntries = new Map<LogIndex, Entry>();
  #isAsync = false;

  onEmit(...[, name, value]: EmitArguments): void {
    if (name === 'view') this.#primaries.set(value.epoch, value.primary);
    if (name === 'view') this.#isAsync ||= value.mode === 'async';
    if (name === 'apply') this.#appliedEntries.set(value.index, value);
  }

  onFsync(node: NodeId, phase: 'begin' | 'done', { nowMs }: InvariantContext): void {
    const startsMs = this.#pendingStartsMs.getOrInsert(node, []);
    if (phase === 'begin') startsMs.push(nowMs);
    else this.#lastSuccessfulFsyncs.set(node, { fromMs: startsMs.shift() ?? nowMs, toMs: nowMs });
  }

  onFsyncFailed(node: NodeId, { nowMs }: InvariantContext): void {
    this.#lastFailedFsyncs.set(node, {
      fromMs: this.#pendingStartsMs.get(node)?.shift() ?? nowMs,
      toMs: nowMs,
    });
  }

  onCrash(node: NodeId): void {
    this.#pendingStartsMs.delete(node);
    // Whatever the next incarnation finds on its disk is durable, whenever it was written.
    const entries = this.#entryArrivals.get(node) ?? new Map<string, number>();
    for (const id of entries.keys()) entries.set(id, 0);
    for (const arrivals of [this.#snapshotArrivals, this.#epochArrivals]) {
      const last = arrivals.get(node)?.at(-1);
      arrivals.set(node, last === undefined ? [] : [{ ...last, atMs: 0 }]);
    }
  }

  onDeliver({ kind, method, to, body }: Message, { nowMs }: InvariantContext): void {
    // Any message may carry an epoch, including in a field that the student has added.
    const { epoch } = (body ?? {}) as { readonly epoch?: unknown };
    if (typeof epoch === 'number') recordArrival(this.#epochArrivals, to, epoch, nowMs);
    if (kind === 'reply') return;
    if (method === 'put') {
      const put = formatPut(body);
      this.#putArrivals.getOrInsert(put, nowMs);
    }
    if (method === 'install') {
      recordArrival(this.#snapshotArrivals, to, body.snapshot.index, nowMs);
    }
    if (method !== 'append') return;
    const entries = this.#entryArrivals.getOrInsert(to, new Map<string, number>());
    for (const entry of body.entries) {
      if (!entries.has(entryId(entry))) entries.set(entryId(entry), nowMs);
    }
  }

  onSend({ kind, method, from, args, body }: Message, context: InvariantContext): void {
    // An RPC that the submission has added may have no result.
    if (kind !== 'reply' || method === 'view' || body?.ok !== true) return;
    if (method === 'put') this.#checkPut(from, args, body, context);
    if (method === 'append') this.#checkFollowerAck(from, args.entries.at(-1), context);
    // In mode async a follower may ignore a snapshot until it learns that its own log is wrong.
    if (method === 'install' && !this.#isAsync)
      this.#checkFollowerAck(from, args.snapshot, context);
    // Every ok is a promise to reject older epochs. None precedes epoch 1, so it needs no fsync.
    if (method === 'fence' || method === 'append' || method === 'install')
      if (args.epoch > 1) this.#checkPromise(from, args.epoch, context);
  }

  #checkPromise(from: NodeId, epoch: Epoch, context: InvariantContext): void {
    const arrivedMs = firstArrivalMs(this.#epochArrivals.get(from), epoch);
    if (this.#isSynced(from, arrivedMs)) return;
    context.violate(
      clauses.promiseNotOnDisk,
      `${from} first heard of epoch ${epoch} at ${formatSeconds(arrivedMs ?? 0)}, and promised itself to it at ${formatSeconds(context.nowMs)}; ${this.#describeLastFsync(from, arrivedMs)}`,
    );
  }

  /** The entry must be on the disk of the primary that created it, or of a later primary. */
  #checkPut(from: NodeId, args: PutArgs, reply: PutReply, context: InvariantContext): void {
    const entry = reply.ok ? this.#appliedEntries.get(reply.version) : undefined;
    const primaries = [...this.#primaries]
      .filter(([epoch]) => epoch >= (entry?.epoch ?? 0))
      .map(([, node]) => node);
    const put = formatPut(args);
    this.#expectSynced(
      primaries,
      {
        description: put,
        index: entry?.index,
        arrivedMs: this.#putArrivals.get(put),
        responder: from,
      },
      context,
    );
  }

  #checkFollowerAck(from: NodeId, last: LogPosition | undefined, context: InvariantContext): void {
    // A former primary wrote its own entries without receiving them in a message.
    if (!last?.index || this.#primaries.get(last.epoch) === from) return;
    const asEntryMs = this.#entryArrivals.get(from)?.get(entryId(last));
    const inSnapshotMs = firstArrivalMs(this.#snapshotArrivals.get(from), last.index);
    const arrivedMs = Math.min(...[asEntryMs, inSnapshotMs].filter((ms) => ms !== undefined));
    const description = `index ${last.index} (epoch ${last.epoch})`;
    if (!this.#isSynced(from, arrivedMs)) this.#checkNotSkipped(from, last, arrivedMs, context);
    this.#expectSynced(
      [from],
      { description, index: last.index, arrivedMs, responder: from },
      context,
    );
  }

  /**
   * A node that had an older entry at this index, and has not even begun an fsync, has taken the new
   * entry for one that it has. Its fault is the comparison, not a missing wait.
   */
  #checkNotSkipped(
    node: NodeId,
    { index, epoch }: LogPosition,
    arrivedMs: number,
    context: InvariantContext,
  ): void {
    const startsMs = [
      ...(this.#pendingStartsMs.get(node) ?? []),
      this.#lastFailedFsyncs.get(node)?.fromMs ?? -1,
    ];
    if (startsMs.some((startMs) => startMs >= arrivedMs)) return;
    const older = logHistory(context)
      .entriesAt(index)
      .findLast(
        (entry) =>
          entry.epoch < epoch &&
          (this.#primaries.get(entry.epoch) === node ||
            this.#entryArrivals.get(node)?.has(entryId(entry))),
      );
    if (older === undefined) return;
    context.violate(
      clauses.notOnDisk,
      `${node} had had an entry of epoch ${older.epoch} at index ${index}; the one of epoch ${epoch} came at ${formatSeconds(arrivedMs)}, and ${node} said ok to it at ${formatSeconds(context.nowMs)}, without beginning an fsync`,
      {
        hint: `did ${node} write the new entry at all: what does it compare before it skips an index that its log or its snapshot covers?`,
        about: { indices: [index] },
      },
    );
  }

  #isSynced(node: NodeId, arrivedMs: number | undefined): boolean {
    return !arrivedMs || (this.#lastSuccessfulFsyncs.get(node)?.fromMs ?? -1) >= arrivedMs;
  }

  /** Checks that one of these nodes has begun and finished an fsync since `arrivedMs`. */
  #expectSynced(
    nodes: readonly NodeId[],
    {
      description,
      index,
      arrivedMs,
      responder,
    }: {
      description: string;
      index: number | undefined;
      arrivedMs: number | undefined;
      responder: NodeId;
    },
    context: InvariantContext,
  ): void {
    if (nodes.some((node) => this.#isSynced(node, arrivedMs))) return;
    const diskOwner = nodes.includes(responder) ? responder : (nodes.at(-1) ?? responder);
    context.violate(
      clauses.notOnDisk,
      `${description} came at ${formatSeconds(arrivedMs ?? 0)}, and ${responder} said ok to it at ${formatSeconds(context.nowMs)}; ${this.#describeLastFsync(diskOwner, arrivedMs)}`,
      { about: { indices: index === undefined ? [] : [index] } },
    );
  }

  /** Describes a node's failed fsync since `arrivedMs`, or else its last successful one. */
  #describeLastFsync(node: NodeId, arrivedMs = 0): string {
    const last = this.#lastSuccessfulFsyncs.get(node);
    const failedFsync = this.#lastFailedFsyncs.get(node);
    if (failedFsync && failedFsync.fromMs >= arrivedMs) {
      return `the fsync of ${node} from ${formatSeconds(failedFsync.fromMs)} to ${formatSeconds(failedFsync.toMs)} failed`;
    }
    return last === undefined
      ? `${node} has never synced anything`
      : `the last fsync of ${node} that succeeded ran from ${formatSeconds(last.fromMs)} to ${formatSeconds(last.toMs)}`;
  }
}

/** Records an arrival, unless an earlier one already covers it. */
function recordArrival(
  arrivalsByNode: Map<NodeId, Arrival[]>,
  node: NodeId,
  highWaterMark: number,
  atMs: number,
): void {
  const arrivals = arrivalsByNode.get(node) ?? [];
  if ((arrivals.at(-1)?.highWaterMark ?? 0) < highWaterMark)
    arrivalsByNode.set(node, [...arrivals, { highWaterMark, atMs }]);
}

/** The time of the first arrival that covers `target`. */
const firstArrivalMs = (arrivals: readonly Arrival[] | undefined, target: number) =>
  arrivals?.find(({ highWaterMark }) => highWaterMark >= target)?.atMs;

const formatPut = ({ key, value }: PutArgs) => `${key}=${value}`;
const entryId = ({ index, epoch }: LogPosition) => `${index} ${epoch}`;

export const fsyncBeforeAck = (): Invariant<ReplicatedKvContract> => new FsyncInvariant();
