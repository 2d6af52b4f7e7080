/**
 * The mutex of Ricart and Agrawala (1981). There is no queue of requests and no message for a
 * release. A node enters when all others have permitted it, and withholds its permit while its own
 * request is first.
 */
import type { NodeId } from 'faultlab/node';
import type { LamportStamp, Link, MutexLike } from '../../contract.ts';
import LamportClock, { compareLamport } from './lamport.ts';

interface Message {
  readonly kind: 'request' | 'permit';
  readonly stamp: LamportStamp;
}

/** This node's request, from `acquire` to `release`. */
interface Request {
  readonly stamp: LamportStamp;
  /** The nodes whose permit has not come yet. */
  readonly missing: Set<NodeId>;
  /** The nodes that get their permit with the release. */
  readonly deferred: NodeId[];
  readonly enter: () => void;
}

export default class Mutex implements MutexLike {
  readonly #link: Link<Message>;
  readonly #clock: LamportClock;
  #request: Request | undefined;

  constructor(link: Link<Message>) {
    this.#link = link;
    this.#clock = new LamportClock(link.id);
    link.onMessage((message, from) => this.#receive(message, from));
  }

  /** @see MutexLike.acquire */
  acquire(): Promise<void> {
    return new Promise((enter) => {
      const { peers } = this.#link;
      const stamp = this.#clock.tick();
      this.#request = { stamp, missing: new Set(peers), deferred: [], enter };
      for (const peer of peers) this.#link.send(peer, { kind: 'request', stamp });
      if (peers.length === 0) enter();
    });
  }

  /** @see MutexLike.release */
  release(): void {
    const deferred = this.#request?.deferred ?? [];
    this.#request = undefined;
    for (const peer of deferred) this.#permit(peer);
  }

  #receive({ kind, stamp }: Message, from: NodeId): void {
    this.#clock.receive(stamp);
    const own = this.#request;
    if (kind === 'permit') {
      own?.missing.delete(from);
      if (own?.missing.size === 0) own.enter();
    } else if (own !== undefined && compareLamport(own.stamp, stamp) < 0) {
      // Also true while we hold the lock: a peer that gave its permit requests with a later stamp.
      own.deferred.push(from);
    } else {
      this.#permit(from);
    }
  }

  #permit(peer: NodeId): void {
    this.#link.send(peer, { kind: 'permit', stamp: this.#clock.tick() });
  }
}
