/**
 * Your distributed mutex, built on your Lamport clock: Lamport 1978, conditions I to III and the
 * algorithm after them. You may use any algorithm that keeps the contract.
 */
import type { LamportStamp, Link, MutexLike } from './contract.ts';
import LamportClock from './lamport.ts';

/** What the mutexes of different nodes send each other. Change it as you like. */
interface Message {
  readonly kind: 'request';
  readonly stamp: LamportStamp;
}

export default class Mutex implements MutexLike {
  readonly #link: Link<Message>;
  readonly #clock: LamportClock;

  constructor(link: Link<Message>) {
    this.#link = link;
    this.#clock = new LamportClock(link.id);
    // A worked example of a message handler. Links are reliable and FIFO.
    link.onMessage((message, from) => this.#receive(message, from));
  }

  /** @see MutexLike.acquire */
  acquire(): Promise<void> {
    // A worked example: a message to every other node.
    const stamp = this.#clock.tick();
    for (const peer of this.#link.peers) this.#link.send(peer, { kind: 'request', stamp });
    // TODO(A): resolve once no other node can hold the mutex or have an earlier request pending.
    return new Promise((resolve) => {
      void resolve; // call it when this node may enter
    });
  }

  /** @see MutexLike.release */
  release(): void {
    // TODO(A): tell the others.
  }

  #receive(message: Message, from: string): void {
    // TODO(A): what does this node know now, and which node waits for an answer?
    void [message, from];
  }
}
