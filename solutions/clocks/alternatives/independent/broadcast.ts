/**
 * A causal broadcast that sends differences instead of vectors (Singhal and Kshemkalyani 1992). A
 * message names only what its sender has delivered since its previous broadcast. The rest follows
 * from the order of the link, so each sender has an inbox, and only the head of an inbox can be
 * due.
 */
import type { NodeId } from 'faultlab/node';
import type { CausalBroadcastLike, Link } from '../../contract.ts';

interface Message {
  readonly text: string;
  /** How many messages of these nodes must have been delivered first. */
  readonly dependencies: readonly (readonly [NodeId, number])[];
}

export default class CausalBroadcast implements CausalBroadcastLike {
  readonly #link: Link<Message>;
  readonly #deliver: (text: string, from: NodeId) => void;
  readonly #inboxes: ReadonlyMap<NodeId, Message[]>;
  /** How many messages of each peer have been delivered here. */
  readonly #delivered = new Map<NodeId, number>();
  /** The entries of `#delivered` that have changed since this node's last broadcast. */
  readonly #changed = new Map<NodeId, number>();

  constructor(link: Link<Message>, deliver: (text: string, from: NodeId) => void) {
    this.#link = link;
    this.#deliver = deliver;
    this.#inboxes = new Map(link.peers.map((peer) => [peer, []]));
    link.onMessage((message, from) => {
      this.#inboxes.get(from)?.push(message);
      while (this.#deliverNext());
    });
  }

  /** @see CausalBroadcastLike.broadcast */
  broadcast(text: string): void {
    const message = { text, dependencies: [...this.#changed] };
    this.#changed.clear();
    // Sent first: `deliver` may broadcast an answer, which must follow this on the links.
    for (const peer of this.#link.peers) this.#link.send(peer, message);
    this.#deliver(text, this.#link.id);
  }

  /** Delivers one message, if any is due. */
  #deliverNext(): boolean {
    for (const [from, inbox] of this.#inboxes) {
      const [head] = inbox;
      if (head === undefined || !this.#isDeliverable(head)) continue;
      inbox.shift();
      const count = this.#countOf(from) + 1;
      this.#delivered.set(from, count);
      this.#changed.set(from, count);
      this.#deliver(head.text, from);
      return true;
    }
    return false;
  }

  #isDeliverable({ dependencies }: Message): boolean {
    return dependencies.every(
      ([node, count]) => node === this.#link.id || this.#countOf(node) >= count,
    );
  }

  #countOf(node: NodeId): number {
    return this.#delivered.get(node) ?? 0;
  }
}
