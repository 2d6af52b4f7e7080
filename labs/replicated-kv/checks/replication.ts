/**
 * Checks the replication protocol on the wire: a copy counts only once its replica has acknowledged
 * it. Reading the messages catches a false claim when it is made, before it does any damage.
 */

import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Entry, Epoch, LogIndex, Mode } from '../contract.ts';
import { clauses } from './clauses.ts';
import { logHistory } from './log-history.ts';
import {
  type EmitArguments,
  type LogMethod,
  lastPositionOf,
  type Message,
  type ReplicatedKvContract,
  type ReplyOf,
  type RequestOf,
} from './types.ts';

class ReplicationInvariant implements Invariant<ReplicatedKvContract> {
  readonly name = 'copies';
  /** The modes in which each epoch was announced. */
  readonly #modes = new Map<Epoch, Set<Mode>>();
  #replicas: readonly NodeId[] = [];
  readonly #primaries = new Map<Epoch, NodeId>();
  /** The highest index that each replica has acknowledged in each epoch. */
  readonly #acks = new Map<string, LogIndex>();
  /** No entry above this index can be known to be committed. */
  #committableIndex = 0;

  onEmit(...[node, name, value, context]: EmitArguments): void {
    if (name === 'apply' || name === 'restore') this.#checkApply(node, value.index, context);
    if (name !== 'view') return;
    const { epoch, mode, primary, replicas } = value;
    this.#modes.getOrInsert(epoch, new Set<Mode>()).add(mode);
    this.#primaries.set(epoch, primary);
    this.#replicas = replicas;
    if (mode === 'async') this.#committableIndex = Number.POSITIVE_INFINITY;
  }

  onSend(message: Message, context: InvariantContext): void {
    const { kind, method } = message;
    if (method === 'append' || method === 'install') {
      if (kind === 'reply') this.#onAcknowledgement(message);
      else this.#checkCommit(message, context);
    } else if (kind === 'reply' && method === 'put') this.#checkPut(message, context);
  }

  /** The number of followers that must have a copy in this epoch. It is 0 in mode `async`. */
  #followersNeeded(epoch: Epoch): number {
    const modes = this.#modes.get(epoch);
    if (modes === undefined || modes.has('async')) return 0;
    const followers = this.#replicas.length - 1;
    return modes.has('quorum') ? Math.ceil(followers / 2) : followers;
  }

  #onAcknowledgement(message: ReplyOf<LogMethod>): void {
    const { from, args, body } = message;
    const { epoch } = args;
    const { index } = lastPositionOf(message);
    if (!body.ok || index <= (this.#acks.get(`${from} ${epoch}`) ?? -1)) return;
    this.#acks.set(`${from} ${epoch}`, index);
    const matchIndexes = this.#replicas.map((node) => this.#acks.get(`${node} ${epoch}`) ?? 0);
    const replicatedIndex =
      matchIndexes.sort((a, b) => b - a)[this.#followersNeeded(epoch) - 1] ?? 0;
    this.#committableIndex = Math.max(this.#committableIndex, replicatedIndex);
  }

  #checkApply(node: NodeId, index: LogIndex, context: InvariantContext): void {
    if (index <= this.#committableIndex || this.#modes.size === 0) return;
    const epoch = Math.max(...this.#modes.keys());
    context.violate(
      clauses.commitTooEarly,
      `${node} had applied everything up to index ${index} at ${formatSeconds(context.nowMs)}; in epoch ${epoch} ${this.#describeAcks(epoch, this.#primaries.get(epoch))}`,
      { about: { indices: [index] } },
    );
  }

  #checkCommit({ method, from, body }: RequestOf<LogMethod>, context: InvariantContext): void {
    const { epoch } = body;
    if (this.#followersNeeded(epoch) === 0) this.#committableIndex = Number.POSITIVE_INFINITY;
    const commit = method === 'append' ? body.commit : body.snapshot.index;
    if (commit <= this.#committableIndex) return;
    context.violate(
      clauses.commitTooEarly,
      `${from}, primary of epoch ${epoch}, called everything up to index ${commit} committed at ${formatSeconds(context.nowMs)}; ${this.#describeAcks(epoch, from)}`,
      { about: { indices: [commit] } },
    );
  }

  #checkPut({ from, args, body }: ReplyOf<'put'>, context: InvariantContext): void {
    const { key, value } = args;
    const entry = body.ok ? logHistory(context).entryOf(args, body.version) : undefined;
    if (entry === undefined) return; // The rule `acknowledged` reports a mismatched entry.
    const primary = this.#primaries.get(entry.epoch);
    const followersWithEntry = this.#replicas.filter(
      (node) => node !== primary && this.#hasEntry(node, entry),
    );
    if (followersWithEntry.length >= this.#followersNeeded(entry.epoch)) return;
    const mode = [...(this.#modes.get(entry.epoch) ?? [])].join(' or ');
    context.violate(
      clauses.tooFewCopies,
      `${from} acknowledged ${key}=${value} (index ${entry.index}, epoch ${entry.epoch}) at ${formatSeconds(context.nowMs)}, in mode ${mode}; ${this.#describeAcks(entry.epoch, primary)}`,
      { about: { indices: [entry.index] } },
    );
  }

  /**
   * Whether a replica is known to have this entry. A later primary shows that by sending it, and a
   * follower by acknowledging it.
   */
  #hasEntry(node: NodeId, { epoch, index }: Entry): boolean {
    return [...this.#modes.keys()].some((laterEpoch) => {
      if (laterEpoch < epoch) return false;
      const ackSenders = this.#primaries.get(laterEpoch) === node ? this.#replicas : [node];
      return ackSenders.some((sender) => (this.#acks.get(`${sender} ${laterEpoch}`) ?? 0) >= index);
    });
  }

  #describeAcks(epoch: Epoch, primary: NodeId | undefined): string {
    const followers = this.#replicas.filter((node) => node !== primary);
    const descriptions = sortNodes(followers).map((node) => {
      const ack = this.#acks.get(`${node} ${epoch}`);
      return `${node} had confirmed ${ack === undefined ? 'nothing' : `up to index ${ack}`}`;
    });
    return descriptions.join(', ');
  }
}

/** No put is applied twice: a client may retry only after `not-primary`. */
export function atMostOnce(): Invariant<ReplicatedKvContract> {
  const firstApplied = new Map<string, { entry: Entry; node: NodeId; atMs: number }>();
  return {
    name: 'once',
    onEmit(node, name, entry, context) {
      if (name !== 'apply' || entry.key === null) return;
      const put = `${entry.key}=${entry.value}`;
      const first = firstApplied.get(put);
      if (first === undefined) firstApplied.set(put, { entry, node, atMs: context.nowMs });
      else if (first.entry.index !== entry.index) {
        context.violate(
          clauses.doneTwice,
          `${put} was put once, and is in the log twice: ${first.node} applied it at index ${first.entry.index} at ${formatSeconds(first.atMs)}, ${node} at index ${entry.index} at ${formatSeconds(context.nowMs)}`,
          { about: { indices: [entry.index, first.entry.index] } },
        );
      }
    },
  };
}

export const replicationSafety = (): Invariant<ReplicatedKvContract> => new ReplicationInvariant();
