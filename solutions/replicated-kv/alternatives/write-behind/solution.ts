/**
 * An alternative replica, written from the handout alone: the variant `write-behind`. Its memory is
 * authoritative and the disk catches up. It sends no entries to an unresponsive follower, retains
 * some committed entries for lagging ones, resumes from the commit index in its log, and confirms
 * gets in rounds.
 */
import { type NodeId, sleep } from 'faultlab/node';
import type {
  AppendArgs,
  AppendReply,
  Entry,
  Epoch,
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
} from '../../contract.ts';
import { VIEW_SERVICE } from '../../contract.ts';
import { Wal } from '../../wal.ts';

/** How often the view service is polled. It expects at least two polls in 400 ms. */
const ASK_EVERY_MS = 50;
const HEARTBEAT_MS = 50;
const APPEND_TIMEOUT_MS = 100;
const MAX_BATCH = 50;
/** Committed entries kept for followers that are behind. The log may grow to four checkpoints. */
const RETAINED_ENTRIES = 25;

type Item =
  /** An entry overwrites the one at its index and all after it. */
  | { readonly entry: Entry; readonly commit: LogIndex }
  | { readonly promised: Epoch; readonly served: Epoch }
  /** The log is empty after this. */
  | { readonly base: Snapshot }
  | 'nothing';

interface Follower {
  readonly id: NodeId;
  /** The follower's log matches up to this index. */
  matched: LogIndex;
  /** The next entry to be sent. */
  next: LogIndex;
  /** Whether it answered the last request, so that entries are worth sending. */
  isReachable: boolean;
  /** The newest round in which it has confirmed this primary. */
  confirmed: number;
  wake: () => void;
  /** An entry that the follower has committed and this log does not have. */
  divergedCommit: LogPosition | undefined;
}

/** The state that only a primary has. */
interface PrimaryState {
  readonly epoch: Epoch;
  readonly view: View;
  readonly followers: Follower[];
  /** The first entry of this epoch. */
  readonly first: LogIndex;
  readonly waiting: Map<LogIndex, (reply: PutReply) => void>;
  durable: LogIndex;
  round: number;
  pendingReads: { round: number; done(): void }[];
}

export default class Replica implements ReplicaLike {
  readonly #node: ReplicaContext;
  readonly #wal: Wal<Item>;
  #resolveReady: () => void = () => {};
  readonly #ready = new Promise<void>((resolve) => {
    this.#resolveReady = resolve;
  });

  #promised: Epoch = 0;
  #servedEpoch: Epoch = 0;
  #base: Snapshot = { index: 0, epoch: 0, values: {} };
  /** The entries after the base. */
  #log: Entry[] = [];
  #commit: LogIndex = 0;
  /** The values after the entry at `#commit`. */
  #values = new Map<string, string>();

  /** Counts changes of what must be durable. */
  #changeCount = 0;
  #durableChanges = 0;
  #primaryState: PrimaryState | undefined;

  constructor(node: ReplicaContext) {
    this.#node = node;
    this.#wal = new Wal<Item>({
      disk: node.disk,
      file: 'log',
      checkpoint: () => this.#checkpoint(),
      durable: () => {},
    });
    node.serve('append', (args) => this.#onAppend(args));
    node.serve('install', (args) => this.#onInstall(args));
    node.serve('fence', (args) => this.#onFence(args));
    node.serve('put', (args) => this.#onPut(args));
    node.serve('get', (args) => this.#onGet(args));
    node.serve('read', (args) => this.#onRead(args));
  }

  /** @see ReplicaLike.start */
  async start(): Promise<void> {
    let commit = 0;
    for (const item of await this.#wal.open()) {
      if (item === 'nothing') continue;
      if ('base' in item) {
        this.#base = item.base;
        this.#log = [];
        commit = item.base.index;
      } else if ('promised' in item) {
        this.#promised = item.promised;
        this.#servedEpoch = item.served;
      } else {
        if (item.entry.index <= this.#base.index) continue;
        this.#log.length = item.entry.index - this.#base.index - 1;
        this.#log.push(item.entry);
        commit = item.commit;
      }
    }
    this.#restore();
    this.#applyUpTo(commit);
    this.#resolveReady();
    setInterval(() => void this.#askForView(), ASK_EVERY_MS);
    void this.#askForView();
  }

  /** @see ReplicaLike.contents */
  async contents(): Promise<Readonly<Record<string, string>>> {
    await this.#ready;
    const values = new Map(this.#values);
    for (const entry of this.#log) if (entry.index > this.#commit) put(values, entry);
    return Object.fromEntries(values);
  }

  /** @see ReplicaLike.inspect */
  inspect(): ReplicaState {
    return {
      role: this.#primaryState ? 'primary' : 'follower',
      epoch: this.#primaryState?.epoch ?? this.#promised,
      lastIndex: this.#last.index,
      commit: this.#commit,
    };
  }

  // ── The log ───────────────────────────────────────────────────────────────────────────────────

  get #last(): LogPosition {
    const { index, epoch } = this.#log.at(-1) ?? this.#base;
    return { index, epoch };
  }

  #positionAt(index: LogIndex): LogPosition | undefined {
    const position = index === this.#base.index ? this.#base : this.#entryAt(index);
    return position && { index, epoch: position.epoch };
  }

  #entryAt(index: LogIndex): Entry | undefined {
    return this.#log[index - this.#base.index - 1];
  }

  #has(position: LogPosition): boolean {
    return this.#positionAt(position.index)?.epoch === position.epoch;
  }

  /** Appends an entry, truncating the log at its index first. */
  #appendEntry(entry: Entry): void {
    this.#log.length = entry.index - this.#base.index - 1;
    this.#log.push(entry);
    if (this.#commit >= entry.index) {
      // Only in mode async: what was committed in an earlier epoch is lost.
      const commit = entry.index - 1;
      this.#restore();
      this.#applyUpTo(commit);
    }
    this.#record({ entry, commit: this.#commit });
  }

  #restore(): void {
    this.#values = new Map(Object.entries(this.#base.values));
    this.#commit = this.#base.index;
    this.#node.emit('restore', { index: this.#commit });
  }

  #applyUpTo(commit: LogIndex): void {
    while (this.#commit < commit) {
      const entry = this.#entryAt(this.#commit + 1);
      if (!entry) break;
      this.#commit++;
      put(this.#values, entry);
      this.#node.emit('apply', entry);
      this.#primaryState?.waiting.get(entry.index)?.({ ok: true, version: entry.index });
      this.#primaryState?.waiting.delete(entry.index);
    }
    // Compact the log from time to time.
    const retained = this.#commit - this.#base.index;
    if (retained > 2 * RETAINED_ENTRIES) {
      const values = new Map(Object.entries(this.#base.values));
      const compacted = this.#log.splice(0, retained - RETAINED_ENTRIES);
      for (const entry of compacted) put(values, entry);
      const { index, epoch } = compacted.at(-1) as Entry;
      this.#base = { index, epoch, values: Object.fromEntries(values) };
    }
  }

  // ── The disk ──────────────────────────────────────────────────────────────────────────────────

  #checkpoint(): Item[] {
    return [
      { base: this.#base },
      { promised: this.#promised, served: this.#servedEpoch },
      ...this.#log.map((entry) => ({ entry, commit: Math.min(this.#commit, entry.index - 1) })),
    ];
  }

  /** Starts writing a change that has been made in memory. */
  #record(item: Item): void {
    const change = ++this.#changeCount;
    void this.#write(item, change);
  }

  async #write(item: Item, change: number): Promise<void> {
    try {
      await this.#wal.append(item);
      this.#durableChanges = Math.max(this.#durableChanges, change);
    } catch {
      // The next write rewrites the whole log, including this item.
      await sleep(10);
      if (this.#durableChanges < change) void this.#write('nothing', this.#changeCount);
    }
    this.#onDurable();
  }

  #durableWaiters: { change: number; done(): void }[] = [];

  #onDurable(): void {
    const done = this.#durableWaiters.filter(({ change }) => change <= this.#durableChanges);
    this.#durableWaiters = this.#durableWaiters.filter(
      ({ change }) => change > this.#durableChanges,
    );
    for (const waiter of done) waiter.done();
  }

  /** Resolves when all changes so far are durable. */
  #whenDurable(): Promise<void> {
    const change = this.#changeCount;
    if (change <= this.#durableChanges) return Promise.resolve();
    return new Promise((done) => {
      this.#durableWaiters.push({ change, done });
    });
  }

  // ── The primary ───────────────────────────────────────────────────────────────────────────────

  async #askForView(): Promise<void> {
    const epoch = this.#primaryState?.epoch ?? 0;
    try {
      const view = await this.#node.call(VIEW_SERVICE, 'view', { epoch }, { timeoutMs: 100 });
      if (this.#primaryState && view.epoch > this.#primaryState.epoch) this.#stepDown();
      if (view.primary === this.#node.id && view.epoch > this.#servedEpoch)
        await this.#promote(view);
    } catch {
      this.#node.log('the view service does not answer');
    }
  }

  /**
   * Becomes primary at most once per epoch: an earlier incarnation may have sent entries that are
   * not on this disk.
   */
  async #promote(view: View): Promise<void> {
    const { epoch } = view;
    if (this.#promised > epoch) return;
    this.#promised = epoch;
    this.#servedEpoch = epoch;
    this.#record({ promised: epoch, served: epoch });
    await this.#whenDurable();
    if (this.#promised > epoch || this.#primaryState) return;
    const first = this.#last.index + 1;
    const primary: PrimaryState = {
      epoch,
      view,
      first,
      followers: view.replicas
        .filter((id) => id !== this.#node.id)
        .map((id) => ({
          id,
          matched: 0,
          next: first,
          isReachable: false,
          confirmed: 0,
          wake: () => {},
          divergedCommit: undefined,
        })),
      waiting: new Map(),
      durable: 0,
      round: 0,
      pendingReads: [],
    };
    this.#primaryState = primary;
    this.#node.log('primary of epoch', epoch);
    for (const follower of primary.followers) void this.#replicate(primary, follower);
    void this.#propose(primary, null, '');
  }

  #stepDown(): void {
    const primary = this.#primaryState;
    this.#primaryState = undefined;
    for (const reply of primary?.waiting.values() ?? []) reply({ ok: false, error: 'maybe' });
    for (const { done } of primary?.pendingReads ?? []) done();
    for (const follower of primary?.followers ?? []) follower.wake();
  }

  async #propose(primary: PrimaryState, key: string | null, value: string): Promise<void> {
    const { index } = this.#last;
    this.#appendEntry({ index: index + 1, epoch: primary.epoch, key, value });
    for (const follower of primary.followers) follower.wake();
    await this.#whenDurable();
    primary.durable = Math.max(primary.durable, index + 1);
    this.#advanceCommit(primary);
  }

  #advanceCommit(primary: PrimaryState): void {
    if (this.#primaryState !== primary) return;
    const matchIndexes = primary.followers.map(({ matched }) => matched).sort((a, b) => b - a);
    const { mode } = primary.view;
    let index = primary.durable;
    if (mode === 'sync') index = Math.min(index, matchIndexes.at(-1) ?? index);
    if (mode === 'quorum') {
      // Half of the replicas, rounded down, besides this one.
      const others = Math.floor(primary.view.replicas.length / 2);
      index = Math.min(index, matchIndexes[others - 1] ?? index);
    }
    if (index >= primary.first) this.#applyUpTo(index);
  }

  /** Keeps one follower up to date, with one request at a time. */
  async #replicate(primary: PrimaryState, follower: Follower): Promise<void> {
    while (this.#primaryState === primary) {
      const round = primary.round;
      const sentAt = performance.now();
      try {
        const reply = await this.#send(primary, follower);
        if (this.#primaryState !== primary) return;
        if (reply.epoch > primary.epoch) return this.#stepDown();
        follower.isReachable = true;
        follower.confirmed = Math.max(follower.confirmed, round);
        this.#confirmReads(primary);
        this.#advanceCommit(primary);
      } catch {
        follower.isReachable = false;
      }
      if (this.#primaryState !== primary) return;
      const hasMore =
        follower.isReachable &&
        (follower.matched < this.#last.index || follower.confirmed < primary.round);
      if (!hasMore) {
        const idleMs = HEARTBEAT_MS - (performance.now() - sentAt);
        await new Promise<void>((resolve) => {
          follower.wake = resolve;
          setTimeout(resolve, Math.max(0, idleMs));
        });
      }
    }
  }

  async #send(primary: PrimaryState, follower: Follower): Promise<AppendReply> {
    const { epoch } = primary;
    const timeoutMs = APPEND_TIMEOUT_MS;
    const prev = this.#positionAt(follower.next - 1);
    if (!prev || follower.divergedCommit) {
      const snapshot = this.#base;
      const args = { epoch, snapshot, divergedCommit: follower.divergedCommit };
      const reply = await this.#node.call(follower.id, 'install', args, { timeoutMs });
      if (reply.ok) {
        follower.divergedCommit = undefined;
        follower.matched = Math.max(follower.matched, snapshot.index);
        follower.next = follower.matched + 1;
      }
      return reply;
    }
    const entries = follower.isReachable
      ? this.#log.slice(prev.index - this.#base.index).slice(0, MAX_BATCH)
      : [];
    const args = { epoch, prev, entries, commit: this.#commit };
    const reply = await this.#node.call(follower.id, 'append', args, { timeoutMs });
    if (reply.ok) {
      follower.matched = Math.max(follower.matched, prev.index + entries.length);
      follower.next = follower.matched + 1;
    } else if (reply.epoch === epoch) {
      const { agreed } = reply;
      follower.next = agreed.index + 1;
      if (agreed.index >= this.#base.index && !this.#has(agreed)) follower.divergedCommit = agreed;
    }
    return reply;
  }

  #confirmReads(primary: PrimaryState): void {
    const rounds = primary.followers.map(({ confirmed }) => confirmed).sort((a, b) => b - a);
    const round = rounds[Math.floor(primary.view.replicas.length / 2) - 1] ?? primary.round;
    const done = primary.pendingReads.filter((check) => check.round <= round);
    primary.pendingReads = primary.pendingReads.filter((check) => check.round > round);
    for (const check of done) check.done();
  }

  /** @see PutReply */
  async #onPut({ key, value }: PutArgs): Promise<PutReply> {
    await this.#ready;
    const primary = this.#primaryState;
    if (!primary) return { ok: false, error: 'not-primary' };
    return new Promise((resolve) => {
      primary.waiting.set(this.#last.index + 1, resolve);
      void this.#propose(primary, key, value);
    });
  }

  /** @see GetReply */
  async #onGet({ key }: GetArgs): Promise<GetReply> {
    await this.#ready;
    const primary = this.#primaryState;
    if (!primary) return { ok: false, error: 'not-primary' };
    if (primary.view.mode !== 'async') {
      // A majority must confirm, after this get arrived, that it knows of no later primary.
      await new Promise<void>((done) => {
        primary.pendingReads.push({ round: ++primary.round, done });
        for (const follower of primary.followers) follower.wake();
      });
    }
    if (this.#primaryState !== primary) return { ok: false, error: 'not-primary' };
    if (this.#commit < primary.first) return { ok: false, error: 'unavailable' };
    return { ok: true, value: this.#values.get(key) ?? null, version: this.#commit };
  }

  // ── The follower ──────────────────────────────────────────────────────────────────────────────

  /** Whether to accept requests from the primary of this epoch. A higher epoch is adopted. */
  #acceptsEpoch(epoch: Epoch): boolean {
    if (epoch < this.#promised) return false;
    if (epoch > this.#promised) {
      this.#promised = epoch;
      this.#record({ promised: epoch, served: this.#servedEpoch });
    }
    if (this.#primaryState) this.#stepDown();
    return true;
  }

  /** @see AppendReply */
  async #onAppend({ epoch, prev, entries, commit }: AppendArgs): Promise<AppendReply> {
    await this.#ready;
    const agreed = () => this.#positionAt(this.#commit) as LogPosition;
    if (!this.#acceptsEpoch(epoch)) return { ok: false, epoch: this.#promised, agreed: agreed() };
    // In mode async, a base of an earlier epoch may cover entries that this primary lacks.
    const isCovered = prev.index < this.#base.index && this.#base.epoch === epoch;
    if (!isCovered && !this.#has(prev)) return { ok: false, epoch, agreed: agreed() };
    for (const entry of entries) {
      if (entry.index > this.#base.index && !this.#has(entry)) this.#appendEntry(entry);
    }
    const end = prev.index + entries.length;
    await this.#whenDurable();
    if (this.#promised === epoch) this.#applyUpTo(Math.min(commit, end));
    return { ok: true, epoch: this.#promised, agreed: agreed() };
  }

  /** @see AppendReply */
  async #onInstall(args: InstallArgs & { divergedCommit?: LogPosition }): Promise<AppendReply> {
    await this.#ready;
    const { epoch, snapshot, divergedCommit } = args;
    const agreed = () => this.#positionAt(this.#commit) as LogPosition;
    if (!this.#acceptsEpoch(epoch)) return { ok: false, epoch: this.#promised, agreed: agreed() };
    const hasDiverged = divergedCommit !== undefined && this.#has(divergedCommit);
    const isBehind = snapshot.index > this.#commit && !this.#has(snapshot);
    if (hasDiverged || isBehind) {
      this.#base = snapshot;
      this.#log = [];
      this.#record({ base: snapshot });
      this.#restore();
    }
    await this.#whenDurable();
    return { ok: true, epoch: this.#promised, agreed: agreed() };
  }

  /** @see FenceReply */
  async #onFence({ epoch }: FenceArgs): Promise<FenceReply> {
    await this.#ready;
    if (epoch < this.#promised) return { ok: false, last: this.#last };
    if (epoch > this.#promised) {
      this.#promised = epoch;
      this.#record({ promised: epoch, served: this.#servedEpoch });
      if (this.#primaryState) this.#stepDown();
    }
    await this.#whenDurable();
    return { ok: this.#promised === epoch, last: this.#last };
  }

  /** @see ReadReply */
  async #onRead({ key, version }: ReadArgs): Promise<ReadReply> {
    await this.#ready;
    const endMs = performance.now() + 150;
    while (this.#commit < version && performance.now() < endMs) await sleep(10);
    if (this.#commit < version) return { ok: false, error: 'behind' };
    return { ok: true, value: this.#values.get(key) ?? null, version: this.#commit };
  }
}

function put(values: Map<string, string>, entry: Entry): void {
  if (entry.key !== null) values.set(entry.key, entry.value);
}
