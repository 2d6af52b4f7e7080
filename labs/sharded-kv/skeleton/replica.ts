/**
 * A state machine on Raft. It puts commands into the log, executes what is committed, takes
 * snapshots, and gives the result to whoever waits for it. This file is given, because it is what
 * the lab on KV and Raft was about.
 */
import { type Replicated, SNAPSHOT_EVERY, type StateMachine } from './contract.ts';

export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly command: string | null;
}

/** The methods of the Raft lab that a replica uses. */
interface Raft {
  propose(command: string): {
    readonly isLeader: boolean;
    readonly term: number;
    readonly index: number;
  };
  snapshot(index: number, data: string): void;
  readIndex(): Promise<number | null>;
  inspect(): { readonly role: string };
}

interface Waiter {
  readonly term: number;
  readonly done: (result: unknown) => void;
}

/** No scenario builds a state of this size, but a store under `lab up` may. */
const LARGE_SNAPSHOT_CHARACTERS = 200_000;

/** After a large snapshot, the log must grow by as much, so a write costs the same in any state. */
const waitAfter = (snapshot: string) =>
  snapshot.length > LARGE_SNAPSHOT_CHARACTERS ? snapshot.length * (1 + Math.random()) : 0;

export class Replica implements Replicated {
  readonly #raft: Raft;
  readonly #machine: () => StateMachine;
  #applied = 0;
  #snapshotIndex = 0;
  /** By how many characters the log must still grow before another snapshot pays. */
  #charactersToWait = 0;
  readonly #waiters = new Map<number, Waiter>();
  #readers: { readonly index: number; readonly done: () => void }[] = [];

  constructor(raft: Raft, machine: () => StateMachine) {
    this.#raft = raft;
    this.#machine = machine;
  }

  get applied(): number {
    return this.#applied;
  }

  get isLeader(): boolean {
    return this.#raft.inspect().role === 'leader';
  }

  submit(command: unknown): Promise<unknown> {
    const { isLeader, term, index } = this.#raft.propose(JSON.stringify(command));
    if (!isLeader) return Promise.resolve(null);
    return new Promise((done) => {
      // An entry of an earlier term at this place is gone: Raft has put this one there.
      this.#waiters.get(index)?.done(null);
      this.#waiters.set(index, { term, done });
    });
  }

  async sync(): Promise<boolean> {
    const index = await this.#raft.readIndex();
    if (index === null) return false;
    if (this.#applied < index) {
      await new Promise<void>((done) => {
        this.#readers.push({ index, done });
      });
    }
    return true;
  }

  apply({ index, term, command }: Entry): void {
    const result = command === null ? null : this.#machine().apply(JSON.parse(command));
    this.#advanceTo(index);
    const waiter = this.#waiters.get(index);
    this.#waiters.delete(index);
    // A different term means that another leader has overwritten the waiter's entry.
    waiter?.done(waiter.term === term ? result : null);
    this.#failWaitersBefore(term);
    this.#charactersToWait -= command?.length ?? 0;
    if (index - this.#snapshotIndex < SNAPSHOT_EVERY || this.#charactersToWait > 0) return;
    const data = this.#machine().save();
    this.#snapshotIndex = index;
    this.#charactersToWait = waitAfter(data);
    this.#raft.snapshot(index, data);
  }

  restore({ index, data }: { readonly index: number; readonly data: string }): void {
    this.#machine().restore(data);
    this.#snapshotIndex = index;
    this.#charactersToWait = waitAfter(data);
    this.#advanceTo(index);
    for (const [waiterIndex, { done }] of this.#waiters) {
      if (waiterIndex > index) continue;
      this.#waiters.delete(waiterIndex);
      done(null); // The snapshot does not record the command's result.
    }
  }

  /**
   * Terms never decrease along a log, so pending entries of earlier terms are lost. Fail their
   * waiters now: without new commands, the log may never reach their indexes again.
   */
  #failWaitersBefore(term: number): void {
    for (const [index, waiter] of this.#waiters) {
      if (waiter.term >= term) continue;
      this.#waiters.delete(index);
      waiter.done(null);
    }
  }

  #advanceTo(index: number): void {
    this.#applied = index;
    const ready = this.#readers.filter((reader) => reader.index <= index);
    if (ready.length === 0) return;
    this.#readers = this.#readers.filter((reader) => reader.index > index);
    for (const { done } of ready) done();
  }
}
