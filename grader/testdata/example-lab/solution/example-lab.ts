/** ExampleLab, solved: one node has all values, and the others ask it. */
import type { NodeContext, NodeId } from 'faultlab/node';

interface Rpcs {
  read(args: { key: string }): string;
  write(args: { key: string; value: string }): void;
}

export default class ExampleLab {
  readonly #context: NodeContext<Rpcs, never>;
  readonly #values = new Map<string, string>();
  readonly #primary: NodeId;

  constructor(context: NodeContext<Rpcs, never>) {
    this.#context = context;
    this.#primary = [context.id, ...context.peers].sort().at(0) ?? context.id;
    context.serve('read', ({ key }) => this.#values.get(key) ?? '');
    context.serve('write', ({ key, value }) => void this.#values.set(key, value));
  }

  async get(key: string): Promise<string> {
    if (this.#context.id === this.#primary) return this.#values.get(key) ?? '';
    return this.#context.call(this.#primary, 'read', { key });
  }

  async put(key: string, value: string): Promise<void> {
    if (this.#context.id === this.#primary) this.#values.set(key, value);
    else await this.#context.call(this.#primary, 'write', { key, value });
  }
}
