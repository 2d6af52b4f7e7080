/**
 * Checks that a follower still has the entries that it acknowledged. A refused append proves
 * nothing, as the disk may be failing or an earlier append may be in progress. So this reads the
 * replica's state through `contents`.
 */

import type { Cluster, Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { AppendArgs, Entry, Epoch, InstallArgs, LogIndex } from '../contract.ts';
import { clauses } from './clauses.ts';
import {
  type LogMethod,
  lastPositionOf,
  type Message,
  type ReplicatedKvContract,
  type ReplyOf,
  type RequestOf,
} from './types.ts';

/** `lastIndex` is the highest index that the replica has acknowledged to the primary of `epoch`. */
interface Acknowledgement {
  readonly epoch: Epoch;
  readonly lastIndex: LogIndex;
  readonly atMs: number;
}

/** A duplicate append may be in flight when the original is acknowledged. */
const DUPLICATE_WITHIN_MS = 50;

class AcknowledgementTracker {
  /** The log of each primary, as far as it has sent it: the entries of each key, in order. */
  readonly #logs = new Map<Epoch, Map<string, Entry[]>>();
  readonly #acks = new Map<NodeId, Acknowledgement>();
  /** The latest epoch in which each replica received an append or snapshot. */
  readonly #highestEpochs = new Map<NodeId, Epoch>();
  /** The highest index that was delivered to each replica. */
  readonly #highestDelivered = new Map<NodeId, LogIndex>();
  /** The last event on each replica that could explain a loss. */
  readonly #lastPossibleCause = new Map<
    NodeId,
    { readonly description: string; readonly atMs: number }
  >();
  isAsync = false;
  /** Called when a replica has answered an install or a stale append, or has refused an append. */
  onPossibleLoss: (node: NodeId) => void = () => {};

  recordSend({ method, body }: RequestOf<LogMethod>): void {
    if (method !== 'append') return;
    const { epoch, entries } = body;
    const log = this.#logs.getOrInsert(epoch, new Map<string, Entry[]>());
    for (const entry of entries) {
      if (entry.key === null) continue;
      const keyEntries = log.get(entry.key) ?? [];
      const previousOffset = keyEntries.findLastIndex(({ index }) => index <= entry.index);
      if (keyEntries[previousOffset]?.index !== entry.index)
        keyEntries.splice(previousOffset + 1, 0, entry);
      log.set(entry.key, keyEntries);
    }
  }

  recordDelivery({ method, to, body }: RequestOf<LogMethod>, atMs: number): void {
    const { epoch } = body;
    this.#highestEpochs.set(to, Math.max(epoch, this.#highestEpochs.get(to) ?? 0));
    const { entries = [], snapshot } = body as Partial<AppendArgs & InstallArgs>;
    const [first, last] = [entries[0], snapshot ?? entries.at(-1)];
    if (last === undefined) return;
    const highestDelivered = this.#highestDelivered.get(to) ?? 0;
    this.#highestDelivered.set(to, Math.max(highestDelivered, last.index));
    if (last.index > highestDelivered) return;
    const indexRange =
      !first || first === last ? `${last.index}` : `${first.index} to ${last.index}`;
    const description = `${method === 'install' ? 'a snapshot' : 'an append'} of index ${indexRange} had come late, or again`;
    this.#lastPossibleCause.set(to, { description, atMs });
  }

  recordReply(message: ReplyOf<LogMethod>, atMs: number): void {
    const { from, args, body } = message;
    const { epoch } = args;
    // In mode async a follower may ignore a snapshot until it learns that its own log is wrong.
    if (message.method === 'install' && this.isAsync) return;
    const lastIndex = lastPositionOf(message).index;
    const previousAck = this.#acks.get(from);
    if (message.method === 'install' || !body.ok || lastIndex < (previousAck?.lastIndex ?? 0))
      this.onPossibleLoss(from);
    if (!body.ok) return;
    if (
      previousAck &&
      (previousAck.epoch > epoch ||
        (previousAck.epoch === epoch && previousAck.lastIndex >= lastIndex))
    )
      return;
    this.#acks.set(from, { epoch, lastIndex, atMs });
  }

  recordCrash(node: NodeId, atMs: number): void {
    this.#lastPossibleCause.set(node, { description: 'it had crashed', atMs });
  }

  /** Reads a replica's values and checks that they include all that it has acknowledged. */
  expectRetained(cluster: Cluster<ReplicatedKvContract>, node: NodeId): void {
    const ack = this.#acks.get(node);
    if (ack === undefined || !cluster.isUp(node) || cluster.isPaused(node)) return;
    cluster.request(node, 'contents', [], (outcome) => {
      // Another primary may have replaced the end of this log.
      if (!outcome.ok || !outcome.value || (this.#highestEpochs.get(node) ?? 0) > ack.epoch) return;
      const values = outcome.value;
      const lostEntry = this.#findLostEntry(values, ack);
      if (lostEntry === undefined) return;
      const { key, index } = lostEntry;
      const actualValue = key !== null && values[key];
      const lastCause = this.#lastPossibleCause.get(node);
      const possibleCause =
        lastCause && lastCause.atMs >= ack.atMs - DUPLICATE_WITHIN_MS
          ? lastCause.description
          : undefined;
      cluster.violate(
        clauses.copyForgotten,
        `at ${formatSeconds(ack.atMs)} ${node} said that it had index ${ack.lastIndex} (epoch ${ack.epoch}); at ${formatSeconds(cluster.nowMs)} it no longer had ${key}=${lostEntry.value} (index ${index}), but ${actualValue ? `${actualValue}, an older value` : 'nothing there'}${possibleCause === undefined ? '' : `; ${possibleCause}`}`,
        { about: { indices: [index] } },
      );
    });
  }

  /** Finds a key's last entry for which the replica has no value, or an older one. */
  #findLostEntry(
    values: Readonly<Record<string, string>>,
    { epoch, lastIndex }: Acknowledgement,
  ): Entry | undefined {
    for (const [key, entries] of this.#logs.get(epoch) ?? []) {
      const last = entries.findLast(({ index }) => index <= lastIndex);
      const actualEntry = entries.findLast(({ value }) => value === values[key]);
      const isOlder =
        actualEntry !== undefined && last !== undefined && actualEntry.index < last.index;
      if (last !== undefined && (values[key] === undefined || isOlder)) return last;
    }
    return undefined;
  }
}

const trackerOf = (run: Pick<Cluster, 'state'>) =>
  run.state('acknowledgements', () => new AcknowledgementTracker());
const isLogMessage = (message: Message): message is RequestOf<LogMethod> | ReplyOf<LogMethod> =>
  message.method === 'append' || message.method === 'install';

export function trackAcknowledgements(): Invariant<ReplicatedKvContract> {
  return {
    name: 'acknowledgements',
    onSend(message, context: InvariantContext) {
      if (!isLogMessage(message)) return;
      if (message.kind === 'request') trackerOf(context).recordSend(message);
      else trackerOf(context).recordReply(message, context.nowMs);
    },
    onDeliver(message, context: InvariantContext) {
      if (message.kind !== 'request' || !isLogMessage(message)) return;
      trackerOf(context).recordDelivery(message, context.nowMs);
    },
    onEmit(_node, name, value, context) {
      if (name === 'view') trackerOf(context).isAsync = value.mode === 'async';
    },
    onCrash: (node, context: InvariantContext) =>
      trackerOf(context).recordCrash(node, context.nowMs),
  };
}

/** Checks a replica after each boot, and after each message that could have truncated its log. */
export function watchAcknowledgedEntries(cluster: Cluster<ReplicatedKvContract>): void {
  const tracker = trackerOf(cluster);
  const check = (node: NodeId) => cluster.after(0, () => tracker.expectRetained(cluster, node));
  tracker.onPossibleLoss = check;
  cluster.onBoot(check);
}
