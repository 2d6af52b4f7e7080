/** What was broadcast in a run, and what each node has delivered. Texts need not be unique. */

import type { InvariantContext, NodeId } from 'faultlab';

export interface Broadcast {
  readonly text: string;
  readonly from: NodeId;
  readonly atMs: number;
  /** The messages that the sender had delivered before it broadcast this one. */
  readonly dependencies: readonly Broadcast[];
}

export class BroadcastLog {
  readonly sent: Broadcast[] = [];
  readonly #byText = new Map<string, Broadcast[]>();
  readonly #delivered = new Map<NodeId, Set<Broadcast>>();

  add(text: string, from: NodeId, atMs: number): void {
    const message = { text, from, atMs, dependencies: [...this.deliveredBy(from)] };
    this.sent.push(message);
    this.#byText.set(text, [...this.findByText(text), message]);
  }

  findByText(text: string): readonly Broadcast[] {
    return this.#byText.get(text) ?? [];
  }

  /** The messages that a node has delivered, in delivery order. */
  deliveredBy(node: NodeId): Set<Broadcast> {
    return this.#delivered.getOrInsert(node, new Set());
  }

  /** The first message that `node` must deliver before this one, and has not. */
  missingDependency(node: NodeId, message: Broadcast): Broadcast | undefined {
    const delivered = this.deliveredBy(node);
    return message.dependencies.find((dependency) => !delivered.has(dependency));
  }
}

export const broadcastLog = (run: Pick<InvariantContext, 'state'>): BroadcastLog =>
  run.state('broadcast log', () => new BroadcastLog());
