/**
 * Another replica, written from the handout alone: the variant `third` of variants.ts. Its followers pass
 * puts on to the primary, it works off all that others want written one after another, keeps nothing in
 * memory that is not durable, asks the view service before it answers a get, and tells a put its fate even
 * after it was replaced.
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
  Place,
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

/** How often the view service is asked; it counts on at least two questions in 400 ms. */
const ASK_EVERY_MS = 50;
/** How often a follower hears from the primary when there is nothing new. */
const BEAT_MS = 50;
const APPEND_TIMEOUT_MS = 200;
/** After the disk has refused something. */
const DISK_PAUSE_MS = 20;
/** How long a read waits here for what its client has seen already. */
const CATCH_UP_MS = 250;
/** How long a replaced primary waits to learn what became of its open puts. */
const FATE_MS = 700;

/**
 * What is in the log file, in order; an entry takes the place of all from its index on. A promise
 * holds from there on: nothing of an earlier epoch follows it.
 */
type Item =
  | { readonly entry: Entry }
  | { readonly snapshot: Snapshot }
  | { readonly promise: Epoch };

interface WaitingPut {
  readonly args: PutArgs;
  readonly answer: (reply: PutReply) => void;
}

/** A put that is durable here, and of which nobody knows yet whether it will be committed. */
interface OpenPut extends Place {
  readonly answer: WaitingPut['answer'];
}

/** What the primary knows of a follower. */
interface Follower {
  readonly id: NodeId;
  /** The place from which it goes on; undefined: it needs a snapshot. */
  next: LogIndex | undefined;
  /** Up to here it has said ok. */
  copied: LogIndex;
  /** It is not sent any entries until it has answered. */
  answers: boolean;
}

/** The time in which this replica is primary, from its first entry to its replacement. */
interface Reign {
  readonly view: View;
  /** The index of the entry that began it; with this one, all before it is committed. */
  readonly first: LogIndex;
  readonly followers: readonly Follower[];
}

export default class Replica implements ReplicaLike {
  readonly #node: ReplicaContext;
  /** What belongs together is one record. */
  readonly #wal: Wal<readonly Item[]>;
  #started: () => void = () => {};
  readonly #ready = new Promise<void>((resolve) => {
    this.#started = resolve;
  });

  /** The entries after `#base`, all of them durable here. */
  #base: Place = { index: 0, epoch: 0 };
  #log: Entry[] = [];
  /** What is committed is applied at once. */
  #applied: Place = { index: 0, epoch: 0 };
  readonly #values = new Map<string, string>();
  /** Durable. Nothing of an earlier epoch is taken. */
  #promised: Epoch = 0;

  #reign: Reign | undefined;
  #primary: NodeId | undefined;
  #puts: WaitingPut[] = [];
  #isWriting = false;
  #open: OpenPut[] = [];
  /** All that others want written here is worked off one after another. */
  #lastTurn: Promise<unknown> = Promise.resolve();
  /** The question to the view service that is under way, and the one after it. */
  #asked: Promise<unknown> = Promise.resolve();
  #nextAsked: Promise<Epoch | undefined> | undefined;

  constructor(node: ReplicaContext) {
    this.#node = node;
    this.#wal = new Wal<readonly Item[]>({
      disk: node.disk,
      file: 'log',
      checkpoint: () => [this.#checkpoint()],
      durable: (records) => this.#remember(records.flat()),
    });
    node.serve('append', (args) => this.#inTurn(() => this.#onAppend(args)));
    node.serve('install', (args) => this.#inTurn(() => this.#onInstall(args)));
    node.serve('fence', (args) => this.#onFence(args));
    node.serve('put', (args) => this.#onPut(args));
    node.serve('get', (args) => this.#onGet(args));
    node.serve('read', (args) => this.#onRead(args));
  }

  /** @see ReplicaLike.start */
  async start(): Promise<void> {
    this.#remember((await this.#wal.open()).flat());
    this.#started();
    setInterval(() => void this.#askForView(), ASK_EVERY_MS);
  }

  /** @see ReplicaLike.contents */
  async contents(): Promise<Readonly<Record<string, string>>> {
    await this.#ready;
    const values = new Map(this.#values);
    for (const { index, key, value } of this.#log) {
      if (index > this.#applied.index && key !== null) values.set(key, value);
    }
    return Object.fromEntries(values);
  }

  /** @see ReplicaLike.inspect */
  inspect(): ReplicaState {
    return {
      role: this.#reign ? 'primary' : 'follower',
      epoch: Math.max(this.#promised, this.#last().epoch),
      lastIndex: this.#last().index,
      commit: this.#applied.index,
    };
  }

  // ── The log ─────────────────────────────────────────────────────────────────────────────────────

  #last(): Place {
    return this.#log.at(-1) ?? this.#base;
  }

  /** The entry at an index, as far as it is still known. */
  #place(index: LogIndex): Place | undefined {
    return index === this.#base.index ? this.#base : this.#log[index - this.#base.index - 1];
  }

  #has({ index, epoch }: Place): boolean {
    return this.#place(index)?.epoch === epoch;
  }

  /** What has become durable. */
  #remember(items: readonly Item[]): void {
    for (const item of items) {
      if ('promise' in item) {
        this.#promised = Math.max(this.#promised, item.promise);
      } else if ('entry' in item) {
        this.#log.length = item.entry.index - this.#base.index - 1;
        this.#log.push(item.entry);
      } else {
        const { index, epoch, values } = item.snapshot;
        this.#log = this.#has(item.snapshot) ? this.#after(index) : [];
        this.#base = { index, epoch };
        this.#applied = this.#base;
        this.#values.clear();
        for (const [key, value] of Object.entries(values)) this.#values.set(key, value);
        this.#node.emit('restore', { index });
        this.#giveUpOpen();
      }
    }
  }

  #after(index: LogIndex): Entry[] {
    return this.#log.slice(index - this.#base.index);
  }

  /** What a new log begins with; what is applied needs no entries any more. */
  #checkpoint(): Item[] {
    this.#log = this.#after(this.#applied.index);
    this.#base = this.#applied;
    return [
      { promise: this.#promised },
      { snapshot: this.#snapshot() },
      ...this.#log.map((entry) => ({ entry })),
    ];
  }

  #snapshot(): Snapshot {
    const { index, epoch } = this.#applied;
    return { index, epoch, values: Object.fromEntries(this.#values) };
  }

  #commit(index: LogIndex): void {
    while (this.#applied.index < index) {
      const entry = this.#place(this.#applied.index + 1) as Entry;
      if (entry.key !== null) this.#values.set(entry.key, entry.value);
      this.#applied = { index: entry.index, epoch: entry.epoch };
      this.#node.emit('apply', entry);
    }
    this.#answerOpen();
  }

  /**
   * What is committed at the index of a put tells its fate, whoever has committed it: it is done, or
   * another entry has its place for ever, and then it is certainly not done.
   */
  #answerOpen(): void {
    const known = this.#open.filter(({ index }) => index <= this.#applied.index);
    this.#open = this.#open.filter(({ index }) => index > this.#applied.index);
    for (const { index, epoch, answer } of known) {
      if (this.#has({ index, epoch })) answer({ ok: true, version: index });
      else answer({ ok: false, error: this.#place(index) ? 'not-primary' : 'maybe' });
    }
  }

  #giveUpOpen(): void {
    for (const { answer } of this.#open) answer({ ok: false, error: 'maybe' });
    this.#open = [];
  }

  // ── The primary ─────────────────────────────────────────────────────────────────────────────────

  async #askForView(): Promise<void> {
    const view = await this.#ask();
    if (view === undefined) return;
    this.#primary = view.primary;
    if (this.#reign && view.epoch > this.#reign.view.epoch) this.#retire();
    if (view.primary === this.#node.id && !this.#reign) await this.#inTurn(() => this.#lead(view));
  }

  async #ask(): Promise<View | undefined> {
    try {
      const epoch = this.#reign?.view.epoch ?? 0;
      return await this.#node.call(VIEW_SERVICE, 'view', { epoch }, { timeoutMs: 100 });
    } catch {
      this.#node.log('the view service does not answer');
      return undefined;
    }
  }

  /**
   * A reign begins with an entry that changes nothing. Before it is durable nobody hears of the reign,
   * and afterwards there is no second one in its epoch: not after a crash either.
   */
  async #lead(view: View): Promise<void> {
    const { epoch } = view;
    if (epoch < this.#promised || epoch <= this.#last().epoch) return;
    const first = this.#last().index + 1;
    try {
      await this.#wal.append([
        { promise: epoch },
        { entry: { index: first, epoch, key: null, value: '' } },
      ]);
    } catch {
      return; // the view service will be asked again
    }
    const followers = view.replicas
      .filter((id) => id !== this.#node.id)
      .map((id) => ({ id, next: first + 1, copied: 0, answers: false }));
    const reign = { view, first, followers };
    this.#reign = reign;
    this.#count(reign);
    for (const follower of followers) void this.#feed(follower, reign);
  }

  /** Somebody else is primary, or soon will be. */
  #retire(): void {
    const reign = this.#reign;
    if (!reign) return;
    this.#reign = undefined;
    for (const { answer } of this.#puts) answer({ ok: false, error: 'not-primary' });
    this.#puts = [];
    if (reign.view.mode === 'async') this.#giveUpOpen();
    else setTimeout(() => !this.#reign && this.#giveUpOpen(), FATE_MS);
  }

  /** Sends a follower what it lacks, for as long as this reign lasts. */
  async #feed(follower: Follower, reign: Reign): Promise<void> {
    while (this.#reign === reign) {
      const begunMs = performance.now();
      await this.#sendTo(follower, reign);
      const isDone = !follower.answers || (follower.next ?? 0) > this.#last().index;
      if (isDone) await sleep(Math.max(1, begunMs + BEAT_MS - performance.now()));
    }
  }

  async #sendTo(follower: Follower, reign: Reign): Promise<void> {
    const { epoch } = reign.view;
    const options = { timeoutMs: APPEND_TIMEOUT_MS };
    const prev = follower.next === undefined ? undefined : this.#place(follower.next - 1);
    try {
      let reply: AppendReply;
      let upTo: LogIndex;
      if (prev === undefined) {
        const snapshot = this.#snapshot();
        upTo = snapshot.index;
        reply = await this.#node.call(follower.id, 'install', { epoch, snapshot }, options);
      } else {
        const entries = follower.answers ? this.#after(prev.index) : [];
        upTo = prev.index + entries.length;
        const place = { index: prev.index, epoch: prev.epoch };
        const args = { epoch, prev: place, entries, commit: this.#applied.index };
        reply = await this.#node.call(follower.id, 'append', args, options);
      }
      if (this.#reign !== reign) return;
      follower.answers = true;
      if (reply.epoch > epoch) this.#retire();
      else if (reply.ok) {
        follower.copied = Math.max(follower.copied, upTo);
        follower.next = upTo + 1;
        this.#count(reign);
      } else follower.next = this.#has(reply.agreed) ? reply.agreed.index + 1 : undefined;
    } catch {
      follower.answers = false;
    }
  }

  /** Commits what is on enough disks: only together with an entry of this reign. */
  #count({ view, first, followers }: Reign): void {
    const copies = [this.#last().index, ...followers.map(({ copied }) => copied)];
    copies.sort((a, b) => b - a);
    const needed = { async: 1, quorum: Math.floor(copies.length / 2) + 1, sync: copies.length };
    const index = view.mode === 'async' ? this.#last().index : (copies[needed[view.mode] - 1] ?? 0);
    if (index >= first) this.#commit(index);
  }

  /** @see PutReply */
  async #onPut(args: PutArgs): Promise<PutReply> {
    await this.#ready;
    if (this.#reign === undefined) {
      const to = this.#primary;
      if ('forwarded' in args || !to || to === this.#node.id)
        return { ok: false, error: 'not-primary' };
      try {
        const more = { ...args, forwarded: true };
        return await this.#node.call(to, 'put', more, { timeoutMs: 600 });
      } catch {
        return { ok: false, error: 'maybe' };
      }
    }
    return new Promise((answer) => {
      this.#puts.push({ args, answer });
      if (!this.#isWriting) void this.#writePuts();
    });
  }

  /** Numbers the puts that wait, and writes them; those that come meanwhile are next. */
  async #writePuts(): Promise<void> {
    this.#isWriting = true;
    while (this.#puts.length > 0 && this.#reign) {
      const reign = this.#reign;
      const { epoch } = reign.view;
      const puts = this.#puts;
      this.#puts = [];
      const first = this.#last().index + 1;
      const items = puts.map(({ args: { key, value } }, i) => ({
        entry: { index: first + i, epoch, key, value },
      }));
      try {
        await this.#wal.append(items);
        puts.forEach(({ answer }, i) => {
          this.#open.push({ index: first + i, epoch, answer });
        });
        if (this.#reign === reign) this.#count(reign);
        else if (reign.view.mode === 'async') this.#giveUpOpen();
      } catch {
        // It may be found on the disk after a crash.
        for (const { answer } of puts) answer({ ok: false, error: 'maybe' });
      }
    }
    this.#isWriting = false;
  }

  /**
   * The view service names a new primary before that one acknowledges anything. So if it still names
   * this one, when asked after the get has come, nothing has been acknowledged elsewhere.
   * @see GetReply
   */
  async #onGet({ key }: GetArgs): Promise<GetReply> {
    await this.#ready;
    const reign = this.#reign;
    if (reign === undefined) return { ok: false, error: 'not-primary' };
    if (reign.view.mode !== 'async') {
      const epoch = await this.#askedFromNowOn();
      if (this.#reign !== reign) return { ok: false, error: 'not-primary' };
      const knowsAll = this.#applied.index >= reign.first;
      if (epoch !== reign.view.epoch || !knowsAll) return { ok: false, error: 'unavailable' };
    }
    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied.index };
  }

  /** The epoch of the view service at a moment after this call; gets that wait share the question. */
  #askedFromNowOn(): Promise<Epoch | undefined> {
    this.#nextAsked ??= this.#asked.then(() => {
      this.#nextAsked = undefined;
      const answer = this.#ask().then((view) => view?.epoch);
      this.#asked = answer;
      return answer;
    });
    return this.#nextAsked;
  }

  // ── The followers ───────────────────────────────────────────────────────────────────────────────

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#lastTurn.then(work);
    this.#lastTurn = result;
    return result;
  }

  /** @see AppendReply */
  async #onAppend({ epoch, prev, entries, commit }: AppendArgs): Promise<AppendReply> {
    await this.#ready;
    if (epoch < this.#promised) return this.#reply(false);
    await this.#follow(epoch);
    if (this.#contradicts(prev) || entries.some((entry) => this.#contradicts(entry))) {
      return this.#reply(false);
    }
    if (prev.index >= this.#base.index && !this.#has(prev)) return this.#reply(false);
    const lacking = entries.findIndex(
      (entry) => entry.index > this.#base.index && !this.#has(entry),
    );
    if (lacking >= 0) await this.#save(entries.slice(lacking).map((entry) => ({ entry })));
    this.#commit(Math.min(commit, prev.index + entries.length));
    return this.#reply(true);
  }

  /**
   * Whether something else is applied here at that place: only possible in mode `async`. What is
   * before the base is not known any more, but no epoch there is later than that of the base.
   */
  #contradicts(place: Place): boolean {
    if (place.index > this.#applied.index) return false;
    return place.index < this.#base.index ? place.epoch > this.#base.epoch : !this.#has(place);
  }

  /** @see AppendReply */
  async #onInstall({ epoch, snapshot }: InstallArgs): Promise<AppendReply> {
    await this.#ready;
    if (epoch < this.#promised) return this.#reply(false);
    await this.#follow(epoch);
    const { epoch: last, index } = this.#applied;
    const isNews = snapshot.epoch > last || (snapshot.epoch === last && snapshot.index > index);
    if (isNews) await this.#save([{ snapshot }]);
    return this.#reply(true);
  }

  /** Who takes something of an epoch takes nothing of an earlier one from then on. */
  async #follow(epoch: Epoch): Promise<void> {
    if (epoch === this.#promised) return;
    this.#retire();
    await this.#save([{ promise: epoch }]);
  }

  /** Until the disk has taken it, there is nothing to answer: "false" would say that the log differs. */
  async #save(items: readonly Item[]): Promise<void> {
    for (;;) {
      try {
        return await this.#wal.append(items);
      } catch {
        await sleep(DISK_PAUSE_MS);
      }
    }
  }

  #reply(ok: boolean): AppendReply {
    return { ok, epoch: this.#promised, agreed: this.#applied };
  }

  /** @see FenceReply */
  async #onFence({ epoch }: FenceArgs): Promise<FenceReply> {
    await this.#ready;
    if (this.#reign && epoch > this.#reign.view.epoch) this.#retire();
    return this.#inTurn(async () => {
      let ok = epoch > this.#promised;
      try {
        if (ok) await this.#wal.append([{ promise: epoch }]);
      } catch {
        ok = false;
      }
      const { index, epoch: last } = this.#last();
      return { ok, last: { index, epoch: last } };
    });
  }

  /** Waits a moment for what the client knows already. @see ReadReply */
  async #onRead({ key, version }: ReadArgs): Promise<ReadReply> {
    await this.#ready;
    const endMs = performance.now() + CATCH_UP_MS;
    while (this.#applied.index < version) {
      if (performance.now() >= endMs) return { ok: false, error: 'behind' };
      await sleep(5);
    }
    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied.index };
  }
}
