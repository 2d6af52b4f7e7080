/**
 * The clients behind the table of `lab status`. Each writer overwrites ten keys in turn, so the
 * store stays small. Readers only read, and each asks another node first: such a client stays with a
 * node that is cut off, and shows whether that node still answers.
 */
import { sleep } from '../../common.ts';
import { type WriteStore, writeResult } from '../../harness/cluster/workload.ts';
import type { Session } from './session.ts';

/** The first character of a key may decide its shard. */
const KEY_INITIALS = 'abcdefghij';
const READ_PAUSE_MS = 100;
/** Together, these are less than a workload waits for a write. */
const READ_BACK_TIMEOUT_MS = 400;
const TIMEOUT_MS = 2500;

export class StoreWrites implements WriteStore {
  readonly #openSession: (first: number) => Session;
  readonly #readerCount: number;
  readonly #sessions = new Map<number, Session>();
  readonly #keys = new Set<string>();
  #isStopped = false;

  constructor(openSession: (first: number) => Session, readerCount: number) {
    this.#openSession = openSession;
    this.#readerCount = readerCount;
  }

  async prepare(): Promise<void> {
    for (let i = 0; i < this.#readerCount; i++) void this.#runReader(i);
  }

  async connect(_: string, client: number) {
    const session = this.#sessions.getOrInsertComputed(client, () => this.#openSession(0));
    const write = async ({ id }: { readonly id: number }) => {
      const usual = `${KEY_INITIALS[id % KEY_INITIALS.length]}-traffic-${client}`;
      this.#keys.add(usual);
      // Overwriting a key without having read it would hide the loss of its earlier writes.
      const key = (await session.readBack(usual, READ_BACK_TIMEOUT_MS)) ? usual : `${usual}-${id}`;
      const answer = await session.perform({ kind: 'put', key, value: `${id}` }, TIMEOUT_MS);
      return writeResult(answer.outcome, answer.outcome === 'ok' ? undefined : answer.reason);
    };
    return { write, isLost: () => false, close: async () => {} };
  }

  async read(): Promise<number[]> {
    throw new Error('a store is not read by node: its ledger counts the losses');
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #runReader(reader: number): Promise<void> {
    const session = this.#openSession(reader);
    for (let turn = reader * 7; !this.#isStopped; turn++) {
      await sleep(READ_PAUSE_MS);
      const key = [...this.#keys][turn % this.#keys.size];
      if (key !== undefined) await session.perform({ kind: 'get', key }, TIMEOUT_MS);
    }
  }
}
