/** ExampleLab, yours to build. */
import type { NodeContext } from 'faultlab/node';

/** The messages between nodes: `context.call` sends one, and `context.serve` answers it. */
interface Rpcs {
  read(args: { key: string }): string;
  write(args: { key: string; value: string }): void;
}

export default class ExampleLab {
  readonly #values = new Map<string, string>();

  constructor(context: NodeContext<Rpcs, never>) {
    context.serve('read', ({ key }) => this.#values.get(key) ?? '');
  }

  /** Resolves to the last value that was put at any node, or to ''. */
  async get(key: string): Promise<string> {
    // TODO(A): another node may have been given a newer value.
    return this.#values.get(key) ?? '';
  }

  async put(key: string, value: string): Promise<void> {
    // TODO(A): once this resolves, a get at any node must find the value.
    this.#values.set(key, value);
  }
}
