/**
 * A server that batches writes and does not track the log indexes of its proposals. An entry holds
 * several writes. A write is answered when the session table shows it, whichever leader's entry or
 * snapshot brought it there. Gets share their rounds of ReadIndex.
 */
import type {
  Entry,
  KvContext,
  LogIndex,
  Raft,
  Reply,
  RequestArgs,
  StateMachine,
} from '../../contract.ts';
import { SNAPSHOT_EVERY } from '../../contract.ts';
import { Store } from './store.ts';

/** After a proposal, further writes are collected for at most this long. */
const LINGER_MS = 3;
/** A batch is proposed at once when it has this many characters. */
const BATCH_CHARS = 16_000;
/** A snapshot is taken early when the commands since the last one have this many characters. */
const SNAPSHOT_CHARS = 8000;
/** A request that has no answer after this long is refused, and its client asks again. */
const REQUEST_TIMEOUT_MS = 1500;

const REFUSED: Reply = { ok: false, error: 'not-leader' };

/** A request that waits until the state can answer it. */
interface Waiter {
  /** The reply, or undefined while there is none. */
  poll(): Reply | undefined;
  answer(reply: Reply): void;
}

/** A get that waits for Raft to provide its read index. */
interface Read {
  readonly waiter: Waiter;
  setReadIndex(index: LogIndex): void;
}

export default class Server implements StateMachine {
  readonly #raft: Raft;
  readonly #waiters = new Set<Waiter>();
  #store = new Store();
  #applied: LogIndex = 0;
  #sinceSnapshot = { entries: 0, chars: 0 };

  /** Writes that have not been proposed yet, as JSON. */
  readonly #batch: { readonly json: string; readonly waiter: Waiter }[] = [];
  #lingerTimer: ReturnType<typeof setTimeout> | undefined;

  /** Gets that wait for the next ReadIndex round. The one in flight began before they arrived. */
  readonly #reads: Read[] = [];
  #isConfirming = false;

  constructor(node: KvContext, raft: Raft) {
    this.#raft = raft;
    node.serve('request', (args) =>
      args.operation.kind === 'get' ? this.#read(args.operation.key) : this.#write(args),
    );
  }

  /** @see StateMachine.apply */
  apply({ index, command }: Entry): void {
    const requests: RequestArgs[] = command === null ? [] : JSON.parse(command);
    for (const request of requests) this.#store.execute(request);
    this.#applied = index;
    this.#compact(command?.length ?? 0);
    this.#answerWaiters();
  }

  /** @see StateMachine.restore */
  restore({ index, data }: { readonly index: LogIndex; readonly data: string }): void {
    this.#store = new Store(data);
    this.#applied = index;
    this.#sinceSnapshot = { entries: 0, chars: 0 };
    this.#answerWaiters();
  }

  /** @see StateMachine.dump */
  dump(): Readonly<Record<string, string>> {
    return this.#store.dump();
  }

  #write(request: RequestArgs): Reply | Promise<Reply> {
    const outcome = (): Reply | undefined => {
      const session = this.#store.sessionOf(request.client);
      if (session === undefined || session.seq < request.seq) return undefined;
      // A client that has gone on to a later write no longer listens to this one.
      return session.seq === request.seq ? { ok: true, result: session.result } : REFUSED;
    };
    const cachedReply = outcome();
    if (cachedReply !== undefined) return cachedReply;

    const { waiter, reply } = this.#wait(outcome);
    this.#batch.push({ json: JSON.stringify(request), waiter });
    const chars = this.#batch.reduce((sum, { json }) => sum + json.length, 0);
    if (this.#lingerTimer === undefined || chars >= BATCH_CHARS) this.#propose();
    return reply;
  }

  #propose(): void {
    clearTimeout(this.#lingerTimer);
    this.#lingerTimer = undefined;
    const batch = this.#batch.splice(0);
    if (batch.length === 0) return;
    const { isLeader } = this.#raft.propose(`[${batch.map(({ json }) => json).join(',')}]`);
    if (isLeader) this.#lingerTimer = setTimeout(() => this.#propose(), LINGER_MS);
    else for (const { waiter } of batch) waiter.answer(REFUSED);
  }

  #read(key: string): Promise<Reply> {
    let readIndex = Number.POSITIVE_INFINITY;
    const { waiter, reply } = this.#wait(() =>
      this.#applied >= readIndex
        ? { ok: true, result: { value: this.#store.read(key) } }
        : undefined,
    );
    const setReadIndex = (index: LogIndex) => {
      readIndex = index;
    };
    this.#reads.push({ waiter, setReadIndex });
    if (!this.#isConfirming) void this.#confirmReads();
    return reply;
  }

  async #confirmReads(): Promise<void> {
    this.#isConfirming = true;
    while (this.#reads.length > 0) {
      const round = this.#reads.splice(0);
      const index = await this.#raft.readIndex();
      for (const read of round) {
        if (index === null) read.waiter.answer(REFUSED);
        else read.setReadIndex(index);
      }
      this.#answerWaiters();
    }
    this.#isConfirming = false;
  }

  #wait(poll: Waiter['poll']): { waiter: Waiter; reply: Promise<Reply> } {
    let resolve: (reply: Reply) => void;
    const reply = new Promise<Reply>((settle) => {
      resolve = settle;
    });
    const timer = setTimeout(() => waiter.answer(REFUSED), REQUEST_TIMEOUT_MS);
    const waiter: Waiter = {
      poll,
      answer: (value) => {
        clearTimeout(timer);
        this.#waiters.delete(waiter);
        resolve(value);
      },
    };
    this.#waiters.add(waiter);
    return { waiter, reply };
  }

  #answerWaiters(): void {
    for (const waiter of this.#waiters) {
      const reply = waiter.poll();
      if (reply !== undefined) waiter.answer(reply);
    }
  }

  #compact(commandChars: number): void {
    const sinceSnapshot = this.#sinceSnapshot;
    sinceSnapshot.entries += 1;
    sinceSnapshot.chars += commandChars;
    if (sinceSnapshot.entries < SNAPSHOT_EVERY && sinceSnapshot.chars < SNAPSHOT_CHARS) return;
    this.#sinceSnapshot = { entries: 0, chars: 0 };
    this.#raft.snapshot(this.#applied, this.#store.serialize());
  }
}
