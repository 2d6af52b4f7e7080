/**
 * A key-value server on a replicated log. Each request becomes an entry. Every server executes the
 * entry when Raft applies it, and the server that proposed it answers the client.
 */
import {
  type Entry,
  type KvContext,
  type LogIndex,
  type Operation,
  type Raft,
  type Reply,
  type RequestArgs,
  type Result,
  SNAPSHOT_EVERY,
  type StateMachine,
} from './contract.ts';

/** A client's last result. It has one request at a time, so older results are never needed. */
interface Session {
  readonly seq: number;
  readonly result: Result;
}

interface Waiter {
  readonly term: number;
  readonly answer: (reply: Reply) => void;
}

const NOT_LEADER: Reply = { ok: false, error: 'not-leader' };

export default class Server implements StateMachine {
  readonly #raft: Raft;
  #data = new Map<string, string>();
  #sessions = new Map<string, Session>();
  #applied: LogIndex = 0;
  #snapshotIndex: LogIndex = 0;
  readonly #waiters = new Map<LogIndex, Waiter>();
  #pendingReads: { readonly index: LogIndex; readonly resolve: () => void }[] = [];

  constructor(node: KvContext, raft: Raft) {
    this.#raft = raft;
    node.serve('request', (args) => this.#onRequest(args));
  }

  #onRequest(args: RequestArgs): Promise<Reply> {
    if (args.operation.kind === 'get') return this.#read(args.operation.key);
    const { isLeader, term, index } = this.#raft.propose(JSON.stringify(args));
    if (!isLeader) return Promise.resolve(NOT_LEADER);
    return new Promise((answer) => {
      // An entry of an earlier term at this index has just been overwritten by this one.
      this.#waiters.get(index)?.answer(NOT_LEADER);
      this.#waiters.set(index, { term, answer });
    });
  }

  /** ReadIndex: apply everything committed before the request, then answer (thesis §6.4). */
  async #read(key: string): Promise<Reply> {
    const index = await this.#raft.readIndex();
    if (index === null) return NOT_LEADER;
    if (this.#applied < index) {
      await new Promise<void>((resolve) => {
        this.#pendingReads.push({ index, resolve });
      });
    }
    return { ok: true, result: { value: this.#data.get(key) ?? '' } };
  }

  apply({ index, term, command }: Entry): void {
    const result = command === null ? {} : this.#executeOnce(JSON.parse(command) as RequestArgs);
    this.#advanceTo(index);
    const waiter = this.#waiters.get(index);
    this.#waiters.delete(index);
    // A different term means that another leader's entry has replaced the proposed one.
    waiter?.answer(waiter.term === term ? { ok: true, result } : NOT_LEADER);
    if (index - this.#snapshotIndex >= SNAPSHOT_EVERY) {
      const data = JSON.stringify({ data: [...this.#data], sessions: [...this.#sessions] });
      this.#snapshotIndex = index;
      this.#raft.snapshot(index, data);
    }
  }

  /** A request may be in the log twice. Deduplicating here gives the same result on all servers. */
  #executeOnce({ client, seq, operation }: RequestArgs): Result {
    const last = this.#sessions.get(client);
    // A lower number is a late duplicate of an old request, whose result nobody waits for.
    if (last !== undefined && seq <= last.seq) return last.result;
    const result = this.#execute(operation);
    this.#sessions.set(client, { seq, result });
    return result;
  }

  #execute(operation: Operation): Result {
    const { key } = operation;
    const value = this.#data.get(key) ?? '';
    switch (operation.kind) {
      case 'get':
        return { value };
      case 'put':
        this.#data.set(key, operation.value);
        return {};
      case 'append':
        this.#data.set(key, value + operation.value);
        return {};
      case 'cas':
        if (value !== operation.from) return { done: false };
        this.#data.set(key, operation.to);
        return { done: true };
    }
  }

  restore({ index, data }: { readonly index: LogIndex; readonly data: string }): void {
    const snapshot = JSON.parse(data) as {
      data: [string, string][];
      sessions: [string, Session][];
    };
    this.#data = new Map(snapshot.data);
    this.#sessions = new Map(snapshot.sessions);
    this.#snapshotIndex = index;
    this.#advanceTo(index);
    // The snapshot does not say what became of these entries, so their clients must retry.
    for (const [at, { answer }] of this.#waiters) {
      if (at > index) continue;
      this.#waiters.delete(at);
      answer(NOT_LEADER);
    }
  }

  #advanceTo(index: LogIndex): void {
    this.#applied = index;
    const ready = this.#pendingReads.filter((reader) => reader.index <= index);
    if (ready.length === 0) return;
    this.#pendingReads = this.#pendingReads.filter((reader) => reader.index > index);
    for (const { resolve } of ready) resolve();
  }

  dump(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#data].filter(([, value]) => value !== ''));
  }
}
