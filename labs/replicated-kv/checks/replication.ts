/**
 * Checks the replication protocol on the wire: a copy counts only once its replica has acknowledged
 * it, acknowledged entries stay, and epoch promises are kept. Reading the messages catches a false
 * claim when it is made, before it does any damage.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { AppendArgs, Entry, Epoch, InstallArgs, LogIndex, Mode, Place } from '../contract.ts';
import type {
  EmitArguments,
  LogMethod,
  Message,
  ReplicatedKvContract,
  ReplyOf,
  RequestOf,
} from './types.ts';

/** A replica's acknowledgement that it has the log of the primary of `epoch` up to `end`. */
interface Acknowledgement {
  readonly epoch: Epoch;
  readonly end: Place;
  readonly atMs: number;
}

/**
 * A promise to accept nothing from an earlier epoch. Accepting an append or snapshot implies one.
 */
interface EpochPromise {
  readonly epoch: Epoch;
  /** Describes how the promise was made, as in `promised itself to epoch 2`. */
  readonly description: string;
  /** The highest log index that the replica has reported in this epoch. */
  readonly upTo: LogIndex;
}

const NO_PROMISE: EpochPromise = { epoch: 0, description: '', upTo: 0 };

class ReplicationInvariant implements Invariant<ReplicatedKvContract> {
  readonly name = 'copies';
  /** The modes in which each epoch was announced. */
  readonly #modes = new Map<Epoch, Set<Mode>>();
  #replicas: readonly NodeId[] = [];
  readonly #primaries = new Map<Epoch, NodeId>();
  /** The highest acknowledgement of each replica in each epoch. */
  readonly #acks = new Map<string, Acknowledgement>();
  /** Each replica's acknowledgement in its latest epoch. */
  readonly #latestAcks = new Map<NodeId, Acknowledgement>();
  /**
   * The receiver's promise when each request was delivered. The key is the request's arguments
   * object, which its reply shares.
   */
  readonly #promiseAtDelivery = new Map<unknown, EpochPromise>();
  readonly #promised = new Map<NodeId, EpochPromise>();
  /** The latest epoch in which each replica received an append or snapshot. */
  readonly #highestEpochs = new Map<NodeId, Epoch>();
  readonly #entries = new Map<LogIndex, Entry>();
  /** No entry above this index can be known to be committed. */
  #committable = 0;

  onEmit(...[, name, value, context]: EmitArguments): void {
    if (name === 'apply') this.#entries.set(value.index, value);
    if (name !== 'view') return;
    const { epoch, mode, primary, replicas } = value;
    const modes = this.#modes.get(epoch) ?? new Set();
    if (modes.size === 0 && epoch > 1) {
      const promisers = replicas.filter((replica) => this.#promised.get(replica)?.epoch === epoch);
      context.note(
        `v1 names ${primary} for epoch ${epoch}; ${promisers.join(' and ')} have promised`,
      );
    }
    this.#modes.set(epoch, modes.add(mode));
    this.#primaries.set(epoch, primary);
    this.#replicas = replicas;
  }

  onDeliver({ kind, method, to, body }: Message): void {
    if (kind !== 'request' || (method !== 'append' && method !== 'install')) return;
    const { epoch } = body;
    this.#highestEpochs.set(to, Math.max(epoch, this.#highestEpochs.get(to) ?? 0));
    if (!this.#promiseAtDelivery.has(body))
      this.#promiseAtDelivery.set(body, this.#promised.get(to) ?? NO_PROMISE);
  }

  onSend(message: Message, context: InvariantContext): void {
    const { kind, method } = message;
    if (method === 'append' || method === 'install') {
      if (kind === 'reply') this.#onAcknowledgement(message, context);
      else this.#checkCommit(message, context);
    } else if (kind === 'reply' && method === 'put') this.#checkPut(message, context);
    else if (kind === 'reply' && method === 'fence') this.#onFence(message, context);
  }

  /** The number of followers that must have a copy in this epoch. It is 0 in mode `async`. */
  #followersNeeded(epoch: Epoch): number {
    const modes = this.#modes.get(epoch);
    if (modes === undefined || modes.has('async')) return 0;
    const followers = this.#replicas.length - 1;
    return modes.has('quorum') ? Math.ceil(followers / 2) : followers;
  }

  #onAcknowledgement(
    { method, from, args, body }: ReplyOf<LogMethod>,
    context: InvariantContext,
  ): void {
    const { epoch } = args;
    const reply = body;
    if (!reply.ok) return;
    const end = endOf(method, args);
    const promised = this.#promiseAtDelivery.get(args) ?? NO_PROMISE;
    // A replica may acknowledge entries of an old epoch that it already has, provided that the
    // reply carries the newer epoch that it has promised.
    const known = this.#promised.get(from)?.upTo ?? 0;
    const hasAccepted = end.index > known || reply.epoch < promised.epoch;
    if (epoch < promised.epoch && hasAccepted) {
      context.fail({
        kind: 'safety',
        ruleId: 'promise-forgotten',
        rule: 'A promise to a new epoch is durable before it is announced, and kept (contract, FenceReply)',
        evidence: `${from} had ${promised.description}; at ${formatSeconds(context.nowMs)} it said ok to an ${method} of epoch ${epoch}`,
        lookAt: 'where is the promise, and who looks at it before anything is taken?',
      });
    }
    const description = `said ok to an ${method} of epoch ${epoch} at ${formatSeconds(context.nowMs)}`;
    this.#recordPromise(from, { epoch, description, upTo: end.index });
    const before = this.#acks.get(`${from} ${epoch}`);
    if (before === undefined || before.end.index <= end.index) {
      this.#acks.set(`${from} ${epoch}`, { epoch, end, atMs: context.nowMs });
    }
    const latest = this.#acks.get(`${from} ${epoch}`) as Acknowledgement;
    if ((this.#latestAcks.get(from)?.epoch ?? 0) <= epoch) this.#latestAcks.set(from, latest);
    const needed = this.#followersNeeded(epoch);
    if (needed === 0) this.#committable = Number.POSITIVE_INFINITY;
    const ends = this.#replicas.map((node) => this.#acks.get(`${node} ${epoch}`)?.end.index ?? 0);
    const replicatedIndex = ends.sort((a, b) => b - a)[needed - 1] ?? 0;
    this.#committable = Math.max(this.#committable, replicatedIndex);
  }

  #checkCommit({ method, from, body }: RequestOf<LogMethod>, context: InvariantContext): void {
    const { epoch } = body;
    if (this.#followersNeeded(epoch) === 0) this.#committable = Number.POSITIVE_INFINITY;
    const commit = method === 'append' ? body.commit : body.snapshot.index;
    if (commit <= this.#committable) return;
    context.fail({
      kind: 'safety',
      ruleId: 'commit-too-early',
      rule: 'What is called committed has as many copies as the mode demands (contract, AppendArgs and Mode)',
      evidence: `${from}, primary of epoch ${epoch}, called everything up to index ${commit} committed at ${formatSeconds(context.nowMs)}; ${this.#describeCopies(epoch, from)}`,
      lookAt:
        'which replies say that an entry is on another disk, and how far does each of them go?',
    });
  }

  #checkPut({ from, args, body }: ReplyOf<'put'>, context: InvariantContext): void {
    const reply = body;
    const entry = reply.ok ? this.#entries.get(reply.version) : undefined;
    if (!entry) return;
    const { key, value } = args;
    if (entry.key !== key || entry.value !== value) return; // reported by the rule `acknowledged`
    const primary = this.#primaries.get(entry.epoch);
    const holders = this.#replicas.filter(
      (node) => node !== primary && this.#hasEntry(node, entry),
    );
    if (holders.length >= this.#followersNeeded(entry.epoch)) return;
    const mode = [...(this.#modes.get(entry.epoch) ?? [])].join(' or ');
    context.fail({
      kind: 'safety',
      ruleId: 'too-few-copies',
      rule: `In mode ${mode} a put waits for ${mode === 'sync' ? 'all' : 'more than half of the'} replicas to have it (contract, Mode)`,
      evidence: `${from} acknowledged ${key}=${value} (index ${entry.index}, epoch ${entry.epoch}) at ${formatSeconds(context.nowMs)}; ${this.#describeCopies(entry.epoch, primary)}`,
      lookAt:
        'which replies say that an entry is on another disk, and how far does each of them go?',
    });
  }

  /**
   * Whether a replica is known to have this entry. A later primary shows that by sending it, and a
   * follower by acknowledging it.
   */
  #hasEntry(node: NodeId, { epoch, index }: Entry): boolean {
    return [...this.#modes.keys()].some((later) => {
      if (later < epoch) return false;
      const witnesses = this.#primaries.get(later) === node ? this.#replicas : [node];
      return witnesses.some(
        (witness) => (this.#acks.get(`${witness} ${later}`)?.end.index ?? 0) >= index,
      );
    });
  }

  #onFence({ from, args, body }: ReplyOf<'fence'>, context: InvariantContext): void {
    const { epoch } = args;
    const { ok, last } = body;
    if (!ok) return;
    const description = `promised itself to epoch ${epoch} at ${formatSeconds(context.nowMs)}`;
    this.#recordPromise(from, { epoch, description, upTo: last.index });
    const ack = this.#latestAcks.get(from);
    if (!ack || (this.#highestEpochs.get(from) ?? 0) > ack.epoch || last.index >= ack.end.index)
      return;
    context.fail({
      kind: 'safety',
      ruleId: 'fence-too-low',
      rule: 'A replica answers a fence with the end of its log, committed or not (contract, FenceReply)',
      evidence: `at ${formatSeconds(ack.atMs)} ${from} said that it had everything up to index ${ack.end.index}; at ${formatSeconds(context.nowMs)} it answered the fence of epoch ${epoch} that its log ended at index ${last.index}`,
      lookAt: 'an entry that is on this disk and not known to be committed: who may count on it?',
    });
  }

  #recordPromise(node: NodeId, promised: EpochPromise): void {
    const before = this.#promised.get(node) ?? NO_PROMISE;
    if (promised.epoch < before.epoch) return;
    const { epoch, description } = promised.epoch > before.epoch ? promised : before;
    const upTo = Math.max(promised.upTo, promised.epoch > before.epoch ? 0 : before.upTo);
    this.#promised.set(node, { epoch, description, upTo });
  }

  #describeCopies(epoch: Epoch, primary: NodeId | undefined): string {
    const others = this.#replicas.filter((node) => node !== primary);
    const descriptions = others.map((node) => {
      const ack = this.#acks.get(`${node} ${epoch}`);
      return `${node} had confirmed ${ack ? `up to index ${ack.end.index}` : 'nothing'}`;
    });
    return descriptions.join(', ');
  }
}

function endOf(method: string, args: unknown): Place {
  if (method === 'install') return (args as InstallArgs).snapshot;
  const { prev, entries } = args as AppendArgs;
  return entries.at(-1) ?? prev;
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
        context.fail({
          kind: 'safety',
          ruleId: 'done-twice',
          rule: 'A put that was answered with not-primary is certainly not done (contract, PutReply)',
          evidence: `${put} was put once, and is in the log twice: ${first.node} applied it at index ${first.entry.index} at ${formatSeconds(first.atMs)}, ${node} at index ${entry.index} at ${formatSeconds(context.nowMs)}`,
          lookAt: 'which answer made the client ask again, and what became of the first try?',
        });
      }
    },
  };
}

export const replicationSafety = (): Invariant<ReplicatedKvContract> => new ReplicationInvariant();
