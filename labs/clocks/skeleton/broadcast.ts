/**
 * Your causal broadcast: Birman, Schiper and Stephenson, "Lightweight Causal and Atomic Group
 * Multicast" (1991), §5. Each link is reliable and FIFO, but there is no ordering across links.
 */
import type { NodeId } from 'faultlab/node';
import type { CausalBroadcastLike, Link } from './contract.ts';

/** What goes over the links. Change it as you like. */
interface Message {
  readonly text: string;
}

export default class CausalBroadcast implements CausalBroadcastLike {
  readonly #link: Link<Message>;
  readonly #deliver: (text: string, from: NodeId) => void;

  constructor(link: Link<Message>, deliver: (text: string, from: NodeId) => void) {
    this.#link = link;
    this.#deliver = deliver;
    link.onMessage((message, from) => this.#receive(message, from));
  }

  /** @see CausalBroadcastLike.broadcast */
  broadcast(text: string): void {
    // TODO(B): send it to all peers, with what they need to order it correctly, and deliver it
    // here.
    void [text, this.#link];
  }

  #receive(message: Message, from: NodeId): void {
    // TODO(B): do not deliver it before the messages that it depends on.
    this.#deliver(message.text, from);
  }
}
