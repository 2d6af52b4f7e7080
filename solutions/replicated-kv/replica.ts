/**
 * A replica, which is either the primary of an epoch or a follower. Safety rests on three rules:
 *
 * 1. A replica accepts nothing from an epoch below the one that it has promised, and a promise is
 * durable before it is announced.
 * 2. A follower's log matches the primary's, without gaps, up to the index that it acknowledged.
 * 3. A primary commits an entry of its own epoch once it knows of as many durable copies as the
 * mode requires. Earlier entries are committed with it, so a new primary first appends a no-op.
 */
import { sleep } from 'faultlab/node';
import type {
  AppendArgs,
  AppendReply,
  Entry,
  FenceArgs,
  FenceReply,
  GetArgs,
  GetReply,
  InstallArgs,
  LogIndex,
  LogPosition,
  PutArgs,
  PutReply,
  ReadArgs,
  ReadReply,
  ReplicaContext,
  ReplicaLike,
  ReplicaState,
  Snapshot,
  View,
} from './contract.ts';
import { VIEW_SERVICE } from './contract.ts';
import { Log, type WalRecord } from './log.ts';
import { Primary } from './primary.ts';
import { Wal } from './wal.ts';

const ASK_EVERY_MS = 50;
/** How long a read waits for the replica to catch up. */
const READ_WAIT_MS = 200;
const DISK_PAUSE_MS = 20;

/**
 * `divergedCommit` is an entry that the receiver has committed, but that the sender does not have.
 */
type InstallRequest = InstallArgs & { readonly divergedCommit?: LogPosition | undefined };

export default class Replica implements ReplicaLike {
  readonly #node: ReplicaContext;
  readonly #wal: Wal<WalRecord>;
  readonly #log = new Log();
  readonly #ready: Promise<void>;
  #resolveReady: () => void = () => {};
  #promised = 0;
  /** The epoch of the last view that this incarnation adopted. */
  #servingEpoch = 0;
  #primary: Primary | undefined;
  #values = new Map<string, string>();
  /** Everything up to here is committed and in the values. */
  #applied = 0;
  #pendingWrites: Promise<void> = Promise.resolve();

  constructor(node: ReplicaContext) {
    this.#node = node;
    this.#ready = new Promise((resolve) => {
      this.#resolveReady = resolve;
    });
    this.#wal = new Wal<WalRecord>({
      disk: node.disk,
      file: 'log',
      checkpoint: () => this.#checkpoint(),
      checkpointCoversPending: true,
      durable: () => {},
    });
    node.serve('append', (args) => this.#onAppend(args));
    node.serve('install', (args) => this.#onInstall(args));
    node.serve('fence', (args) => this.#onFence(args));
    node.serve('put', (args) => this.#onPut(args));
    node.serve('get', (args) => this.#onGet(args));
    node.serve('read', (args) => this.#onRead(args));
  }

  async start(): Promise<void> {
    for (const item of await this.#wal.open()) this.#replay(item);
    this.#resolveReady();
    void this.#askForView();
    setInterval(() => void this.#askForView(), ASK_EVERY_MS);
  }

  async contents(): Promise<Readonly<Record<string, string>>> {
    await this.#ready;
    const values = new Map(this.#values);
    for (const { key, value } of this.#log.from(this.#applied + 1)) {
      if (key !== null) values.set(key, value);
    }
    return Object.fromEntries(values);
  }

  inspect(): ReplicaState {
    const role = this.#primary === undefined ? 'follower' : 'primary';
    const lastIndex = this.#log.last.index;
    return { role, epoch: this.#promised, lastIndex, commit: this.#applied };
  }

  // ── The disk ──────────────────────────────────────────────────────────────────────────────────

  #replay(item: WalRecord): void {
    if ('promised' in item) this.#promised = item.promised;
    else if ('snapshot' in item) this.#restore(item.snapshot);
    else this.#log.put(item);
  }

  #checkpoint(): WalRecord[] {
    const values = Object.fromEntries(this.#values);
    this.#log.compact({ ...this.#log.positionAt(this.#applied), values });
    const snapshot = this.#log.base;
    return [{ promised: this.#promised }, { snapshot }, ...this.#log.from(snapshot.index + 1)];
  }

  /** Resolves when this item and all earlier ones are durable. */
  #write(item: WalRecord): Promise<void> {
    const write = async () => {
      for (let next = item; ; next = { promised: this.#promised }) {
        try {
          return await this.#wal.append(next);
        } catch {
          // The next write rewrites the whole log, including this item. Appending the item again
          // would be wrong: it may be outdated by then, and would overwrite later entries.
          await sleep(DISK_PAUSE_MS);
        }
      }
    };
    const earlier = this.#pendingWrites;
    this.#pendingWrites = Promise.all([earlier, write()]).then(() => {});
    return this.#pendingWrites;
  }

  // ── Applying the log ──────────────────────────────────────────────────────────────────────────

  #restore(snapshot: Snapshot): void {
    this.#log.compact(snapshot);
    this.#values = new Map(Object.entries(snapshot.values));
    this.#applied = snapshot.index;
    this.#node.emit('restore', { index: snapshot.index });
  }

  #commit(index: LogIndex): void {
    while (this.#applied < index) {
      const entry = this.#log.at(this.#applied + 1);
      if (entry === undefined) return;
      this.#applied = entry.index;
      if (entry.key !== null) this.#values.set(entry.key, entry.value);
      this.#node.emit('apply', entry);
    }
  }

  // ── Views ─────────────────────────────────────────────────────────────────────────────────────

  async #askForView(): Promise<void> {
    try {
      const epoch = this.#servingEpoch;
      const view = await this.#node.call(VIEW_SERVICE, 'view', { epoch }, { timeoutMs: 100 });
      await this.#adoptView(view);
    } catch {
      // The next poll retries.
    }
  }

  async #adoptView(view: View): Promise<void> {
    if (view.epoch <= this.#servingEpoch || view.epoch < this.#promised) return;
    if (view.primary !== this.#node.id) {
      await this.#promise(view.epoch);
      this.#servingEpoch = Math.max(this.#servingEpoch, view.epoch);
      return;
    }
    // An earlier incarnation was primary of this epoch, and may have sent entries that it then
    // lost.
    if (this.#log.last.epoch >= view.epoch) return;
    this.#servingEpoch = view.epoch;
    await this.#promise(view.epoch);
    // A later primary may have appended to the log meanwhile.
    if (this.#promised > view.epoch) return;
    const first = this.#newEntry(view.epoch, null, '');
    await this.#write(first);
    if (this.#promised !== view.epoch) return;
    this.#primary = new Primary(this.#node, view, this.#log, {
      commit: (index) => this.#commit(index),
      applied: () => this.#applied,
      deposed: (epoch) => void this.#promise(epoch),
      snapshot: () => {
        return { ...this.#log.positionAt(this.#applied), values: Object.fromEntries(this.#values) };
      },
    });
    this.#primary.onDurable(first.index);
  }

  /** Promises to refuse all earlier epochs. Resolves when the promise is durable. */
  async #promise(epoch: number): Promise<void> {
    if (epoch > this.#promised) {
      this.#promised = epoch;
      this.#primary?.close();
      this.#primary = undefined;
      void this.#write({ promised: epoch });
    }
    await this.#pendingWrites;
  }

  async #onFence({ epoch }: FenceArgs): Promise<FenceReply> {
    await this.#ready;
    const ok = epoch > this.#promised;
    if (ok) await this.#promise(epoch);
    return { ok, last: this.#log.positionAt(this.#log.last.index) };
  }

  // ── The primary ───────────────────────────────────────────────────────────────────────────────

  #newEntry(epoch: number, key: string | null, value: string): Entry {
    const entry = { index: this.#log.last.index + 1, epoch, key, value };
    this.#log.put(entry);
    return entry;
  }

  async #onPut({ key, value }: PutArgs): Promise<PutReply> {
    const primary = this.#primary;
    if (primary === undefined) return { ok: false, error: 'not-primary' };
    const { index } = this.#newEntry(this.#promised, key, value);
    const durable = this.#write(this.#log.at(index) as Entry);
    primary.wakeReplicators();
    void durable.then(() => primary.onDurable(index));
    const isCommitted = await primary.waitForCommit(index);
    return isCommitted ? { ok: true, version: index } : { ok: false, error: 'maybe' };
  }

  async #onGet({ key }: GetArgs): Promise<GetReply> {
    const primary = this.#primary;
    if (primary === undefined) return { ok: false, error: 'not-primary' };
    if (!(await primary.confirmLeadership())) return { ok: false, error: 'unavailable' };
    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied };
  }

  // ── A follower ────────────────────────────────────────────────────────────────────────────────

  async #onAppend({ epoch, prev, entries, commit }: AppendArgs): Promise<AppendReply> {
    await this.#ready;
    if (epoch < this.#promised) return this.#reply(false);
    void this.#promise(epoch);
    const conflict = entries.find((entry) => !this.#log.has(entry));
    const conflictsWithApplied = conflict !== undefined && conflict.index <= this.#applied;
    if (!this.#log.has(prev) || conflictsWithApplied) return this.#reply(false);
    const newEntries = conflict === undefined ? [] : entries.slice(conflict.index - prev.index - 1);
    for (const entry of newEntries) {
      this.#log.put(entry);
      void this.#write(entry);
    }
    await this.#pendingWrites;
    if (epoch < this.#promised) return this.#reply(false);
    this.#commit(Math.min(commit, prev.index + entries.length));
    return this.#reply(true);
  }

  async #onInstall({ epoch, snapshot, divergedCommit }: InstallRequest): Promise<AppendReply> {
    await this.#ready;
    if (epoch < this.#promised) return this.#reply(false);
    void this.#promise(epoch);
    // Ignore a stale snapshot, which would undo the entries after it.
    const hasDiverged = divergedCommit !== undefined && this.#log.has(divergedCommit);
    if (hasDiverged || snapshot.index > this.#applied) {
      this.#restore(snapshot);
      void this.#write({ snapshot });
    }
    await this.#pendingWrites;
    return this.#reply(true);
  }

  #reply(ok: boolean): AppendReply {
    return { ok, epoch: this.#promised, agreed: this.#log.positionAt(this.#applied) };
  }

  async #onRead({ key, version }: ReadArgs): Promise<ReadReply> {
    const endMs = performance.now() + READ_WAIT_MS;
    while (this.#applied < version) {
      if (performance.now() > endMs) return { ok: false, error: 'behind' };
      await sleep(5);
    }
    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied };
  }
}
