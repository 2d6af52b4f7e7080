/**
 * Checks on the wire that a replica keeps its promise to an epoch, and that it answers a fence with
 * the true end of its log. A broken promise is caught when it shows, before it loses a put.
 */
import { type Invariant, type InvariantContext, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Epoch, LogIndex, LogPosition, PutArgs } from '../contract.ts';
import { clauses } from './clauses.ts';
import { logHistory } from './log-history.ts';
import {
  type EmitArguments,
  type LogMethod,
  lastPositionOf,
  type Message,
  type ReplicatedKvContract,
  type ReplyOf,
} from './types.ts';

/** A promise to accept nothing from an earlier epoch. An ok to an append or install implies one. */
interface EpochPromise {
  readonly epoch: Epoch;
  /** Describes how the promise was made, as in `promised itself to epoch 2`. */
  readonly description: string;
  /** The highest log index that the replica has reported in this epoch. */
  readonly lastIndex: LogIndex;
}

/** What a replica has said about the end of its log, in which epoch and when. */
interface ReportedLogEnd {
  readonly epoch: Epoch;
  readonly index: LogIndex;
  readonly atMs: number;
}

const NO_PROMISE: EpochPromise = { epoch: 0, description: '', lastIndex: 0 };

const putId = ({ key, value }: PutArgs) => `${key}=${value}`;

class Promises {
  readonly #primaries = new Map<Epoch, NodeId>();
  readonly #promises = new Map<NodeId, EpochPromise>();
  /**
   * The receiver's promise when each request was delivered. The key is the request's arguments
   * object, which its reply shares.
   */
  readonly #promiseAtDelivery = new WeakMap<object, EpochPromise>();
  /** The first replica that each put reached, and its promise at that time. */
  readonly #putArrivals = new Map<string, { node: NodeId; epochPromise: EpochPromise }>();
  /** Each replica's highest acknowledgement in its latest epoch. */
  readonly #latestAcks = new Map<NodeId, ReportedLogEnd>();
  readonly #latestFences = new Map<NodeId, ReportedLogEnd>();
  /** The latest epoch in which each replica received an append or snapshot. */
  readonly #highestEpochs = new Map<NodeId, Epoch>();

  /** The highest epoch that any view, promise or request has had. */
  get highestEpoch(): Epoch {
    const promisedEpochs = this.#promises.values().map(({ epoch }) => epoch);
    return Math.max(
      0,
      ...this.#primaries.keys(),
      ...this.#highestEpochs.values(),
      ...promisedEpochs,
    );
  }

  primaryOf(epoch: Epoch): NodeId | undefined {
    return this.#primaries.get(epoch);
  }

  promiseOf(node: NodeId): EpochPromise {
    return this.#promises.get(node) ?? NO_PROMISE;
  }

  /** A replica's highest acknowledgement, unless a later primary may have replaced that entry. */
  bindingAckOf(node: NodeId): ReportedLogEnd | undefined {
    const ack = this.#latestAcks.get(node);
    return ack && (this.#highestEpochs.get(node) ?? 0) <= ack.epoch ? ack : undefined;
  }

  onEmit(...[, name, value, context]: EmitArguments): void {
    if (name !== 'view') return;
    const { epoch, primary, replicas } = value;
    if (!this.#primaries.has(epoch) && epoch > 1) {
      const fencedReplicas = replicas.filter(
        (replica) => this.#promises.get(replica)?.epoch === epoch,
      );
      context.note(
        `v1 names ${primary} for epoch ${epoch}; ${sortNodes(fencedReplicas).join(' and ')} have promised`,
      );
    }
    this.#primaries.set(epoch, primary);
  }

  onDeliver({ kind, method, to, body }: Message): void {
    if (kind === 'request' && method === 'put' && !this.#putArrivals.has(putId(body)))
      this.#putArrivals.set(putId(body), {
        node: to,
        epochPromise: this.promiseOf(to),
      });
    if (kind !== 'request' || (method !== 'append' && method !== 'install')) return;
    this.#highestEpochs.set(to, Math.max(body.epoch, this.#highestEpochs.get(to) ?? 0));
    this.#promiseAtDelivery.getOrInsertComputed(body, () => this.promiseOf(to));
  }

  onSend(message: Message, context: InvariantContext): void {
    if (message.kind !== 'reply') return;
    if (message.method === 'put') this.#onPutReply(message, context);
    if (message.method === 'fence') this.#onFence(message, context);
    if (message.method === 'append' || message.method === 'install')
      this.#onLogReply(message, context);
  }

  /**
   * A primary must have stored each put that it acknowledges before it promised a later epoch.
   */
  #onPutReply({ from, args, body }: ReplyOf<'put'>, context: InvariantContext): void {
    const entry = body.ok ? logHistory(context).entryOf(args, body.version) : undefined;
    if (!entry || this.#primaries.get(entry.epoch) !== from) return;
    const arrival = this.#putArrivals.get(putId(args));
    if (arrival?.node === from && arrival.epochPromise.epoch > entry.epoch)
      context.violate(
        clauses.takenAfterPromise,
        `${from} had ${arrival.epochPromise.description}; then it took a put of ${args.key} as primary of epoch ${entry.epoch}, and acknowledged it at ${formatSeconds(context.nowMs)}`,
        { about: { indices: [entry.index] } },
      );
    this.#recordAck(from, { epoch: entry.epoch, index: entry.index, atMs: context.nowMs });
  }

  #onLogReply(message: ReplyOf<LogMethod>, context: InvariantContext): void {
    const { method, from, args, body } = message;
    const { epoch } = args;
    const logEnd = lastPositionOf(message);
    const violation = this.#describeViolation(message, logEnd);
    if (violation !== undefined)
      context.violate(
        clauses.promiseForgotten,
        `${from} had ${violation.promise}; at ${formatSeconds(context.nowMs)} it ${violation.response}`,
      );
    if (!body.ok) return;
    if (epoch > (this.#promises.get(from)?.epoch ?? 0)) {
      const description = `said ok to an ${method} of epoch ${epoch} at ${formatSeconds(context.nowMs)}`;
      this.#promises.set(from, { epoch, description, lastIndex: logEnd.index });
    } else this.#extendPromise(from, epoch, logEnd.index);
    this.#recordAck(from, { epoch, index: logEnd.index, atMs: context.nowMs });
  }

  #recordAck(node: NodeId, ack: ReportedLogEnd): void {
    const { epoch = 0, index = 0 } = this.#latestAcks.get(node) ?? {};
    if (epoch < ack.epoch || (epoch === ack.epoch && index <= ack.index))
      this.#latestAcks.set(node, ack);
  }

  #describeViolation({ method, from, args, body }: ReplyOf<LogMethod>, logEnd: LogPosition) {
    const epochPromise = this.#promiseAtDelivery.get(args) ?? NO_PROMISE;
    if (args.epoch < epochPromise.epoch) {
      // A replica may say ok to entries of an old epoch that it already has, provided that the
      // reply carries the newer epoch.
      const isNew = logEnd.index > (this.#promises.get(from)?.lastIndex ?? 0);
      if (!(body.ok && isNew) && body.epoch >= epochPromise.epoch) return undefined;
      const request = `an ${method} of epoch ${args.epoch}`;
      const response = body.ok
        ? `said ok to ${request}`
        : `refused ${request}, and named ${body.epoch} as the highest epoch that it had promised`;
      return { promise: epochPromise.description, response };
    }
    if (body.ok && args.epoch > Math.max(1, body.epoch))
      return {
        promise: `received an ${method} of epoch ${args.epoch}`,
        response: `said ok, but named ${body.epoch} as the highest epoch that it had promised`,
      };
    // If a fence has overtaken this request, the old primary would count a copy that the fence
    // reply omitted.
    const fence = this.#latestFences.get(from);
    if (!body.ok || !fence || fence.epoch <= body.epoch || logEnd.index <= fence.index)
      return undefined;
    if (args.epoch >= fence.epoch) return undefined;
    return {
      promise: `answered the fence of epoch ${fence.epoch} at ${formatSeconds(fence.atMs)} that its log ended at index ${fence.index}`,
      response: `said ok to index ${logEnd.index}, which had come before the fence, in epoch ${args.epoch}`,
    };
  }

  #extendPromise(node: NodeId, epoch: Epoch, lastIndex: LogIndex): void {
    const epochPromise = this.#promises.get(node);
    if (epochPromise?.epoch === epoch && lastIndex > epochPromise.lastIndex)
      this.#promises.set(node, { ...epochPromise, lastIndex });
  }

  #onFence({ from, args, body }: ReplyOf<'fence'>, context: InvariantContext): void {
    const { epoch } = args;
    const { ok, last } = body;
    if (!ok) return;
    const timeText = formatSeconds(context.nowMs);
    if (epoch > (this.#promises.get(from)?.epoch ?? 0)) {
      const description = `promised itself to epoch ${epoch} at ${timeText}`;
      this.#promises.set(from, { epoch, description, lastIndex: last.index });
      this.#latestFences.set(from, { epoch, index: last.index, atMs: context.nowMs });
    } else this.#extendPromise(from, epoch, last.index);

    const ack = this.bindingAckOf(from);
    if (ack && last.index < ack.index)
      context.violate(
        clauses.fenceTooLow,
        `at ${formatSeconds(ack.atMs)} ${from} said that it had everything up to index ${ack.index}; at ${timeText} it answered the fence of epoch ${epoch} that its log ended at index ${last.index}`,
        { about: { indices: [ack.index] } },
      );
    // A primary may hold entries that it never sent.
    if (this.#primaries.get(last.epoch) !== from && !logHistory(context).has(last))
      context.violate(
        clauses.fenceNoEntry,
        `at ${timeText} ${from} answered the fence of epoch ${epoch} that its log ended at index ${last.index} of epoch ${last.epoch}; no primary has sent such an entry`,
        { about: { indices: [last.index] } },
      );
  }
}

export const promisesOf = (run: Pick<InvariantContext, 'state'>) =>
  run.state('promises', () => new Promises());

export const promisesKept: Invariant<ReplicatedKvContract> = {
  name: 'promises',
  onEmit: (...args) => promisesOf(args[3]).onEmit(...args),
  onDeliver: (message, context) => promisesOf(context).onDeliver(message),
  onSend: (message, context) => promisesOf(context).onSend(message, context),
};
