/**
 * The replicated state: keys and client sessions. It depends on nothing but the requests it is
 * given.
 */
import type { NodeId } from 'faultlab/node';
import type { Operation, RequestArgs, Result } from '../../contract.ts';

/** The last write of a client, and its result. */
export interface Session {
  readonly seq: number;
  readonly result: Result;
}

type Snapshot = [values: [string, string][], sessions: [NodeId, Session][]];

export class Store {
  readonly #values: Map<string, string>;
  readonly #sessions: Map<NodeId, Session>;

  /** Creates an empty store, or restores one from the result of {@link serialize}. */
  constructor(data?: string) {
    const [values, sessions]: Snapshot = data === undefined ? [[], []] : JSON.parse(data);
    this.#values = new Map(values);
    this.#sessions = new Map(sessions);
  }

  read(key: string): string {
    return this.#values.get(key) ?? '';
  }

  sessionOf(client: NodeId): Session | undefined {
    return this.#sessions.get(client);
  }

  /** Executes a request, unless it or a later one of its client has been executed. */
  execute({ client, seq, operation }: RequestArgs): void {
    const last = this.#sessions.get(client);
    if (last !== undefined && seq <= last.seq) return;
    this.#sessions.set(client, { seq, result: this.#perform(operation) });
  }

  serialize(): string {
    const snapshot: Snapshot = [[...this.#values], [...this.#sessions]];
    return JSON.stringify(snapshot);
  }

  dump(): Record<string, string> {
    return Object.fromEntries(this.#values);
  }

  #perform(operation: Operation): Result {
    const current = this.read(operation.key);
    switch (operation.kind) {
      case 'get':
        return { value: current };
      case 'put':
        this.#write(operation.key, operation.value);
        return {};
      case 'append':
        this.#write(operation.key, current + operation.value);
        return {};
      case 'cas':
        if (current !== operation.from) return { done: false };
        this.#write(operation.key, operation.to);
        return { done: true };
    }
  }

  #write(key: string, value: string): void {
    if (value === '') this.#values.delete(key);
    else this.#values.set(key, value);
  }
}
