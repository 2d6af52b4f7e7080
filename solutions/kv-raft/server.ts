/**
 * A key-value server on a replicated log. Each request becomes an entry. Every server executes the
 * entry when Raft applies it, and the server that proposed it answers the client.
 */
import { sleep } from 'faultlab/node';
import {
  type Entry,
  type KvContext,
  LARGE_SNAPSHOT_CHARACTERS,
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

/** What a snapshot holds. Values and sessions never change in place, so this is a frozen view. */
interface State {
  readonly data: readonly [string, string][];
  readonly sessions: readonly [string, Session][];
}

const NOT_LEADER: Reply = { ok: false, error: 'not-leader' };
/** This much of a snapshot is made at a time, which takes about a millisecond. */
const CHARACTERS_PER_SLICE = 200_000;

export default class Server implements StateMachine {
  readonly #raft: Raft;
  #data = new Map<string, string>();
  #sessions = new Map<string, Session>();
  #applied: LogIndex = 0;
  #snapshotIndex: LogIndex = 0;
  /** By how many characters the log must still grow before another snapshot pays. */
  #charactersToWait = 0;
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
    this.#charactersToWait -= command?.length ?? 0;
    if (this.#charactersToWait > 0) return;
    if (index - this.#snapshotIndex >= SNAPSHOT_EVERY) {
      this.#snapshotIndex = index;
      void this.#takeSnapshot(index, { data: [...this.#data], sessions: [...this.#sessions] });
    }
  }

  /**
   * A small state is saved at once. A large one becomes JSON slice by slice, and entries and
   * heartbeats go on in between: a leader that stood still for all of it would be deposed.
   */
  async #takeSnapshot(index: LogIndex, { data, sessions }: State): Promise<void> {
    this.#charactersToWait = Number.POSITIVE_INFINITY;
    const slices = ['{"data":['];
    let [start, characters] = [0, 0];
    for (const [at, [key, value]] of data.entries()) {
      if (characters > CHARACTERS_PER_SLICE) {
        slices.push(itemsOf(data.slice(start, at)), ',');
        [start, characters] = [at, 0];
        await sleep(0);
      }
      characters += key.length + value.length;
    }
    slices.push(itemsOf(data.slice(start)), `],"sessions":${JSON.stringify(sessions)}}`);
    const text = slices.join('');
    this.#charactersToWait = waitAfter(text);
    this.#raft.snapshot(index, text);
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
    const snapshot = JSON.parse(data) as State;
    this.#data = new Map(snapshot.data);
    this.#sessions = new Map(snapshot.sessions);
    this.#snapshotIndex = index;
    this.#charactersToWait = waitAfter(data);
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

/** The JSON of a list, without its brackets. */
function itemsOf(list: readonly unknown[]): string {
  return JSON.stringify(list).slice(1, -1);
}

/**
 * After a large snapshot, the log must grow by as much before the next. Then a write costs the same
 * whatever the size of the state. The random part keeps the servers from all saving at one time.
 */
function waitAfter(snapshot: string): number {
  return snapshot.length > LARGE_SNAPSHOT_CHARACTERS ? snapshot.length * (1 + Math.random()) : 0;
}
