/**
 * An ok is worth as much as the fsync before it: who says that an entry is safe, or promises itself to an
 * epoch, must have begun and finished an fsync since that came. For a put its primary must have, whoever
 * answers. A lie is found when it is told, and not only where power is lost.
 */
import type { Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { s } from '../kit/words.ts';
import type {
  AppendArgs,
  AppendReply,
  Entry,
  Epoch,
  FenceArgs,
  InstallArgs,
  LogIndex,
  PutArgs,
  PutReply,
  View,
} from './contract.ts';

/** Something that reached a node, and when: everything up to `upTo`. */
interface Came {
  readonly upTo: number;
  readonly atMs: number;
}

interface Synced {
  readonly fromMs: number;
  readonly toMs: number;
}

class Disks implements Invariant {
  readonly name = 'disks';
  /** When each fsync under way began: they end in this order. */
  readonly #begun = new Map<NodeId, number[]>();
  /** The last fsync of each node that succeeded. */
  readonly #synced = new Map<NodeId, Synced>();
  /** The last one that failed. */
  readonly #failed = new Map<NodeId, Synced>();
  /** When an entry first reached a node, by node, index and epoch. */
  readonly #entries = new Map<NodeId, Map<string, number>>();
  /** Snapshots bring all entries up to an index. */
  readonly #snapshots = new Map<NodeId, Came[]>();
  /** When a node first heard of an epoch. */
  readonly #epochs = new Map<NodeId, Came[]>();
  /** When a put first reached any replica: it may be sent again, or on. */
  readonly #asked = new Map<string, number>();
  readonly #primaries = new Map<Epoch, NodeId>();
  readonly #applied = new Map<LogIndex, Entry>();

  onEmit(_node: NodeId, name: string, value: unknown): void {
    if (name === 'view') this.#primaries.set((value as View).epoch, (value as View).primary);
    if (name === 'apply') this.#applied.set((value as Entry).index, value as Entry);
  }

  onFsync(node: NodeId, phase: 'begin' | 'done', { nowMs }: InvariantContext): void {
    const begun = this.#begun.get(node) ?? [];
    this.#begun.set(node, begun);
    if (phase === 'begin') begun.push(nowMs);
    else this.#synced.set(node, { fromMs: begun.shift() ?? nowMs, toMs: nowMs });
  }

  onFsyncFailed(node: NodeId, { nowMs }: InvariantContext): void {
    this.#failed.set(node, { fromMs: this.#begun.get(node)?.shift() ?? nowMs, toMs: nowMs });
  }

  onCrash(node: NodeId): void {
    this.#begun.delete(node);
    // What the next life finds on its disk is durable, whenever it was written.
    const entries = this.#entries.get(node) ?? new Map<string, number>();
    for (const place of entries.keys()) entries.set(place, 0);
    for (const came of [this.#snapshots, this.#epochs]) {
      const last = came.get(node)?.at(-1);
      came.set(node, last === undefined ? [] : [{ ...last, atMs: 0 }]);
    }
  }

  onDeliver({ kind, method, to, body }: WireMessage, { nowMs }: InvariantContext): void {
    if (kind === 'reply') {
      if (method === 'view') note(this.#epochs, to, (body as View).epoch, nowMs);
      return;
    }
    if (method === 'put') {
      const put = wordsOf(body);
      if (!this.#asked.has(put)) this.#asked.set(put, nowMs);
    }
    if (method !== 'append' && method !== 'install' && method !== 'fence') return;
    note(this.#epochs, to, (body as AppendArgs | InstallArgs | FenceArgs).epoch, nowMs);
    if (method === 'install') {
      note(this.#snapshots, to, (body as InstallArgs).snapshot.index, nowMs);
    }
    if (method !== 'append') return;
    const entries = this.#entries.get(to) ?? new Map<string, number>();
    this.#entries.set(to, entries);
    for (const entry of (body as AppendArgs).entries) {
      if (!entries.has(placeOf(entry))) entries.set(placeOf(entry), nowMs);
    }
  }

  onSend({ kind, method, from, args, body }: WireMessage, watch: InvariantContext): void {
    if (kind !== 'reply' || (body as AppendReply | PutReply).ok !== true) return;
    if (method === 'put') this.#checkPut(from, args as PutArgs, body as PutReply, watch);
    if (method === 'append') this.#checkAppend(from, args as AppendArgs, watch);
    if (method === 'fence') this.#checkPromise(from, args as FenceArgs, watch);
  }

  #checkPromise(from: NodeId, { epoch }: FenceArgs, watch: InvariantContext): void {
    const cameMs = firstOf(this.#epochs.get(from), epoch);
    if (this.#isSynced(from, cameMs)) return;
    watch.fail({
      kind: 'safety',
      ruleId: 'promise-not-on-disk',
      rule: 'A promise to a new epoch is durable before it is announced (contract, FenceReply)',
      evidence: `${from} first heard of epoch ${epoch} at ${s(cameMs ?? 0)}, and promised itself to it at ${s(watch.nowMs)}; ${this.#lastSync(from, cameMs)}`,
      lookAt: 'which fsync makes this promise durable, and what if it fails?',
    });
  }

  /** The entry is on the disk of the primary that made it, or of a later one that has taken it over. */
  #checkPut(from: NodeId, args: PutArgs, reply: PutReply, watch: InvariantContext): void {
    const entry = reply.ok ? this.#applied.get(reply.version) : undefined;
    const primaries = [...this.#primaries]
      .filter(([epoch]) => epoch >= (entry?.epoch ?? 0))
      .map(([, node]) => node);
    const put = wordsOf(args);
    this.#expectSynced(primaries, { what: put, cameMs: this.#asked.get(put), by: from }, watch);
  }

  #checkAppend(from: NodeId, { entries }: AppendArgs, watch: InvariantContext): void {
    const last = entries.at(-1);
    // A primary of the past has written its own entries without being sent them.
    if (last === undefined || this.#primaries.get(last.epoch) === from) return;
    const alone = this.#entries.get(from)?.get(placeOf(last));
    const within = firstOf(this.#snapshots.get(from), last.index);
    const cameMs = alone === undefined ? undefined : Math.min(alone, within ?? alone);
    const what = `index ${last.index} (epoch ${last.epoch})`;
    this.#expectSynced([from], { what, cameMs, by: from }, watch);
  }

  #isSynced(node: NodeId, cameMs: number | undefined): boolean {
    return !cameMs || (this.#synced.get(node)?.fromMs ?? -1) >= cameMs;
  }

  /** One of these nodes has begun and finished an fsync since then. */
  #expectSynced(
    nodes: readonly NodeId[],
    { what, cameMs, by }: { what: string; cameMs: number | undefined; by: NodeId },
    watch: InvariantContext,
  ): void {
    if (nodes.some((node) => this.#isSynced(node, cameMs))) return;
    const disk = nodes.includes(by) ? by : (nodes.at(-1) ?? by);
    watch.fail({
      kind: 'safety',
      ruleId: 'not-on-disk',
      rule: 'What a replica says ok to is on a disk (contract, AppendReply and Mode)',
      evidence: `${what} came at ${s(cameMs ?? 0)}, and ${by} said ok to it at ${s(watch.nowMs)}; ${this.#lastSync(disk, cameMs)}`,
      lookAt: 'which fsync says that this is on the disk, and has it succeeded?',
    });
  }

  /** What its disk has done for this node since `cameMs`, or before. */
  #lastSync(node: NodeId, cameMs = 0): string {
    const last = this.#synced.get(node);
    const failed = this.#failed.get(node);
    if (failed && failed.fromMs >= cameMs) {
      return `the fsync of ${node} from ${s(failed.fromMs)} to ${s(failed.toMs)} failed`;
    }
    return last === undefined
      ? `${node} has never synced anything`
      : `the last fsync of ${node} that succeeded ran from ${s(last.fromMs)} to ${s(last.toMs)}`;
  }
}

/** Only what goes beyond all that came before. */
function note(all: Map<NodeId, Came[]>, node: NodeId, upTo: number, atMs: number): void {
  const before = all.get(node) ?? [];
  if ((before.at(-1)?.upTo ?? 0) < upTo) all.set(node, [...before, { upTo, atMs }]);
}

/** When the first came that covers `what`. */
const firstOf = (came: readonly Came[] | undefined, what: number) =>
  came?.find(({ upTo }) => upTo >= what)?.atMs;

const wordsOf = (args: unknown) => `${(args as PutArgs).key}=${(args as PutArgs).value}`;
const placeOf = ({ index, epoch }: Entry) => `${index} ${epoch}`;

export const disks = (): Invariant => new Disks();
